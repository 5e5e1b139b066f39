import Basics
import ClusterView
import HTTPServer
import NameServerNode
import NodeReport
import Platform
import Remoting

/// Answers what a reader asks about one broker or topic.
final class PageQuestions {
    /// Bytes of a name that may be asked for, as RocketMQ's nodes take.
    static let nameBytes = 1_024

    /// How long a node's list of topics is used: it may have megabytes, and is asked for while somebody types.
    private static let listLife = Duration.seconds(5)
    /// Scans of a broker's topics that may run at once. Each one sends route lookups to a node.
    private static let scanLimit = 4

    private let platform: any Platform
    private let site: PageSite
    private var opened: ClusterClient?
    private var runningScans = 0
    private var list: (at: Instant, topics: TopicTable.Source)?
    /// Searches that wait for the list.
    private var waiting: [(search: TopicTable.Search, reply: HTTPReply)] = []

    init(platform: any Platform, site: PageSite) { (self.platform, self.site) = (platform, site) }

    /// Hangs up; what is under way is answered with errors.
    func close() {
        let closing = opened
        (opened, list) = (nil, nil)
        closing?.close()
    }

    /// The connections to the nodes, which are opened on first use.
    private var nodes: ClusterClient {
        let nodes = opened ?? ClusterClient(platform: site.dialling ?? platform, nodes: site.nodes(), sign: site.sign)
        opened = nodes
        return nodes
    }

    // MARK: Brokers

    /// Why each node sends clients to a broker, or does not: what `hearsay explain` says.
    func explain(_ broker: String, _ model: ClusterModel, _ reply: HTTPReply) {
        platform.offload {
            JSONWriter.text { $0.add(encoding: BrokerExplanation(broker, model.nodes.map(\.reading))) }
        } completion: {
            reply.send(.json($0))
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
        BrokerTopicScan(query, client: own, reply: reply) { [weak self] in
            self?.runningScans -= 1
        }.start()
    }

    // MARK: Topics

    /// The table of the topics that match, as `hearsay topics` prints it.
    ///
    /// - Parameter model: what polling has seen; nil while no page is open.
    func topics(_ search: TopicTable.Search, _ model: ClusterModel?, _ reply: HTTPReply) {
        if let list, platform.now - list.at < Self.listLife { return find(search, in: list.topics, reply) }
        waiting.append((search, reply))
        guard waiting.count == 1 else { return }
        let nodes = nodes
        nodes.askAll(RemotingCommand(request: RequestCode.getAllTopicListFromNameServer)) {
            [weak self, platform] lists in
            nodes.askAll(RemotingCommand(request: RequestCode.getNodeStatus, fields: ["sinceEvent": "\(Int64.max)"])) {
                statuses in
                nodes.readCallers(of: nil) { answers in
                    platform.offload {
                        Result {
                            let callers = CallerReport(answers, system: SystemTopics(of: nil))
                            var source = try TopicTable.Source(lists: lists, callers, model)
                            source.putBrokenFirst(statuses.map(\.answer))
                            return source
                        }
                    } completion: {
                        self?.listed($0)
                    }
                }
            }
        }
    }

    private func listed(_ result: Result<TopicTable.Source, any Error>) {
        let searches = waiting
        waiting = []
        list = (try? result.get()).map { (platform.now, $0) }
        for (search, reply) in searches {
            switch result {
            case .success(let source): find(search, in: source, reply)
            case .failure(let error): reply.send(.failure(.serviceUnavailable, "\(error)"))
            }
        }
    }

    private func find(_ search: TopicTable.Search, in source: TopicTable.Source, _ reply: HTTPReply) {
        guard let opened, let node = opened.nodes.firstIndex(where: { $0.name == source.node }) else {
            list = nil
            return reply.send(.failure(.serviceUnavailable, "the connection to \(source.node) was closed; try again"))
        }
        TopicListing(client: opened, node: node, reply: reply).start(search, in: source)
    }

    // MARK: Routes

    /// A topic's route as the clients of a view or of the main port get it, and what it lacks, from every node.
    func route(of topic: String, inView view: String?, showsValues: Bool, _ reply: HTTPReply) {
        var explain = TopicState.request(topic)
        var lookup = RemotingCommand(
            request: view == nil ? RequestCode.getRouteInfoByTopic : RequestCode.getRouteInView,
            fields: ["topic": topic])
        (explain["view"], lookup["view"]) = (view, view)
        // A node answers in order, so its explanation arrives before its route. RocketMQ 4 never sends one.
        var states: [String: TopicState] = [:]
        for (index, node) in nodes.nodes.enumerated() {
            nodes.call(explain, at: index) { states[node.name] = $0.document(TopicState.self) }
        }
        nodes.askAll(lookup) { answers in
            let body = JSONWriter.object { json in
                json.member("topic", topic)
                json.member("nodes", answers) {
                    Self.add($1.node, $1.answer, states[$1.node], showsValues: showsValues, to: &$0)
                }
            }
            reply.send(.json(body))
        }
    }

    // MARK: Clients

    /// The clients that look up a topic, as `hearsay clients --topic` lists them.
    func clients(of topic: String, _ reply: HTTPReply) {
        listClients(of: topic, search: "", SystemTopics(of: nil), reply)
    }

    /// All clients that match `search`, as `hearsay clients` lists them.
    func clientList(matching search: String, _ system: SystemTopics, _ reply: HTTPReply) {
        listClients(of: nil, search: search, system, reply)
    }

    private func listClients(of topic: String?, search: String, _ system: SystemTopics, _ reply: HTTPReply) {
        nodes.readCallers(of: topic) { [platform] answers in
            platform.offload {
                let report = CallerReport(answers, system: system)
                return ClientListing.json(report, matching: search)
            } completion: {
                reply.send(.json($0))
            }
        }
    }

    // MARK: The past

    /// Events told of the past, the latest.
    private static let eventLimit = 300
    /// Samples of traffic told of each node.
    private static let sampleLimit: Int64 = 120

    /// Events and traffic of the last `span`, as the nodes remember them.
    func history(of span: Duration, _ reply: HTTPReply) {
        let millis = span.wholeMilliseconds
        let request = RemotingCommand(
            request: RequestCode.getHistory,
            fields: [
                "since": "\(platform.wallTime.milliseconds - millis)", "latest": "\(Self.eventLimit)",
                "every": "\(millis / Self.sampleLimit)",
            ])
        nodes.askAll(request) { [platform] answers in
            platform.offload {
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
            } completion: {
                reply.send(HTTPResponse(contentType: "application/json", body: $0))
            }
        }
    }

    /// The events of the last `span`, one line for each cause.
    ///
    /// - Parameter model: what polling has seen; nil while no page is open.
    func events(of span: Duration, _ model: ClusterModel?, _ reply: HTTPReply) {
        let since = platform.wallTime.milliseconds - span.wholeMilliseconds
        let request = RemotingCommand(
            request: RequestCode.getHistory,
            fields: [
                "since": "\(since)", "latest": "\(EventListing.eventLimit)", "every": "\(span.wholeMilliseconds)",
            ])
        nodes.askAll(request) { [platform] answers in
            platform.offload {
                EventListing(answers, polled: model?.eventGroups ?? [], since: since).json
            } completion: {
                reply.send(.json($0))
            }
        }
    }

    // MARK: Answers

    private static func add(
        _ node: String, _ answer: CallResult, _ state: TopicState?,
        showsValues: Bool, to json: inout JSONWriter
    ) {
        json.object { json in
            json.member("node", node)
            state?.encode(to: &json)
            if let route = answer.decoded(TopicRouteData.self) {
                return add(showsValues ? route : ValueReaders.hidingValues(in: route), to: &json)
            }
            if answer.body == nil { json.member("code", answer.code) }
            json.member("error", (answer.code == nil ? "no response: " : "") + answer.reason)
        }
    }

    private static func add(_ route: TopicRouteData, to json: inout JSONWriter) {
        let addresses = Dictionary(
            route.brokerDatas.map { ($0.brokerName, $0) }, uniquingKeysWith: { first, _ in first })
        json.member("order", route.orderTopicConf)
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
