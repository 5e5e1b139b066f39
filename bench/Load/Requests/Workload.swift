import Basics
import Remoting

/// What is sent, by name.
package enum Workload: String, CaseIterable, Codable, Sendable {
    /// Unchanged full registrations: what every broker sends every 30 s.
    case heartbeat
    /// Full registrations of which some topics have changed.
    case changed
    /// BROKER_HEARTBEAT (904), 5.x only.
    case light
    /// QUERY_DATA_VERSION (322).
    case version
    /// Routes of topics that exist.
    case hit
    /// Routes of a topic that nobody has.
    case miss
    /// GET_ALL_TOPIC_LIST_FROM_NAMESERVER (206).
    case list
    /// 19 lookups to one heartbeat.
    case mix
    /// Brokers leave and register again.
    case churn
    /// Routes of all topics, while all brokers heartbeat as RocketMQ's do.
    case fleet
}

/// Numbers of a workload.
package struct WorkloadSettings: Hashable, Codable, Sendable {
    /// The brokers that send or are known.
    package var fleet: Fleet
    /// Topics that differ from one changed registration to the next; 0 changes only the DataVersion.
    package var changed = ChangedTopics.count(1)
    /// The same as a number.
    var changedTopics: Int { changed.among(fleet.topics) }
    /// Connections of clients that look up; brokers have one each.
    package var clients = 8
    /// Other brokers that the server knows meanwhile.
    package var bystanders: Fleet?
    /// The topics that one more broker of `fleet` gets each second; nil for no such broker.
    package var newTopics: Double?
    /// What else is sent meanwhile.
    package var beside: [Background] = []

    /// Requests at a steady rate, whose answers are checked and not timed.
    package struct Background: Hashable, Codable, Sendable {
        /// Which.
        package var workload: Workload
        /// Over all connections.
        package var perSecond: Double
    }

    /// The defaults above.
    package init(fleet: Fleet = Fleet()) { self.fleet = fleet }
}

extension Workload {
    /// Seconds between two heartbeats of one broker.
    private static let heartbeatPeriod = 30.0
    /// Topics that lookups ask for in turn.
    private static let askedTopics = 64
    /// The same for `fleet`. More would not fit into a node's default `limits.clientLookups`.
    private static let askedTopicsOfFleet = 250_000
    /// The new topics after which their broker leaves, and begins again.
    private static let newTopicLimit = 10_000
    /// The brokers that it has unless others are asked for.
    package var usualFleet: Fleet {
        switch self {
        case .hit, .miss, .mix: Fleet(topics: 100, spread: 2)
        case .list, .light, .version, .churn: Fleet(topics: 100)
        case .heartbeat, .changed: Fleet()
        case .fleet: Fleet(brokers: 1_000, topics: 1_000, spread: 10)
        }
    }

    /// Whether clients send it; brokers have a connection each.
    package var isOfClients: Bool { [.hit, .miss, .list, .fleet].contains(self) }

    private var changesTables: Bool { self == .changed || self == .churn }

    /// The plan for these servers, which get it one at a time. The brokers of `fleet` answer their probes if they can.
    package func plan(_ settings: WorkloadSettings, for servers: [ServerUnderTest], pinning: Pinning?) -> Plan {
        guard self == .fleet else { return plan(settings) }
        let (brokers, bystanders) = (settings.fleet.brokers, settings.bystanders?.brokers ?? 0)
        // An upper bound: any traffic may register a fleet and its bystanders first.
        let connections = ([.fleet, .heartbeat] + settings.beside.map(\.workload)).reduce(0) {
            (sum, traffic: Workload) in
            sum + (traffic.isOfClients ? settings.clients : brokers) + 2 * PlanBuilder.preparingConnections
        }
        let growing = settings.newTopics == nil ? 0 : 1
        let ports = BrokerPorts(
            brokers: brokers + bystanders + growing, for: servers, connections: connections + 2 * growing,
            pinning: pinning)
        var settings = settings
        if let addresses = ports.responder?.addresses {
            settings.fleet.listenAddresses = Array(addresses[..<brokers])
            settings.bystanders?.listenAddresses = Array(addresses[brokers..<brokers + bystanders])
        }
        var plan = plan(settings, growingAt: ports.responder?.addresses.last)
        plan.ports = ports
        if settings.beside.contains(where: \.workload.changesTables) {
            plan.notes.append("changed and churn have additional brokers, which answer no probes")
        }
        return plan
    }

    /// Everything that this workload sends. The pace is one request at a time on each connection; see `Plan.paced`.
    package func plan(_ settings: WorkloadSettings) -> Plan { plan(settings, growingAt: nil) }

    /// - Parameter address: where the broker of `newTopics` answers probes.
    private func plan(_ settings: WorkloadSettings, growingAt address: String?) -> Plan {
        var builder = PlanBuilder(settings)
        let bystanderLanes = builder.preparation.count
        if self != .churn { builder.registerFleet() }
        var plan = Plan(title(settings), book: builder.book, preparation: builder.preparation)
        plan.traffics = [Traffic(rawValue, lanes: lanes(&builder), pacing: .closed(depth: 1))]
        plan.cleanup = builder.unregistrations()
        plan.spins = self != .heartbeat
        var beside = settings.beside
        if self == .fleet {
            plan.handedOver = (Set(bystanderLanes..<plan.preparation.count), builder.keepAlive())
            if let rate = settings.newTopics { addNewTopics(rate, settings.fleet, at: address, to: &plan) }
            beside.append(.init(workload: .heartbeat, perSecond: Double(settings.fleet.brokers) / Self.heartbeatPeriod))
        }
        for (number, other) in beside.enumerated() {
            var senders = builder
            // Brokers of their own, or nobody could say which answers are right.
            if changesTables || other.workload.changesTables {
                var own = settings
                own.fleet.label = "beside-\(number + 1)"
                own.fleet.listenAddresses = nil
                senders = PlanBuilder(own, book: builder.book)
                if other.workload != .churn { senders.registerFleet() }
                plan.preparation += senders.preparation
                plan.cleanup += senders.unregistrations()
            }
            plan.traffics.append(
                Traffic(
                    other.workload.rawValue, lanes: other.workload.lanes(&senders),
                    pacing: .open(perSecond: other.perSecond)))
        }
        plan.cleanup += builder.deletions()
        if self == .churn {
            let empty = settings.fleet.topics == 1 ? ", as does the empty registration before a single topic" : ""
            plan.notes.append("each registration and each unregistration counts as one answer\(empty)")
        }
        if !beside.isEmpty { plan.notes.append("the requests beside these are not counted, but their CPU time is") }
        return plan
    }

    /// Adds a broker of the same style as `fleet` that gets so many new topics each second.
    private func addNewTopics(_ rate: Double, _ fleet: Fleet, at address: String?, to plan: inout Plan) {
        var own = fleet
        (own.brokers, own.topics, own.spread, own.label) = (1, 2, 1, "growing")
        own.listenAddresses = address.map { [$0] }
        var builder = PlanBuilder(WorkloadSettings(fleet: own), book: plan.book)
        builder.registerFleet()
        plan.handedOver?.lanes.insert(plan.preparation.count)
        plan.preparation += builder.preparation
        plan.cleanup += builder.unregistrations()
        plan.traffics.append(
            Traffic("new topics", lanes: [builder.newTopics(Self.newTopicLimit)], pacing: .open(perSecond: rate)))
    }

    /// What each connection sends in turn.
    private func lanes(_ builder: inout PlanBuilder) -> [[RequestBook.RequestID]] {
        let (fleet, clients) = (builder.settings.fleet, builder.settings.clients)
        let brokers = 0..<fleet.brokers
        switch self {
        case .heartbeat: return brokers.map { [builder.registration(of: $0)] }
        case .changed: return brokers.map { builder.changes(of: $0) }
        case .light: return brokers.map { [builder.add(fleet.lightHeartbeat(of: $0), .code(0))] }
        case .version: return brokers.map { [builder.versionQuery(of: $0)] }
        case .hit: return builder.rotated(builder.lookups(Self.askedTopics), over: clients)
        case .fleet: return builder.dealt(builder.lookups(Self.askedTopicsOfFleet), over: clients)
        case .miss: return .init(repeating: [builder.missingLookup()], count: clients)
        case .list: return .init(repeating: [builder.topicList()], count: clients)
        case .mix:
            let lookups = builder.lookups(19)
            return brokers.map { broker in
                (0..<19).map { lookups[(broker + $0) % lookups.count] } + [builder.registration(of: broker)]
            }
        case .churn: return brokers.map { builder.firstRegistrations(of: $0) + [builder.unregistration(of: $0)] }
        }
    }

    /// For people: what is sent, by how many.
    package func title(_ settings: WorkloadSettings) -> String {
        let fleet = settings.fleet
        var form = fleet.isCompressed ? ", compressed" : ""
        if fleet.header == .binary { form += ", binary header" }
        if fleet.style == .v4 { form += ", 4.9" }
        let topics = "\(fleet.brokers) × \(fleet.topics) topics\(form)"
        var behind = settings.bystanders.map { ", beside \($0.brokers) × \($0.topics)" } ?? ""
        for other in settings.beside { behind += " + \(other.perSecond.short) \(other.workload.rawValue)/s" }
        if self == .fleet, let rate = settings.newTopics { behind += " + \(rate.short) new topics/s" }
        return switch self {
        case .heartbeat: "heartbeat, \(topics)\(behind)"
        case .changed: "registration, \(settings.changedTopics) changed, \(topics)\(behind)"
        case .light: "light heartbeat, \(topics)\(behind)"
        case .version: "version query, \(topics)\(behind)"
        case .hit: "route of \(min(fleet.spread, fleet.brokers)) brokers, \(topics)\(behind)"
        case .miss: "route of no topic, \(topics)\(behind)"
        case .list: "topic list, \(topics)\(behind)"
        case .mix: "95 % routes, 5 % heartbeats, \(topics)\(behind)"
        case .fleet: "routes beside heartbeats, \(topics)\(behind)"
        case .churn: "register and unregister, \(topics)\(behind)"
        }
    }
}
