import Basics
import ClusterView
import HTTPServer
import NodeReport
import Platform
import Remoting
import TerminalText

/// Answers what a reader asks about one broker or topic. Whatever grows with the site goes through a `SharedReading`.
final class PageQuestions {
    /// Bytes of a name that may be asked for, as RocketMQ's nodes take.
    static let nameBytes = 1_024

    /// How long a node's list of topics is used at least: one round of polling. A long list is used for longer.
    private static let listLife = Duration.seconds(1)
    /// Scans of a broker's topics that may run at once. Each one sends route lookups to a node.
    private static let scanLimit = 4

    private let platform: any Platform
    private let site: PageSite
    private var opened: ClusterClient?
    private var runningScans = 0
    private let model: () -> ClusterModel?
    private typealias Answers = [(node: String, answer: CallResult)]
    private lazy var topicLists = SharedReading<Bool, Result<TopicTable.Source, any Error>>(
        platform: platform, shortestLife: Self.listLife
    ) { [unowned self] _, isWanted, done in readTopics(while: isWanted, done) }
    /// By topic; nil for the clients of all topics.
    private lazy var callers = SharedReading<String?, CallerReport>(platform: platform) {
        [unowned self] topic, isWanted, done in readCallers(of: topic, while: isWanted, done)
    }
    private lazy var histories = SharedReading<HistoryKey, Answers>(platform: platform) {
        [unowned self] key, _, done in readHistory(key, done)
    }
    /// It reads nothing, and only lets one explanation be computed at a time.
    private lazy var explanations = SharedReading<Bool, Void>(platform: platform) { _, _, done in done(()) }

    /// - Parameter model: what polling has seen; nil while no page is open.
    init(platform: any Platform, site: PageSite, model: @escaping () -> ClusterModel?) {
        (self.platform, self.site, self.model) = (platform, site, model)
    }

    /// Hangs up; what is under way is answered with errors.
    func close() {
        let closing = opened
        opened = nil
        closing?.close()
        topicLists.forget()
        callers.forget()
    }

    /// The connections to the nodes, which are opened on first use.
    private var nodes: ClusterClient {
        let nodes = opened ?? ClusterClient(platform: site.dialling ?? platform, nodes: site.nodes(), sign: site.sign)
        opened = nodes
        return nodes
    }

    // MARK: Brokers

    /// Why each node sends clients to a broker, or does not: what `hearsay explain` says, for each address.
    func explain(_ broker: String, at address: String?, _ model: ClusterModel, _ reply: HTTPReply) {
        explanations.ask(true, reply) { [unowned self] _, done in
            let request = BrokerExplanation.listingRequest(broker, sinceEvent: .max)
            let (nodes, group, polled) = (nodes, BrokerExplanation.ownTopic(broker), model.nodes.map(\.reading))
            let finish: ([CallResult?]) -> Void = { [platform] answers in
                platform.send(to: reply, done) {
                    var readings = polled
                    for (index, answer) in answers.enumerated() {
                        readings[index].status?.listings = answer?.document(NodeStatus.self)?.listings
                    }
                    return JSONWriter.text { $0.add(encoding: BrokerExplanation(broker, at: address, readings)) }
                }
            }
            gather(polled, finish) { reading, answered in
                let status = reading.status
                let isExcluded =
                    status?.brokers.contains { $0.name == group && $0.aside != nil } == true
                    || status?.obstacles.contains { $0.broker == group && $0.obstacle == .excluded } == true
                guard isExcluded, let node = nodes.nodes.firstIndex(where: { $0.address == reading.address }) else {
                    return answered(nil)
                }
                nodes.call(request, at: node, completion: answered)
            }
        }
    }

    /// The topics of a broker, as one node routes them.
    func brokerTopics(_ query: BrokerTopicScan.Query, _ model: ClusterModel?, _ reply: HTTPReply) {
        // The stream may use the name that a node reports.
        let address = model?.nodes.first { $0.name == query.node }?.address
        let named = site.nodes().filter { $0.name == query.node || $0.address == address }
        let own = ClusterClient(platform: site.dialling ?? platform, nodes: named, sign: site.sign)
        guard !named.isEmpty else {
            return reply.send(.failure(.badRequest, "node does not name a node of this cluster"))
        }
        guard runningScans < Self.scanLimit else {
            return reply.send(.failure(.serviceUnavailable, "too many topic lists are being read; try again"))
        }
        runningScans += 1
        reply.endWithReader()
        BrokerTopicScan(query, client: own, reply: reply) { [weak self] in
            self?.runningScans -= 1
        }.start()
    }

    // MARK: Topics

    /// The table of the topics that match, as `hearsay topics` prints it.
    func topics(_ search: TopicTable.Search, page: ListPage, _ reply: HTTPReply) {
        topicLists.ask(true, reply) { [unowned self] result, done in
            let failure: String
            switch result {
            case .success(let source):
                if let opened, let node = opened.nodes.firstIndex(where: { $0.name == source.node }) {
                    return TopicListing(client: opened, node: node, page: page, reply: reply, done: done)
                        .start(search, in: source, model())
                }
                failure = "the connection to \(source.node) was closed; try again"
            case .failure(let error): failure = "\(error)"
            }
            topicLists.forget()
            reply.send(.failure(.serviceUnavailable, failure))
            done()
        }
    }

    private func readTopics(
        while isWanted: @escaping () -> Bool, _ done: @escaping (Result<TopicTable.Source, any Error>?) -> Void
    ) {
        let busy = TopicTable.Unavailable(description: "too many questions about clients are waiting; try again")
        let question = SharedReading<String?, CallerReport>.Question(
            key: nil, isWanted: isWanted, refuse: { done(isWanted() ? .failure(busy) : nil) },
            answer: { [unowned self] report, answered in
                readLists(adding: report, done)
                answered()
            })
        callers.ask(question)
    }

    private func readLists(
        adding report: CallerReport, _ done: @escaping (Result<TopicTable.Source, any Error>) -> Void
    ) {
        let (nodes, model) = (nodes, model())
        nodes.askAll(RemotingCommand(request: RequestCode.getAllTopicListFromNameServer)) { [platform] lists in
            platform.offload {
                Result { try TopicTable.Source(lists: lists, report, model) }
            } completion: {
                done($0)
            }
        }
    }

    // MARK: Routes

    /// A topic's route as the clients of a view or of the main port get it, and what it lacks, from every node.
    func route(of topic: String, inView view: String?, _ reply: HTTPReply) {
        var explain = TopicState.request(topic)
        explain["view"] = view
        var lookup = RemotingCommand(inspectingRouteOf: topic)
        if view != nil { (lookup.code, lookup["view"]) = (RequestCode.getRouteInView, view) }
        let nodes = nodes
        let finish: ([[CallResult]]) -> Void = { results in
            let body = JSONWriter.object { json in
                json.member("topic", topic)
                json.member("nodes", zip(nodes.nodes, results)) { json, one in
                    let (name, state) = (one.0.name, one.1[0].document(TopicState.self))
                    Self.add(name, one.1[1], state, of: topic, to: &json)
                }
            }
            reply.send(.json(body))
        }
        gather(nodes.nodes.indices, finish) { nodes.call([explain, lookup], at: $0, completion: $1) }
    }

    // MARK: Clients

    /// The clients of a topic, or of all, that match `search`, as `hearsay clients` lists them.
    func clients(of topic: String?, matching search: String, page: ListPage, _ reply: HTTPReply) {
        callers.ask(topic, reply) { [platform] report, done in
            platform.send(to: reply, done) { ClientListing.json(report, matching: search, page: page) }
        }
    }

    private func readCallers(
        of topic: String?, while isWanted: @escaping () -> Bool, _ done: @escaping (CallerReport?) -> Void
    ) {
        let nodes = nodes
        var isAbandoned = false
        func goesOn() -> Bool {
            isAbandoned = isAbandoned || !isWanted()
            return !isAbandoned
        }
        let finish: ([NodeAnswer<NodeCallers>]) -> Void = { [platform] answers in
            guard goesOn() else { return done(nil) }
            platform.offload({ CallerReport(answers, system: SystemTopics(of: nil)) }, completion: done)
        }
        gather(nodes.nodes.indices, finish) {
            nodes.readCallers(of: topic, at: $0, withUnasked: false, while: goesOn, completion: $1)
        }
    }

    // MARK: The past

    /// Events told of the past, the latest.
    private static let eventLimit = 300
    /// Samples of traffic told of each node.
    private static let sampleLimit: Int64 = 120

    private struct HistoryKey: Equatable {
        var span: Duration
        /// The most events, and the milliseconds between two samples of traffic.
        var latest: Int, every: Int64
    }

    private func readHistory(_ key: HistoryKey, _ done: @escaping (Answers) -> Void) {
        let since = platform.wallTime.milliseconds - key.span.wholeMilliseconds
        let request = RemotingCommand(
            request: RequestCode.getHistory,
            fields: ["since": "\(since)", "latest": "\(key.latest)", "every": "\(key.every)"])
        nodes.askAll(request, completion: done)
    }

    /// Events and traffic of the last `span`, as the nodes remember them.
    func history(of span: Duration, _ reply: HTTPReply) {
        let key = HistoryKey(span: span, latest: Self.eventLimit, every: span.wholeMilliseconds / Self.sampleLimit)
        histories.ask(key, reply) { [platform] answers, done in
            platform.send(to: reply, done) {
                let told = answers.compactMap { node, answer in answer.document(NodeHistory.self).map { (node, $0) } }
                let events = ClusterHistory(told.map { ($0.0, $0.1.events) }).events.suffix(Self.eventLimit)
                return JSONWriter.object { json in
                    json.member("events", events) { json, event in
                        json.array { json in
                            json.add(event.wallMillis)
                            json.add("\(event.nodes.joined(separator: ", ")) \(event.text)")
                        }
                    }
                    json.member("traffic", told) { json, one in
                        json.object { json in
                            json.member("node", one.0)
                            json.member("samples", encoding: one.1.traffic.filter { $0.count == 4 })
                        }
                    }
                }
            }
        }
    }

    /// The events of the last `span`, one line for each cause.
    func events(of span: Duration, _ reply: HTTPReply) {
        let (since, polled) = (platform.wallTime.milliseconds - span.wholeMilliseconds, model()?.eventGroups ?? [])
        let key = HistoryKey(span: span, latest: EventListing.eventLimit, every: span.wholeMilliseconds)
        histories.ask(key, reply) { [platform] answers, done in
            platform.send(to: reply, done) { EventListing(answers, polled: polled, since: since).json }
        }
    }

    // MARK: Answers

    private static func add(
        _ node: String, _ answer: CallResult, _ state: TopicState?, of topic: String, to json: inout JSONWriter
    ) {
        json.object { json in
            json.member("node", node)
            state?.encode(to: &json)
            if let route = answer.decoded(TopicRouteData.self) {
                // `orderTopicConf` is the value of a key-value, and the HTTP port shows none.
                let command = ShellCommand("hearsay admin kv get", ["ORDER_TOPIC_CONFIG", topic])
                json.member("orderCommand", route.orderTopicConf == nil ? nil : "\(command)")
                return add(route, to: &json)
            }
            if answer.body == nil { json.member("code", answer.code) }
            // The further lines of RocketMQ's remarks refer to its FAQ.
            let reason = answer.reason.prefix { !$0.isNewline }
            json.member("error", (answer.code == nil ? "no response: " : "") + String(reason))
        }
    }

    private static func add(_ route: TopicRouteData, to json: inout JSONWriter) {
        let addresses = Dictionary(
            route.brokerDatas.map { ($0.brokerName, $0) }, uniquingKeysWith: { first, _ in first })
        json.member("queues", route.queueDatas.sorted { $0.brokerName < $1.brokerName }) { json, queue in
            json.object { json in
                json.member("broker", queue.brokerName)
                json.member("cluster", addresses[queue.brokerName]?.cluster)
                json.member("read", queue.readQueueNums)
                json.member("write", queue.writeQueueNums)
                json.member("perm", queue.perm)
                let replicas = (addresses[queue.brokerName]?.brokerAddrs ?? [:]).sorted { $0.key < $1.key }
                json.member("replicas", replicas) { json, replica in
                    json.array { json in
                        json.add(replica.key)
                        json.add(replica.value)
                    }
                }
            }
        }
    }
}

extension Platform {
    /// Makes a JSON body on a worker, sends it, and calls `done`.
    fileprivate func send(to reply: HTTPReply, _ done: @escaping () -> Void, _ body: @escaping @Sendable () -> [UInt8])
    {
        offload(body) {
            reply.send(.json($0))
            done()
        }
    }
}
