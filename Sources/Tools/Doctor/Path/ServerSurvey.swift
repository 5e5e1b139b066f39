import Basics
import ClusterView
import NodeReport
import Remoting

/// What one address of the list has answered.
struct ServerFacts {
    enum State: Equatable {
        case answers, isProxy, isBroker
        case denies(String)
        case fails(PortFailure)
    }

    var address: Address
    var state: State
    /// The answers to the lookups, that of `Examination.defaultTopic` included.
    var lookups: [String: CallResult] = [:]
    var routes: [String: TopicRouteData] = [:] {
        didSet { routed = AddressIndex(routes.values.flatMap(\.brokerDatas)) }
    }
    /// What a Hearsay node says about the topics that do not fully work.
    var reasons: [String: TopicState] = [:]
    /// All its topics, if a few were missing.
    var topics: [String] = []
    /// All its broker groups, if it was asked for them and lists them.
    var groups: [BrokerData]? {
        didSet { listed = AddressIndex(groups ?? []) }
    }
    /// The brokers of `routes`, and those of `groups`.
    private(set) var routed = AddressIndex(), listed = AddressIndex()
    /// Nil unless it may be a Hearsay node.
    var problems: Answer<NodeProblems>?
    /// By topic that a group reads. Only a Hearsay node reports them.
    var departures: [String: Departures] = [:]

    init(address: Address, state: State) { (self.address, self.state) = (address, state) }

    var givesRoutes: Bool { state == .answers || state == .isProxy }
    var isUnverified: Bool { if case .fails(.unverified) = state { true } else { false } }
    var hasLostAllBrokers: Bool { lookups.values.contains(where: \.hasLostAllBrokers) }
    var hasNoBroker: Bool { groups?.isEmpty == true && routes.isEmpty }

    func hasDrained(_ group: String) -> Bool { problems?.value?.isDrained(group) == true }

    /// The groups that take no sends of the topic for one of these reasons. Only a Hearsay node reports them.
    func groups(of topic: String, with kinds: Set<SendObstacle?>) -> [String] {
        reasons[topic]?.obstacleKinds?.filter { kinds.contains($0.obstacle) }.map(\.broker) ?? []
    }
}

/// Asks one address of the list for routes.
struct ServerSurvey {
    let dialer: Dialer

    /// More missing topics are an outage, in which a search for similar names would only delay the page.
    private static let misspellingLimit = 10

    func examine(_ address: Address, topics: [String], _ done: @escaping (ServerFacts) -> Void) {
        dialer.greet(address, with: RemotingCommand(inspectingRouteOf: Examination.defaultTopic)) { outcome in
            var facts = ServerFacts(address: address, state: Self.state(after: outcome))
            if facts.state == .fails(.hung) { return ruleOutOldBroker(facts, done) }
            guard facts.givesRoutes, case .success(let first) = outcome else { return done(facts) }
            let client = dialer.client(of: address)
            client.askInTurn(topics.map { .init(inspectingRouteOf: $0) }) { results in
                facts.lookups = Dictionary(zip([Examination.defaultTopic] + topics, [.success(first)] + results)) { $1 }
                facts.routes = facts.lookups.compactMapValues { $0.decoded(TopicRouteData.self) }
                if results.first?.code == ResponseCode.requestCodeNotSupported { facts.state = .isBroker }
                explain(topics, facts, client) {
                    client.close()
                    done($0)
                }
            }
        }
    }

    /// Adds its broker groups. A proxy reveals itself by refusing the request.
    func listGroups(_ facts: ServerFacts, _ done: @escaping (ServerFacts) -> Void) {
        guard facts.state == .answers else { return done(facts) }
        dialer.ask(facts.address, [RemotingCommand(request: RequestCode.getBrokerClusterInfo)]) { results in
            var facts = facts
            facts.groups = results[0].decoded(ClusterInfo.self).map { Array($0.brokerAddrTable.values) }
            if results[0].code == ResponseCode.requestCodeNotSupported { facts.state = .isProxy }
            done(facts)
        }
    }

    /// Adds a Hearsay node's problems. Other servers would log the request, so it needs the version that Hearsay reports.
    func addProblems(_ facts: ServerFacts, _ done: @escaping (ServerFacts) -> Void) {
        let version = try? facts.lookups[Examination.defaultTopic]?.get().version
        guard facts.state == .answers, version == RemotingVersion.v5_3_3 else { return done(facts) }
        dialer.ask(facts.address, [RemotingCommand(request: RequestCode.getNodeStatus)]) { results in
            var facts = facts
            if let status = results[0].document(NodeStatus.self) {
                facts.problems = .known(NodeProblems(status, at: facts.address))
            } else if results[0].code != ResponseCode.requestCodeNotSupported {
                facts.problems = .unknown(clipped(results[0].reason))
            }
            done(facts)
        }
    }

    /// Adds the masters that have left the routes of these topics. `addProblems` has shown whether it is a Hearsay node.
    func addDepartures(from topics: [String], _ facts: ServerFacts, _ done: @escaping (ServerFacts) -> Void) {
        guard let problems = facts.problems else { return done(facts) }
        let routed = topics.compactMap { topic in facts.routes[topic].map { (topic: topic, route: $0) } }
        dialer.askInTurn(facts.address, routed.map { Departures.request($0.topic) }) { results in
            var facts = facts
            for ((topic, route), result) in zip(routed, results) {
                facts.departures[topic] = Departures(
                    from: route, result.document(TopicState.self), lost: problems.value?.lostGroups ?? [])
            }
            done(facts)
        }
    }

    /// A healthy broker up to 4.9.0 does not answer a lookup.
    private func ruleOutOldBroker(_ facts: ServerFacts, _ done: @escaping (ServerFacts) -> Void) {
        dialer.greet(facts.address, with: BrokerSurvey.greeting(nil)) { outcome in
            let isBroker = (try? outcome.get())?.code == ResponseCode.success
            done(isBroker ? ServerFacts(address: facts.address, state: .isBroker) : facts)
        }
    }

    private static func state(after outcome: FirstContact.Outcome) -> ServerFacts.State {
        switch outcome {
        case .failure(let failure): return .fails(failure)
        case .success(let answer):
            let remark = answer.remark ?? ""
            if answer.code == ResponseCode.requestCodeNotSupported
                || answer.code == ResponseCode.success && answer.body.isEmpty
                || remark.contains("AclException") || remark.hasPrefix("username cannot be null")
            {
                return .isBroker
            }
            // An account without a right on the default topic may still look up its own topics.
            if case .lacks = Denial(answer) { return .answers }
            return answer.code == ResponseCode.noPermission
                ? .denies(clipped(remark, to: 4_000)) : remark.hasPrefix("CODE: 17") ? .isProxy : .answers
        }
    }

    /// Asks for the reasons, and for similar names. A healthy topic causes no request that a server would refuse and log.
    private func explain(
        _ topics: [String], _ facts: ServerFacts, _ client: ClusterClient, _ done: @escaping (ServerFacts) -> Void
    ) {
        guard facts.state == .answers else { return done(facts) }
        let odd = topics.filter { topic in
            facts.lookups[topic]?.code != nil
                && facts.routes[topic].map {
                    $0.queueDatas.isEmpty || $0.targets(of: topic).count < $0.queueDatas.count
                } != false
        }
        let missing = topics.count { facts.lookups[$0]?.code == ResponseCode.topicNotExist }
        let isMissing = (1...Self.misspellingLimit).contains(missing)
        let listing = isMissing ? [RemotingCommand(request: RequestCode.getAllTopicListFromNameServer)] : []
        client.askInTurn(odd.map(TopicState.request) + listing) { results in
            var facts = facts
            for (topic, result) in zip(odd, results) { facts.reasons[topic] = result.document(TopicState.self) }
            if isMissing { facts.topics = results.last?.decoded(TopicList.self)?.topicList ?? [] }
            done(facts)
        }
    }
}

extension ClusterClient {
    fileprivate func askInTurn(_ requests: [RemotingCommand], _ done: @escaping ([CallResult]) -> Void) {
        Dialer.inTurns(requests, send: { self.call($0, at: 0, completion: $1) }, then: done)
    }
}

extension CallResult {
    var hasLostAllBrokers: Bool { code == ResponseCode.systemError && reason.contains("has lost all brokers") }
    var isNotReady: Bool { code == ResponseCode.systemError && reason.contains("not ready") }
}
