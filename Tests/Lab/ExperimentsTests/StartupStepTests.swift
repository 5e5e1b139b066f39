import Testing

@testable import Experiments

/// How long a cluster of real processes may take to start: as long as its timings need, plus a minute.
@Suite struct StartupStepTests {
    private func seconds(_ step: StartupStep, _ arm: Arm, _ change: (inout Scenario) -> Void) -> Double {
        var scenario = Scenario.sample
        scenario.timeScale = 1
        change(&scenario)
        let cluster = LiveCluster(
            scenario: scenario, arm: arm, directory: "/tmp/x", places: LivePlaces(), advertised: [], seed: 1)
        return step.timeout(in: cluster) / .seconds(1)
    }

    /// The sums are the allowance, one heartbeat, the longest warm-up and ten gossip periods.
    @Test(
        arguments: [
            (.protect, 1, 30, 165), (.observe, 1, 30, 165), (.replicate, 1, 30, 165), (.protect, 10, 30, 70.5),
            (.protect, 1, 600, 1_370), (.off, 1, 30, 90), (.stock, 10, 30, 63),
        ] as [(Arm, Int, Int, Double)])
    func agreementOutlastsTheWarmUp(arm: Arm, timeScale: Int, heartbeat: Int, expected: Double) {
        let timeout = seconds(.agreement, arm) {
            $0.timeScale = timeScale
            $0.timings.heartbeat = .seconds(heartbeat)
        }
        #expect(timeout == expected)
    }

    @Test func agreementWaitsForTheSlowestBrokerAndForSlowGossip() {
        #expect(seconds(.agreement, .off) { $0.replicas[2].heartbeat = .seconds(100) } == 160)
        #expect(seconds(.agreement, .protect) { $0.timings.gossipPeriod = .seconds(60) } == 755)
    }

    /// The sums are the allowance, the wait for service, which `timeScale` does not shorten, and one route poll.
    @Test(
        arguments: [
            ([:], 63), (["waitSecondsForService": "300"], 63), (["needWaitForService": "true"], 108),
            (["needWaitForService": "true", "waitSecondsForService": "300"], 363),
        ] as [([String: String], Double)])
    func routesOutlastTheWaitForService(properties: [String: String], expected: Double) {
        let timeout = seconds(.routes, .off) {
            $0.timeScale = 10
            $0.nodeProperties = properties.map { .init(key: $0.key, value: $0.value) }
        }
        #expect(timeout == expected)
    }

    @Test func nodesAnswerWhateverTheTimingsAre() {
        #expect(seconds(.nodes, .protect) { $0.timings.heartbeat = .seconds(600) } == 60)
    }
}
