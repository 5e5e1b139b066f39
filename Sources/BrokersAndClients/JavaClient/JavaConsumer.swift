import Basics
import Platform
import Remoting
import RouteClient

/// A member of a consumer group, as RocketMQ's 5.x push consumer with its default settings (protocol.md 7.9 to 7.11).
///
/// Members do not talk to each other. Each one takes the queues of its own route, asks a random broker of that route for the
/// group's members, and computes its share. So members with different routes leave queues unread, and read others twice.
package final class JavaConsumer {
    /// Called when its queues change, and after its first rebalance.
    package var onQueues: (([MessageQueue]) -> Void)?
    package var onMessage: ((StoredMessage) -> Void)?

    /// The reading of one queue. It ends when `readers` no longer has it.
    private final class Reader {
        var offset: Int64?
        var retry: (any PlatformTimer)?
    }

    private static let heartbeatPeriod = Duration.seconds(30)
    private static let rebalancePeriod = Duration.seconds(20)
    /// The shortest time between two rebalances.
    private static let rebalancePause = Duration.seconds(1)
    private static let commitPeriod = Duration.seconds(5)
    /// Of a request, and the wait after a pull that has failed.
    private static let timeout = Duration.seconds(3)
    private static let pullTimeout = Duration.seconds(30)
    private static let pullHold = Duration.seconds(15)

    private let platform: any Platform
    private let route: JavaRoute
    private let group: String
    private let readsFromSlaves: Bool
    private let clientID: String
    /// How many times faster than a broker's clock its own runs.
    private let clockRate: Int
    private let scaled: (Duration) -> Duration
    private var random: SeededGenerator
    private var brokers: [JavaConnection] = []
    private var readers: [MessageQueue: Reader] = [:]
    private var rebalancedAt: Instant?
    private var hasShare = false
    private var isClosed = false
    private lazy var heartbeatTimer = platform.makeTimer { [weak self] in self?.sendHeartbeats() }
    private lazy var rebalanceTimer = platform.makeTimer { [weak self] in self?.rebalance() }
    private lazy var commitTimer = platform.makeTimer { [weak self] in self?.commitAll() }
    private var nextHeartbeat = Instant.distantFuture

    /// - Parameters:
    ///   - clientID: members take their shares in the order of these.
    ///   - scaled: turns scenario time into that of `platform`.
    package init(
        platform: any Platform, route: JavaRoute, group: String, readsFromSlaves: Bool, clientID: String,
        clockRate: Int, seed: UInt64, scaled: @escaping (Duration) -> Duration
    ) {
        (self.platform, self.route, self.clockRate, self.scaled) = (platform, route, clockRate, scaled)
        (self.group, self.readsFromSlaves, self.clientID) = (group, readsFromSlaves, clientID)
        random = SeededGenerator(seed: seed)
    }

    /// Joins the group. Its regular heartbeats follow its polls by a second, as both count from the start of a Java client.
    package func start(firstPoll: Duration) {
        nextHeartbeat = platform.now + firstPoll + scaled(.seconds(1))
        commitTimer.start(at: platform.now + scaled(Self.commitPeriod))
        route.fetch { [weak self] _ in
            self?.sendHeartbeats()
            self?.wake()
        }
    }

    /// Ends it at once. Brokers see its connections close.
    package func close() {
        (isClosed, onQueues, onMessage) = (true, nil, nil)
        for reader in readers.values { reader.retry?.cancel() }
        readers = [:]
        for timer in [heartbeatTimer, rebalanceTimer, commitTimer] { timer.cancel() }
        route.close()
        for broker in brokers { broker.close() }
    }

    private func sendHeartbeats() {
        while nextHeartbeat <= platform.now { nextHeartbeat = nextHeartbeat + scaled(Self.heartbeatPeriod) }
        heartbeatTimer.start(at: nextHeartbeat)
        route.forgetOfflineBrokers()
        let request = BrokerRequests.heartbeat(
            clientID: clientID, group: group, topic: route.topic, start: .first, wallTime: platform.wallTime)
        for address in route.addresses.values.flatMap(\.values).sorted() { call(request, at: address) { _ in } }
    }

    // MARK: Dividing the queues

    /// A broker reports that the members have changed.
    private func wake() {
        rebalanceTimer.start(
            at: rebalancedAt.map { max(platform.now, $0 + scaled(Self.rebalancePause)) } ?? platform.now)
    }

    private func rebalance() {
        rebalancedAt = platform.now
        rebalanceTimer.start(at: platform.now + scaled(Self.rebalancePeriod))
        guard let data = route.data, let asked = data.brokerDatas.randomElement(using: &random),
            let address = asked.brokerAddrs[0] ?? asked.brokerAddrs.values.sorted().randomElement(using: &random)
        else { return }
        let queues = QueueDerivation.subscribeQueues(of: route.topic, in: data)
        call(BrokerRequests.consumerList(group: group), at: address) { [self] answer in
            // Without the list of members, it keeps its queues.
            guard let answer, answer.code == ResponseCode.success,
                let members = BrokerRequests.consumerIDs(in: answer.body)
            else { return }
            take(AverageAllocation.queues(of: clientID, among: members, from: queues))
        }
    }

    private func take(_ share: [MessageQueue]) {
        guard !hasShare || Set(share) != Set(readers.keys) else { return }
        hasShare = true
        for queue in readers.keys.sorted() where !share.contains(queue) {
            commit(queue)
            readers.removeValue(forKey: queue)?.retry?.cancel()
        }
        for queue in share where readers[queue] == nil {
            readers[queue] = Reader()
            read(queue)
        }
        onQueues?(share)
    }

    // MARK: Reading

    /// Begins at the offset that the group has committed, and then pulls.
    private func read(_ queue: MessageQueue) {
        guard let reader = readers[queue] else { return }
        let replicas = route.addresses[queue.brokerName] ?? [:]
        let slave = readsFromSlaves ? replicas.min { $0.key < $1.key }?.value : nil
        guard let address = replicas[0] ?? slave, let source = route.parsed(address) else {
            return retry(queue, reader)
        }
        let request = reader.offset.map {
            BrokerRequests.pull(
                queue, offset: $0, limit: 32, group: group, commits: $0 > 0 ? $0 : nil, hold: Self.pullHold / clockRate)
        }
        call(
            request ?? BrokerRequests.queryOffset(queue, group: group), at: address,
            timeout: request == nil ? Self.timeout : Self.pullTimeout
        ) { [self] answer in
            guard readers[queue] === reader else { return }
            guard let answer else { return retry(queue, reader) }
            if request == nil {
                reader.offset = answer["offset"].flatMap { Int64($0) } ?? 0
            } else {
                guard case .success(let pulled) = BrokerRequests.pullAnswer(answer, from: source) else {
                    return retry(queue, reader)
                }
                for message in pulled.messages { onMessage?(message) }
                reader.offset = pulled.nextOffset
            }
            read(queue)
        }
    }

    private func retry(_ queue: MessageQueue, _ reader: Reader) {
        if reader.retry == nil { reader.retry = platform.makeTimer { [weak self] in self?.read(queue) } }
        reader.retry?.start(at: platform.now + scaled(Self.timeout))
    }

    private func commitAll() {
        commitTimer.start(at: platform.now + scaled(Self.commitPeriod))
        for queue in readers.keys.sorted() { commit(queue) }
    }

    private func commit(_ queue: MessageQueue) {
        guard let offset = readers[queue]?.offset, let master = route.addresses[queue.brokerName]?[0] else { return }
        call(BrokerRequests.commitOffset(offset, of: queue, group: group), at: master) { _ in }
    }

    private func reportState(_ request: RemotingCommand, to broker: Address) {
        let queues = readers.keys.sorted().map { ($0, readers[$0]?.offset) }
        brokers.first { $0.address == broker }?.answer(
            RunningInfo.answer(to: request, topics: [route.topic], queues: queues))
    }

    /// Calls back with nil if there is no answer, and not at all after `close`.
    private func call(
        _ request: RemotingCommand, at text: String, timeout: Duration = timeout,
        completion: @escaping (RemotingCommand?) -> Void
    ) {
        guard let address = route.parsed(text) else { return completion(nil) }
        if !brokers.contains(where: { $0.address == address }) {
            brokers.append(JavaConnection(platform: platform, address: address))
            brokers.last?.onRequest = { [weak self] in
                if $0.code == RequestCode.notifyConsumerIDsChanged { self?.wake() }
                if $0.code == RequestCode.getConsumerRunningInfo { self?.reportState($0, to: address) }
            }
        }
        brokers.first { $0.address == address }?.call(request, timeout: timeout) { [weak self] in
            if self?.isClosed == false { completion(try? $0.get()) }
        }
    }
}
