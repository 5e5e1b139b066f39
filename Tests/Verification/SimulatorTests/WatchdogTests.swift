import Basics
import Glibc
import Simulator
import TestTraits
import Testing

@testable import hearsay_lab

@Suite(.slow) struct WatchdogTests {
    @Test func anEventWithoutEndIsToldWithItsSeed() {
        let told = Locked<String?>(nil)
        var options = SimulationOptions(cluster: ClusterOptions(seed: 7))
        options.stopAt = .seconds(2)
        // So that a watchdog that never barks fails the test, and does not hang it.
        let end = ContinuousClock.now + .seconds(1_800)
        options.script = { $0.at(1) { while told.withLock({ $0 == nil }), .now < end {} } }
        _ = Watchdog(patience: 1) { text in told.withLock { $0 = text } }.run(Simulation(options))
        #expect(told.withLock { $0 }?.hasPrefix("seed 7: hangs") == true)
    }

    @Test func aBusySecondIsNoHang() {
        var options = SimulationOptions(cluster: ClusterOptions(seed: 7))
        options.stopAt = .seconds(2)
        options.script = { run in
            // 5 s of the processor within a tenth of a simulated second.
            for event in 0..<1_000 { run.at(1.5 + Double(event) / 10_000) { work(nanoseconds: 5_000_000) } }
        }
        let told = Locked<String?>(nil)
        _ = Watchdog(patience: 1) { text in told.withLock { $0 = text } }.run(Simulation(options))
        #expect(told.withLock { $0 } == nil)
    }

    /// By the thread's own clock, which stands while others have the processor.
    private func work(nanoseconds: Int) {
        func used() -> Int {
            var time = timespec()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
            return time.tv_sec * 1_000_000_000 + time.tv_nsec
        }
        let end = used() + nanoseconds
        while used() < end {}
    }
}
