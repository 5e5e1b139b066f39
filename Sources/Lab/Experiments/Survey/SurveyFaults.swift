/// Every kind of single fault that a cluster can have. Of interchangeable faults it keeps the first.
struct SurveyFaults {
    /// `name` is the kind, with a number from its second fault on. `entry` is YAML, such as `kill: ns-1`.
    private(set) var all: [(name: String, title: String, entry: String)] = []

    private let words: PartyWords
    private let symmetry: ClusterSymmetry
    private let nodes: [String]
    private var signatures: Set<Int> = []
    private var counts: [String: Int] = [:]

    init(_ scenario: Scenario, _ words: PartyWords) {
        (self.words, symmetry, nodes) = (words, ClusterSymmetry(scenario), scenario.nodes.map(\.name))
        for replica in scenario.replicas { addFaults(of: replica) }
        for node in nodes { addFaults(ofNode: node) }
        cut("nodes-brokers", "nodes", "brokers", "all nodes are cut from all brokers")
        for (machine, _) in words.machines {
            hit("machine-power-loss", "powerLoss", machine, "machine \(machine) loses power")
            cut("machine-isolated", machine, "others", "machine \(machine) is cut from everything")
        }
        // Without machines in the file, any node and master of one site may share one.
        for master in scenario.replicas where master.id == 0 && words.machines.isEmpty {
            for node in nodes where sites(without: node) == sites(without: master.name) {
                let title = "\(node) and master \(master.group) lose power"
                hit("joint-power-loss", "powerLoss", "\(node), \(master.name)", title)
            }
        }
        addFaultsOfSites()
    }

    private mutating func addFaults(of replica: Scenario.Replica) {
        let (kind, name) = (replica.id == 0 ? "master" : "slave", replica.name)
        let subject = "\(kind) \(replica.id == 0 ? replica.group : name)"
        addFaults(ofProcess: name, kind: kind, subject: subject)
        cut("\(kind)-all-nodes", name, "nodes", "\(subject) is cut from all nodes")
        for node in nodes { cut("\(kind)-node", name, node, "\(subject) is cut from \(node)") }
        guard replica.id == 0 else {
            return cut("slave-master", name, "\(replica.group):0", "\(subject) is cut from its master")
        }
        for node in nodes { cut("master-nodes", name, peers(of: node), "\(subject) reaches no node but \(node)") }
        for site in sites(without: name) { cut("master-site", name, site, "\(subject) is cut from site \(site)") }
    }

    private mutating func addFaults(ofNode node: String) {
        addFaults(ofProcess: node, kind: "node", subject: node)
        for peer in nodes { cut("node-node", node, peer, "\(node) is cut from \(peer)") }
        cut("node-peers", node, "nodes", "\(node) is cut from its peers")
        cut("node-brokers", node, "brokers", "\(node) is cut from all brokers")
        cut("node-servers", node, "brokers, nodes", "\(node) is cut from all brokers and peers")
        let others = sites(without: node)
        for site in others { cut("node-site", node, site, "\(node) is cut from site \(site)") }
        cut("node-sites", node, others.joined(separator: ", "), "\(node) is cut from all other sites")
    }

    private mutating func addFaults(ofProcess name: String, kind: String, subject: String) {
        hit("\(kind)-kill", "kill", name, "\(subject) is killed")
        hit("\(kind)-power-loss", "powerLoss", name, "\(subject) loses power")
        hit("\(kind)-pause", "pause", name, "\(subject) pauses")
        cut("\(kind)-isolated", name, "others", "\(subject) is cut from everything")
        cut("\(kind)-clients", name, "clients", "\(subject) is cut from all clients")
    }

    private mutating func addFaultsOfSites() {
        var between: [Link] = []
        for (index, (site, _)) in words.sites.enumerated() {
            for (other, _) in words.sites[(index + 1)...] {
                cut("site-site", site, other, "site \(site) is cut from site \(other)")
                between += (try? words.links("\(site) <-> \(other)")) ?? []
            }
            cut("site-isolated", site, "others", "site \(site) is cut from everything")
        }
        add("all-sites", "all sites are cut from each other", "partition: sites", between, action: "cut")
    }

    private func peers(of node: String) -> String { nodes.filter { $0 != node }.joined(separator: ", ") }

    private func sites(without name: String) -> [String] {
        let parties = (try? words.parties(name)) ?? []
        return words.sites.filter { !$0.parties.contains(where: parties.contains) }.map(\.name)
    }

    private mutating func cut(_ kind: String, _ side: String, _ otherSide: String, _ title: String) {
        let text = "\(side) <-> \(otherSide)"
        add(kind, title, "cut: \"\(text)\"", (try? words.links(text)) ?? [], action: "cut")
    }

    private mutating func hit(_ kind: String, _ action: String, _ target: String, _ title: String) {
        let loops = ((try? words.parties(target)) ?? []).map { Link(from: $0, to: $0) }
        add(kind, title, "\(action): \"\(target)\"", loops, action: action)
    }

    /// A fault without links does not exist in this cluster, such as a cut between the nodes if there is only one.
    private mutating func add(_ kind: String, _ title: String, _ entry: String, _ links: [Link], action: String) {
        guard !links.isEmpty, signatures.insert(symmetry.signature(of: links, action: action)).inserted else { return }
        let count = counts[kind, default: 0] + 1
        counts[kind] = count
        all.append((count == 1 ? kind : "\(kind)-\(count)", title, entry))
    }
}
