import AccessControl
import Basics
import BrokerAgent
import ClusterView
import Doctor
import GossipCore
import NameServerNode
import Platform
import ProblemCatalogue
import Remoting
import RemotingTransport
import Simulator

/// A cluster with a client at each node, and an operator who watches it.
///
/// broker-1 has one master. broker-2 has a master and a slave. Both have `topic-0`, and each has a topic `only-NAME`.
final class Day {
    /// The operator's host.
    let platform: SimulatedPlatform
    private let script: ScriptedCluster
    private let poller: ClusterPoller
    private let topics: [String]
    private var seconds = 0
    private(set) var twin: StandInBroker?
    private(set) var leaked: [RemotingConnection] = []

    var cluster: Cluster { script.cluster }
    var verdict: Verdict { Verdict(poller.model) }
    /// The verdict's headlines, and then the notices.
    var lines: [String] { verdict.causes + verdict.attribution.lines.filter { $0.level == .notice }.map(\.headline) }

    init(_ mode: GossipMode, polling polled: [String], startsSmall: Bool = false, traits: Set<Trait> = []) {
        var options = ClusterOptions(seed: 1)
        (options.mode, options.brokers, options.clients, options.hasShadows) = (mode, 3, 0, false)
        options.traits = traits
        options.adjustNode = { node, _ in node.stream.connectionLimit = 50 }
        script = ScriptedCluster(options)
        topics = ["topic-0"] + polled
        let cluster = script.cluster
        platform = SimulatedPlatform(on: cluster.world.makeHost("operator", ip: "10.9.0.1"), seed: 1)
        let nodes = cluster.nodes.map { (name: $0.host.name, address: $0.address) }
        poller = ClusterPoller(ClusterClient(platform: platform, nodes: nodes, timeout: .seconds(1)), cluster: "")
        if startsSmall {
            for machine in [Machine.node(2), .broker(0)] { script.at(0, .kill(machine, restartAfter: nil)) }
        }
        pass(seconds: 95)
    }

    /// Keeps `verdict` current from now on.
    func watch() {
        poller.start()
        pass(seconds: 5)
    }

    func pass(seconds count: Int) {
        for _ in 0..<count {
            for topic in topics where seconds % 30 == 0 {
                send(RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic]))
            }
            seconds += 1
            script.run(until: Double(seconds))
        }
    }

    /// Sends requests from the operator's host over a new connection, and waits for the answers.
    func ask(_ requests: [RemotingCommand], at node: Int) -> [Result<RemotingCommand, RemotingCallError>] {
        let connection = RemotingConnection(platform: platform, address: cluster.nodes[node].address)
        defer { connection.close() }
        var answers: [Result<RemotingCommand, RemotingCallError>] = []
        for request in requests { connection.call(request, timeout: .milliseconds(200)) { answers.append($0) } }
        while answers.count < requests.count { cluster.world.run(for: .milliseconds(1)) }
        return answers
    }

    /// Starts `hearsay doctor` for the clients' topics. It takes less than 2 s.
    ///
    /// It runs on the host of the first node, because simulated brokers answer only the hosts of nodes.
    func examine(_ done: @escaping (DoctorReport) -> Void) {
        let list = ClientList(cluster.nodes.map(\.address.description).joined(separator: ";"))
        let platform = SimulatedPlatform(on: cluster.nodes[0].host, seed: 1)
        Examination(platform: platform, timeout: .milliseconds(200)).run(list, [.producer(of: topics)]) { done($0[0]) }
    }

    func now(_ fault: Fault) { script.at(script.time, fault) }

    /// Starts a broker on another host that advertises the address of this one.
    func startTwin(of broker: Int) {
        var options = StandInBroker.Options(
            identity: cluster.brokers[broker].identity, nameServers: cluster.nodes.map(\.address), seed: 1)
        (options.identity.name, options.listenAddress) = ("twin", Address(host: "10.9.0.3", port: 10_911))
        twin = try? StandInBroker(
            platform: SimulatedPlatform(on: cluster.world.makeHost("twin", ip: "10.9.0.3"), seed: 1),
            options: options)
        twin?.start()
    }

    /// Reloads all nodes with a rule that refuses the lookups of the clients' host, or without it.
    func refuseClients(_ refuses: Bool) {
        for node in cluster.nodes {
            node.adjust = {
                if refuses {
                    $0.access.rules.lookup.networks = Networks([
                        AddressBlock("10.0.0.0/15")!, AddressBlock("10.9.0.0/16")!,
                    ])
                }
            }
            now(.reload(node: node.index))
        }
    }

    func leak(connections count: Int) {
        let platform = SimulatedPlatform(on: cluster.world.makeHost("leaking", ip: "10.9.0.2"), seed: 1)
        leaked = (0..<count).map { _ in RemotingConnection(platform: platform, address: cluster.nodes[0].address) }
        for connection in leaked {
            connection.call(RemotingCommand(request: RequestCode.getBrokerClusterInfo), timeout: .seconds(3)) { _ in
            }
        }
    }

    func drain(_ broker: String, isForced: Bool = false) {
        let mark = DrainMark(since: cluster.nodes[0].host.wallTime, isForced: isForced)
        send(
            RemotingCommand(
                request: RequestCode.putKVConfig,
                fields: ["namespace": DrainMark.namespace, "key": broker, "value": mark.value]))
    }

    func undrain(_ broker: String) {
        send(
            RemotingCommand(
                request: RequestCode.deleteKVConfig, fields: ["namespace": DrainMark.namespace, "key": broker]))
    }

    private func send(_ request: RemotingCommand) {
        for node in cluster.nodes.indices { cluster.administrator.send(request, to: node) }
    }
}
