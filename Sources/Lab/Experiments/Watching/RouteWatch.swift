import Basics
import Platform
import Remoting
import RemotingTransport

/// Asks every node for the route of one topic at short intervals, and tells which brokers it begins or ceases to name: what a
/// client is told, and nothing else of what the node knows.
///
/// A node that does not answer, or is not ready, keeps what it last said.
final class RouteWatch {
    private let readers: [RouteReader]

    /// Asks for the first time now.
    ///
    /// - Parameters:
    ///   - nodes: in the order of `scenario.nodes`. The topic is the scenario's first; all groups should hold it.
    ///   - interval: between two questions to one node, in the platform's time.
    ///   - onEvent: hears `sight` events only: `registered`, `excluded` or `absent`.
    init(
        platform: any Platform, scenario: Scenario, nodes: [Address], interval: Duration,
        onEvent: @escaping (HistoryEvent.Kind) -> Void
    ) {
        let names = ReplicaNames(scenario.replicas)
        readers = nodes.enumerated().map { node, address in
            var sights = scenario.replicas.map { _ in HistoryEvent.Sight.registered }
            return RouteReader(platform: platform, address: address, interval: interval, topic: scenario.topics[0].name)
            {
                route, excluded in
                let named = route.map { names.indices(in: $0) } ?? []
                for (broker, replica) in scenario.replicas.enumerated() {
                    let isExcluded = replica.id == 0 && excluded.contains(replica.group)
                    let sight: HistoryEvent.Sight =
                        !named.contains(broker) ? .absent : isExcluded ? .excluded : .registered
                    guard sight != sights[broker] else { continue }
                    sights[broker] = sight
                    onEvent(.sight(node: node, broker: broker, sight))
                }
            }
        }
        for reader in readers { reader.ask() }
    }

    /// Asks no more and closes the connections.
    func stop() { for reader in readers { reader.stop() } }
}

/// Asks one node, and the next time only when it has answered or its time is over.
private final class RouteReader {
    private let platform: any Platform
    private let interval: Duration
    private let connection: RemotingConnection
    private let request: RemotingCommand
    /// Gets the route, or nil for "there is no such topic", and the groups whose listed master is excluded.
    private let onAnswer: (TopicRouteData?, [String]) -> Void
    private var isWaiting = false
    /// The last route's bytes: most answers are the same, and need not be read.
    private var lastBody: [UInt8]?
    private lazy var timer = platform.makeTimer { [weak self] in self?.ask() }

    private static let timeout = Duration.seconds(1)

    init(
        platform: any Platform, address: Address, interval: Duration, topic: String,
        onAnswer: @escaping (TopicRouteData?, [String]) -> Void
    ) {
        (self.platform, self.interval, self.onAnswer) = (platform, interval, onAnswer)
        var options = RemotingConnectionOptions()
        options.connectTimeout = Self.timeout
        connection = RemotingConnection(platform: platform, address: address, options: options)
        request = RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
    }

    func stop() {
        timer.cancel()
        connection.close()
    }

    func ask() {
        timer.start(at: platform.now + interval)
        guard !isWaiting else { return }
        isWaiting = true
        connection.call(request, timeout: Self.timeout) { [weak self] in self?.answered($0) }
    }

    private func answered(_ result: Result<RemotingCommand, RemotingCallError>) {
        isWaiting = false
        guard case .success(let answer) = result else { return }
        switch answer.code {
        case ResponseCode.success where answer.body != lastBody:
            guard let route = try? TopicRouteData.decode(answer.body) else { return }
            let readOnly = route.queueDatas.filter { $0.perm & PermissionBits.write == 0 }.map(\.brokerName)
            lastBody = readOnly.isEmpty ? answer.body : nil
            if readOnly.isEmpty { onAnswer(route, []) } else { findExcluded(readOnly, in: route) }
        case ResponseCode.topicNotExist:
            lastBody = nil
            onAnswer(nil, [])
        default: break
        }
    }

    /// A master is also read-only if it is only drained. The cluster list (106) omits it only if it is excluded.
    private func findExcluded(_ groups: [String], in route: TopicRouteData) {
        isWaiting = true
        connection.call(RemotingCommand(request: RequestCode.getBrokerClusterInfo), timeout: Self.timeout) {
            [weak self] result in
            self?.isWaiting = false
            guard case .success(let answer) = result, let cluster = try? ClusterInfo.decode(answer.body) else { return }
            self?.onAnswer(route, groups.filter { cluster.brokerAddrTable[$0]?.brokerAddrs[0] == nil })
        }
    }
}
