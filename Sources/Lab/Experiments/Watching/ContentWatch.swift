import Basics
import Platform
import Remoting
import RemotingTransport

/// Asks one node for each `TableItem` at intervals, with the requests of clients, and records the answers that change.
///
/// A node that does not answer, or is not ready, keeps its last answers.
final class ContentWatch {
    private let platform: any Platform
    private let node: Int
    private let items: [TableItem]
    private let replicas: [Scenario.Replica]
    private let interval: Duration
    private let connection: RemotingConnection
    private let onEvent: (HistoryEvent.Kind) -> Void
    private var answers: [TableItem: String?] = [:]
    private var waiting = 0
    private lazy var timer = platform.makeTimer { [weak self] in self?.ask() }

    private static let timeout = Duration.seconds(1)

    /// Starts one for each node, in the order of `scenario.nodes`; none if the scenario has no items.
    static func start(
        on platform: any Platform, scenario: Scenario, nodes: [Address], interval: Duration,
        onEvent: @escaping (HistoryEvent.Kind) -> Void
    ) -> [ContentWatch] {
        guard !scenario.tableItems.isEmpty else { return [] }
        let watches = nodes.enumerated().map { ContentWatch(platform, scenario, $0, at: $1, interval, onEvent) }
        for watch in watches { watch.ask() }
        return watches
    }

    private init(
        _ platform: any Platform, _ scenario: Scenario, _ node: Int, at address: Address, _ interval: Duration,
        _ onEvent: @escaping (HistoryEvent.Kind) -> Void
    ) {
        (self.platform, self.node, self.interval, self.onEvent) = (platform, node, interval, onEvent)
        (items, replicas) = (scenario.tableItems, scenario.replicas)
        var options = RemotingConnectionOptions()
        options.connectTimeout = Self.timeout
        connection = RemotingConnection(platform: platform, address: address, options: options)
    }

    /// Asks no more and closes the connection.
    func stop() {
        timer.cancel()
        connection.close()
    }

    private func ask() {
        timer.start(at: platform.now + interval)
        guard waiting == 0 else { return }
        waiting = items.count
        for item in items {
            connection.call(request(for: item), timeout: Self.timeout) { [weak self] result in
                self?.waiting -= 1
                if case .success(let answer) = result { self?.take(answer, for: item) }
            }
        }
    }

    private func request(for item: TableItem) -> RemotingCommand {
        switch item.kind {
        case .keyValue(let namespace, let key):
            RemotingCommand(request: RequestCode.getKVConfig, fields: ["namespace": namespace, "key": key])
        case .route(let topic, _): RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
        }
    }

    private func take(_ answer: RemotingCommand, for item: TableItem) {
        let value: String?
        switch (answer.code, item.broker) {
        case (ResponseCode.queryNotFound, _), (ResponseCode.topicNotExist, _): value = nil
        case (ResponseCode.success, nil): value = answer["value"]
        case (ResponseCode.success, let broker?):
            guard let route = try? TopicRouteData.decode(answer.body) else { return }
            let replica = replicas[broker]
            let address = route.brokerDatas.first { $0.brokerName == replica.group }?.brokerAddrs[replica.id]
            value = route.queueDatas.first { $0.brokerName == replica.group }.map {
                "\(address ?? "no address"), permission \($0.perm)"
            }
        default: return
        }
        guard answers.updateValue(value, forKey: item) != .some(value) else { return }
        onEvent(.holds(node: node, item: item.name, value: value))
    }
}
