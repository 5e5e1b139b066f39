import Basics
import FoundationEssentials
import Remoting

extension ServerUnderTest {
    /// Seconds to wait for a server that ignores requests which it does not know.
    private static let statusTimeout = 2
    /// Bytes of a version or a name. It is printed, so a longer one, or one with control characters, is ignored.
    private static let textLimit = 64

    /// The version in the status of the first node, as in `hearsay 0.3.0`.
    ///
    /// It is nil for other servers than Hearsay, and for a node that does not answer this request without TLS or an account.
    package func readVersion() -> String? { Self.printable(Self.status(at: address)?.software) }

    /// The label, with the size and the gossip mode of a running cluster.
    package func readLabel() -> String { isStartedHere ? label : readNames().label }

    /// The label, with the size and the gossip mode of a running cluster, and the name of each node of a cluster.
    func readNames() -> (label: String, nodes: [String]) {
        struct Gossip: Decodable { var mode: String }
        guard !others.isEmpty else { return (label, []) }
        var (nodes, modes) = ([String](), [String]())
        for address in [address] + others {
            guard let name = Self.printable(Self.status(at: address)?.node) else {
                nodes.append("\(address)")
                modes.append("unknown")
                continue
            }
            nodes.append(name == "\(address)" ? name : "\(name) (\(address))")
            // A node without gossip has no such status.
            let gossip = Self.read(Gossip.self, RemotingCommand(request: RequestCode.getGossipStatus), at: address)
            modes.append(Self.printable(gossip?.mode) ?? "off")
        }
        let mode = modes.distinct.joined(separator: " and ")
        return (isStartedHere ? label : "\(label), \(nodes.count) nodes, gossip \(mode)", nodes)
    }

    private struct Status: Decodable {
        var software: String
        var node: String?
    }

    private static func status(at address: Address) -> Status? {
        let request = RemotingCommand(request: RequestCode.getNodeStatus, fields: ["sinceEvent": "\(Int64.max)"])
        return read(Status.self, request, at: address)
    }

    private static func read<Body: Decodable>(_ type: Body.Type, _ request: RemotingCommand, at address: Address)
        -> Body?
    {
        guard let exchange = try? Exchange(Endpoint(address), seconds: statusTimeout),
            (try? exchange.send(request.encoded())) != nil, let answer = try? exchange.answer()
        else { return nil }
        return answer.withUnsafeBytes { bytes in
            guard case .frame(let frame)? = try? Frame.first(in: bytes) else { return nil }
            return try? JSONDecoder().decode(type, from: Data(frame.body))
        }
    }

    private static func printable(_ text: String?) -> String? {
        guard let text, text.utf8.count <= textLimit, text.utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F }) else {
            return nil
        }
        return text
    }
}
