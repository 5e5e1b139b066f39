import Basics
import EventLoop
import LocalCluster
import Platform
import RouteClient

/// Hearsay's stand-in brokers, and models of clients in the experiment's own process. Each is ready at once.
final class StandInPrograms: LivePrograms {
    private unowned let run: LiveRun
    private var clients: [ClientRun] = []
    /// When a client last had no route, or a queue two owners.
    private var unsettledAt = Instant.zero

    /// In scenario time. A member rebalances within a second after another one has joined.
    private static let rebalanceTime = Duration.seconds(3)

    init(in run: LiveRun) { self.run = run }

    func prepare() {}

    func apacheNode(_ node: Int) throws(ExperimentError) -> Launch {
        guard let command = run.setting.apacheCommand else {
            throw ExperimentError("the arm apache needs --rocketmq or --apache-command")
        }
        return Launch(executable: "/bin/sh", arguments: ["-c", "exec \(run.cluster.apacheCommand(node, command))"])
    }

    func broker(_ broker: Int, nameServers: [Address]) -> Launch {
        Launch(
            executable: run.setting.executable, arguments: run.cluster.brokerArguments(broker, nameServers: nameServers)
        )
    }

    func startClients() {
        var random = SeededGenerator(seed: run.setting.seed &+ 1)
        clients = run.scenario.clients.indices.map { index in
            let platform = RoutedPlatform(run.ground.platform(of: .client(index))) { [weak self] in
                self?.route(.client(index), to: $0) ?? $0
            }
            return ClientRun(
                platform: platform, scenario: run.scenario, client: index, nameServers: run.cluster.nodes,
                timeScale: run.scenario.timeScale, seed: random.next(), time: { 0 },
                onEvent: { [weak run] in run?.record($0.kind) })
        }
        clients.indices.forEach(startClient)
        unsettledAt = run.loop.now
        // A stall before time 0 can still fail a send after it.
        run.stalls.start()
    }

    func awaitedOfClients() -> String? {
        let isSettled = clients.allSatisfy(\.hasRoute) && !sharesOverlap
        if !isSettled { unsettledAt = run.loop.now }
        // What two members have read at the start must not count as consumed twice.
        let wait = clients.contains { $0.plan.group != nil } ? run.cluster.real(Self.rebalanceTime) : .zero
        return isSettled && run.loop.now >= unsettledAt + wait ? nil : "all clients have a route"
    }

    func startClient(_ client: Int) {
        run.record(.process(.client(client), .up))
        clients[client].start()
    }

    func stopClient(_ client: Int) { clients[client].stop() }

    func stopClients() {
        clients.indices.forEach(stopClient)
        clients = []
    }

    /// Where a client's connection really goes.
    private func route(_ client: Party, to address: Address) -> Address? {
        if let node = run.cluster.nodes.firstIndex(of: address) { return run.links.address(client, to: .node(node)) }
        guard let broker = run.cluster.advertised.firstIndex(of: address) else { return nil }
        return run.links.address(client, to: .broker(broker)) ?? run.cluster.brokers[broker]
    }

    private var sharesOverlap: Bool {
        Dictionary(grouping: clients.filter { $0.plan.group != nil }, by: \.plan.group).values.contains { members in
            let queues = members.flatMap { $0.queues ?? [] }
            return Set(queues).count < queues.count
        }
    }
}
