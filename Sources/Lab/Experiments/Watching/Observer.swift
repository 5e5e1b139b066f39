// The experiment's eyes: asks every node what it knows, as any tool does, and tells what has changed since the last answer.
//
//   timer ──▶ RemoteWatch (per node)  ──▶ 29001 · 29002 · topic list · (Apache's: broker groups) ──▶ NodeReading
//                                                                             │
//                                            HistoryEvents ◀── NodeAccount ◀──┘   (differences only)
//
// A simulated run uses SimulatedWatch instead, which takes the NodeReading from the node directly.

import Basics
import ClusterView
import Platform
import Remoting
import RemotingTransport

/// Asks every node at intervals, over connections that no fault of the experiment touches.
///
/// What is seen is as old as the interval at most; a node that does not answer keeps what was last seen of it.
package final class Observer {
    /// How each node last saw each broker replica, by node and index of `Scenario.replicas`; nil before its first answer.
    package var sights: [[HistoryEvent.Sight?]] { watches.map(\.account.sights) }

    private let watches: [any NodeWatch]

    init(_ watches: [any NodeWatch]) { self.watches = watches }

    /// Nothing is asked before `start`.
    ///
    /// - Parameters:
    ///   - nodes: in the order of `scenario.nodes`.
    ///   - areApache: whether the nodes are Apache's. They get none of Hearsay's own requests, which 4.x never answers.
    ///   - interval: between two questions to one node, in the platform's time.
    ///   - time: scenario seconds now, for the events.
    package init(
        platform: any Platform, scenario: Scenario, nodes: [Address], areApache: Bool = false, interval: Duration,
        time: @escaping () -> Double, onEvent: @escaping (HistoryEvent) -> Void
    ) {
        precondition(nodes.count == scenario.nodes.count, "\(nodes.count) addresses, \(scenario.nodes.count) nodes")
        watches = nodes.indices.map { index in
            RemoteWatch(
                platform: platform, address: nodes[index], isApache: areApache, interval: interval,
                account: NodeAccount(node: index, replicas: scenario.replicas)
            ) { onEvent(HistoryEvent(time: time(), $0)) }
        }
    }

    /// Asks for the first time now.
    package func start() { for watch in watches { watch.ask() } }

    /// Asks no more and closes the connections.
    package func stop() { for watch in watches { watch.stop() } }

    /// Whether every node's last question was answered.
    package var isAnswered: Bool { watches.allSatisfy(\.isAnswered) }

    /// The same for one node.
    func isAnswered(by node: Int) -> Bool { watches[node].isAnswered }

    /// Whether every node's last question was answered and says that it heard all of these replicas itself, and, with
    /// gossip, that it is ready and agrees with every peer.
    package func agrees(on replicas: some Sequence<Int>) -> Bool {
        watches.allSatisfy { watch in
            watch.isAnswered && watch.account.isContent
                && replicas.allSatisfy { watch.account.sights[$0] == .registered }
        }
    }
}

/// Reads one node at intervals.
protocol NodeWatch: AnyObject {
    /// What is known of the node.
    var account: NodeAccount { get }
    /// Whether the last reading succeeded.
    var isAnswered: Bool { get }
    /// Reads the node now, and then at each interval.
    func ask()
    func stop()
}

/// Asks one node, and the next time only when it has answered or its time is over.
private final class RemoteWatch: NodeWatch {
    private(set) var account: NodeAccount
    private(set) var isAnswered = false

    private let platform: any Platform
    private let interval: Duration
    private let timeout: Duration
    private let isApache: Bool
    private let connection: RemotingConnection
    private let onEvent: (HistoryEvent.Kind) -> Void
    private var reading: NodeReading
    private var waiting = 0
    /// What it answered with an error and is not asked again before it restarts.
    private var refused: Set<Int32> = []
    private lazy var timer = platform.makeTimer { [weak self] in self?.ask() }

    /// A busy node is slower than a short interval; one that is gone is asked again every second.
    private static let leastTimeout = Duration.seconds(1)

    init(
        platform: any Platform, address: Address, isApache: Bool, interval: Duration, account: NodeAccount,
        onEvent: @escaping (HistoryEvent.Kind) -> Void
    ) {
        self.platform = platform
        self.isApache = isApache
        self.interval = interval
        self.account = account
        self.onEvent = onEvent
        timeout = max(interval, Self.leastTimeout)
        var options = RemotingConnectionOptions()
        options.connectTimeout = timeout
        connection = RemotingConnection(platform: platform, address: address, options: options)
        reading = NodeReading(name: "", address: address)
    }

    func stop() {
        timer.cancel()
        waiting = 0
        connection.close()
    }

    func ask() {
        timer.start(at: platform.now + interval)
        guard waiting == 0 else { return }
        reading = NodeReading(name: "", address: connection.address)
        let brokers =
            isApache ? [RequestCode.getBrokerClusterInfo] : [RequestCode.getNodeStatus, RequestCode.getGossipStatus]
        let asked = (brokers + [RequestCode.getAllTopicListFromNameServer]).filter { !refused.contains($0) }
        waiting = asked.count
        for code in asked { ask(code) }
    }

    private func ask(_ code: Int32) {
        var request = RemotingCommand(request: code)
        if code == RequestCode.getNodeStatus { request["sinceEvent"] = "\(Int64.max)" }
        connection.call(request, timeout: timeout) { [weak self] in self?.answered(code, $0) }
    }

    private func answered(_ code: Int32, _ result: Result<RemotingCommand, RemotingCallError>) {
        guard waiting > 0 else { return }
        waiting -= 1
        switch result {
        case .failure(let error): reading.error = error.description
        case .success(let answer) where answer.code == ResponseCode.success: reading.observe(answer, to: code)
        case .success(let answer) where code == RequestCode.getBrokerClusterInfo || code == RequestCode.getNodeStatus:
            // Apache's reads its tables without a lock, and fails now and then: nothing is known then.
            reading.error = "it does not return its brokers: code \(answer.code)"
        case .success: refused.insert(code)
        }
        if waiting == 0 { finish() }
    }

    private func finish() {
        isAnswered = reading.isUp
        guard isAnswered else {
            // Whoever answers there next may be another program, or have another mode.
            refused.removeAll()
            return
        }
        for event in account.update(reading) { onEvent(event) }
    }
}
