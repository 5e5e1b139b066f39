import Basics
import FoundationEssentials
import Remoting
import RemotingTransport

/// What a request has returned.
package typealias CallResult = Result<RemotingCommand, RemotingCallError>

extension CallResult {
    /// The answer's code; nil without an answer.
    package var code: Int32? { try? get().code }
    /// Nil unless it is a success.
    package var body: [UInt8]? { code == ResponseCode.success ? try? get().body : nil }

    /// Why it has not given what was asked for.
    package var reason: String {
        switch self {
        case .failure(let error): error.description
        case .success(let answer) where answer.code == ResponseCode.success: "its answer cannot be read"
        case .success(let answer): answer.remark ?? "code \(answer.code)"
        }
    }

    /// One of RocketMQ's bodies.
    package func decoded<Body: RemotingBody>(_: Body.Type) -> Body? { body.flatMap { try? Body.decode($0) } }

    /// One of the documents of NodeReport, with its numbers within `AnswerBounds`.
    package func document<Document: Decodable>(_: Document.Type) -> Document? {
        body.flatMap { try? JSONDecoder().decode(Bounded<Document, AnswerBounds>.self, from: Data($0)).value }
    }
}

/// One node's answer to one of Hearsay's own requests, read as JSON.
package struct NodeAnswer<Content: Decodable & Sendable>: Sendable {
    /// What the node is called.
    package var node: String
    /// nil if there is a `problem`.
    package var content: Content?
    /// Why there is no content.
    package var problem: String?
    /// Whether the node answered at all.
    package var isAnswered = true

    /// Reads what a call returned.
    package init(_ node: String, _ result: Result<RemotingCommand, RemotingCallError>) {
        self.init(node, result) { $0.document(Content.self) }
    }

    /// - Parameter decode: reads a successful answer.
    init(_ node: String, _ result: CallResult, decode: (CallResult) -> Content?) {
        self.node = node
        switch result {
        case .failure(let error): (problem, isAnswered) = ("it does not answer: \(error)", false)
        case .success(let answer) where answer.code == ResponseCode.requestCodeNotSupported:
            problem = "it is Apache's NameServer, which cannot do this"
        case .success(let answer) where answer.code != ResponseCode.success:
            problem = "code \(answer.code): \(answer.remark ?? "no reason given")"
        case .success:
            content = decode(result)
            if content == nil { problem = result.reason }
        }
    }
}
