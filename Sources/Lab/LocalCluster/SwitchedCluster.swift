import Basics
import ClusterConfiguration
import ClusterPage
import Glibc
import Platform
import Supervisor

/// All nodes and brokers of a cluster.yaml as processes of this machine, with a proxy on every link between a broker and a node and
/// between two nodes: links can be cut and healed, processes paused, killed and started again, without privileges.
///
/// Who runs and which links are cut is told by `positions`. Clients and real brokers dial the nodes themselves: no proxy stands
/// before a port that cluster.yaml names.
package final class SwitchedCluster: PageSwitches {
    /// Called with a sentence when something happened that nobody asked for.
    package var onTrouble: ((String) -> Void)?
    /// Called with each change that was carried out by hand.
    package var onSwitched: ((PageSwitch) -> Void)?
    /// Called after every change of `positions`.
    package var onChange: (() -> Void)?
    /// Whether nodes start without gossip and remove brokers as Apache's NameServer does, whatever the file says.
    package var usesApacheRule = false
    /// By how much the processes shorten the timeouts that the file cannot set.
    package var timeScale = 1

    private let platform: any Platform
    private let setting: Setting
    private let supervisor: Supervisor
    /// By their names on the page.
    private let processes: LocalProcesses<String>
    /// Nothing is left to chance on links that only work or do not.
    private let links = LocalLinks<String>(seed: 0)
    private var members: [Member]
    private var cuts: [SwitchPositions.Link] = []
    /// Every direction that can be cut.
    private var directions: [SwitchPositions.Link] = []

    /// One process of the cluster.
    private struct Member {
        /// On the page: `ns-1`, `broker-a:0`.
        var name: String
        /// Of its outputs: `ns-1`, `broker-a-0`.
        var fileName: String
        /// Nil for a node.
        var replica: (group: String, id: Int64)?
        var state = SwitchPositions.Party.State.down

        init(node name: String) { (self.name, fileName) = (name, name) }

        init(group: String, id: Int64) {
            (name, fileName, replica) = ("\(group):\(id)", "\(group)-\(id)", (group, id))
        }
    }

    /// What is run, and how.
    package struct Setting {
        /// The path of `hearsay`.
        package var executable: String
        /// The path of the cluster.yaml.
        package var file: String
        /// What it says.
        package var cluster: ClusterConfiguration
        /// The directory for the outputs of the processes; exists.
        package var logs: String
        /// Whether there are proxies.
        package var hasLinks: Bool

        /// Puts the parts together.
        package init(executable: String, file: String, cluster: ClusterConfiguration, logs: String, hasLinks: Bool) {
            (self.executable, self.file, self.cluster) = (executable, file, cluster)
            (self.logs, self.hasLinks) = (logs, hasLinks)
        }
    }

    /// Makes the links; nothing is started. `childEnded` must be wired to SIGCHLD by the owner.
    package init(platform: any Platform, setting: Setting) throws(PlatformError) {
        (self.platform, self.setting) = (platform, setting)
        supervisor = Supervisor(platform: platform)
        processes = LocalProcesses(supervisor)
        members = setting.cluster.nodes.map { Member(node: $0.name) }
        for group in setting.cluster.brokers {
            members += group.replicas.map { Member(group: group.name, id: $0.id) }
        }
        if setting.hasLinks { try makeLinks() }
        processes.onState = { [weak self] in self?.changed($0, $1) }
        processes.onSurprise = { [weak self] in self?.surprised($0, $1) }
    }

    private func makeLinks() throws(PlatformError) {
        for node in setting.cluster.nodes {
            for broker in members where broker.replica != nil {
                try links.add(broker.name, to: node.name, at: node.listen, on: platform)
                directions += [.init(from: broker.name, to: node.name), .init(from: node.name, to: broker.name)]
            }
            for (broker, address) in brokerPorts { try links.add(node.name, to: broker, at: address, on: platform) }
            guard node.gossipMode != .off else { continue }
            // Each dials the other, so that each direction comes once.
            for caller in setting.cluster.nodes where caller.name != node.name && caller.gossipMode != .off {
                try links.add(caller.name, to: node.name, at: node.gossip, on: platform)
                directions.append(.init(from: caller.name, to: node.name))
            }
        }
    }

    /// Where each broker listens, by its name on the page.
    private var brokerPorts: [(name: String, address: Address)] {
        setting.cluster.brokers.flatMap { group in
            group.replicas.map { (Member(group: group.name, id: $0.id).name, $0.listen) }
        }
    }

    // MARK: Processes

    /// Processes that run now.
    package var runningCount: Int { supervisor.children.count { $0.ending == nil } }

    /// Starts the nodes that do not run. They get the complete list of broker groups, and are ready as soon as those have registered.
    package func startNodes() throws(PlatformError) {
        let groups = members.compactMap(\.replica).filter { $0.id == 0 }.map { "--broker-group=\($0.group)" }
        for member in members where member.replica == nil && member.state == .down { try start(member, with: groups) }
    }

    /// Starts all brokers.
    package func startBrokers() throws(PlatformError) {
        for member in members where member.replica != nil { try start(member) }
    }

    /// A child may have ended.
    package func childEnded() { supervisor.childEnded() }

    /// Ends everything; what does not end within `grace` is killed.
    package func stop(grace: Duration, completion: @escaping () -> Void) {
        onChange = nil
        processes.stop(grace: grace) { [links] in
            links.close()
            completion()
        }
    }

    private func start(_ member: Member, with more: [String] = []) throws(PlatformError) {
        try processes.start(
            member.name, name: member.fileName, executable: setting.executable,
            arguments: arguments(member) + more + ["--exit-with-parent", "--time-scale", "\(timeScale)"],
            output: "\(setting.logs)/\(member.fileName)")
    }

    private func arguments(_ member: Member) -> [String] {
        let nodes = setting.cluster.nodes
        guard let replica = member.replica else {
            let detours = nodes.flatMap { other -> [String] in
                guard let address = links.address(member.name, to: other.name) else { return [] }
                return ["--detour", "\(other.gossip)=\(address)"]
            }
            let probes = brokerPorts.flatMap { broker, address in
                links.address(member.name, to: broker).map { probeDetour(to: address, through: $0) } ?? []
            }
            let rule = usesApacheRule ? ["--set", "gossip.mode=off", "--stock-removal"] : []
            return ["serve", "--config", setting.file, "--node", member.name] + detours + probes + rule
        }
        let list = nodes.map { "\(links.address(member.name, to: $0.name) ?? $0.listen)" }.joined(separator: ",")
        return [
            "broker", "--config", setting.file, "--group", replica.group, "--id", "\(replica.id)", "--namesrv", list,
        ]
    }

    private func changed(_ name: String, _ state: SwitchPositions.Party.State) {
        if let index = members.firstIndex(where: { $0.name == name }) { members[index].state = state }
        onChange?()
    }

    private func surprised(_ name: String, _ ending: ChildProcess.Ending) {
        let fileName = member(name)?.fileName ?? name
        onTrouble?("process \(fileName) ended: \(ending); see \(setting.logs)/\(fileName).log")
    }

    // MARK: Switches

    /// How everything is.
    package var positions: SwitchPositions {
        var positions = SwitchPositions()
        positions.parties = members.map {
            SwitchPositions.Party(name: $0.name, isNode: $0.replica == nil, state: $0.state)
        }
        positions.links = directions
        positions.cuts = cuts
        return positions
    }

    /// Switches; see `PageSwitches`.
    package func set(_ change: PageSwitch) -> String? {
        let reason = perform(change)
        if reason == nil { onSwitched?(change) }
        return reason
    }

    private func perform(_ change: PageSwitch) -> String? {
        switch change {
        case .cut(let from, let to):
            let link = SwitchPositions.Link(from: from, to: to)
            guard directions.contains(link) else { return "there is no such link" }
            if !cuts.contains(link) { cuts.append(link) }
            applyCuts()
        case .heal(let from, let to):
            cuts.removeAll { $0 == SwitchPositions.Link(from: from, to: to) }
            applyCuts()
        case .healAll:
            cuts = []
            applyCuts()
        case .pause(let name):
            guard member(name)?.state == .up else { return "\(name) does not run" }
            processes.pause(name)
        case .resume(let name):
            guard member(name)?.state == .paused else { return "\(name) is not paused" }
            processes.resume(name)
        case .kill(let name):
            guard let member = member(name), member.state != .down else { return "\(name) does not run" }
            processes.end(name, with: SIGKILL)
        case .restart(let name):
            guard let member = member(name), member.state == .down else { return "\(name) runs" }
            do {
                try start(member)
            } catch {
                return error.description
            }
        case .gossip(let isOn):
            usesApacheRule = !isOn
            for node in setting.cluster.nodes {
                processes.end(node.name, with: SIGTERM) { [self] in
                    do { try startNodes() } catch { onTrouble?("\(error)") }
                }
            }
        }
        return nil
    }

    private func member(_ name: String) -> Member? { members.first { $0.name == name } }

    private func applyCuts() {
        links.apply { [cuts] in
            var conditions = ProxyConditions()
            conditions.isCut = cuts.contains(SwitchPositions.Link(from: $0, to: $1))
            return conditions
        }
        onChange?()
    }
}
