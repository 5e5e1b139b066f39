import Basics
import Glibc
import Remoting

extension Generator {
    /// Wrong answers that are described in words.
    static let complaintLimit = 5
    /// The largest answer that is waited for: a topic list may be larger than the 16 MiB that a request may have.
    private static let answerLimit = 64 << 20

    /// Waits for events, but not beyond an instant. All answers are taken, then large bodies are written on for as long as a turn
    /// may last, those that had no time in the turn before first: epoll tells the events in the same order again and again.
    mutating func poll(until instant: Int64) {
        let wait = !dirty.isEmpty ? 0 : instant == .max ? 1_000_000_000 : instant - monotonicTime()
        if plan.spins, wait > 0, wait < Self.spinLimit {
            repeat { poller.wait(nanoseconds: 0) } while poller.count == 0 && monotonicTime() < instant
            if current != nil { outcome.generatorSpin += wait - max(0, instant - monotonicTime()) }
        } else {
            poller.wait(nanoseconds: wait)
        }
        let count = poller.count
        for number in 0..<count {
            let event = poller.event(number)
            if event.isReadable { receive(event.index) }
        }
        let end = monotonicTime() + Self.turn
        for step in 0..<count {
            let event = poller.event((nextRoom + step) % count)
            guard event.hasRoom else { continue }
            flush(event.index)
            if monotonicTime() > end {
                nextRoom = (nextRoom + step + 1) % count
                break
            }
        }
    }

    private mutating func receive(_ index: Int) {
        guard sockets[index].isOpen else { return }
        let count = recv(sockets[index].descriptor, buffer.baseAddress, buffer.count, 0)
        if count == 0 { return lost(index, .closed, "the server closed the connection") }
        if count < 0 {
            if errno != EAGAIN { lost(index, .closed, String(cString: strerror(errno))) }
            return
        }
        guard let tls = sockets[index].tls else {
            return take(UnsafeRawBufferPointer(rebasing: buffer[..<count]), index)
        }
        guard let plain = tls.decrypt(buffer, count: count) else { return lost(index, .closed, "the server ended TLS") }
        plain.withUnsafeBytes { take($0, index) }
    }

    private mutating func take(_ received: UnsafeRawBufferPointer, _ index: Int) {
        let now = monotonicTime()
        if sockets[index].partial.isEmpty {
            let used = answers(in: received, index, now)
            if used < received.count { sockets[index].partial = [UInt8](received[used...]) }
        } else {
            var whole: [UInt8] = []
            swap(&whole, &sockets[index].partial)
            whole.append(contentsOf: received)
            let used = whole.withUnsafeBytes { answers(in: $0, index, now) }
            if used > 0 { whole.removeFirst(min(used, whole.count)) }
            swap(&whole, &sockets[index].partial)
        }
        if !sockets[index].isOpen { sockets[index].partial = [] }
    }

    /// Handles all whole answers; says how many bytes they have.
    private mutating func answers(in bytes: UnsafeRawBufferPointer, _ index: Int, _ now: Int64) -> Int {
        var used = 0
        while used < bytes.count {
            let rest = UnsafeRawBufferPointer(rebasing: bytes[used...])
            do throws(RemotingError) {
                guard case .frame(let frame) = try Frame.first(in: rest, limit: Self.answerLimit) else { return used }
                used += frame.length
                try header.decode(frame)
                answered(frame, index, now)
            } catch {
                lost(index, .garbage, "the server sent an invalid RocketMQ frame: \(error)")
                return bytes.count
            }
        }
        return used
    }

    private mutating func answered(_ frame: Frame, _ index: Int, _ now: Int64) {
        // NOTIFY_MIN_BROKER_ID_CHANGE and other requests of the server's own.
        guard header.isResponse else { return }
        guard let request = inFlight.end(header.opaque, socket: Int32(index)) else {
            return count(
                .wrongAnswer, "a response whose opaque matches no pending request",
                traffic: lanes[lane(of: index)].traffic,
                at: now)
        }
        let isRight = !plan.checksAnswers || check(frame, entries[Int(request.request)].expectation)
        if !isRight { complain(frame, request, now) }
        recordForNode(request, now)
        if request.fanOut != 0, let nodes = unanswered.removeValue(forKey: request.fanOut), nodes > 1 {
            unanswered[request.fanOut] = nodes - 1
            return
        }
        let traffic = Int(request.traffic)
        if traffic >= 0 {
            if let current {
                outcome.intervals[traffic][current].answered += 1
                courses[traffic].answered += 1
            }
            if let repetition = repetition(at: request.intended) { record(now - request.intended, traffic, repetition) }
        }
        advance(lane(of: index), now)
    }

    /// An answered lane goes on: at once in a closed loop, not at all in an open one.
    private mutating func advance(_ lane: Int, _ now: Int64) {
        let traffic = Int(lanes[lane].traffic)
        if traffic < 0 {
            if !isSending, !isOver { issue(lane, due: now) }
            return
        }
        guard isSending else { return }
        lanes[lane].answered += 1
        if !lanes[lane].repeats, lanes[lane].answered == lanes[lane].requests.count { unfinishedLanes -= 1 }
        if case .closed = courses[traffic].pacing { issue(lane, due: now) }
    }

    private mutating func check(_ frame: Frame, _ expectation: Expectation) -> Bool {
        switch expectation {
        case .code(let code): header.code == code
        case .body(let check): header.code == 0 && checks[check].accepts(frame.body)
        case .changed(let changed): header.code == 0 && header.boolean("changed") == changed
        }
    }

    private mutating func complain(_ frame: Frame, _ request: InFlight.Request, _ now: Int64) {
        var words = "code \(header.code)"
        if let remark = header.remark { words += " '\(String(decoding: remark.prefix(120), as: UTF8.self))'" }
        switch entries[Int(request.request)].expectation {
        case .code(let code): words += " instead of code \(code)"
        case .body(let check) where header.code == 0: words += " with \(checks[check].fault)"
        case .changed(let changed) where header.code == 0: words += " without the field changed=\(changed)"
        case .body, .changed: words += " instead of code 0"
        }
        if header.code == ResponseCode.systemBusy { outcome.hasRefusals = true }
        words = located(words, socket: Int(request.socket))
        // A wrong response that arrives after the last repetition still counts.
        count(.wrongAnswer, words, traffic: request.traffic, at: repetition(at: now) == nil ? request.intended : now)
    }

    /// A connection is gone; what was on its way counts as wrong.
    mutating func lost(_ index: Int, _ kind: LoadError.Kind, _ why: String) {
        guard sockets[index].isOpen else { return }
        sockets[index].close()
        outcome.closedConnections += 1
        let why = located(why, socket: index)
        let abandoned = inFlight.abandon(socket: Int32(index))
        if abandoned.isEmpty { count(kind, why, traffic: -1, at: 0) }
        for request in abandoned { countLost(kind, why, traffic: request.traffic, due: request.intended) }
        if isSending, lanes[lane(of: index)].traffic >= 0, !lanes[lane(of: index)].repeats { unfinishedLanes -= 1 }
    }

    /// Notes a request that can get no response. Its latency lasts until the end of the run, so that losing requests makes no
    /// server look fast.
    mutating func countLost(_ kind: LoadError.Kind, _ words: String, traffic: Int32, due: Int64) {
        count(kind, words, traffic: traffic, at: due)
        guard traffic >= 0, !outcome.intervals.isEmpty, let repetition = repetition(at: due) else { return }
        record(measuring.begin + measuring.length * Int64(measuring.repetitions) - due, Int(traffic), repetition)
    }

    /// Notes something wrong; in a repetition it counts there, and in the warm-up for the first repetition.
    mutating func count(_ kind: LoadError.Kind, _ words: String, traffic: Int32, at instant: Int64) {
        let complaint = LoadError(kind, words)
        if outcome.complaints.count < Self.complaintLimit, !outcome.complaints.contains(complaint) {
            outcome.complaints.append(complaint)
        }
        if kind == .closed { outcome.hasRefusals = true }
        guard traffic >= 0, !outcome.intervals.isEmpty,
            let repetition = repetition(at: max(instant, measuring.begin))
        else { return }
        if kind == .noAnswer {
            outcome.intervals[Int(traffic)][repetition].unanswered += 1
        } else {
            outcome.intervals[Int(traffic)][repetition].wrong += 1
        }
    }
}
