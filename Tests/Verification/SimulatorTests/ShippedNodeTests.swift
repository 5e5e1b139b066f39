import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import Simulator
import Testing

/// Seeds run the node that `hearsay serve` runs, with the features that change its routes.
struct ShippedNodeTests {
    private func cluster(_ traits: Set<Simulator.Trait> = []) -> ScriptedCluster {
        var options = ClusterOptions(seed: 1)
        (options.brokers, options.traits) = (2, traits)
        return ScriptedCluster(options)
    }

    /// The first node's answer, a moment later.
    private func ask(_ request: RemotingCommand, _ run: ScriptedCluster) throws -> RemotingCommand {
        var answer: RemotingCommand?
        run.cluster.administrator.send(request, to: 0) { answer = try? $0.get() }
        run.run(until: run.time + 0.1)
        return try #require(answer)
    }

    private func lookup(_ topic: String) -> RemotingCommand {
        RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
    }

    private func route(_ topic: String, _ run: ScriptedCluster) throws -> TopicRouteData {
        try #require(try TopicRouteData.decode(ask(lookup(topic), run).body))
    }

    @Test func aRestartedNodeHasItsHistoryAndWaitsForItsBrokers() throws {
        let run = cluster()
        run.at(10, .kill(.broker(0), restartAfter: nil))
        run.at(10, .kill(.node(0), restartAfter: 0))
        run.run(until: 70)
        #expect(try ask(lookup("TBW102"), run).code == ResponseCode.systemError)
        let history = try ask(RemotingCommand(request: RequestCode.getHistory), run)
        #expect(String(decoding: history.body, as: UTF8.self).contains("crashed"))
        run.run(until: 76)
        #expect(try ask(lookup("TBW102"), run).code == ResponseCode.success)
    }

    @Test func seedsDrawEveryTraitOfRouting() {
        let drawn = (1...20).flatMap { seed in
            var options = ClusterOptions(seed: UInt64(seed))
            options.drawWorld()
            return options.traits
        }
        #expect(Set(Simulator.Trait.routing + [.zones, .ownTimeouts]).subtracting(drawn) == [])
    }

    @Test func anElectionSwapsTheAddresses() throws {
        let run = cluster([.roleSwitches])
        run.at(11, .election)
        run.run(until: 10)
        #expect(
            try route("only-broker-3", run).brokerDatas[0].brokerAddrs == [0: "10.1.0.3:10911", 1: "10.1.0.4:10911"])
        run.run(until: 12)
        #expect(
            try route("only-broker-3", run).brokerDatas[0].brokerAddrs == [0: "10.1.0.4:10911", 1: "10.1.0.3:10911"])
    }

    @Test func aBrokerIsReadOnlyForAWhile() throws {
        let run = cluster()
        run.at(10, .readOnly(broker: 0, for: 5_000_000_000))
        run.run(until: 11)
        #expect(try route("topic-0", run).queueDatas.map(\.perm) == [4, 6])
        run.run(until: 16)
        #expect(try route("topic-0", run).queueDatas.map(\.perm) == [6, 6])
    }

    @Test func aReloadUndoesWhatARequestChanged() {
        let run = cluster()
        run.at(10, .command(.set("orderMessageEnable", to: true), nodes: 0xFF))
        run.at(11, .reload(node: 0))
        run.run(until: 12)
        #expect(run.cluster.nodes.map { $0.node?.settings.orderMessageEnable } == [false, true, true])
    }

    /// Invariant 40 can fail. The shadows have the same wrong view, so invariant 39 sees no difference.
    @Test func aWrongViewIsFound() {
        var cluster = ClusterOptions(seed: 1)
        cluster.traits = [.views]
        cluster.adjustNode = { options, _ in
            options.views = options.views.map { AddressView(name: $0.name, port: $0.port, template: "{name}:{port}") }
        }
        var options = SimulationOptions(cluster: cluster)
        (options.script, options.stopAt) = ({ _ in }, .seconds(10))
        #expect(Simulation(options).run().violation?.number == 40)
    }
}
