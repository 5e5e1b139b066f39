// Walks a client's path from this host: first all NameServers at once, then all brokers of their routes. It only collects facts.
//
// Every address first gets a lookup that is harmless at any port, without TLS. An address that stays silent gets nothing more.

import Basics
import ClusterView
import NodeReport
import Platform
import Remoting
import RemotingTransport

/// What one address of the list has answered.
struct ServerFacts {
    enum State: Equatable {
        case answers, isProxy, isBroker
        case denies(String)
        case fails(PortFailure)
    }

    var address: Address
    var state = State.answers
    /// The answers to the lookups, that of `Examination.defaultTopic` included.
    var lookups: [String: CallResult] = [:]
    var routes: [String: TopicRouteData] = [:]
    /// What a Hearsay node says about the topics that do not fully work.
    var reasons: [String: TopicState] = [:]
    /// All its topics, if one was missing.
    var topics: [String] = []
    /// All its broker groups, if no topic was given and it lists them.
    var groups: [BrokerData]?

    var givesRoutes: Bool { state == .answers || state == .isProxy }
}

/// What a broker's advertised address has answered.
enum BrokerFacts: Equatable {
    /// The share of its disk that is in use; nil if it has not said.
    case answers(disk: Double?)
    case wantsCredentials(String)
    case isProxy, isNameServer
    case fails(PortFailure)
}

package final class Examination {
    /// Its route stands in for that of a topic which a broker may create. Asking for it puts no topic in use at any server.
    static let defaultTopic = "TBW102"
    /// Brokers that are checked at the same time. An ordinary user may open 1,024 files.
    private static let batchSize = 400

    private let platform: any Platform
    private let secured: (any Platform)?
    private let sign: RequestSigner?
    private let timeout: Duration

    /// - Parameter secured: the same platform with TLS; nil without TLS.
    package init(platform: any Platform, secured: (any Platform)? = nil, sign: RequestSigner? = nil, timeout: Duration)
    {
        (self.platform, self.secured, self.sign, self.timeout) = (platform, secured, sign, timeout)
    }

    /// Without topics, it checks all brokers.
    package func run(_ list: ClientList, topics: [String], completion: @escaping (DoctorReport) -> Void) {
        let legal = topics.filter { DoctorReport.fault(ofName: $0) == nil }
        let checkBrokers: ([ServerFacts]) -> Void = { [self] servers in
            let groups = servers.flatMap { server in
                (topics.isEmpty ? server.groups : nil)
                    ?? (topics.isEmpty ? [Self.defaultTopic] : legal).flatMap {
                        (server.routes[$0] ?? server.routes[Self.defaultTopic])?.brokerDatas ?? []
                    }
            }
            examine(brokers: Set(groups.flatMap(\.brokerAddrs.values)).sorted()[...], found: [:]) {
                completion(DoctorReport(list, topics: topics, servers: servers, groups: groups, brokers: $0))
            }
        }
        gather(list.addresses, checkBrokers) { examine(server: $0, legal, listsGroups: topics.isEmpty, $1) }
    }

    /// Calls back with the answer to the first lookup, and a client for further requests, which the caller closes.
    private func greet(_ address: Address, _ done: @escaping (FirstContact.Outcome, ClusterClient) -> Void) {
        let client = ClusterClient(
            platform: secured ?? platform, nodes: [("\(address)", address)], timeout: timeout, sign: sign)
        let lookup = RemotingCommand(inspectingRouteOf: Self.defaultTopic)
        var first = lookup.harmlessAtAnyPort
        // A signature can be replayed, so one that is meant for TLS does not leave without it.
        if secured == nil { sign?(&first) }
        FirstContact(first, to: address, on: platform, timeout: timeout) { [secured] outcome in
            if case .failure(let failure) = outcome, failure != .closed { return done(outcome, client) }
            guard secured != nil else { return done(outcome, client) }
            client.call(lookup, at: 0) { done($0.mapError { .tls($0.description) }, client) }
        }
    }

    // MARK: NameServers

    private func examine(
        server address: Address, _ topics: [String], listsGroups: Bool, _ done: @escaping (ServerFacts) -> Void
    ) {
        greet(address) { [self] outcome, client in
            let finish: (ServerFacts) -> Void = {
                client.close()
                done($0)
            }
            var facts = ServerFacts(address: address, state: Self.state(after: outcome))
            guard facts.givesRoutes, case .success(let first) = outcome else { return finish(facts) }
            let requests =
                listsGroups
                ? [RemotingCommand(request: RequestCode.getBrokerClusterInfo)]
                : topics.map { .init(inspectingRouteOf: $0) }
            client.call(requests, at: 0) { [self] results in
                facts.lookups = Dictionary(zip([Self.defaultTopic] + topics, [.success(first)] + results)) { $1 }
                facts.routes = facts.lookups.compactMapValues { $0.decoded(TopicRouteData.self) }
                guard listsGroups else { return explain(topics, facts, client, finish) }
                facts.groups = results[0].decoded(ClusterInfo.self).map { Array($0.brokerAddrTable.values) }
                if results[0].code == ResponseCode.requestCodeNotSupported { facts.state = .isProxy }
                finish(facts)
            }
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
            return answer.code == ResponseCode.noPermission
                ? .denies(remark) : remark.hasPrefix("CODE: 17") ? .isProxy : .answers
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
        let isMissing = topics.contains { facts.lookups[$0]?.code == ResponseCode.topicNotExist }
        let listing = isMissing ? [RemotingCommand(request: RequestCode.getAllTopicListFromNameServer)] : []
        client.call(odd.map(TopicState.request) + listing, at: 0) { results in
            var facts = facts
            for (topic, result) in zip(odd, results) { facts.reasons[topic] = result.document(TopicState.self) }
            if isMissing { facts.topics = results.last?.decoded(TopicList.self)?.topicList ?? [] }
            done(facts)
        }
    }

    // MARK: Brokers

    private func examine(
        brokers addresses: ArraySlice<String>, found: [String: BrokerFacts],
        _ done: @escaping ([String: BrokerFacts]) -> Void
    ) {
        if addresses.isEmpty { return done(found) }
        let batch = addresses.prefix(Self.batchSize)
        let next: ([BrokerFacts]) -> Void = { [self] facts in
            examine(brokers: addresses.dropFirst(batch.count), found: found.merging(zip(batch, facts)) { $1 }, done)
        }
        gather(batch, next) { examine(broker: $0, $1) }
    }

    private func examine(broker text: String, _ done: @escaping (BrokerFacts) -> Void) {
        guard let address = Address(text), address.port != 0 else {
            return done(.fails(.refused("it is not host:port")))
        }
        greet(address) { outcome, client in
            let finish: (BrokerFacts) -> Void = {
                client.close()
                done($0)
            }
            if case .failure(let failure) = outcome { return finish(.fails(failure)) }
            // With ACL 1.0, each further request would log another stack trace.
            if let denial = Self.denial(try? outcome.get()) { return finish(denial) }
            let requests = [
                RemotingCommand(request: RequestCode.checkClientConfig, body: Array("{}".utf8)),
                RemotingCommand(request: RequestCode.getBrokerRuntimeInfo),
            ]
            client.call(requests, at: 0) {
                finish(Self.facts(probe: $0[0], runtime: $0[1], givesRoutes: Self.state(after: outcome) != .isBroker))
            }
        }
    }

    private static func denial(_ answer: RemotingCommand?) -> BrokerFacts? {
        let remark = answer?.remark ?? ""
        guard answer?.code == ResponseCode.noPermission || remark.contains("AclException") else { return nil }
        return .wantsCredentials(String(remark.prefix { $0 != "\n" }.prefix(200)))
    }

    private static func facts(probe: CallResult, runtime: CallResult, givesRoutes: Bool) -> BrokerFacts {
        if let denial = denial(try? probe.get()) { return denial }
        if givesRoutes { return probe.code == ResponseCode.success ? .isProxy : .isNameServer }
        if probe.code == nil { return .fails(.hung) }
        let table = runtime.decoded(KVTable.self)?.table ?? [:]
        let ratios = ["commitLogDiskRatio", "consumeQueueDiskRatio"].compactMap { table[$0].flatMap(Double.init) }
        return .answers(disk: ratios.filter { (0...1).contains($0) }.max())
    }
}
