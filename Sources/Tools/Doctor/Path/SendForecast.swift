import Basics
import ClusterView
import Remoting
import RouteClient

/// What a new Java producer with default settings gets from its sends. The best case is first.
///
/// A send counts as failed if its first try fails, because Java does not try another master for every kind of send.
///
/// `allSucceed` is the name in JSON for "no check predicts a failure". No message is sent to the producer's topic.
enum SendForecast: String, CaseIterable, Comparable, Encodable {
    case allSucceed, unknown, ifCreated, someFail, someTimeOut, allFail

    static func < (left: Self, right: Self) -> Bool { allCases.drop { $0 != left }.dropFirst().contains(right) }

    /// For a report in which a step has failed.
    var text: String {
        switch self {
        case .allSucceed: "it can avoid the failed steps, but other clients may fail"
        case .unknown: "not known, because not everything could be checked"
        case .ifCreated:
            "the first send creates the topic if the brokers have autoCreateTopicEnable; otherwise none succeeds"
        case .someFail: "some sends fail, unless they are retried"
        case .someTimeOut: "some sends time out"
        case .allFail: "all sends fail"
        }
    }

    /// For the sends that go to one master.
    private init(_ topic: String?, to master: ListedBroker, _ path: PathFacts) {
        switch path.sends[master] {
        case .failed, .refused: self = .someFail
        case .late: self = .someTimeOut
        case nil, .stored, .unproven: self.init(topic, to: master, path, isStored: path.sends[master] == .stored)
        }
    }

    /// - Parameter isStored: whether the master has stored a message. That outranks its disk's figure and slow admin requests.
    private init(_ topic: String?, to master: ListedBroker, _ path: PathFacts, isStored: Bool) {
        switch path.brokers[master.address] {
        case .fails(.hung) where isStored: self = .unknown
        case nil, .denies(.rejected), .isNameServer, .fails(.refused), .fails(.unknownHost): self = .someFail
        case .fails: self = .someTimeOut
        case _ where !isStored && path.fullDisks.contains(master): self = .someFail
        case _ where path.losses[master.address]?.stopsSends == true: self = .someTimeOut
        case .answers(let answers) where topic.map(answers.missingTopics.contains) == true:
            let name = answers.name ?? master.name
            let mayCreate = path.servers.contains { $0.routes[Examination.defaultTopic]?.master(of: name) != nil }
            self = mayCreate ? .ifCreated : .someFail
        case .answers(let answers):
            let mayBeOther = answers.isOther(than: master.name) || !path.rivals(of: master).isEmpty
            let mayBeFull = !isStored && path.disks[master.address]?.share ?? 0 > FullDisks.freed
            self = mayBeOther || mayBeFull ? .unknown : .allSucceed
        case .denies, .isProxy: self = .unknown
        }
    }

    /// For a producer that sends to several masters in turn. Nil stands for a broker group without a master.
    private init(_ topic: String?, masters: [ListedBroker?], _ path: PathFacts) {
        let each = masters.map { master in master.map { SendForecast(topic, to: $0, path) } ?? .someFail }
        // One message that has failed does not show that all do.
        let isSample = masters.contains { $0.map(path.hasFailedSend) == true }
        self = each.allSatisfy { $0 >= .someFail } && !isSample ? .allFail : each.max() ?? .allFail
    }

    /// For producers that each pick one entry of the list. One that picks a bad entry loses its first send, or all.
    init(entries: [SendForecast]) {
        let working = entries.filter { $0 != .allFail }
        self = working.max().map { max($0, working.count < entries.count ? .someFail : .allSucceed) } ?? .allFail
    }

    /// For a producer that asks this server. Without a topic, it is for one that all masters have.
    init(_ topic: String?, at server: ServerFacts, _ path: PathFacts) {
        func through(_ route: TopicRouteData) -> SendForecast {
            SendForecast(topic, masters: route.targetMasters(of: topic ?? ""), path)
        }
        if server.isUnverified {
            self = .unknown
        } else if !server.givesRoutes || server.hasLostAllBrokers {
            self = .allFail
        } else if let topic, let route = server.routes[topic] {
            self = through(route)
        } else if let topic, server.missingRight(on: topic) != nil {
            self = .unknown
        } else if let topic {
            self = server.mayCreate(topic).map { max(.ifCreated, through($0)) } ?? .allFail
        } else if server.groups != nil || server.routes[Examination.defaultTopic] != nil {
            self.init(nil, masters: server.writableMasters(of: nil), path)
        } else {
            self = .unknown
        }
    }
}

extension ServerFacts {
    /// The masters that its route sends producers to. Without a topic, it is for one that all masters have.
    func writableMasters(of topic: String?) -> [ListedBroker] {
        if let topic { return routes[topic]?.targetMasters(of: topic).compactMap { $0 } ?? [] }
        let masters = ListedBroker.all(in: groups ?? routes[Examination.defaultTopic]?.brokerDatas ?? []).filter {
            $0.id == 0
        }
        let closed = closedGroups
        let open = masters.filter { !closed.contains($0.name) }
        // A node ignores a drain that would leave a topic without a master.
        return open.isEmpty ? masters : open
    }

    /// Whether it refuses the lookup, so that running clients keep their routes.
    func isUnready(for topic: String?) -> Bool {
        lookups[topic ?? Examination.defaultTopic].map { $0.isNotReady || $0.hasLostAllBrokers } ?? false
    }

    /// The groups that are known to be drained or read-only as a whole. Apache's NameServer shows that only in a route.
    private var closedGroups: Set<String> {
        if let problems = problems?.value { return problems.closedGroups }
        let queues = routes[Examination.defaultTopic]?.queueDatas ?? []
        return Set(queues.filter { $0.perm & PermissionBits.write == 0 }.map(\.brokerName))
    }

    /// The refusal of a lookup by a valid account.
    func missingRight(on topic: String) -> Denial? {
        let denial = Denial(try? lookups[topic]?.get())
        return if case .lacks = denial { denial } else { nil }
    }

    /// The route that a producer borrows for a missing topic. A broker may still register it after automatic creation was turned off.
    func mayCreate(_ topic: String) -> TopicRouteData? {
        guard let lookup = lookups[topic], lookup.code == ResponseCode.topicNotExist,
            !lookup.reason.hasPrefix("CODE: 17")
        else { return nil }
        return routes[Examination.defaultTopic]
    }
}

extension TopicRouteData {
    /// The groups that a producer sends to, sorted.
    func targets(of topic: String) -> [String] {
        Set(QueueDerivation.publishQueues(of: topic, in: self).map(\.brokerName)).sorted()
    }

    /// The groups that an orderTopicConf lists, and that have no queues in the route.
    func unroutedTargets(of topic: String) -> Set<String> {
        orderTopicConf == nil ? [] : Set(targets(of: topic)).subtracting(queueDatas.map(\.brokerName))
    }

    /// The master of each of `targets`; nil for a group without one.
    func targetMasters(of topic: String) -> [ListedBroker?] {
        let masters = masters
        return targets(of: topic).map { name in masters[name].map { ListedBroker(name: name, id: 0, address: $0) } }
    }

    /// Their addresses, by broker group.
    var masters: [String: String] {
        Dictionary(brokerDatas.map { ($0.brokerName, $0.brokerAddrs[0]) }) { first, _ in first }.compactMapValues { $0 }
    }

    /// For one group. It reads the whole route, so use `masters` for several.
    func master(of group: String) -> String? { brokerDatas.first { $0.brokerName == group }?.brokerAddrs[0] }
}
