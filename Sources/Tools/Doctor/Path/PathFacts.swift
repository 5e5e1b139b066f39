import Basics
import ClusterView
import Remoting

/// A master or a slave, as the NameServers list it.
struct ListedBroker: Hashable, Comparable {
    var name: String
    var id: Int64
    var address: String

    var label: String { "\(name):\(id)" }

    static func < (left: Self, right: Self) -> Bool {
        (left.name, left.id, left.address) < (right.name, right.id, right.address)
    }

    static func all(in groups: [BrokerData]) -> [ListedBroker] {
        groups.flatMap { group in group.brokerAddrs.map { ListedBroker(name: group.brokerName, id: $0, address: $1) } }
    }
}

/// What the NameServers and the brokers of a client have answered.
struct PathFacts {
    var servers: [ServerFacts]
    /// What the Hearsay nodes among the servers know together; nil if there is none.
    var diagnosis: Diagnosis?
    /// By topic, as far as `TypeSurvey` has read them.
    var configs: [String: TopicConfig] = [:]
    /// The brokers that the client would use, each with the topics that it should have.
    private(set) var used: [ListedBroker: Set<String>] = [:]
    /// Their names, by advertised address.
    private var usedNames: [String: Set<String>] = [:]
    /// The masters that answer without topics that a route lists there, and those topics; by broker group.
    private(set) var lostTopics: [String: Set<String>] = [:]
    /// These three are by advertised address.
    private(set) var brokers: [String: BrokerFacts] = [:]
    private(set) var disks: [String: DiskReport] = [:]
    private(set) var losses: [String: PacketLoss] = [:]
    /// Of all brokers, also those that only earlier runs have reached.
    private(set) var fullDisks: FullDisks
    /// This run included.
    private(set) var unready = UnreadyServers()
    /// Whether `--send` was given.
    private(set) var isSending = false
    /// Empty without `--send`.
    private(set) var sends: [ListedBroker: SendTrial] = [:]
    /// Why a master has got a second message.
    private(set) var firstSends: [ListedBroker: String] = [:]

    /// Without topics, all brokers count as used. Only a producer borrows the route of the default topic.
    init(_ servers: [ServerFacts], _ questions: [Question], fullDisks: FullDisks) {
        (self.servers, self.fullDisks) = (servers, fullDisks)
        for server in servers { for question in questions { use(server, for: question) } }
    }

    /// - Parameter findings: by advertised address.
    mutating func take(_ findings: [String: BrokerSurvey.Findings]) {
        brokers = findings.mapValues(\.facts)
        disks = findings.compactMapValues(\.disk)
        losses = findings.mapValues(\.loss)
        for broker in used.keys { fullDisks.take(disks[broker.address], of: broker) }
        findLostTopics()
    }

    private mutating func findLostTopics() {
        for (master, routed) in used where master.id == 0 {
            guard case .answers(let answers) = brokers[master.address], !answers.isOther(than: master.name) else {
                continue
            }
            let lost = answers.missingTopics.intersection(routed)
            if !lost.isEmpty { lostTopics[master.name, default: []].formUnion(lost) }
        }
    }

    mutating func take(_ outcomes: [ListedBroker: SendTrial.Outcome]) {
        (sends, firstSends, isSending) = (outcomes.mapValues(\.trial), outcomes.compactMapValues(\.doubt), true)
        for (master, trial) in sends where trial == .stored {
            fullDisks.stored(despite: disks[master.address], at: master)
        }
    }

    mutating func countUnreadyServers(for questions: [Question], after earlier: UnreadyServers) {
        let topics = Set(questions.flatMap(\.topicsOrAll))
        unready = earlier.counting(servers.filter { topics.contains(where: $0.isUnready) }.map(\.address))
    }

    /// The masters that these producers send to, as far as a message can show more than the other requests have.
    func mastersToTry(for questions: [Question]) -> [ListedBroker] {
        let topics = Set(questions.filter { $0.group == nil }.flatMap(\.topicsOrAll))
        let masters = Set(servers.flatMap { server in topics.flatMap(server.writableMasters) })
        return masters.sorted().filter { master in
            switch brokers[master.address] {
            case .answers(let answers): !answers.isOther(than: master.name)
            case .denies, .fails(.hung), .isProxy: true
            case nil, .fails, .isNameServer: false
            }
        }
    }

    /// The topic that has the master's name, or else its cluster's. Nil if neither is a legal topic that the user has not named.
    func testTopic(of master: ListedBroker, besides topics: Set<String>) -> String? {
        // A broker creates a topic that begins with %RETRY% at the first send.
        func isUsable(_ name: String) -> Bool {
            Question.fault(ofTopic: name) == nil && !name.hasPrefix("%") && !topics.contains(name)
        }
        if isUsable(master.name) { return master.name }
        let roles = servers.flatMap { $0.roles(of: master) }
        return roles.filter { $0.id == 0 }.map(\.cluster).filter(isUsable).min()
    }

    /// Whether the test message has failed at a master that is not hung.
    func hasFailedSend(at master: ListedBroker) -> Bool {
        switch sends[master] {
        case .failed, .refused: true
        case .late: brokers[master.address] != .fails(.hung)
        case nil, .stored, .unproven: false
        }
    }

    /// The facts of one client, as if the run had examined no other.
    func part(for question: Question) -> PathFacts {
        var part = PathFacts(
            servers.map { $0.about(question.topics + [Examination.defaultTopic]) }, [question], fullDisks: fullDisks)
        (part.disks, part.losses, part.unready, part.isSending) = (disks, losses, unready, isSending)
        if question.group == nil {
            for broker in part.used.keys { part.sends[broker] = sends[broker] }
            part.firstSends = firstSends
        }
        for broker in part.used.keys { part.brokers[broker.address] = brokers[broker.address]?.about(question.topics) }
        part.findLostTopics()
        (part.configs, part.diagnosis) = (configs, diagnosis)
        return part
    }

    private mutating func use(_ server: ServerFacts, for question: Question) {
        let borrowed = question.group == nil ? server.routes[Examination.defaultTopic]?.brokerDatas ?? [] : []
        if question.topics.isEmpty { use(server.groups ?? borrowed, for: []) }
        for topic in question.legalTopics {
            let own = server.routes[topic]?.brokerDatas
            use(own ?? borrowed, for: own == nil ? [] : [topic])
        }
    }

    private mutating func use(_ groups: [BrokerData], for topics: [String]) {
        for broker in ListedBroker.all(in: groups) {
            used[broker, default: []].formUnion(topics)
            usedNames[broker.address, default: []].insert(broker.name)
        }
    }

    /// Whether its address has answered with its name.
    func isIdentified(_ broker: ListedBroker) -> Bool {
        if case .answers(let answers) = brokers[broker.address] { answers.name == broker.name } else { false }
    }

    /// A proxy's routes have the proxy's own address for every broker.
    func isBehindProxy(_ broker: ListedBroker) -> Bool {
        // A proxy that refuses the account's other requests is recognised by the routes that it has given.
        if case .denies(.lacks) = brokers[broker.address],
            servers.contains(where: { "\($0.address)" == broker.address && !$0.routes.isEmpty })
        {
            return true
        }
        return brokers[broker.address] == .isProxy
            || servers.contains { $0.state == .isProxy && !$0.roles(of: broker).isEmpty }
    }

    /// The other groups at its address. If it has answered there, a group that the client does not use is no obstacle.
    func rivals(of broker: ListedBroker) -> [String] {
        if isBehindProxy(broker) { return [] }
        let names =
            isIdentified(broker)
            ? usedNames[broker.address] ?? []
            : Set(servers.flatMap { [$0.routed, $0.listed] }.flatMap { $0[broker.address].keys })
        return names.subtracting([broker.name]).sorted()
    }
}

extension ServerFacts {
    fileprivate func about(_ topics: [String]) -> ServerFacts {
        var (part, own) = (self, [String: TopicRouteData]())
        part.lookups = [:]
        for topic in topics { (part.lookups[topic], own[topic]) = (lookups[topic], routes[topic]) }
        part.routes = own
        return part
    }

    /// What it lists under the broker's name and address.
    fileprivate func roles(of broker: ListedBroker) -> [AddressIndex.Role] {
        [routed, listed].flatMap { $0[broker.address][broker.name] ?? [] }
    }
}
