import Basics
import GossipCore
import NameServerNode
import Platform

/// Who comes to a gossip port without belonging there.
package enum Visit: CaseIterable, Sendable {
    /// A node under the name of a peer, of another cluster, with another key, or of a version yet to come.
    case otherLabel, otherKey, laterVersion
    /// A node of the cluster that nobody lists, or that has the name of the visited one.
    case unknownName, ownName
    /// A program that speaks TLS.
    case tls
    /// More connections than a node has room for, and nothing comes over them.
    case silence
    /// Frames that it has overheard between nodes, damaged, each over a connection of its own.
    case noise
}

/// Pays visits, and checks 22 of them: a stranger is told why it is refused and nothing else, and its connection ends.
final class Stranger: Invariant {
    let number = 22
    let name = "strangers are refused"
    private let platform: SimulatedPlatform
    private var random: SeededGenerator
    /// The last frame of each kind.
    private var overheard: [UInt8: [UInt8]] = [:]
    private var calls: [Call] = []
    /// A handshake may take five seconds, and nodes look once a second.
    private static let patience: Int64 = 8_000_000_000

    private final class Call: StreamHandler {
        let node: SimulatedNode
        let life: Int
        let refusal: HelloRefusal?
        var stream: SimulatedStream?
        var answer: [UInt8] = []
        var kept = Lasting()

        init(to node: SimulatedNode, expecting refusal: HelloRefusal?) {
            (self.node, life, self.refusal) = (node, node.starts, refusal)
        }

        func streamOpened(_ stream: any ByteStream) {}

        func stream(
            _ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter
        ) -> Consumption {
            answer += bytes
            return Consumption(consumed: bytes.count)
        }

        func streamClosed(_ stream: any ByteStream, reason: CloseReason) { self.stream = nil }
    }

    init(on host: Host, seed: UInt64) {
        platform = SimulatedPlatform(on: host, seed: seed)
        random = SeededGenerator(seed: seed)
    }

    /// Not a greeting: to repeat one is to be that node, for all that a port without TLS can tell.
    func overhear(_ frame: UnsafeRawBufferPointer, _ message: GossipMessage) {
        if case .hello = message { return }
        overheard[frame[5]] = Array(frame)
    }

    func pay(_ visit: Visit, to node: SimulatedNode) {
        guard let settings = node.node?.inspectGossip({ $0.settings }), node.mistake == nil else { return }
        var hello = GossipMessage.Hello(
            label: settings.label, node: SimulatedNode.name(node.index == 0 ? 1 : 0), incarnation: random.next(),
            clock: platform.now, uptime: .zero, mode: settings.mode, state: .ready, salt: settings.salt,
            timings: NodeTimings(heartbeat: .zero, scan: .zero, expiry: .zero, period: .zero), software: "stranger")
        let refusal: HelloRefusal
        switch visit {
        case .otherLabel: (hello.label, refusal) = ("foreign", .label)
        case .otherKey: (hello.salt, refusal) = (0, .key)
        case .laterVersion: (hello.protocols, refusal) = (9...9, .version)
        case .unknownName where settings.acceptsUnlistedPeers: return
        case .unknownName: (hello.node, refusal) = ("stranger", .unknownNode)
        case .ownName: (hello.node, refusal) = (settings.node, .duplicate)
        case .tls: return call(node, [0x16, 3, 1, 2, 0, 1, 0, 1, 0xFC])
        case .silence: return (0...GossipLimits.links).forEach { _ in call(node, []) }
        case .noise: return (0..<40).forEach { _ in call(node, damagedFrame()) }
        }
        call(node, ScriptedPeer.bytes(.hello(hello)), expecting: refusal)
    }

    /// One byte is another, or the frame ends early and says so.
    private func damagedFrame() -> [UInt8] {
        guard !overheard.isEmpty, var frame = overheard[random.pick(overheard.keys.sorted())] else { return [] }
        if random.below(2) == 0 {
            frame[random.below(frame.count)] = random.pick([0, 0x7F, 0xFF, UInt8(random.below(256))])
            return frame
        }
        frame.removeLast(random.below(frame.count - GossipFrame.headerBytes))
        frame.replaceSubrange(..<4, with: withUnsafeBytes(of: UInt32(frame.count).bigEndian, Array.init))
        return frame
    }

    private func call(_ node: SimulatedNode, _ bytes: [UInt8], expecting refusal: HelloRefusal? = nil) {
        let call = Call(to: node, expecting: refusal)
        let stream = platform.connect(
            to: Address(host: node.host.ip, port: SimulatedNode.gossipPort), timeout: .seconds(3),
            options: StreamOptions(), handler: call)
        bytes.withUnsafeBytes { stream.write($0) }
        call.stream = stream as? SimulatedStream
        calls.append(call)
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        calls.removeAll { $0.life != $0.node.starts }
        for call in calls {
            let isKept = call.node.runs && call.stream?.peer?.phase == .open
            if call.kept.note(0, isKept, at: cluster.world.time) > Self.patience {
                return "\(call.node.host.name) keeps the connection of a stranger"
            }
            if call.answer.isEmpty { continue }
            if case .helloAck(let answer)? = try? GossipMessage.decode(call.answer), answer.refusal != nil,
                answer.refusal == call.refusal
            {
                continue
            }
            return
                "\(call.node.host.name) sends an unknown peer something other than \(call.refusal.map { "\($0)" } ?? "nothing")"
        }
        calls.removeAll { $0.stream == nil }
        return nil
    }
}
