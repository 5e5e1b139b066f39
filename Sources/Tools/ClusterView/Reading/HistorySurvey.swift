import Basics
import NodeReport
import Remoting

/// Asks every node for its history, page by page.
package final class HistorySurvey {
    /// Events taken from one node in one round; the oldest come first.
    static let eventLimit = 100_000

    private struct Node {
        /// The name that the node reports; nil until it has been asked.
        var ownName: String?
        /// The time of its newest event so far, or the start of the requested period.
        var since: Int64
        /// How many events with exactly that time earlier rounds have returned.
        var known = 0
        var events: [NodeEvent] = []
    }

    private let client: ClusterClient
    private let until: WallTime
    private var nodes: [Node]

    /// The period is by the nodes' clocks, and does not include its end.
    package init(_ client: ClusterClient, since: WallTime, until: WallTime) {
        (self.client, self.until, nodes) = (client, until, client.nodes.map { _ in Node(since: since.milliseconds) })
    }

    /// Asks for the events that earlier calls have not returned, and calls back once.
    package func next(completion: @escaping (ClusterHistory) -> Void) {
        let finish: ([String?]) -> Void = { [self] problems in
            let names = client.nodes.map(\.name)
            var history = ClusterHistory(
                nodes.indices.map { (names[$0], takeNewEvents($0)) },
                silent: Dictionary(zip(names, problems)) { $1 }.compactMapValues { $0 })
            let own = NodeReader.names(of: client.nodes, own: nodes.map(\.ownName))
            history.ownNames = Dictionary(zip(names, own)) { $1 }
            completion(history)
        }
        gather(nodes.indices, finish) { ask($0, after: 0, $1) }
    }

    /// Calls back with the reason if the node has not sent its history.
    private func ask(_ index: Int, after line: Int, _ done: @escaping (String?) -> Void) {
        let request = RemotingCommand(
            request: RequestCode.getHistory,
            fields: ["since": "\(nodes[index].since)", "until": "\(until.milliseconds)", "after": "\(line)"])
        client.call(request, at: index) { [self] result in
            guard let history = result.document(NodeHistory.self) else {
                return done(result.code == ResponseCode.requestCodeNotSupported ? "it keeps no history" : result.reason)
            }
            nodes[index].events += history.events
            if let next = history.next, next > line, nodes[index].events.count < Self.eventLimit {
                return ask(index, after: next, done)
            }
            // Events name peers by their own names.
            guard nodes[index].ownName == nil else { return done(nil) }
            NodeReader(client).introduce(index) { [self] introduction, _ in
                nodes[index].ownName = introduction?.node ?? ""
                done(nil)
            }
        }
    }

    private func takeNewEvents(_ index: Int) -> [NodeEvent] {
        let node = nodes[index]
        nodes[index].events = []
        guard let newest = node.events.map(\.wallMillis).max() else { return [] }
        nodes[index].since = newest
        nodes[index].known = node.events.count { $0.wallMillis == newest }
        return node.events.filter { $0.wallMillis == node.since }.dropFirst(node.known)
            + node.events.filter { $0.wallMillis != node.since }
    }
}
