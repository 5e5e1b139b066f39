import Basics
import ClusterView
import Remoting

/// The part that is blamed when a NameServer lacks a route or a master.
enum Suspect: Hashable {
    /// The masters of these groups are down, or do not register anywhere.
    case masters([String])
    /// These groups' masters run, and do not reach this NameServer.
    case link([String], to: Address)
    /// These groups' masters run, and their registrations may be on their way to this NameServer.
    case pending([String], at: Address)
    /// These groups' masters reach no NameServer that answers, and may reach one that does not.
    case outOfSight([String])
    /// Several masters register under each of these names.
    case copiedNames([String])
    /// These groups' masters run without the topic.
    case stores([String], repair: String)
    /// An operator has deleted the topic.
    case deletion(creation: String)
    /// No NameServer knows of the topic.
    case name(creation: String)

    /// The advice for heartbeats that do not arrive. It names all parts that they pass.
    static func checkPath(from brokers: String = "the brokers", to server: String) -> String {
        "check that the brokers' namesrvAddr lists \(server), then the network from \(brokers) to it, then its log"
    }

    var fix: String {
        switch self {
        case .masters(let groups):
            "start the master of \(listed(groups)) (brokerId=0); if it runs, check its log and its network"
        case .link(let groups, let server):
            Self.checkPath(from: listed(groups), to: "NameServer \(server)")
                + "; the master runs, so change no broker's role"
        case .pending(let groups, let server):
            "wait for the next registration of \(listed(groups)) (30 s); if it does not arrive, \(Self.checkPath(to: "NameServer \(server)"))"
        case .outOfSight(let groups):
            "check the network first: the master of \(listed(groups)) may run beside a NameServer that does not answer, so change no broker's role until you have seen that it is down"
        case .copiedNames(let groups):
            "several masters register as \(listed(groups)); if the group has elections, check that each reaches its controller or its DLedger peers, and that no store was copied with its file brokerIdentity; otherwise give each its own brokerName in its broker.conf, then restart it"
        case .stores(_, let repair): repair
        case .deletion(let creation):
            "stop its clients, or if it is still needed, this prints the plan to create it again: \(creation)"
        case .name(let creation):
            "check its spelling and the client's namespace, and that its broker runs; if it is new, this prints the plan to create it: \(creation)"
        }
    }
}

extension PathFacts {
    /// The masters that answer without one of these topics, although a route lists it there. Sorted.
    func mastersLacking(_ topics: Set<String>) -> [String] {
        lostTopics.filter { !$1.isDisjoint(with: topics) }.keys.sorted()
    }

    /// The advice for groups whose masters run without these topics.
    func repair(of topics: Set<String>, at groups: [String]) -> String {
        let lost = Set(groups + mastersLacking(topics))
        let spreads = topics.allSatisfy { topic in
            let routes = servers.compactMap { $0.routes[topic] }
            let kept = routes.map { $0.queueDatas.filter { !lost.contains($0.brokerName) } }
            // A spread also refuses a topic that has one write queue left.
            return kept.contains { $0.reduce(0) { $0 + Int($1.writeQueueNums) } > 1 }
                && routes.allSatisfy { $0.orderTopicConf == nil }
                && configs[topic].map { !$0.order && $0.attributesAgainstSpread.isEmpty } != false
        }
        var repair = StoreRepair(lost.sorted(), topics: topics.sorted(), spreads: spreads)
        let listings = servers.flatMap { ($0.groups ?? []) + $0.routes.values.flatMap(\.brokerDatas) }
        (repair.cluster, repair.nameServers) = (listings.first { groups.contains($0.brokerName) }?.cluster, nameServers)
        repair.slaves = ListedBroker.all(in: listings).filter { lost.contains($0.name) && $0.id != 0 }.map {
            clipped($0.address)
        }
        let routed = servers.flatMap { server in topics.flatMap { server.routes[$0]?.queueDatas ?? [] } }
        // Only Hearsay's nodes can delete one group's queues, and only they report problems.
        let offersDeletion =
            routed.contains { lost.contains($0.brokerName) }
            && servers.allSatisfy { $0.groups == nil || $0.problems?.value != nil }
        return repair.advice(
            "if \(groups.count == 1 ? "the master has lost its store" : "the masters have lost their stores")",
            offersDeletion: offersDeletion)
    }

    /// The value of `-n` for printed commands. It omits proxies and ports that only serve clients, as far as they are known.
    var nameServers: String? {
        let usable = servers.filter { $0.groups != nil || $0.problems?.value != nil }
        return usable.isEmpty ? nil : usable.map { "\($0.address)" }.joined(separator: ";")
    }

    /// Why a NameServer lacks the masters of these groups.
    ///
    /// A master runs if the diagnosis says so, or if it answers at an address that another NameServer lists. The latter is all
    /// that is known about Apache's NameServers.
    func suspect(forMastersOf groups: [String], missingAt server: ServerFacts) -> Suspect {
        if let copied = copiedNames(among: groups) { return copied }
        let running = Set(used.keys.filter { $0.id == 0 && isRunning($0, besides: server) }.map(\.name))
        let down = groups.filter { diagnosis?.state(ofMasterOf: $0).isAlive != true && !running.contains($0) }
        guard down.isEmpty else {
            let failed = down.filter { diagnosis?.state(ofMasterOf: $0) != .outOfSight }
            return failed.isEmpty ? .outOfSight(down) : .masters(failed)
        }
        let cut = groups.filter { name in
            guard let diagnosis, diagnosis.state(ofMasterOf: name) == .running else { return true }
            return ![.awaited, .undecided].contains(diagnosis.brokenPart(from: name, to: ["\(server.address)"])?.state)
        }
        return cut.isEmpty ? .pending(groups, at: server.address) : .link(cut, to: server.address)
    }

    /// Nil unless several masters register under one of these names. That explains all else that is wrong with the group.
    func copiedNames(among groups: [String]) -> Suspect? {
        let copied = groups.filter { diagnosis?.state(ofMasterOf: $0) == .contested }
        return copied.isEmpty ? nil : .copiedNames(copied)
    }

    private func isRunning(_ master: ListedBroker, besides server: ServerFacts) -> Bool {
        // A slave that acts as master has id 0 too.
        lazy var isSlave = servers.contains { $0.routed[master.address].values.joined().contains { $0.id != 0 } }
        let isActing = server.routed[master.address][master.name]?.contains { $0.id == 0 } == true
        return switch brokers[master.address] {
        case .answers, .denies: !isActing && !isSlave
        case nil, .fails, .isProxy, .isNameServer: false
        }
    }
}
