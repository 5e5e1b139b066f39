import Basics
import ClusterConfiguration
import ClusterView
import Remoting
import RouteClient
import TerminalText

/// One RocketMQ cluster as its NameServers list it, completed by what the user states.
package struct RunningCluster {
    let name: String
    private(set) var placement = Placement()
    /// What was left out, a sentence each.
    private(set) var omissions: [String]
    /// What was assumed, a sentence each.
    private(set) var notes: [String] = []
    private let layout: ClusterLayout
    private let rules: [SiteRule]

    /// - Parameter cluster: nil if the NameServers list only one.
    package init(_ layout: ClusterLayout, cluster: String?, sites: [SiteRule], elections: Scenario.Elections?) throws {
        (self.layout, rules, omissions) = (layout, sites, layout.gaps.map { "Not read: \($0)." })
        name = try Self.select(cluster, in: layout)
        try addGroups(elections: elections)
        try addNodes()
        try addTopics()
        placement.hidesFIFO = !layout.showsFIFO
    }

    /// The mode that protects the cluster today; nil unless every node that answered has one.
    var gossip: Arm? {
        let arms = Set(layout.gossipModes.map(Arm.init))
        return arms == [.replicate] ? .replicate : arms.isSubset(of: [.protect, .replicate]) ? .protect : nil
    }

    private static func select(_ cluster: String?, in layout: ClusterLayout) throws(ExperimentError) -> String {
        let (names, gaps) = (Set(layout.groups.values.map(\.cluster)).sorted(), layout.gaps.joined(separator: "; "))
        guard !layout.gossipModes.isEmpty else { throw ExperimentError("no NameServer could be read: \(gaps)") }
        guard !names.isEmpty else { throw ExperimentError("the NameServers list no broker") }
        guard let cluster = cluster ?? (names.count == 1 ? names[0] : nil) else {
            throw ExperimentError("the NameServers list the clusters \(listed(names)); choose one with --cluster")
        }
        guard names.contains(cluster) else {
            throw ExperimentError("the NameServers list no cluster \(quoted(cluster))\(hint(cluster, names))")
        }
        return cluster
    }

    private func place(of address: Address?, otherwise site: String?) throws(ExperimentError) -> Placement.Place {
        guard let address else { return .init(site: site) }
        let aliases = layout.resolved[address.host] ?? []
        return .init(
            machine: aliases.first ?? address.host,
            site: try SiteRule.site(of: address, resolved: layout.resolved, by: rules) ?? site)
    }

    private mutating func addGroups(elections: Scenario.Elections?) throws {
        let all = layout.groups.filter { $0.value.cluster == name }.sorted { $0.key < $1.key }
        for (name, data) in all where data.brokerAddrs[0] != nil {
            let zone = rules.isEmpty && data.zoneName != "" ? data.zoneName : nil
            let replicas = try data.brokerAddrs.filter { $0.key >= 0 }.sorted { $0.key < $1.key }.map {
                try place(of: Address(asInJava: $0.value[...]), otherwise: zone)
            }
            let canElect = replicas.count >= elections?.fewestReplicas ?? 0
            placement.groups.append(.init(name: name, replicas: replicas, elections: canElect ? elections : nil))
        }
        note("Groups without a master are left out", all.filter { $0.value.brokerAddrs[0] == nil }.map(\.key))
        let absent = layout.knownGroups[name, default: []].filter { layout.groups[$0] == nil }
        note("Masters that are lost or unreachable now are left out", absent.sorted())
        if let elections {
            let tooSmall = placement.groups.filter { $0.elections == nil }.map(\.name)
            note("Groups with fewer than \(elections.fewestReplicas) replicas elect no master", tooSmall)
        } else if placement.groups.contains(where: { $0.replicas.count > 1 }) {
            notes.append("No slave becomes a master. If yours do, add --elections controller or dledger.")
        }
    }

    private mutating func addNodes() throws {
        let (zones, brokers) = (rules.isEmpty ? placement.sites : [], placement.places)
        placement.nodes = try layout.nodes.enumerated().map { index, address in
            let beside = brokers.first { $0.machine == address.host }?.site
            return try place(of: address, otherwise: zones.isEmpty ? nil : beside ?? zones[index % zones.count])
        }
        let hosts = (layout.nodes + layout.groups.values.flatMap(\.brokerAddrs.values).compactMap { Address($0) }).map(
            \.host)
        let unknown = rules.flatMap(\.hostNames).filter {
            layout.resolved[$0, default: []].isEmpty && !hosts.contains($0)
        }
        note("Hosts of --site that could not be resolved", unknown)
        if let empty = rules.first(where: { !placement.sites.contains($0.name) }) {
            throw ExperimentError(
                "--site \(empty.name) has no node or broker; the hosts are \(listed(placement.machines))")
        }
        notes.append("The nodes are \(listed(layout.nodes.enumerated().map { "ns-\($0 + 1) (\($1))" })).")
        guard rules.isEmpty else { return }
        notes.append(
            zones.isEmpty
                ? "Everything is at one site. If it is not, add --site."
                : "Zones are sites. Routes give one zone for a whole group, and none for nodes, so those are dealt out to "
                    + "the zones. --site places them exactly.")
    }

    private mutating func addTopics() throws(ExperimentError) {
        let numbers = Dictionary(uniqueKeysWithValues: zip(placement.groups.map(\.name), 0...))
        var (stopped, shared) = ([String](), [String]())
        for (topic, route) in layout.topics.sorted(by: { $0.key < $1.key }) {
            let own = route.groups.compactMap { numbers[$0] }.sorted()
            if route.groups.contains(where: { layout.groups[$0]?.cluster ?? name != name }) {
                if !own.isEmpty { shared.append(topic) }
            } else if own.isEmpty {
                stopped.append(topic)
            } else {
                let isFixed = route.isFixed || !NameRule.topic.allows(topic)
                placement.topics.append(.init(name: topic, groups: own, queues: route.queues, isFixed: isFixed))
            }
        }
        guard !placement.topics.isEmpty else {
            let problem = "cluster \(quoted(name)) has no topic of its own that takes sends, besides system topics"
            throw ExperimentError(([problem] + layout.gaps).joined(separator: "; "))
        }
        let used = Set(placement.topics.flatMap(\.groups))
        note("Masters that take no sends now, perhaps drained", numbers.filter { !used.contains($1) }.keys.sorted())
        note("Topics that take no sends now are left out", stopped)
        note("Topics that another cluster also has are left out", shared)
    }

    private mutating func note(_ text: String, _ names: [String]) {
        if !names.isEmpty { omissions.append("\(text): \(listed(names)).") }
    }
}

/// `a, b and c`, or the first ten and the number of the others.
func listed(_ names: [String]) -> String { enumeration(shortened(names)) }
