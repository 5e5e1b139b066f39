import NodeReport
import Platform
import Remoting

extension ClusterClient {
    /// Enough for the largest limits of a node. It ends the reading of a server that never sends a last page.
    private static let pageLimit = 20_000

    /// Reads a node's callers page by page, so that it serves lookups in between. Nodes of earlier releases send a single page.
    package func readCallers(of topic: String?, at node: Int, completion: @escaping (NodeAnswer<NodeCallers>) -> Void) {
        var collected: NodeCallers?
        func read(page number: Int) {
            var request = RemotingCommand(request: RequestCode.getCallers)
            (request["topic"], request["page"]) = (topic, collected?.nextPage ?? "0")
            call(request, at: node) { [platform, name = nodes[node].name] result in
                platform.offload {
                    NodeAnswer<NodeCallers>(name, result)
                } completion: { answer in
                    guard let page = answer.content else { return completion(answer) }
                    if collected == nil { collected = page } else { collected?.append(page) }
                    if page.nextPage != nil, number < Self.pageLimit { return read(page: number + 1) }
                    if page.nextPage != nil { collected?.isCut = true }
                    var whole = answer
                    whole.content = collected
                    completion(whole)
                }
            }
        }
        read(page: 1)
    }

    package func readCallers(of topic: String?, completion: @escaping ([NodeAnswer<NodeCallers>]) -> Void) {
        gather(nodes.indices, completion) { readCallers(of: topic, at: $0, completion: $1) }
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
