import Testing

@testable import Experiments

@Suite struct ClientStoryTests {
    private func scenario(_ fault: String) throws -> Scenario {
        try ScenarioText.read(shortScenario("s", fault) + "clients: {producers: {count: 1}}")
    }

    @Test func aRouteIsHeldAgainstWhoLives() throws {
        let events: [(Double, HistoryEvent.Kind)] = [
            (-5, .route(client: 0, .brokers([0]))), (2, .route(client: 0, .brokers([0, 1]))),
            (4, .process(.broker(0), .down)),
            (5, .send(client: 0, .init(broker: 1, attempts: 2, latencyMillis: 1_500))),
            (6, .send(client: 0, .init(broker: 1, attempts: 1, latencyMillis: 9))),
            (7, .sight(node: 0, broker: 0, .absent)), (9, .sight(node: 1, broker: 0, .absent)),
            // It keeps what it has.
            (10, .route(client: 0, .noRoute)), (14, .route(client: 0, .brokers([1]))), (29, .process(.broker(0), .up)),
        ]
        let figures = ArmFigures.compute(
            events.map { HistoryEvent(time: $0, $1) }, of: try scenario("kill: broker-a"), arm: .off)
        #expect([.routeLacking, .routeStale, .sendTimeLost, .deadServed].map { figures[$0] } == [13, 10, 1.5, 5])
    }

    /// The producer asks ns-1 until the fault is over.
    @Test(arguments: [
        ("cut: broker-a -> ns-1", true), ("cut: broker-a -> ns-2", false), ("cut: producer-1 <-> ns-2", false),
        ("cut: ns-1 <-> ns-2", true), ("kill: ns-2", false), ("kill: broker-b", true),
    ])
    func faultsThatNobodyFeelsAreTold(fault: String, isUsed: Bool) throws {
        let history = [
            HistoryEvent(time: -1, .asks(client: 0, node: 0)), HistoryEvent(time: 30, .asks(client: 0, node: 1)),
        ]
        let result = ExperimentResult(
            scenario: try scenario(fault), driver: .simulated, seed: 1, startedAt: "", environment: [],
            arms: [ArmResult(arm: .off, history: history, figures: [:])], verdicts: [])
        let page = HTMLReport.page(result)
        #expect(page.contains("affected no client") != isUsed)
        #expect(page.contains("producer-1: asks") && page.contains("ns-1, then ns-2"))
    }
}
