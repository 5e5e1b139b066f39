import Basics
import Platform

extension SimulatedStream {
    var unsentBytes: Int {
        switch phase {
        case .connecting: unsent.count
        case .open, .draining: unsent.count + (platform.delivering == id ? platform.afterOutput.count : 0)
        case .closed: 0
        }
    }

    /// Whether bytes wait for the kernel.
    var wantsSpace: Bool { !unsent.isEmpty && phase != .connecting }

    func write(_ bytes: UnsafeRawBufferPointer) {
        guard bytes.count > 0 else { return }
        switch phase {
        case .connecting:
            if unsent.count + bytes.count > options.unsentLimit { return finish(.slowPeer) }
            unsent.append(contentsOf: bytes)
        case .open where platform.delivering == id: platform.afterOutput.append(bytes)
        case .open: send(bytes)
        case .draining, .closed: break
        }
    }

    /// Sends what the handler call just made appended to the output, and then what it wrote.
    func flush() {
        if platform.output.count > 0 { send(platform.output.bytes) }
        if platform.afterOutput.count > 0 { send(platform.afterOutput.bytes) }
        if phase == .draining { finishIfDrained() }
    }

    func send(_ bytes: UnsafeRawBufferPointer) {
        guard phase == .open || phase == .draining else { return }
        if let comparison {
            comparison.sent(bytes, byShadow: platform.isShadow)
            // Its writes fail when the node's do: else it would go on with requests that the node never reads.
            if platform.isShadow { return socketError.map { finish(.system($0)) } ?? touch() }
        }
        if listener != nil {
            world.onAnswer?(bytes, self)
            world.answerChecks?.sent(bytes, by: self)
        }
        guard let outgoing else { return }
        if let socketError { return finish(.system(socketError)) }
        let taken = unsent.isEmpty ? min(bytes.count, outgoing.space) : 0
        if taken > 0 { outgoing.send(UnsafeRawBufferPointer(rebasing: bytes[..<taken])) }
        if taken == bytes.count { touch() } else { enqueue(UnsafeRawBufferPointer(rebasing: bytes[taken...])) }
    }

    private func enqueue(_ bytes: UnsafeRawBufferPointer) {
        if unsent.count + bytes.count > options.unsentLimit { return finish(.slowPeer) }
        unsent.append(contentsOf: bytes)
        guard unsent.count > options.highWaterMark else { return }
        isThrottled = true
        throttleMirror()
    }

    /// The kernel has room again.
    func flushUnsent() {
        guard phase == .open || phase == .draining, let outgoing, !unsent.isEmpty else { return }
        if let socketError { return finish(.system(socketError)) }
        let taken = min(unsent.count, outgoing.space)
        if taken == 0 { return }
        unsent.withUnsafeBytes { outgoing.send(UnsafeRawBufferPointer(rebasing: $0[..<taken])) }
        unsent.removeFirst(taken)
        if unsent.isEmpty { touch() }
        if isThrottled, unsent.count <= options.highWaterMark / 2 {
            isThrottled = false
            throttleMirror()
            updateReading()
            mirror?.updateReading()
        }
        finishIfDrained()
    }
}
