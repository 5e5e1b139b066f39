import Basics
import ClusterView
import Platform
import Remoting
import RemotingTransport

/// One connection to each node, for the requests that the page sends on behalf of a reader.
struct NodeConnections {
    /// The result of one request to one node.
    struct Answer: Sendable {
        var node: String
        var result: Result<RemotingCommand, RemotingCallError>
    }

    /// The time a node has to accept a connection or to respond. RocketMQ's clients use the same.
    static let timeout = Duration.seconds(3)

    /// In configured order.
    let all: [(name: String, connection: RemotingConnection)]

    /// - Parameter sign: signs each request; nil sends them unsigned.
    init(platform: any Platform, nodes: [(name: String, address: Address)], sign: RequestSigner?) {
        var options = RemotingConnectionOptions()
        options.connectTimeout = Self.timeout
        options.sign = sign
        all = nodes.map { ($0.name, RemotingConnection(platform: platform, address: $0.address, options: options)) }
    }

    /// Closes the connections. Requests in flight fail.
    func close() {
        for (_, connection) in all { connection.close() }
    }

    /// Sends a request to every node and calls back once, with the answers in configured order.
    func askAll(_ request: RemotingCommand, _ completion: @escaping ([Answer]) -> Void) {
        let names = all.map(\.name)
        Self.call(all.map { ($0.connection, request) }) { completion(zip(names, $0).map(Answer.init)) }
    }

    /// Reads the callers of every node and calls back once, with the answers in configured order.
    func readCallers(
        of topic: String?, on platform: any Platform, _ completion: @escaping ([NodeAnswer<NodeCallers>]) -> Void
    ) {
        if all.isEmpty { return completion([]) }
        var answers = [NodeAnswer<NodeCallers>?](repeating: nil, count: all.count)
        for (index, node) in all.enumerated() {
            CallerPages(of: node.name, over: node.connection, on: platform, timeout: Self.timeout).read(topic: topic) {
                answers[index] = $0
                if answers.allSatisfy({ $0 != nil }) { completion(answers.compactMap { $0 }) }
            }
        }
    }

    /// Sends all requests at once and calls back once, with the results in the same order.
    static func call(
        _ calls: [(connection: RemotingConnection, request: RemotingCommand)],
        _ completion: @escaping ([Result<RemotingCommand, RemotingCallError>]) -> Void
    ) {
        if calls.isEmpty { return completion([]) }
        var results = [Result<RemotingCommand, RemotingCallError>?](repeating: nil, count: calls.count)
        for (index, call) in calls.enumerated() {
            call.connection.call(call.request, timeout: timeout) { result in
                results[index] = result
                if results.allSatisfy({ $0 != nil }) { completion(results.compactMap { $0 }) }
            }
        }
    }
}
