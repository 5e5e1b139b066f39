import Simulator
import Synchronization
import Testing

@testable import hearsay

@Suite struct WatchdogTests {
    @Test func anEventWithoutEndIsToldWithItsSeed() {
        let told = Mutex<String?>(nil)
        var options = SimulationOptions(cluster: ClusterOptions(seed: 7))
        options.stopAt = .seconds(2)
        // So that a watchdog that never barks fails the test, and does not hang it.
        let end = ContinuousClock.now + .seconds(1_800)
        options.script = { $0.at(1) { while told.withLock({ $0 == nil }), .now < end {} } }
        _ = Watchdog(patience: 1) { text in told.withLock { $0 = text } }.run(Simulation(options))
        #expect(told.withLock { $0 }?.hasPrefix("seed 7: hangs") == true)
    }
}
