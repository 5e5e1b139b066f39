import Basics
import Platform

/// A timer around `NodeReader`, which keeps a `ClusterModel` current. A round begins once in each timeout of the client.
package final class ClusterPoller {
    /// Hearsay's nodes send their cluster list once in so many rounds. It only adds the cluster of each group to their status.
    private static let roundsPerList = 10

    package var model: ClusterModel { account.model }
    /// Called after each round, with the events that came in since the last one.
    package var onRound: (([ClusterModel.Event]) -> Void)?

    private let reader: NodeReader
    private let platform: any Platform
    private var account: ClusterAccount
    private var notes: [ClusterModel.Event] = []
    private var rounds = 0
    private lazy var timer = platform.makeTimer { [weak self] in self?.start() }

    /// - Parameter tellsFirstSight: whether a node's first answer is an event, for a program that has started the nodes.
    package init(_ client: ClusterClient, cluster: String, tellsFirstSight: Bool = false) {
        (reader, platform) = (NodeReader(client), client.platform)
        account = ClusterAccount(cluster: cluster, nodes: client.nodes, tellsFirstSight: tellsFirstSight)
    }

    /// Starts a round now.
    package func start() {
        let next = platform.now + reader.client.timeout
        reader.read(listsGroups: rounds % Self.roundsPerList == 0) { [self] readings in
            let (before, seen, now, wallTime) = (account, exchange(&notes, with: []), platform.now, platform.wallTime)
            platform.offload {
                var account = before
                return (account.take(readings, notes: seen, now: now, wallTime: wallTime), account)
            } completion: { [self] (events, new) in
                if reader.client.isClosed { return }
                (account, rounds) = (new, rounds + 1)
                timer.start(at: max(next, platform.now))
                onRound?(events)
            }
        }
    }

    /// Stops asking and closes the connections.
    package func stop() {
        timer.cancel()
        reader.client.close()
    }

    /// Adds something seen from here, for example that a process has ended. The console translates it by its `facts`.
    package func note(_ line: String, _ facts: EventFacts? = nil) {
        var event = ClusterModel.Event(seenAt: platform.wallTime, line)
        event.records[0].parameters = facts?.parameters
        notes.append(event)
    }
}
