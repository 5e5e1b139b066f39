// One client of an experiment: what it was told about routes, and what became of each message.

import Basics
import JavaClient
import Platform
import Remoting
import RouteClient

/// A producer or a consumer of a scenario, which tells everything that it goes through.
///
/// Its rate and route poll are the scenario's, `timeScale` times faster. So is its clock, up to `clockRateLimit`, and with it every
/// timeout and reported latency. Only a producer without `client: java` keeps a real clock.
package final class ClientRun {
    /// What it does.
    package let plan: Scenario.Client
    /// Whether it has had a route with a broker since its last start; a member of a group, whether it has had its share.
    package private(set) var hasRoute = false
    /// Different messages read since it was made, all lives together.
    package var received: Int { reading.total }

    /// The share of a member, or the queues among which a keyed producer chooses.
    private(set) var queues: [MessageQueue]?

    private let scenario: Scenario
    private let client: Int
    private let nameServers: [Address]
    private let timeScale: Int
    private let clockRate: Int
    private var random: SeededGenerator
    private let onEvent: (HistoryEvent.Kind) -> Void
    private var platform: any Platform
    private var routes: RouteClient?
    private var java: JavaProducer?
    private var member: JavaConsumer?
    private var producer: OpenLoop?
    /// The messages of its earlier starts.
    private var sentBefore = 0
    private var consumer: Consumer?
    private var reading = ReadingLog()
    /// The node that it was last said to ask.
    private var asked: Int?
    private lazy var replicas = ReplicaNames(scenario.replicas)
    private var reportTimer: (any PlatformTimer)?

    /// A timeout of 3 s then takes 300 ms. A shorter one would measure the load of the host.
    static let clockRateLimit = 10
    /// How often a consumer's count is told, in scenario time.
    private static let reportInterval = Duration.seconds(1)

    /// Nothing happens before `start`.
    ///
    /// - Parameters:
    ///   - client: an index into `scenario.clients`.
    ///   - nameServers: in the order of `scenario.nodes`; at least one.
    ///   - timeScale: how many times faster than the scenario's time the platform's time goes; 1 = as fast.
    ///   - seed: decides the order of NameServers, the first queues and the phase of a producer.
    ///   - time: scenario seconds now, for the events.
    package init(
        platform: any Platform, scenario: Scenario, client: Int, nameServers: [Address], timeScale: Int, seed: UInt64,
        time: @escaping () -> Double, onEvent: @escaping (HistoryEvent) -> Void
    ) {
        clockRate = scenario.clients[client].isForgiving ? 1 : min(timeScale, Self.clockRateLimit)
        self.platform = FastPlatform(platform, rate: clockRate)
        self.scenario = scenario
        self.client = client
        self.nameServers = nameServers
        self.timeScale = timeScale
        random = SeededGenerator(seed: seed)
        plan = scenario.clients[client]
        self.onEvent = { onEvent(HistoryEvent(time: time(), $0)) }
    }

    /// Starts the client; after `stop` (or the end of its platform's process), once more and knowing nothing any more.
    ///
    /// - Parameter platform: where it lives from now on; nil = where it lived before.
    package func start(on platform: (any Platform)? = nil) {
        if let platform { self.platform = FastPlatform(platform, rate: clockRate) }
        abandon()
        (hasRoute, queues) = (false, nil)
        let listed = plan.nodes?.map { nameServers[$0] } ?? nameServers
        if plan.isJava, case .producer(let rate, let avoidsFaults) = plan.role {
            return startJavaProducer(asking: listed, rate: rate, avoidsFaults: avoidsFaults)
        }
        if plan.isJava { return startMember(asking: listed) }
        let routes = RouteClient(
            platform: self.platform, nameServers: listed, options: options, seed: random.next())
        routes.onRouteAnswer = { [weak self] topic, answer in
            guard let self, topic == plan.topic else { return }
            routeAnswered(answer, by: self.routes?.lastAnswerer)
        }
        self.routes = routes
        // A fresh client follows no topic yet: there is room for this one.
        try? routes.follow(plan.topic)
        switch plan.role {
        case .producer(let rate, _): startProducer(routes, rate: rate)
        case .consumer: startConsumer(routes)
        }
    }

    /// Ends it at once. Nobody will know what became of messages under way, so nothing is told of them.
    package func stop() {
        reportReading()
        abandon()
    }

    private func abandon() {
        producer?.stop()
        consumer?.onMessages = nil
        routes?.onRouteAnswer = nil
        consumer?.stop {}
        reportTimer?.cancel()
        routes?.close()
        java?.close()
        member?.close()
        sentBefore += producer?.started ?? 0
        (producer, consumer, reportTimer, routes, java, member) = (nil, nil, nil, nil, nil, nil)
    }

    private var options: RouteClientOptions {
        var options = RouteClientOptions()
        options.pollInterval = scaled(plan.isProxy ? scenario.timings.routePoll * 2 / 3 : scenario.timings.routePoll)

        switch plan.role {
        case .producer(_, let avoidsFaults): options.avoidsFaults = avoidsFaults
        case .consumer(let readsFromSlaves): options.readsFromSlaves = readsFromSlaves
        }
        return options
    }

    /// Scenario time on the client's clock.
    private func scaled(_ duration: Duration) -> Duration { duration * clockRate / timeScale }

    private func routeAnswered(_ answer: Result<TopicRouteData, RouteClientError>, by answerer: Address?) {
        if let node = nameServers.firstIndex(where: { $0 == answerer }), node != asked {
            asked = node
            onEvent(.asks(client: client, node: node))
        }
        // A group that the nodes have drained is of no use to a producer, so it counts as missing from its route.
        let isDrainable = plan.isProducer && scenario.drainAfter != nil
        let outcome = replicas.outcome(isDrainable ? answer.map { $0.withoutDrainedGroups(of: scenario) } : answer)
        if case .brokers(let brokers) = outcome, !brokers.isEmpty, plan.group == nil { hasRoute = true }
        switch answer {
        case .success(let route):
            producer?.refusal = nil
            if plan.isKeyed { take(QueueDerivation.publishQueues(of: plan.topic, in: route)) }
        case .failure(let error) where plan.isProxy && outcome == .noRoute: producer?.refusal = error
        case .failure: break
        }
        onEvent(.route(client: client, outcome))
    }

    private func take(_ new: [MessageQueue]) {
        guard new != queues else { return }
        queues = new
        onEvent(.owns(client: client, new.map(HistoryEvent.Queue.init)))
    }

    // MARK: Producing

    private func javaRoute(asking nodes: [Address]) -> JavaRoute {
        let order = nodes.shuffled(using: &random)
        let route = JavaRoute(
            platform: platform, topic: plan.topic, nameServers: order, pollInterval: options.pollInterval)
        if scenario.spreadsClients {
            route.nextNode = order.firstIndex(of: nameServers[scenario.firstNode(ofClient: client)])
        }
        route.onAnswer = { [weak self] answer, node in self?.routeAnswered(answer, by: node) }
        return route
    }

    private func startJavaProducer(asking nodes: [Address], rate: Double, avoidsFaults: Bool) {
        let route = javaRoute(asking: nodes)
        // Real producers do not start together. Their polls are spread evenly, from an offset that all of them share.
        var shared = SeededGenerator(seed: scenario.seed)
        let producers = scenario.clients.count(where: \.isProducer)
        route.start(
            phase: (Double(scenario.place(ofClient: client)) + Double.random(in: 0..<1, using: &shared))
                / Double(producers))
        let java = JavaProducer(platform: platform, route: route, avoidsFaults: avoidsFaults, seed: random.next())
        self.java = java
        startSending(rate: rate) { [isKeyed = plan.isKeyed] in
            java.send($0, key: isKeyed ? JavaProducer.key(of: $1) : nil, completion: $2)
        }
    }

    private func startProducer(_ routes: RouteClient, rate: Double) {
        // On a real clock a try begins a moment after its message was due, so it times out after one that is due a second later. In
        // virtual time both would fall together, and the other order sends a fifth more messages to a dead broker.
        var policy = SendPolicy()
        policy.attemptTimeout += .microseconds(1)
        startSending(rate: rate) { [policy] message, _, completion in
            routes.send(message, policy: policy) { result in
                completion(result.map { Delivery(queue: $0.queue, attempts: $0.attempts) })
            }
        }
    }

    private func startSending(
        rate: Double,
        through send: @escaping (OutgoingMessage, Int, @escaping (Result<Delivery, SendFailure>) -> Void) -> Void
    ) {
        let (number, topic, first) = (client, plan.topic, sentBefore)
        let loop = OpenLoop(
            platform: platform, rate: rate * Double(timeScale) / Double(clockRate),
            phase: Double.random(in: 0..<1, using: &random), seed: random.next(),
            transmit: {
                send(OutgoingMessage(topic: topic, body: Array("\(number):\(first + $0)".utf8)), first + $0, $1)
            })
        loop.onEnd = { [weak self] in self?.sent(first + $0, $1, after: $2) }
        producer = loop
        loop.start()
    }

    private func sent(_ message: Int, _ result: Result<Delivery, SendFailure>, after latency: Duration) {
        var outcome = HistoryEvent.SendOutcome(
            broker: nil, attempts: 0, latencyMillis: Double(latency.wholeNanoseconds / 1_000) / 1_000)
        switch result {
        case .success(let delivery):
            // Messages go to masters only.
            outcome.broker = replicas.index(
                group: delivery.queue.brokerName, id: 0, address: delivery.address?.description)
            if plan.isKeyed || scenario.clients.contains(where: { $0.group != nil }) {
                (outcome.message, outcome.queue) = (message, HistoryEvent.Queue(delivery.queue))
            }
            outcome.attempts = delivery.attempts
        case .failure(let failure):
            outcome.attempts = failure.attempts
            outcome.failure = failure.reason.description
        }
        onEvent(.send(client: client, outcome))
    }

    // MARK: Consuming

    private func startMember(asking nodes: [Address]) {
        let (route, phase) = (javaRoute(asking: nodes), Double.random(in: 0..<1, using: &random))
        let member = JavaConsumer(
            platform: platform, route: route, group: plan.group ?? "",
            readsFromSlaves: plan.role == .consumer(readsFromSlaves: true),
            clientID: scenario.memberID(ofClient: client), clockRate: clockRate, seed: random.next()
        ) { [clockRate, timeScale] in $0 * clockRate / timeScale }
        member.onQueues = { [unowned self] queues in
            hasRoute = true
            take(queues)
        }
        member.onMessage = { [unowned self] message in
            let numbers = String(decoding: message.body, as: UTF8.self).split(separator: ":").compactMap { Int($0) }
            if numbers.count == 2 { onEvent(.consumed(client: client, producer: numbers[0], message: numbers[1])) }
        }
        self.member = member
        route.start(phase: phase)
        member.start(firstPoll: options.pollInterval * phase)
    }

    private func startConsumer(_ routes: RouteClient) {
        var options = ConsumerOptions()
        options.start = .first
        let consumer = Consumer(client: routes, topic: plan.topic, options: options)
        consumer.onMessages = { [weak self] _, _, messages in self?.reading.take(messages) }
        self.consumer = consumer
        try? consumer.start()
        let timer = platform.makeTimer { [weak self] in self?.reportRegularly() }
        reportTimer = timer
        reportRegularly()
    }

    private func reportRegularly() {
        reportReading()
        reportTimer?.start(at: platform.now + scaled(Self.reportInterval))
    }

    private func reportReading() {
        guard let total = reading.news() else { return }
        onEvent(.received(client: client, total: total))
    }
}

extension HistoryEvent.Queue {
    fileprivate init(_ queue: MessageQueue) { self.init(group: queue.brokerName, id: Int(queue.queueID)) }
}

extension TopicRouteData {
    /// Removes the groups without write permission, except those whose permission a fault of the scenario wipes.
    fileprivate func withoutDrainedGroups(of scenario: Scenario) -> TopicRouteData {
        var kept = Set(queueDatas.filter { $0.perm & PermissionBits.write != 0 }.map(\.brokerName))
        for case .wipeWritePermission(let group, _) in scenario.faults.map(\.fault) { kept.insert(group) }
        var route = self
        route.brokerDatas.removeAll { !kept.contains($0.brokerName) }
        return route
    }
}

/// Counts different messages.
private struct ReadingLog {
    private(set) var total = 0
    private var told = 0
    private var keys: Set<String> = []

    /// Keys remembered: at the highest rate of a scenario, hours. Messages beyond it all count as different.
    private static let keyLimit = 1 << 20

    mutating func take(_ messages: [StoredMessage]) {
        for message in messages {
            let key = MessageProperties(message.properties)[MessageProperties.Name.uniqueKey]
            if let key, keys.count < Self.keyLimit, !keys.insert(key).inserted { continue }
            total += 1
        }
    }

    /// The total, when it has changed since it was last asked for.
    mutating func news() -> Int? {
        guard total != told else { return nil }
        told = total
        return total
    }
}
