import FoundationEssentials
import Remoting
import RemotingTransport

/// One node's answer to one of Hearsay's own requests, read as JSON.
public struct NodeAnswer<Content: Decodable & Sendable>: Sendable {
    /// What the node is called.
    public var node: String
    /// nil if there is a `problem`.
    public var content: Content?
    /// Why there is no content.
    public var problem: String?
    /// Whether the node answered at all.
    public var isAnswered = true

    /// Reads what a call returned.
    public init(_ node: String, _ result: Result<RemotingCommand, RemotingCallError>) {
        self.node = node
        switch result {
        case .failure(let error): (problem, isAnswered) = ("it does not answer: \(error)", false)
        case .success(let answer) where answer.code == ResponseCode.requestCodeNotSupported:
            problem = "it is Apache's NameServer or an older Hearsay, which cannot do this"
        case .success(let answer) where answer.code != ResponseCode.success:
            problem = "code \(answer.code): \(answer.remark ?? "no reason given")"
        case .success(let answer):
            content = try? JSONDecoder().decode(Content.self, from: Data(answer.body))
            if content == nil { problem = "its answer cannot be read" }
        }
    }
}
