import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Platform
import Remoting
import RouteClient
import Simulator
import TestTraits
import Testing

/// What Apache's NameServers do, and so ours with `removesAsStock`, with numbers: the scenarios of simulator.md.
@Suite struct StockScenarioTests {
    /// Three nodes, three masters, everybody up long before anything happens.
    private static func scenario(nodes: Int = 3, brokers: Int = 3, asStock: Bool = true) -> ScriptedCluster {
        var options = ClusterOptions(seed: 1)
        (options.nodes, options.brokers, options.hasUnevenClocks) = (nodes, brokers, false)
        options.adjustNode = { options, _ in options.removesAsStock = asStock }
        let scenario = ScriptedCluster(options)
        scenario.run(until: 95)
        for node in 0..<nodes {
            for broker in 0..<brokers { #expect(scenario.cluster.truth.views[node][broker].isServed) }
        }
        return scenario
    }

    /// What is expected of a node without gossip holds for Apache's rules, too, wherever the two do not differ.
    @Test(.slow, arguments: [2, 3, 4, 7, 11, 12, 16])
    func written(number: Int) {
        let result = FaultScenario.all[number - 1].run(.off, removesAsStock: true)
        #expect(result.failures.isEmpty, "\(result.failures.joined(separator: "\n"))")
    }

    /// 5: a cut that heals in time is no gap, though what the broker's kernel still holds for the connection it gave up arrives after
    /// the newer registration: an old registration, and the connection's end. Apache's drops the broker until its next heartbeat.
    @Test func shortCut() {
        let scenario = Self.scenario(asStock: false)
        scenario.at(100, .cut(from: .broker(0), to: .node(1), for: 60_000_000_000))
        scenario.run(until: 400)
        #expect(scenario.changes(node: 1, broker: 0, after: 99).isEmpty)
    }

    /// 17: a connection that is dead without a word: the broker notices at its next registration, and nobody loses it.
    @Test func halfOpenConnection() {
        let scenario = Self.scenario()
        scenario.at(100, .forget(.broker(0), .node(1)))
        scenario.run(until: 400)
        #expect(scenario.changes(node: 1, broker: 0, after: 99).isEmpty)
    }

    /// 15: a short stop is not noticed; a long one whose clock ran on evicts everybody, if timers come first, though their
    /// heartbeats wait; with a clock that stood still too, nobody was silent by it, and all come again.
    @Test(
        .slow,
        arguments: [
            (HostPause.process, 5, [Bool]()),
            // Evicted; then what waited is read: a heartbeat, maybe the end of its connection, maybe a newer one.
            (HostPause.process, 130, [false, true]),
            (HostPause.machine(clockRuns: true), 130, [false, true]),
            (HostPause.machine(clockRuns: false), 600, []),
        ])
    func pausedNode(kind: HostPause, length: Int, expected: [Bool]) {
        let scenario = Self.scenario()
        scenario.at(
            100, .pause(.node(1), kind, for: Int64(length) * 1_000_000_000, timersFirst: true, wallCatchesUp: true))
        scenario.run(until: 900)
        for broker in 0..<3 {
            let changes = scenario.changes(node: 1, broker: broker, after: 99)
            #expect(Array(changes.map(\.isServed).prefix(2)) == expected, "\(changes)")
            if let last = changes.last {
                #expect(last.isServed && last.time < 100 + Double(length) + 30, "\(changes)")
            }
            #expect(scenario.changes(node: 0, broker: broker, after: 99).isEmpty)
        }
    }

    /// 6: a lossy link: TCP delivers, if late.
    @Test func lossyLink() {
        let scenario = Self.scenario()
        scenario.at(100, .loss(.broker(0), .node(1), perMille: 300, for: 600_000_000_000))
        scenario.run(until: 900)
        #expect(scenario.changes(node: 1, broker: 0, after: 99).isEmpty)
    }

    /// S1: any node may die: its clients go to another one within their next pull.
    @Test func clientsFailOver() {
        let scenario = Self.scenario()
        for node in [0, 1] { scenario.at(100 + 100 * Double(node), .kill(.node(node), restartAfter: nil)) }
        scenario.run(until: 600)
        for client in scenario.cluster.clients {
            #expect(client.tally.noNameServer == 0 && client.tally.topicNotExist == 0)
            #expect(client.tally.routes > 30)
            #expect(client.tally.longestGap < 40_000_000_000, "\(client.tally)")
            #expect(client.client?.currentNameServer == scenario.cluster.nodes[2].address)
        }
    }

    /// An operator's change is on disk before it is answered, so it survives what comes right after the answer.
    @Test func keyValuesSurvivePowerLoss() {
        let scenario = Self.scenario(brokers: 1)
        var answered = false
        let put = OperatorCommand.putKeyValue("orders", "broker-1:4")
        scenario.at(100) {
            let request = RemotingCommand(
                request: RequestCode.putKVConfig, fields: ["namespace": "N", "key": "orders", "value": "broker-1:4"])
            scenario.cluster.administrator.send(put, to: 1)
            scenario.cluster.administrator.send(request, to: 0) { result in
                answered = (try? result.get())?.code == ResponseCode.success
                scenario.cluster.nodes[0].powerOff()
            }
        }
        scenario.run(until: 110)
        #expect(answered)
        scenario.cluster.nodes[0].host.powerOn()
        scenario.cluster.nodes[0].start()
        var value: String?
        // The first one finds its connection dead.
        for time in [111, 112] as [Double] {
            scenario.at(time) {
                let request = RemotingCommand(
                    request: RequestCode.getKVConfig, fields: ["namespace": "N", "key": "orders"])
                scenario.cluster.administrator.send(request, to: 0) { value = (try? $0.get())?["value"] }
            }
        }
        scenario.run(until: 120)
        #expect(value == "broker-1:4")
    }
}
