import Basics
import ClusterView
import Remoting
import RouteClient

/// What a new Java producer with default settings gets from its synchronous sends. The best case is first.
enum SendForecast: String, CaseIterable, Comparable, Encodable {
    case allSucceed, unknown, ifCreated, someFail, someTimeOut, allFail

    /// A broker takes no sends while more of its disk is in use.
    static let fullDisk = 0.90
    /// After that, it may go on refusing them until no more is in use.
    static let freedDisk = 0.85
    /// A send is tried so often, unless it times out.
    private static let tries = 3

    static func < (left: Self, right: Self) -> Bool { allCases.drop { $0 != left }.dropFirst().contains(right) }

    var text: String {
        switch self {
        case .allSucceed: "all sends succeed"
        case .unknown: "not known, because not everything could be checked"
        case .ifCreated:
            "the first send creates the topic if the brokers have autoCreateTopicEnable; otherwise none succeeds"
        case .someFail: "some sends fail"
        case .someTimeOut: "some sends time out"
        case .allFail: "all sends fail"
        }
    }

    /// For a producer that sends to these masters in turn; nil stands for a group without one.
    ///
    /// - Parameter isKeyed: whether each message has its queue, so that no other broker is tried.
    init(masters: [BrokerFacts?], isKeyed: Bool) {
        let each: [SendForecast] = masters.map { facts in
            switch facts {
            case .answers(let disk):
                disk ?? 0 > Self.fullDisk ? .someFail : disk ?? 0 > Self.freedDisk ? .unknown : .allSucceed
            case .wantsCredentials, .isProxy: .unknown
            case nil, .isNameServer, .fails(.refused), .fails(.unknownHost): .someFail
            case .fails: .someTimeOut
            }
        }
        let areRetried = !isKeyed && each.count { $0 == .someFail } < Self.tries
        self =
            each.allSatisfy { $0 >= .someFail }
            ? .allFail : each.filter { $0 != .someFail || !areRetried }.max() ?? .allFail
    }

    /// For producers that each pick one entry of the list. One that picks a bad entry loses its first send, or all.
    init(entries: [SendForecast]) {
        let working = entries.filter { $0 != .allFail }
        self = working.max().map { max($0, working.count < entries.count ? .someFail : .allSucceed) } ?? .allFail
    }

    /// For a producer that asks this server. Without a topic, it is for one that all masters have.
    init(_ topic: String?, at server: ServerFacts, brokers: [String: BrokerFacts]) {
        func through(_ route: TopicRouteData) -> SendForecast {
            let masters = route.targets(of: topic ?? "").map { route.master(of: $0).flatMap { brokers[$0] } }
            return SendForecast(masters: masters, isKeyed: route.orderTopicConf != nil)
        }
        if !server.givesRoutes {
            self = .allFail
        } else if let topic, let route = server.routes[topic] {
            self = through(route)
        } else if let topic {
            self = server.mayCreate(topic).map { max(.ifCreated, through($0)) } ?? .allFail
        } else if let groups = server.groups ?? server.routes[Examination.defaultTopic]?.brokerDatas {
            self.init(masters: groups.compactMap { $0.brokerAddrs[0] }.map { brokers[$0] }, isKeyed: false)
        } else {
            self = .unknown
        }
    }
}

extension ServerFacts {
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

    func master(of group: String) -> String? { brokerDatas.first { $0.brokerName == group }?.brokerAddrs[0] }
}
