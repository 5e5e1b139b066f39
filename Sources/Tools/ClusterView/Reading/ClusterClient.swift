import Basics
import Platform
import Remoting
import RemotingTransport

/// One connection to each node, through which the commands and the console send all their requests. Each opens at its first use.
package final class ClusterClient {
    package let platform: any Platform
    package let nodes: [(name: String, address: Address)]
    /// How long a node has to accept a connection, or to answer.
    package let timeout: Duration
    /// By node: whether it has accepted the connection of the last request.
    private(set) var hasAccepted: [Bool]
    private(set) var isClosed = false
    /// The protocol version of each node that has answered on its open connection.
    private var versions: [Int: Int32] = [:]
    /// By node, while its version is being asked for: the requests that wait for the answer, in their order.
    private var held: [Int: [(request: RemotingCommand, completion: (CallResult) -> Void)]] = [:]
    private let connections: [RemotingConnection]
    /// Runs before a node is dialled. If it calls back with an error, the request fails with that, and nothing is sent.
    package var beforeDial: ((Address, @escaping (RemotingCallError?) -> Void) -> Void)?

    /// The default timeout is that of RocketMQ's clients. Requests to the addresses in `unsigned` are never signed.
    package init(
        platform: any Platform, nodes: [(name: String, address: Address)], timeout: Duration = .seconds(3),
        sign: RequestSigner? = nil, unsigned: [Address] = []
    ) {
        (self.platform, self.nodes, self.timeout, hasAccepted) = (platform, nodes, timeout, nodes.map { _ in false })
        connections = nodes.map { node in
            var options = RemotingConnectionOptions()
            (options.connectTimeout, options.sign) = (timeout, unsigned.contains(node.address) ? nil : sign)
            return RemotingConnection(platform: platform, address: node.address, options: options)
        }
        for index in nodes.indices { connections[index].onOpen = { [weak self] in self?.hasAccepted[index] = true } }
    }

    /// Closes the connections. Requests in flight fail, and so do later ones.
    package func close() {
        isClosed = true
        for connection in connections { connection.close() }
    }

    func isOpen(_ node: Int) -> Bool { connections[node].isOpen }

    /// Requests reach a node in the order of the calls.
    ///
    /// Apache's NameServer 4.x never answers a request that it does not know (protocol.md, Appendix A). So Hearsay's own requests,
    /// and all behind them, wait until the node has shown its version. For a 4.x node this returns the refusal that 5.x would send.
    package func call(_ request: RemotingCommand, at node: Int, completion: @escaping (CallResult) -> Void) {
        if !isOpen(node) { versions[node] = nil }
        if held[node]?.append((request, completion)) != nil { return }
        guard request.code >= RequestCode.getNodeStatus else { return send(request, to: node, completion) }
        if let version = versions[node] { return send(request, to: node, version: version, completion) }
        held[node] = [(request, completion)]
        send(RemotingCommand(request: RequestCode.getBrokerClusterInfo), to: node) { [self] result in
            for (request, completion) in held.removeValue(forKey: node) ?? [] {
                guard case .success(let answer) = result else {
                    completion(result)
                    continue
                }
                send(request, to: node, version: answer.version, completion)
            }
        }
    }

    private func send(
        _ request: RemotingCommand, to node: Int, version: Int32, _ completion: @escaping (CallResult) -> Void
    ) {
        if request.code < RequestCode.getNodeStatus || version >= RemotingVersion.v5_0_0 {
            return send(request, to: node, completion)
        }
        var refusal = RemotingCommand.response(
            to: request, code: ResponseCode.requestCodeNotSupported,
            remark: " request type \(request.code) not supported")
        refusal.version = version
        completion(.success(refusal))
    }

    private func send(_ request: RemotingCommand, to node: Int, _ completion: @escaping (CallResult) -> Void) {
        guard let beforeDial, !isOpen(node) else { return sendAtOnce(request, to: node, completion) }
        beforeDial(nodes[node].address) { [self] error in
            guard let error else { return sendAtOnce(request, to: node, completion) }
            hasAccepted[node] = error == .timeout
            completion(.failure(error))
        }
    }

    private func sendAtOnce(_ request: RemotingCommand, to node: Int, _ completion: @escaping (CallResult) -> Void) {
        if isClosed { return completion(.failure(.closed(.local))) }
        hasAccepted[node] = isOpen(node)
        connections[node].call(versions[node] == nil ? request.harmlessAtAnyPort : request, timeout: timeout) {
            [weak self] result in
            if case .success(let answer) = result { self?.versions[node] = answer.version }
            completion(result)
        }
    }

    /// Sends the requests at once, and calls back with the results in their order.
    package func call(_ requests: [RemotingCommand], at node: Int, completion: @escaping ([CallResult]) -> Void) {
        gather(requests, completion) { call($0, at: node, completion: $1) }
    }

    /// Sends a request to every node, and calls back with the results in their order.
    package func askAll(
        _ request: RemotingCommand, completion: @escaping ([(node: String, answer: CallResult)]) -> Void
    ) {
        gather(nodes.indices, completion) { node, done in
            call(request, at: node) { [name = nodes[node].name] in done((name, $0)) }
        }
    }
}

extension RemotingCommand {
    /// The request for a port that has not answered yet. A broker's replication port takes the last aligned 8 bytes of anything for
    /// the offset that a slave has stored, and its master then confirms messages that no slave has. This body reads as -1 there, and
    /// other servers ignore it. A request with its own body cannot be made harmless.
    package var harmlessAtAnyPort: RemotingCommand {
        var request = self
        if body.isEmpty { request.body = [UInt8](repeating: 0xFF, count: 16) }
        return request
    }
}

/// Starts a task for each input, and calls back once with their results, in the order of the inputs.
package func gather<Input, Output>(
    _ inputs: some Collection<Input>, _ completion: @escaping ([Output]) -> Void,
    start: (Input, @escaping (Output) -> Void) -> Void
) {
    if inputs.isEmpty { return completion([]) }
    var (results, waiting) = ([Output?](repeating: nil, count: inputs.count), inputs.count)
    for (index, input) in inputs.enumerated() {
        start(input) { result in
            (results[index], waiting) = (result, waiting - 1)
            if waiting == 0 { completion(results.compactMap { $0 }) }
        }
    }
}
