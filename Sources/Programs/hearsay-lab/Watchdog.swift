import Basics
import Commands
import Dispatch
import Glibc
import Simulator

/// Ends the program, with the seed, when a simulated run hangs within one event: no check gets its turn then.
final class Watchdog: Sendable {
    /// Of each run's thread: processor time does not pass while the machine is busy or a trace waits for its reader.
    private struct Run {
        var clock = clockid_t()
        /// When it was first looked at since it last told of progress.
        var stuckSince: Int?
    }

    private let patience: Int
    private let onHang: @Sendable (String) -> Void

    private let runs = Locked<[UInt64: Run]>([:])

    /// - Parameter patience: seconds of processor time for a few events. A simulated second may take longer, when thousands of brokers
    ///   come in it.
    init(
        patience: Int = 30,
        onHang: @escaping @Sendable (String) -> Void = {
            lines(of: $0).forEach(printError)
            exit(1)
        }
    ) {
        (self.patience, self.onHang) = (patience, onHang)
        lookLater()
    }

    func run(_ simulation: Simulation) -> SimulationResult {
        let seed = simulation.options.cluster.seed
        var run = Run()
        pthread_getcpuclockid(pthread_self(), &run.clock)
        simulation.onProgress = { [self, run] in runs.withLock { $0[seed] = run } }
        simulation.onProgress?()
        defer { runs.withLock { $0[seed] = nil } }
        return simulation.run()
    }

    private func lookLater() {
        DispatchQueue(label: "watchdog").asyncAfter(deadline: .now() + 1) { [weak self] in
            self?.look()
            self?.lookLater()
        }
    }

    private func look() {
        runs.withLock { runs in
            for (seed, run) in runs {
                var used = (seconds: 0, nanoseconds: 0)
                withUnsafeMutablePointer(to: &used) {
                    $0.withMemoryRebound(to: timespec.self, capacity: 1) { _ = clock_gettime(run.clock, $0) }
                }
                let since = run.stuckSince ?? used.seconds
                runs[seed]?.stuckSince = since
                guard used.seconds - since > patience else { continue }
                onHang(
                    "seed \(seed): hangs; simulated time did not advance for \(patience) s. Use --seed \(seed) --trace to see where"
                )
            }
        }
    }
}
