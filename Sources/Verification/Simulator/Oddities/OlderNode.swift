// A node of an earlier release among new ones (`Trait.olderNode`). It runs today's code; only its handshakes name an older protocol.

import GossipCore

extension ClusterOptions {
    /// The node of the trait, and the newest protocol that it speaks: 1 knows no handovers, 2 no answers to probes, 3 no doubts.
    var olderNode: (index: Int, version: UInt8)? {
        traits.contains(.olderNode)
            ? (Int(seed % UInt64(nodes)), has(.olderNode, 0) ? 3 : has(.olderNode, 1) ? 1 : 2) : nil
    }

    /// Whether neither of the two is that node.
    func areBothNew(_ first: Int, _ second: Int) -> Bool { ![first, second].contains(olderNode?.index) }

    /// What one node sends to another, with the version that a handshake at its front names.
    func asSpoken(_ bytes: UnsafeRawBufferPointer, from: Host, to: Host) -> [UInt8] {
        guard let olderNode, max(from.index, to.index) < nodes, !areBothNew(from.index, to.index),
            case .frame(let length)? = try? GossipFrame.first(in: bytes)
        else {
            return Array(bytes)
        }
        let protocols = GossipFrame.version...olderNode.version
        switch try? GossipMessage.decode(Array(bytes[..<length])) {
        case .hello(var hello):
            hello.protocols = protocols
            return ScriptedPeer.bytes(.hello(hello)) + bytes[length...]
        case .helloAck(var answer):
            answer.hello.protocols = protocols
            return ScriptedPeer.bytes(.helloAck(answer)) + bytes[length...]
        default: return Array(bytes)
        }
    }
}
