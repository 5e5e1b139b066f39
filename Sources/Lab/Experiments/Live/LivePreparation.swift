// Before an arm begins: ports, links, files. And how each process is started, now and after a fault.

import Basics
import Glibc
import LocalCluster
import Platform

extension LiveRun {
    /// Finds places for everybody, makes the links, writes the files.
    func prepare() throws(ExperimentError) {
        try WorkDirectory.make(cluster.directory)
        try programs.prepare()
        cluster.places = try ground.open()
        cluster.advertised = cluster.brokers
        do {
            try makeLinks()
        } catch {
            throw ExperimentError(error.description)
        }
        try writeFiles()
    }

    private func makeLinks() throws(PlatformError) {
        let callers = scenario.replicas.indices.map(Party.broker) + scenario.clients.indices.map(Party.client)
        for node in scenario.nodes.indices {
            for caller in callers { try link(caller, to: .node(node), at: cluster.nodes[node]) }
            for other in scenario.nodes.indices where other != node {
                try link(.node(other), to: .node(node), at: cluster.places.gossip[node])
            }
        }
        for broker in scenario.replicas.indices { try makeLinks(toBroker: broker) }
    }

    /// The links of clients and nodes to a broker and, since a slave dials what its master registers, the master's front.
    private func makeLinks(toBroker broker: Int) throws(PlatformError) {
        let address = cluster.brokers[broker]
        for client in scenario.clients.indices { try link(.client(client), to: .broker(broker), at: address) }
        for node in scenario.nodes.indices { try link(.node(node), to: .broker(broker), at: address) }
        cluster.advertised[broker] = address
        guard let slave = scenario.onlySlave(ofMaster: broker) else { return }
        cluster.advertised[broker] = try link(.broker(slave), to: .broker(broker), at: address)
    }

    /// Makes the link on which one party dials another, and says where it is to be dialled; the target itself when no proxy is
    /// wanted.
    @discardableResult
    private func link(_ caller: Party, to callee: Party, at target: Address) throws(PlatformError) -> Address {
        guard ground.usesProxies else { return target }
        return try links.add(
            caller, to: callee, at: target, on: ground.platform(of: caller),
            listeningAt: Address(host: "127.0.0.1", port: 0))
    }

    private func writeFiles() throws(ExperimentError) {
        let readers = scenario.nodes.indices.map(Optional.some) + [nil]
        for reader in readers {
            let text = cluster.text(for: reader) {
                links.address(.node($0), to: .node($1)) ?? cluster.places.gossip[$1]
            }
            try WorkDirectory.write(text, to: cluster.fileName(for: reader))
        }
        guard arm == .apache else { return }
        for (index, node) in scenario.nodes.enumerated() {
            try WorkDirectory.make(cluster.dataDirectory(of: index))
            try WorkDirectory.write(cluster.apacheProperties(index), to: "\(cluster.directory)/\(node.name).properties")
        }
    }

    /// The broker's next life is at another address.
    func moveBroker(_ broker: Int) {
        do {
            cluster.places.brokers[broker] = try ground.anotherPlace(ofBroker: broker)
            try makeLinks(toBroker: broker)
        } catch {
            fail("\(error)")
        }
    }

    // MARK: Processes

    /// Starts a node, a broker or a client.
    func start(_ party: Party) throws(ExperimentError) {
        switch party {
        case .client(let client): try programs.startClient(client)
        case .broker(let broker):
            let nameServers = scenario.nodes.indices.map { links.address(party, to: .node($0)) ?? cluster.nodes[$0] }
            try launch(party, programs.broker(broker, nameServers: nameServers))
        case .node(let node):
            try launch(party, arm == .apache ? programs.apacheNode(node) : hearsayNode(node))
            if isDiskFull(node) { setDisks(of: [node], full: true) }
        }
    }

    private func hearsayNode(_ node: Int) -> Launch {
        let probes = scenario.replicas.indices.flatMap { broker in
            links.address(.node(node), to: .broker(broker)).map {
                probeDetour(to: cluster.advertised[broker], through: $0)
            } ?? []
        }
        return Launch(executable: setting.executable, arguments: cluster.nodeArguments(node) + probes)
    }

    /// Starts a process in the party's place.
    func launch(_ party: Party, _ launch: Launch) throws(ExperimentError) {
        let name = scenario.name(of: party)
        let tricks = environment(of: party)
        let (program, all) = ground.command(
            party, tricks.isEmpty ? launch.executable : "/usr/bin/env",
            tricks.isEmpty ? launch.arguments : tricks + [launch.executable] + launch.arguments)
        states.willStart(party, readiness: launch.readiness)
        do {
            try processes.start(
                party, name: name, executable: program, arguments: all, output: "\(cluster.directory)/\(name)")
        } catch {
            throw ExperimentError(error.description)
        }
    }

    /// What `env` is told for those to whom something happens that needs it.
    private func environment(of party: Party) -> [String] {
        var options: [String] = []
        var assignments: [String] = []
        for planned in scenario.faults {
            switch planned.fault {
            case .diskFull(let nodes) where nodes.map(Party.node).contains(party):
                options = [DiskLimit.environmentOption]
            case .clockJump(let parties, _) where parties.contains(party):
                guard let library = FakeTime.library else { continue }
                assignments = FakeTime.environment(library, file: clockFile(of: party))
                setClock(of: party)
            default: break
            }
        }
        return options + assignments
    }

    private func clockFile(of party: Party) -> String { "\(cluster.directory)/\(scenario.name(of: party)).clock" }

    /// Makes the party's wall clock as wrong as `clocks` says.
    func setClock(of party: Party) {
        do {
            try WorkDirectory.write(FakeTime.content(clocks[party] ?? .zero), to: clockFile(of: party))
        } catch {
            record(.note("\(error)"))
        }
    }
}

extension Scenario {
    /// The one who copies a master's messages; nil when the replica is no master, or has no slave or several.
    func onlySlave(ofMaster broker: Int) -> Int? {
        guard replicas[broker].id == 0 else { return nil }
        let slaves = replicas.indices.filter { replicas[$0].group == replicas[broker].group && replicas[$0].id != 0 }
        return slaves.count == 1 ? slaves[0] : nil
    }
}
