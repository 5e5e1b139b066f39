// The simulator without the rest of `hearsay simulate`, which takes as long to build.
//
//   sweep FIRST COUNT       runs random worlds, each seed in one mode, and ends at the first that fails
//   sweep TABLE BUG INDEX   plays one run of a planted bug
//
// HEARSAY_MUTANT chooses the bug or mutant that is on.

import Basics
import Glibc
import GossipCore
import Simulator

func fail(_ text: String) -> Never {
    print("✘ \(text)")
    exit(1)
}

func sweep(_ seeds: Range<UInt64>) {
    let modes: [GossipMode] = [.observe, .replicate, .protect, .replicate, .protect]
    for seed in seeds {
        var cluster = ClusterOptions(seed: seed)
        cluster.mode = modes[Int(seed % UInt64(modes.count))]
        cluster.drawWorld()
        guard let violation = Simulation(SimulationOptions(cluster: cluster)).run().violation else { continue }
        fail("seed \(seed) in \(cluster.mode.name): \(violation)")
    }
}

let arguments = Array(CommandLine.arguments.dropFirst())
if arguments.count == 2, let first = UInt64(arguments[0]), let count = UInt64(arguments[1]) {
    sweep(first..<first + count)
} else if arguments.count == 3, let index = Int(arguments[2]) {
    let runs = try PlantedBugRun.all(inTable: arguments[0]).filter { $0.bug == arguments[1] }
    if let failure = runs[index].failure() { fail(failure) }
} else {
    fail("usage: sweep FIRST COUNT, or sweep TABLE BUG INDEX")
}
