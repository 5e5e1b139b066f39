import NodeReport
import Platform
import Remoting

extension ClusterClient {
    /// Enough for the largest limits of a node. It ends the reading of a server that never sends a last page.
    private static let pageLimit = 20_000

    /// Reads a node's callers page by page, so that it serves lookups in between.
    ///
    /// - Parameters:
    ///   - withUnasked: whether the topics that nobody has asked for are needed.
    ///   - isWanted: asked before each further page. If it is false, the answer is marked as cut.
    package func readCallers(
        of topic: String?, at node: Int, withUnasked: Bool = true, while isWanted: @escaping () -> Bool = { true },
        completion: @escaping (NodeAnswer<NodeCallers>) -> Void
    ) {
        var collected: NodeCallers?
        func read(page number: Int) {
            var request = RemotingCommand(request: RequestCode.getCallers)
            (request["topic"], request["page"]) = (topic, collected?.nextPage ?? "0")
            if !withUnasked { request["unasked"] = "false" }
            call(request, at: node) { [platform, name = nodes[node].name] result in
                platform.offload {
                    NodeAnswer(name, result) { $0.body.flatMap { NodeCallers(body: $0, keepsUnasked: withUnasked) } }
                } completion: { answer in
                    guard let page = answer.content else { return completion(answer) }
                    if collected == nil { collected = page } else { collected?.append(page) }
                    if page.nextPage != nil, number < Self.pageLimit, isWanted() { return read(page: number + 1) }
                    if page.nextPage != nil { collected?.isCut = true }
                    var whole = answer
                    whole.content = collected
                    completion(whole)
                }
            }
        }
        read(page: 1)
    }
}

extension NodeCallers {
    /// A connection can continue on the next page.
    fileprivate mutating func append(_ page: NodeCallers) {
        var added = page.connections[...]
        if let first = added.first, let last = connections.last,
            (first.address, first.isOpen) == (last.address, last.isOpen)
        {
            connections[connections.count - 1].topics += added.removeFirst().topics
        }
        connections += added
        unasked += page.unasked
        (uptimeMillis, fullMillis, nextPage) = (min(uptimeMillis, page.uptimeMillis), page.fullMillis, page.nextPage)
    }
}
