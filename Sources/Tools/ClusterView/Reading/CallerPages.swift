import Platform
import Remoting
import RemotingTransport

/// Reads one node's callers page by page, so that the node serves lookups in between.
package final class CallerPages {
    /// Enough for the largest limits of a node. It ends the reading of a server that never sends a last page.
    private static let pageLimit = 20_000

    private let node: String
    private let connection: RemotingConnection
    private let platform: any Platform
    private let timeout: Duration
    private var collected: NodeCallers?
    private var pages = 0

    package init(of node: String, over connection: RemotingConnection, on platform: any Platform, timeout: Duration) {
        (self.node, self.connection, self.platform, self.timeout) = (node, connection, platform, timeout)
    }

    /// Calls back once. Nodes of earlier releases send a single page.
    package func read(topic: String?, completion: @escaping (NodeAnswer<NodeCallers>) -> Void) {
        var request = RemotingCommand(request: RequestCode.getCallers)
        (request["topic"], request["page"]) = (topic, collected?.nextPage ?? "0")
        connection.call(request, timeout: timeout) { [self] result in
            // The console runs on the event loop of a node.
            platform.offload { [node] in
                NodeAnswer<NodeCallers>(node, result)
            } completion: { [self] answer in
                guard let page = answer.content else { return completion(answer) }
                if collected == nil { collected = page } else { collected?.append(page) }
                pages += 1
                if page.nextPage != nil, pages < Self.pageLimit { return read(topic: topic, completion: completion) }
                if page.nextPage != nil { collected?.isCut = true }
                var whole = answer
                whole.content = collected
                completion(whole)
            }
        }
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
