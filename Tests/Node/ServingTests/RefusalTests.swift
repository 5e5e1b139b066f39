import Basics
import Serving
import Testing

/// A node that starts into a rule that refuses its peers' brokers is not ready.
@Suite struct RefusalTests {
    @Test(arguments: [
        ("refuse b", ["refusesBrokers"]), ("foresee b", ["warming"]), ("64 s, refuse b", ["refusesBrokers"]),
        ("foresee b, 30 s, refuse b, 600 s, refuse b", ["refusesBrokers"]),
        ("refuse b, 600 s, accept all, refuse b", ["refusesBrokers"]),
        ("refuse b, reload, refuse b", ["refusesBrokers"]),
        ("refuse b, accept all", []), ("foresee b, 65 s, foresee b", []), ("65 s, refuse b", []),
        ("reload, refuse b", []), ("reload, foresee b", []), ("refuse b, reload, refuse c", []),
        ("refuse b, reload, accept all, reload, refuse b", []),
    ])
    func whyItIsNotReady(events: String, reasons: [String]) throws {
        let bench = try Bench("protect").play("master a, handover, " + events)
        #expect(bench.state.obstacles(serviceWait: .zero, now: bench.now).map(\.reason.rawValue) == reasons)
        #expect(bench.state.refusesNothing, "clients get the same answers")
    }
}
