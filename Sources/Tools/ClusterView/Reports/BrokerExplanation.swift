import Basics
import NodeReport
import ProblemCatalogue
import Remoting
import TerminalText

/// Why each node sends clients to a broker, or does not.
package struct BrokerExplanation: Sendable, Encodable {
    /// What a peer told a node of the broker.
    package struct Evidence: Sendable, Hashable, Encodable {
        /// The peer.
        package var peer: String
        /// How long ago the peer heard it, at the most.
        package var ageMillis: Int64?
    }

    /// One node's reasons.
    package struct Opinion: Sendable, Hashable, Encodable {
        /// The node.
        package var node: String
        /// Where it was asked.
        package var nodeAddress: String
        /// Whether it sends clients to the broker; nil when it does not answer.
        package var serves: Bool?
        /// `firstHand`, `protected`, `aside`, `learned`, `listed` (by a NameServer that tells no reasons), `missing` or `unknown`.
        package var source: String
        /// The address that the node has for this name and id; nil when it has none.
        package var address: String?
        /// Since the node itself heard the broker; of a learned one, since its origin did.
        package var ageMillis: Int64?
        /// Silence after which the node drops it.
        package var timeoutMillis: Int64?
        /// How much longer it is kept because peers hear it.
        package var heldMillis: Int64?
        /// Whom the node learned it from.
        package var origin: String?
        /// What peers told the node.
        package var evidence: [Evidence] = []
        /// Where the brokers are that claim this name and id, when the node hears several.
        package var claimants: [String]?
        /// `drained` or `wiped` if that has taken its write permission; otherwise nil.
        package var readOnly: String?
        /// The `SendObstacle` of its group; nil if that takes sends, or the node gives no reason.
        package var obstacle: String?
        /// The routes that list it although it is excluded; nil if there are none.
        package var stillListed: ExcludedListing?
        /// Whether it is excluded although its host accepts connections; nil if not.
        package var mayHang: Bool?
        /// The event with which it left the node, and the node's refusal of it, for pages in other languages.
        package var departure: NodeEvent?, refusal: Statement?
        /// All of it in words.
        package var why: String
    }

    /// One replica, as all nodes see it.
    package struct Replica: Sendable, Encodable {
        /// Its group.
        package var name: String
        /// 0 = master.
        package var id: Int64
        /// Its cluster, as the first node that lists it says.
        package var cluster: String?
        /// Where clients reach it, as the first node that lists it says.
        package var address: String?
        /// In the order of the cluster.
        package var nodes: [Opinion]
    }

    /// What was asked for: `broker-a`, `broker-a:0`.
    package var broker: String
    /// All replicas that some node lists or remembers, by id.
    package var replicas: [Replica]
    /// Those of `hearsay status` that are about these replicas or their links; nil if there are none.
    package var causes: [ClusterCause]?
    /// Why nothing is known: every node that does not answer.
    package var errors: [String: String]

    /// It covers the nodes that serve the replicas. A broker that none serves counts as a wrong name.
    package var conclusion: Conclusion {
        let opinions = replicas.flatMap(\.nodes)
        return Conclusion(
            .report, covered: opinions.count { $0.serves == true }, of: opinions.count,
            hasFault: opinions.contains { $0.stillListed != nil })
    }

    /// The request for a status that also has the routes which still list the broker.
    package static func listingRequest(_ broker: String, sinceEvent: Int64 = 0) -> RemotingCommand {
        RemotingCommand(
            request: RequestCode.getNodeStatus, fields: ["listingsOf": ownTopic(broker), "sinceEvent": "\(sinceEvent)"])
    }

    /// Explains all replicas of a group, or one.
    ///
    /// - Parameters:
    ///   - broker: a group, or `group:id`.
    ///   - readings: with the route of the topic that is called as the group is, if wanted.
    package init(_ broker: String, _ readings: [NodeReading]) {
        let (group, wanted) = Self.parse(broker, readings)
        self.broker = broker
        errors = Dictionary(
            readings.compactMap { node in node.error.map { (node.name, $0) } }, uniquingKeysWith: { first, _ in first })
        let tables = readings.map(\.replicas)
        var ids = Set(tables.flatMap(\.keys).filter { $0.name == group }.map(\.id))
        let listed = tables.joined().filter { $0.key.name == group }.map(\.value.address)
        for event in readings.flatMap({ $0.status?.events ?? [] }) where event.broker == group {
            // A slave that is listed under another id has been elected, and is not missing.
            if let id = event.id, id == 0 || !listed.contains(event.address ?? "") { ids.insert(id) }
        }
        ids.formUnion(
            readings.flatMap(\.refusals).map { Self.split($0.subject) }.filter { $0.group == group }.compactMap(\.id))
        replicas = ids.filter { wanted == nil || $0 == wanted }.sorted().map { id in
            let key = ReplicaKey(name: group, id: id)
            let first = tables.lazy.compactMap { $0[key] }.first
            return Replica(
                name: group, id: id, cluster: first?.cluster, address: first?.address,
                nodes: zip(readings, tables).map { Self.opinion(of: $0, key, $1[key]) })
        }
        let keys = replicas.map { ReplicaKey(name: $0.name, id: $0.id) }
        let found = Verdict(ClusterModel(cluster: "", readings: readings)).attribution.causes.filter {
            keys.contains(where: $0.concerns)
        }
        causes = found.isEmpty ? nil : found
    }

    /// Explains each address by itself, so a node that has the same name and id at another address does not serve it.
    ///
    /// - Parameter address: only the replica at this address, under whichever id it has now; nil for all that `broker` names.
    package init(_ broker: String, at address: String?, _ readings: [NodeReading]) {
        self.init(broker, readings)
        let (group, tables) = (Self.parse(broker, readings).0, readings.map(\.replicas))
        var ids = replicas.map(\.id)
        let present = Set(tables.joined().filter { $0.key.name == group && $0.value.address == address }.map(\.key.id))
        if !present.isEmpty { ids = present.isDisjoint(with: ids) ? present.sorted() : ids.filter(present.contains) }
        replicas = ids.flatMap { id -> [Replica] in
            let key = ReplicaKey(name: group, id: id)
            let listed = tables.compactMap { $0[key] }
            let addresses: [String?] = address != nil || listed.isEmpty ? [address] : distinct(listed.map(\.address))
            return addresses.map { address in
                let opinions = zip(readings, tables).map { node, table -> Opinion in
                    guard let address, let other = table[key], other.address != address else {
                        return Self.opinion(of: node, key, table[key], at: address)
                    }
                    return Self.opinion(of: node, key, at: address, displacedBy: other.address)
                }
                let cluster = (listed.first { $0.address == address } ?? listed.first)?.cluster
                return Replica(name: group, id: id, cluster: cluster, address: address, nodes: opinions)
            }
        }
    }

    /// The topic that every broker of RocketMQ registers under its own name: its route shows what clients are told.
    package static func ownTopic(_ broker: String) -> String { split(broker).group }

    /// A group may have a colon in its name; then the whole is meant, if any node lists it.
    private static func parse(_ broker: String, _ readings: [NodeReading]) -> (String, Int64?) {
        let isName = readings.contains { $0.replicas.keys.contains { $0.name == broker } }
        return isName ? (broker, nil) : split(broker)
    }

    private static func split(_ broker: String) -> (group: String, id: Int64?) {
        guard let colon = broker.lastIndex(of: ":"), let id = Int64(broker[broker.index(after: colon)...]) else {
            return (broker, nil)
        }
        return (String(broker[..<colon]), id)
    }

    // MARK: One node

    private static func opinion(
        of node: NodeReading, _ key: ReplicaKey, at address: String, displacedBy other: String
    ) -> Opinion {
        let own = node.status?.brokers.first { $0.name == key.name && $0.id == key.id && $0.address == address }
        let state =
            own.map { "\(address) also registers here, last heartbeat \(DurationText.short($0.ageMillis)) ago" }
            ?? departure(of: key, from: address, at: node) ?? "\(address) is not registered here"
        return Opinion(
            node: node.name, nodeAddress: node.address.description, serves: false, source: "missing", address: other,
            why: "this node has \(key) at \(other); \(state)")
    }

    private static func opinion(
        of node: NodeReading, _ key: ReplicaKey, _ replica: NodeReading.Replica?, at address: String? = nil
    ) -> Opinion {
        let sight = node.isUp ? replica?.sight ?? .missing : .unknown
        var opinion = Opinion(
            node: node.name, nodeAddress: node.address.description, serves: sight.isServed, source: "unknown",
            address: replica?.address, why: "")
        let told = node.gossip?.broker(key.name, id: key.id)
        opinion.evidence = (told?.evidence ?? []).map { Evidence(peer: $0.peer, ageMillis: $0.ageMillis) }
        opinion.heldMillis = told?.heldMillis
        let peers = heardBy(opinion.evidence)
        switch sight {
        case .unknown: opinion.why = "it does not answer: \(node.error ?? "")"
        case .missing:
            opinion.source = "missing"
            opinion.departure = node.lastEvent(of: key, at: address, Self.departures)?.0
            opinion.why =
                (departure(of: key, from: address, at: node) ?? absence(at: node)) + (peers.isEmpty ? "" : "; \(peers)")
        case .listed:
            opinion.source = "listed"
            opinion.why = listing(of: key, at: node)
        case .heard(let age, let timeout):
            opinion.source = "firstHand"
            (opinion.ageMillis, opinion.timeoutMillis) = (age, timeout)
            let held =
                opinion.heldMillis.map { "; kept for \(DurationText.short($0)) more while peers are asked" } ?? ""
            opinion.why =
                hearing(of: key, replica?.address, at: node, age, timeout) + held + (peers.isEmpty ? "" : "; \(peers)")
            if let absence = told?.absence, absence.spared {
                opinion.why += "; \(absence.account), but it is not excluded because most hosts are silent"
            }
        case .protected(let age, let timeout, let held):
            opinion.source = "protected"
            (opinion.ageMillis, opinion.timeoutMillis, opinion.heldMillis) = (age, timeout, held)
            let time = held.map { " for \(DurationText.short($0)) more" } ?? ""
            opinion.why =
                "kept: no heartbeat here for \(DurationText.short(age)) (timeout \(DurationText.short(timeout))); "
                + "it stays\(time) because \(peers.isEmpty ? "a peer receives its heartbeats" : peers)"
        case .aside(let age, let timeout):
            opinion.source = "aside"
            (opinion.ageMillis, opinion.timeoutMillis) = (age, timeout)
            opinion.why = aside(told?.absence, age, timeout)
            let entry = node.status?.brokers.first { $0.name == key.name && $0.id == key.id }
            if entry?.aside == "processHung" { opinion.mayHang = true }
        case .learned(let age, let origin, let isProvisional):
            opinion.source = "learned"
            (opinion.ageMillis, opinion.origin) = (age, origin)
            let told = node.gossip?.brokers.first { $0.name == key.name && $0.id == key.id }
            let time = age.map { age in
                told?.originSource.map { ", which learned it from \($0), at most \(DurationText.short(age)) old" }
                    ?? ", which received a heartbeat \(DurationText.short(age)) ago"
            }
            opinion.why =
                "learned from \(origin ?? "a peer")\(time ?? ""); not registered here"
                + (isProvisional ? "; provisional until it registers here or a peer receives another heartbeat" : "")
        }
        if replica != nil, let listing = node.status?.listings?.first(where: { $0.id == key.id }) {
            (opinion.serves, opinion.stillListed) = (true, listing)
            opinion.why = "\(exception(listing)); otherwise \(opinion.why)"
        }
        opinion.refusal = node.refusal(of: key, at: address)?.statement
        if let refusal = opinion.refusal?.sentence {
            opinion.why = replica == nil ? refusal : "\(opinion.why); \(refusal)"
        }
        let (obstacle, drain) = (node.obstacle(of: key.name), node.status?.drain(of: key.name))
        opinion.obstacle = obstacle?.rawValue
        opinion.readOnly = drain != nil || obstacle == .autoDrained ? "drained" : obstacle == .wiped ? "wiped" : nil
        if let obstacle, obstacle != .drained { opinion.why += "; \(obstacle.sentence(about: key.name))" }
        if let drain { opinion.why += "; drained" + (drain.sinceMillis.map { " \(DurationText.short($0)) ago" } ?? "") }
        if let source = node.status?.otherSources?.first(where: { $0.name == key.name && $0.id == key.id }) {
            opinion.why += "; \(source.text): \(NodeStatus.OtherSource.advice)"
        }
        if let contest = node.contest(over: key) {
            opinion.claimants = contest.addresses
            opinion.why +=
                "; \(contest.addresses.count) brokers have used this name and id, from \(enumeration(contest.addresses)), for "
                + "\(DurationText.short(contest.sinceMillis)): give each its own brokerName or brokerId"
        }
        return opinion
    }

    private static func hearing(
        of key: ReplicaKey, _ address: String?, at node: NodeReading, _ age: Int64, _ timeout: Int64
    ) -> String {
        let broker = node.status?.brokers.first {
            $0.name == key.name && $0.id == key.id && $0.address == address
        }
        var clauses = ["first-hand: last heartbeat \(DurationText.short(age)) ago"]
        if let broker, broker.registrationAgeMillis > age + 1_000 {
            clauses[0] += " (full registration \(DurationText.short(broker.registrationAgeMillis)) ago)"
        }
        if broker?.connected == false { clauses.append("its connection is closed") }
        if let silence = broker?.portSilentMillis {
            clauses.append("its port has not answered for \(DurationText.short(silence))")
        } else if let obstacle = ProbeWords.obstacle(broker?.probe) {
            clauses.append("not probed: \(obstacle)")
        }
        let rest =
            age < timeout ? "expires in \(DurationText.short(timeout - age))" : "expires at the next scan"
        let isLate = age > broker?.lateAfter ?? .max
        clauses.append("\(isLate ? "late: " : "")\(rest) without another heartbeat")
        return clauses.joined(separator: "; ")
    }

    private static func exception(_ listing: ExcludedListing) -> String {
        let more = listing.count - listing.topics.count
        let names = enumeration(listing.topics + (more > 0 ? ["\(more) more"] : []))
        let reason =
            listing.isLastBroker ? ", which \(listing.count == 1 ? "has" : "have") no other working broker" : ""
        return "still in the routes of \(names)\(reason)"
    }

    private static func aside(_ absence: GossipReport.Absence?, _ age: Int64, _ timeout: Int64) -> String {
        let since = absence?.asideMillis.map { " \(DurationText.short($0)) ago" } ?? ""
        let account = absence.map { ": \($0.account)" } ?? ""
        let rest = age < timeout ? "in \(DurationText.short(timeout - age))" : "at once"
        return "excluded from routes\(since)\(account); returns when it answers, otherwise expires \(rest)"
    }

    private static func listing(of key: ReplicaKey, at node: NodeReading) -> String {
        var text = "listed by \(node.software ?? "a NameServer"), which does not report heartbeat times"
        guard let route = node.route else { return text }
        let addresses = route.brokerDatas.first { $0.brokerName == key.name }?.brokerAddrs ?? [:]
        let isRouted = addresses[key.id] != nil
        text +=
            isRouted ? "; the route of topic \(key.name) leads to it" : "; the route of topic \(key.name) leaves it out"
        if let queue = route.queueDatas.first(where: { $0.brokerName == key.name }) {
            text += " (\(QueueShape(queue).sizeText), \(QueueShape(queue).permText))"
        }
        return text
    }

    private static let departures = ReplicaWords.departures.union([.learnedDropped])

    private static func departure(of key: ReplicaKey, from address: String?, at node: NodeReading) -> String? {
        node.lastEvent(of: key, at: address, departures).map { event, ago in
            let verb = [.refused, .conflict].contains(event.kind) ? "refused" : "removed"
            return "\(verb) \(DurationText.short(ago)) ago: \(event.text)"
        }
    }

    private static func absence(at node: NodeReading) -> String {
        guard let status = node.status, status.lastEventSequence == UInt64(status.events.count) else {
            return "not listed"
        }
        return "no heartbeat since the node started \(DurationText.short(status.uptimeMillis)) ago"
    }

    /// `ns-1 received a heartbeat 2.0 s ago and ns-3 3.1 s ago`, freshest first.
    private static func heardBy(_ evidence: [Evidence]) -> String {
        let known = evidence.compactMap { one in one.ageMillis.map { (one.peer, $0) } }
        let sorted = known.sorted { ($0.1, $0.0) < ($1.1, $1.0) }
        return enumeration(
            sorted.enumerated().map { index, one in
                "\(one.0)\(index == 0 ? " received a heartbeat" : "") \(DurationText.short(one.1)) ago"
            })
    }
}

extension BrokerExplanation {
    /// For people: one block per replica, one line per node.
    package func lines(colour: Bool) -> [String] {
        let palette = Palette(isOn: colour)
        var lines: [String] = []
        for replica in replicas {
            if !lines.isEmpty { lines.append("") }
            let role = replica.id == 0 ? "master" : "slave"
            let place = replica.address.map { " at \($0)" } ?? ""
            let cluster = replica.cluster.map { ", cluster \($0)" } ?? ""
            lines.append("\(replica.name):\(replica.id) (\(role))\(place)\(cluster)")
            var table = TextTable([.left("  NODE"), .left("SERVES"), .left("WHY")])
            for opinion in replica.nodes {
                let other = opinion.address.map { $0 != replica.address ? " (at \($0))" : "" } ?? ""
                let serves =
                    switch opinion.serves {
                    case true? where opinion.stillListed != nil: palette.paint("partly", .yellow)
                    case true?: palette.paint("yes", .green)
                    case false?: palette.paint("no", .red)
                    case nil: "?"
                    }
                table.add(["  \(opinion.node)", serves, opinion.why + other])
            }
            lines += table.lines
        }
        lines += GroupText(palette: palette, width: .max).sections((causes ?? []).map(\.line))
        return lines.map(printable)
    }
}
