import Basics
import Simulator
import TestTraits
import Testing

@testable import Experiments

/// Simulated runs whose figures follow from the scenario by arithmetic.
@Suite struct KnownAnswerTests {
    /// Brokers register every 5 s and expire after 20 s. The producer sends twice a second.
    private func run(
        _ faults: String, _ changes: String..., groups: String = "{group: a}, {group: b}", clients: Bool = true
    ) throws -> ExperimentResult {
        let yaml = """
            name: known
            title: Known
            duration: 55s
            arms: [stock, protect]
            timings: {heartbeat: 5s, scan: 1s, expiry: 20s, routePoll: 5s}
            brokers: [\(groups)]
            topics: [{name: Orders}]
            \(clients ? "clients: {producers: {client: java, rate: 2}, consumers: {client: java, group: g}}" : "")
            faults: [\(faults)]
            """
        let scenario = try Scenario.parse(
            bytes: Array(yaml.utf8), fileName: "known.yaml", with: changes.compactMap { Scenario.Setting($0) })
        return try Experiment(scenario: scenario, driver: SimulatedDriver(seed: 1), kind: .simulated).run { _ in }
    }

    private func expect(
        _ figure: Figure, of arm: ArmResult, in range: ClosedRange<Double>, at place: SourceLocation = #_sourceLocation
    ) {
        let value = arm.figures[figure]
        #expect(
            value.map(range.contains) == true, "\(figure) in \(arm.arm): \(figure.text(value))", sourceLocation: place)
    }

    @Test(.slow, arguments: ["loss: nodes <-> everybody, percent: 0", "delay: nodes <-> everybody, by: 0ms"])
    func aFaultThatChangesNothingCostsNothing(fault: String) throws {
        let result = try run("{at: 5s, for: 20s, \(fault)}", "duration=30s")
        let costs: Set<Figure> = [.gossipBytes, .sendLatencyMedian, .sendLatencyP99]
        for arm in result.arms {
            for (figure, value) in arm.figures where !costs.contains(figure) {
                #expect(figure.text(value) == figure.text(0), "\(figure) in \(arm.arm)")
                #expect(result.distortion(of: figure) == nil)
            }
            #expect(arm.figures[.timeToConverge] == 0 && arm.figures[.timeToNotice] == nil)
        }
        #expect(ExperimentAnswer(result).sentences.map { $0.hasSuffix(" in all arms.") } == [true, true])
    }

    /// 60 sends fall into the cut. Those of its last 3 s may succeed within their timeout.
    @Test(.slow) func aProducerIsCutOffForThirtySeconds() throws {
        let result = try run("{at: 5s, for: 30s, cut: producers <-> brokers}", groups: "{group: a}")
        for arm in result.arms {
            expect(.sendsFailed, of: arm, in: 54...61)
            expect(.sendsRetried, of: arm, in: 0...6)
            expect(.longestSendOutage, of: arm, in: 30...34)
            for figure in [Figure.consumedTwice, .lateMessages, .brokerMissing] { expect(figure, of: arm, in: 0...0) }
        }
        #expect(ExperimentAnswer(result).figures.first == .sendsFailed)
    }

    /// The 40 messages of the first 20 s wait over 10 s. The consumer tries again within 3 s.
    @Test(.slow) func aConsumerIsCutOffForThirtySeconds() throws {
        for arm in try run("{at: 5s, for: 30s, reject: consumers <-> brokers}", groups: "{group: a}").arms {
            expect(.lateMessages, of: arm, in: 39...47)
            expect(.longestWait, of: arm, in: 29.5...33)
            for figure in [Figure.sendsFailed, .consumedTwice, .unread] { expect(figure, of: arm, in: 0...0) }
        }
    }

    /// Nodes are read every 0.1 s.
    @Test(.slow) func aNodeLacksABrokerForThirtySeconds() throws {
        let faults = "{at: 5s, cut: a <-> ns-1}, {at: 10s, strayUnregister: a, reaches: ns-1}"
        let arm = try run(faults, "duration=40s", "arms=[stock]", clients: false).arms[0]
        for figure in [Figure.brokerMissing, .falseEvictions, .routeGap] { expect(figure, of: arm, in: 29.8...30) }
        #expect(arm.figures[.timeToConverge] == nil)
    }

    /// Its last heartbeat was up to 5 s earlier, and a scan follows within 1 s of the timeout.
    @Test(.slow) func aDeadBrokerIsServedUntilItsTimeout() throws {
        let whole = try run("{at: 5s, powerLoss: a}", "duration=30s", "arms=[stock]", clients: false)
        expect(.deadServed, of: whole.arms[0], in: 15...21.1)
        #expect(whole.distortion(of: .deadServed) == nil)
        let short = try run("{at: 5s, powerLoss: a}", "duration=15s", "arms=[stock]", clients: false)
        expect(.deadServed, of: short.arms[0], in: 10...10)
        #expect(short.distortion(of: .deadServed)?.hasPrefix("may be too low: the run ends") == true)
    }

    @Test(.slow, arguments: [3, 11]) func nodesHaveConvergedWhenTheLastOneServesTheLastBroker(nodes: Int) throws {
        let result = try run(
            "{at: 2s, for: 30s, partition: halves}", "nodes=\(nodes)", "arms=[off, replicate]", "duration=45s",
            clients: false)
        for arm in result.arms {
            var (missing, last) = (Set<[Int]>(), 32.0)
            for event in arm.history {
                guard case .sight(let node, let broker, let sight) = event.kind else { continue }
                if !sight.isServed {
                    missing.insert([node, broker])
                } else if missing.remove([node, broker]) != nil {
                    last = max(last, event.time)
                }
            }
            #expect(missing.isEmpty && last > 32)
            expect(.timeToConverge, of: arm, in: last - 32.001...last - 31.999)
        }
    }

    @Test(.slow) func onlyReplicationRepairsAPartialWrite() throws {
        let result = try run(
            "{at: 2s, putKeyValue: {key: k, value: v}, reaches: ns-1}", "arms=[off, observe, protect]",
            "duration=20s", clients: false)
        #expect(result.arms.map { $0.figures[.timeToConverge] != nil } == [false, false, true])
    }

    /// The broker's next heartbeat comes within 5 s of the end of the cut, and may need one more to reconnect.
    @Test(.slow) func aMissedTopicCountsInEveryArm() throws {
        let faults = "{at: 2s, for: 8s, reject: a <-> ns-1}, {at: 3s, createTopic: a, topic: New}"
        for arm in try run(faults, "duration=25s", "arms=[off, observe]", clients: false).arms {
            expect(.timeToConverge, of: arm, in: 0.05...10)
        }
    }

    /// Real processes are read through requests. Both ways must give the same history.
    @Test(.slow, arguments: [Arm.off, .protect, .replicate]) func aDirectReadingEqualsTheAnswersToRequests(arm: Arm)
        throws
    {
        let scenario = Scenario.quick(
            (2, 40, .cut([Link(from: .broker(2), to: .node(1))])), (3, nil, .powerLoss([.broker(0)])),
            (4, nil, .strayUnregister(broker: 1, at: [2])))
        var (direct, asked) = ([HistoryEvent](), [HistoryEvent]())
        let testbed = try SimulatedTestbed(scenario, arm: arm, seed: 1) { direct.append($0) }
        defer { testbed.tearDown() }
        let host = testbed.world.makeHost("asker", ip: "10.3.0.2")
        testbed.makeLinksIdeal(of: host)
        let observer = Observer(
            platform: SimulatedPlatform(on: host, seed: 1), scenario: scenario, nodes: testbed.nodes.map(\.address),
            interval: scenario.timings.scan / 10, time: { testbed.time }, onEvent: { asked.append($0) })
        testbed.startServers()
        observer.start()
        SimulatedFaults(testbed).plan(from: 20_000_000_000)
        try testbed.run(for: .milliseconds(70_100))
        observer.stop()
        // The nodes of one instant answer in any order.
        func seen(_ events: [HistoryEvent]) -> [String] {
            events.filter {
                switch $0.kind {
                case .process, .faultBegan, .faultEnded: false
                default: $0.time > 10
                }
            }.map { "\(($0.time * 1_000).rounded()) \($0.kind)" }.sorted()
        }
        #expect(seen(asked).count > 3 && seen(direct) == seen(asked))
    }
}
