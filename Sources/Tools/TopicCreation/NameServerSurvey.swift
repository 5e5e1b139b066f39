import Basics
import ClusterView
import Doctor
import NodeReport
import Remoting
import RouteClient
import TerminalText

/// A broker group that any NameServer knows.
struct BrokerGroup {
    var name: String
    var cluster: String
    /// From request 106 only. Routes also give id 0 to a slave that acts as master, and its master would erase a new topic.
    var masterAddresses: Set<String> = []
    /// Of all its replicas in request 106.
    var addresses: Set<String> = []

    var slaves: [String] { addresses.subtracting(masterAddresses).sorted() }

    var master: Result<Master, Fault> {
        let reason: String
        if masterAddresses.count > 1 {
            reason = "the NameServers list different masters: \(listed(masterAddresses))"
        } else if let text = masterAddresses.first {
            if let address = Address(asInJava: text[...]) { return .success(Master(name: name, address: address)) }
            reason = "its address '\(clipped(text))' is not host:port"
        } else {
            reason = "no master is listed: it is down, unreachable, or missing from this port's view"
        }
        return .failure(Fault(server: name, reason: reason, isTemporary: true))
    }
}

extension BrokerGroup {
    init(_ master: Master) { self.init(name: master.name, cluster: "", masterAddresses: ["\(master.address)"]) }
}

/// What has become of a topic's last broker group.
enum Departure {
    case away(Fault)
    /// This group's master runs without the topic.
    case returned(String)
}

/// What the NameServers know about the broker groups and the topics.
struct NameServerSurvey {
    /// Of all clusters, sorted by name.
    private(set) var groups: [BrokerGroup] = []
    /// The NameServers that have not listed their brokers. They get no further request.
    private(set) var faults: [Fault] = []
    /// By topic, from each NameServer that has one. No entry if every lookup has failed.
    private(set) var routes: [String: [TopicRouteData]] = [:]
    /// The topics whose lookup has failed at some NameServer.
    private(set) var unreadRoutes: Set<String> = []
    /// Groups that Hearsay's nodes have removed within the last hour.
    private(set) var lost: [NodeStatus.Lost] = []
    /// Groups with a drain mark at any node.
    private(set) var drained: Set<String> = []

    /// The addresses of all NameServers, as `-n` takes them.
    let list: String

    private let access: any ClusterAccess
    private let names: [String]
    private var answering: [Int] = []
    /// The answering NameServers that are Hearsay's.
    private var nodes: [(position: Int, address: Address)] = []
    private var outages: [TopicReport.Outage] = []
    /// The topics that an operator has deleted, and that have not returned.
    private var deleted: Set<String> = []

    init(topics: [String], _ access: any ClusterAccess) throws {
        let servers = try access.findNameServers()
        (self.access, names) = (access, servers.map { "NameServer \($0.name)" })
        list = servers.map { "\($0.address)" }.joined(separator: ";")
        var table: [String: BrokerGroup] = [:]
        func add(_ name: String, _ cluster: String, master: String? = nil) {
            if table[name] == nil { table[name] = BrokerGroup(name: name, cluster: cluster) }
            if let master { table[name]?.masterAddresses.insert(master) }
        }
        for group in try listGroups() {
            add(group.brokerName, group.cluster, master: group.brokerAddrs[0])
            table[group.brokerName]?.addresses.formUnion(group.brokerAddrs.values)
        }
        nodes = answering.filter { servers[$0].isHearsay }.map { ($0, servers[$0].address) }

        // Request 106 omits a broker that Hearsay has excluded, or that a view does not map.
        let statuses = try access.askNameServers(
            [RemotingCommand(request: RequestCode.getNodeStatus)], at: nodes.map(\.position)
        ).compactMap { $0[0].document(NodeStatus.self) }
        for broker in statuses.flatMap(\.brokers) { add(broker.name, broker.cluster) }
        for (topic, _, result) in try ask(about: topics, RemotingCommand.init(inspectingRouteOf:)) {
            if result.code == ResponseCode.topicNotExist { routes[topic, default: []] += [] }
            guard let route = result.decoded(TopicRouteData.self) else {
                if result.code != ResponseCode.topicNotExist { unreadRoutes.insert(topic) }
                continue
            }
            routes[topic, default: []].append(route)
            for group in route.brokerDatas { add(group.brokerName, group.cluster) }
        }
        groups = table.values.sorted { $0.name < $1.name }
        // Under a forced drain, the loss of an only master's topic is a partial outage.
        outages = statuses.compactMap(\.topics).flatMap { ($0.outages ?? []) + ($0.partialOutages ?? []) }
        deleted = Set(statuses.flatMap { ($0.topics?.deleted ?? [:]).keys })
        drained = Set(statuses.flatMap { $0.drained ?? [] }.map(\.name))
        lost = statuses.flatMap { $0.lost ?? [] }.filter { table[$0.name] == nil }
    }

    private mutating func listGroups() throws -> [BrokerData] {
        let request = RemotingCommand(request: RequestCode.getBrokerClusterInfo)
        var listed: [BrokerData] = []
        for (index, results) in try access.askNameServers([request], at: Array(names.indices)).enumerated() {
            if let info = results[0].decoded(ClusterInfo.self) {
                answering.append(index)
                listed += info.brokerAddrTable.values
            } else {
                faults.append(Fault(results[0], at: names[index], task: "list the brokers"))
            }
        }
        return listed
    }

    /// Sends one request for each topic to each NameServer that has listed its brokers.
    func ask(about topics: [String], _ request: (String) -> RemotingCommand) throws -> [(
        topic: String, server: String, result: CallResult
    )] {
        if topics.isEmpty { return [] }
        return zip(answering, try access.askNameServers(topics.map(request), at: answering)).flatMap { index, results in
            topics.enumerated().map { ($1, names[index], results[min($0, results.count - 1)]) }
        }
    }

    /// For the topics whose last broker has left Hearsay's nodes, or runs without them. One whose address another has taken is gone.
    func departures(of topics: [String]) throws -> [String: Departure] {
        if topics.isEmpty || nodes.isEmpty { return [:] }
        let answers = try access.askNameServers(topics.map(TopicState.request), at: nodes.map(\.position))
        let options = ["-n", nodes.map { "\($0.address)" }.joined(separator: ";")]
        var found: [String: Departure] = [:]
        for (index, topic) in topics.enumerated() {
            let states = answers.compactMap { $0.dropFirst(index).first?.document(TopicState.self) }
            // A node remembers an idle topic for a week, also across restarts. Only an outage counts for so long.
            let latest = states.filter {
                [.brokerLeft, .dropped, .deleted].contains($0.state) && $0.isRemembered != true
            }
            .max { $0.wallMillis ?? 0 < $1.wallMillis ?? 0 }
            guard latest?.state != .deleted,
                let broker = latest?.broker ?? outages.first(where: { $0.topics.contains(topic) })?.broker,
                !broker.isEmpty
            else { continue }
            if groups.contains(where: { $0.name == broker }) {
                // A node does not know when a registration has dropped a topic, so a later deletion does not change that state.
                if !deleted.contains(topic) { found[topic] = .returned(broker) }
                continue
            }
            let addresses = states.filter { $0.broker == broker }.compactMap(\.address)
            if groups.contains(where: { !$0.addresses.isDisjoint(with: addresses) }) { continue }
            let fault = Fault(
                server: broker,
                reason:
                    "it had the topic and has left; start it. A new topic would lack its messages, type and offsets. "
                    + "If the broker is gone for good, retire the topic first: "
                    + "\(ShellCommand("hearsay admin topic delete", [topic], options: options))", isTemporary: true)
            found[topic] = .away(fault)
        }
        return found
    }

    /// By topic: the `TopicState.closedGroups` of all nodes. It asks only about topics that have read-only queues.
    func closedGroups(of topics: [String]) throws -> [String: Set<String>] {
        let doubtful = topics.filter {
            routes[$0, default: []].flatMap(\.queueDatas).contains { $0.perm & PermissionBits.write == 0 }
        }
        if doubtful.isEmpty || nodes.isEmpty { return [:] }
        var found: [String: Set<String>] = [:]
        for answers in try access.askNameServers(doubtful.map(TopicState.request), at: nodes.map(\.position)) {
            for (topic, answer) in zip(doubtful, answers) {
                found[topic, default: []].formUnion(answer.document(TopicState.self)?.closedGroups ?? [])
            }
        }
        return found
    }

    /// Whether each topic has an entry in ORDER_TOPIC_CONFIG. Routes usually omit it, and 4.x brokers do not keep `order`.
    func orderEntries(of topics: [String]) throws -> [String: Result<Bool, Fault>] {
        var entries: [String: Result<Bool, Fault>] = [:]
        let answers = try ask(about: topics) {
            RemotingCommand(request: RequestCode.getKVConfig, fields: ["namespace": "ORDER_TOPIC_CONFIG", "key": $0])
        }
        for (topic, server, result) in answers where entries[topic] != .success(true) {
            switch result.code {
            case ResponseCode.success: entries[topic] = .success(true)
            case ResponseCode.queryNotFound: entries[topic] = entries[topic] ?? faults.first.map { .failure($0) }
            default: entries[topic] = .failure(Fault(result, at: server, task: "check whether the topic is ordered"))
            }
        }
        return entries
    }
}
