import ClusterConfiguration

/// The crashes, pauses and cut links that a cluster can have. Of interchangeable faults it keeps the one whose masters
/// most topics depend on, or else the first.
struct SurveyFaults {
    private typealias Kind = SurveyFault.Kind
    private typealias ProcessKinds = (kill: Kind, powerLoss: Kind, pause: Kind, isolated: Kind, clients: Kind)

    /// In the order of their kinds.
    private(set) var all: [SurveyFault] = []

    private let words: PartyWords
    private let symmetry: ClusterSymmetry
    private let nodes: [String]
    /// By signature, the index in `all` while faults are added.
    private var known: [Int: Int] = [:]

    init(_ cluster: SurveyedCluster) {
        let (scenario, words) = (cluster.scenario, cluster.words)
        func dependence(_ replica: Scenario.Replica) -> Double { cluster.dependence[replica.group] ?? 0 }
        (self.words, symmetry, nodes) = (words, ClusterSymmetry(scenario), scenario.nodes.map(\.name))
        let untried = scenario.passiveSlaves.dropFirst()
        let replicas = scenario.replicas.sorted { dependence($0) > dependence($1) }
        for replica in replicas where !untried.contains(replica) { addFaults(of: replica) }
        for node in nodes { addFaults(ofNode: node) }
        addFaultsOfAllNodes()
        for (machine, _) in words.machines {
            hit(.machinePowerLoss, "powerLoss", machine, "machine \(machine) loses power")
            cut(.machineIsolated, machine, "others", "machine \(machine) is cut from everything")
        }
        // Without machines in the file, any node and master of one site may share one.
        for master in replicas where master.id == 0 && words.machines.isEmpty {
            for node in nodes where sites(without: node) == sites(without: master.name) {
                let title = "\(node) and master \(master.group) lose power"
                hit(.jointPowerLoss, "powerLoss", "\(node), \(master.name)", title)
            }
        }
        let weights = words.sites.map { site in
            scenario.replicas.indices.filter { scenario.replicas[$0].id == 0 && site.parties.contains(.broker($0)) }
                .reduce(0.0) { $0 + dependence(scenario.replicas[$1]) }
        }
        addFaults(ofSites: weights.indices.sorted { weights[$0] > weights[$1] }.map { words.sites[$0].name })
        all = Kind.allCases.flatMap { kind in all.filter { $0.kind == kind } }
    }

    private mutating func addFaultsOfAllNodes() {
        hit(.rollingRestart, "stop", "nodes", "the nodes restart one by one")
        cut(.nodesBrokers, "nodes", "brokers", "all nodes are cut from all brokers")
        disturb(.nodesToBrokers, "cut", "nodes -> brokers", "all packets from nodes to brokers are lost")
        disturb(.brokersToNodes, "cut", "brokers -> nodes", "all packets from brokers to nodes are lost")
        let title = "nodes and brokers reject each other for \(SurveyFault.rejectLength.text)"
        disturb(.nodesBrokersReject, "reject", "nodes <-> brokers", title)
    }

    private mutating func addFaults(of replica: Scenario.Replica) {
        let (isMaster, name) = (replica.id == 0, replica.name)
        let subject = isMaster ? "master \(replica.group)" : "slave \(name)"
        let kinds: ProcessKinds =
            isMaster
            ? (.masterKill, .masterPowerLoss, .masterPause, .masterIsolated, .masterClients)
            : (.slaveKill, .slavePowerLoss, .slavePause, .slaveIsolated, .slaveClients)
        addFaults(ofProcess: name, kinds, subject: subject)
        cut(isMaster ? .masterAllNodes : .slaveAllNodes, name, "nodes", "\(subject) is cut from all nodes")
        for node in nodes { cut(isMaster ? .masterNode : .slaveNode, name, node, "\(subject) is cut from \(node)") }
        guard isMaster else {
            return cut(.slaveMaster, name, "\(replica.group):0", "\(subject) is cut from its master")
        }
        for node in nodes { cut(.masterNodes, name, peers(of: node), "\(subject) reaches no node but \(node)") }
        for site in sites(without: name) { cut(.masterSite, name, site, "\(subject) is cut from site \(site)") }
    }

    private mutating func addFaults(ofNode node: String) {
        addFaults(ofProcess: node, (.nodeKill, .nodePowerLoss, .nodePause, .nodeIsolated, .nodeClients), subject: node)
        for peer in nodes { cut(.nodeNode, node, peer, "\(node) is cut from \(peer)") }
        cut(.nodePeers, node, "nodes", "\(node) is cut from its peers")
        cut(.nodeBrokers, node, "brokers", "\(node) is cut from all brokers")
        cut(.nodeServers, node, "brokers, nodes", "\(node) is cut from all brokers and peers")
        let others = sites(without: node)
        for site in others { cut(.nodeSite, node, site, "\(node) is cut from site \(site)") }
        cut(.nodeSites, node, others.joined(separator: ", "), "\(node) is cut from all other sites")
    }

    private mutating func addFaults(ofProcess name: String, _ kinds: ProcessKinds, subject: String) {
        hit(kinds.kill, "kill", name, "\(subject) is killed")
        hit(kinds.powerLoss, "powerLoss", name, "\(subject) loses power")
        hit(kinds.pause, "pause", name, "\(subject) pauses")
        cut(kinds.isolated, name, "others", "\(subject) is cut from everything")
        cut(kinds.clients, name, "clients", "\(subject) is cut from all clients")
    }

    private mutating func addFaults(ofSites sites: [String]) {
        var between: [Link] = []
        for (index, site) in sites.enumerated() {
            for other in sites[(index + 1)...] {
                let pair = words.sites.map(\.name).filter([site, other].contains)
                cut(.siteSite, pair[0], pair[1], "site \(pair[0]) is cut from site \(pair[1])")
                between += (try? words.links("\(site) <-> \(other)")) ?? []
            }
            hit(.sitePowerLoss, "powerLoss", site, "site \(site) loses power")
            cut(.siteIsolated, site, "others", "site \(site) is cut from everything")
        }
        add(.allSites, "all sites are cut from each other", "partition: sites", between, action: "cut")
    }

    private func peers(of node: String) -> String { nodes.filter { $0 != node }.joined(separator: ", ") }

    private func sites(without name: String) -> [String] {
        let parties = (try? words.parties(name)) ?? []
        return words.sites.filter { !$0.parties.contains(where: parties.contains) }.map(\.name)
    }

    private mutating func cut(_ kind: Kind, _ side: String, _ otherSide: String, _ title: String) {
        disturb(
            kind, "cut", "\(side) <-> \(otherSide)", title,
            about: otherSide == PartyWords.others ? side : "\(side), \(otherSide)")
    }

    private mutating func disturb(_ kind: Kind, _ action: String, _ links: String, _ title: String, about: String = "")
    {
        add(kind, title, "\(action): \"\(links)\"", (try? words.links(links)) ?? [], action: action, about: about)
    }

    private mutating func hit(_ kind: Kind, _ action: String, _ target: String, _ title: String) {
        let loops = ((try? words.parties(target)) ?? []).map { Link(from: $0, to: $0) }
        add(kind, title, "\(action): \"\(target)\"", loops, action: action, about: target)
    }

    /// A fault without links does not exist in this cluster, such as a cut between the nodes if there is only one.
    private mutating func add(
        _ kind: Kind, _ title: String, _ entry: String, _ links: [Link], action: String, about: String = ""
    ) {
        guard !links.isEmpty else { return }
        // The loss of a site keeps its own row, even if the site is one machine.
        let signature = symmetry.signature(of: links, action: kind == .sitePowerLoss ? kind.name : action)
        let subjects = [kind: (try? words.parties(about)) ?? []]
        if let index = known[signature] {
            all[index].subjects.merge(subjects) { first, _ in first }
            guard all[index].kind == kind else { return }
            let named = all[index].title.split(separator: " ").map(String.init) + all[index].also
            all[index].also += title.split(separator: " ").map(String.init).filter { !named.contains($0) }
            return
        }
        let count = all.count { $0.kind == kind } + 1
        known[signature] = all.count
        all.append(
            SurveyFault(
                kind: kind, name: kind.name + (count == 1 ? "" : "-\(count)"), title: title, entry: entry,
                subjects: subjects))
    }
}

extension Scenario {
    /// The slaves that are neither elected nor read from, those of the busiest group first. No client depends on them, and
    /// they can have half of all faults, so a survey tries only the first.
    var passiveSlaves: [Replica] {
        func users(of slave: Replica) -> [Client] {
            let names = topics.filter { $0.groups.contains(slave.group) }.map(\.name)
            return clients.filter { names.contains($0.topic) }
        }
        return replicas.filter { slave in
            slave.id != 0 && slave.elections == nil
                && !users(of: slave).contains { $0.role == .consumer(readsFromSlaves: true) }
        }.sorted { users(of: $0).count > users(of: $1).count }
    }
}
