import TestSupport
import Testing

@Suite("hearsay-bench alone in a directory, outside a checkout", .serialized)
struct InstalledProgramTests {
    private static let products = String(ProductsDirectory.executable("hearsay").dropLast("/hearsay".count))
    private static let small = "--brokers 2 --topics 2 --seconds 0.05"
    private static let run = "run hit \(small) --closed 1 --repetitions 1 --warm-up 0"

    private func bench(_ words: String, _ environment: [String: String]) throws -> (NodeProcess.Ending, String) {
        let directory = TemporaryDirectory()
        let program = directory.file("hearsay-bench")
        // A process that another test forks during a copy by this one would keep the file busy.
        let copy = try NodeProcess("/bin/cp", arguments: [ProductsDirectory.executable("hearsay-bench"), program])
        try #require(try copy.waitForExit(within: .seconds(600)) == .exit(0))
        let process = try NodeProcess(
            program, arguments: words.split(separator: " ").map(String.init), environment: environment,
            directory: directory)
        let ending = try process.waitForExit(within: .seconds(600))
        return (ending, process.outputLines.joined(separator: "\n") + process.errorText)
    }

    @Test(arguments: [run, run + " --gossip protect", "pair hearsay hearsay \(small) --rounds 1 --gossip replicate"])
    func findsItsServersOnThePath(words: String) throws {
        let (ending, text) = try bench(words, ["PATH": "/nowhere:" + Self.products])
        #expect(ending == .exit(0), "\(text)")
        #expect(text.contains("hearsay, gossip") == words.contains("--gossip"), "\(text)")
    }

    @Test(arguments: [run, "capacity", "limits", "soak", "gossip detection wire"])
    func namesAMissingProgramBeforeItMeasures(words: String) throws {
        let (ending, text) = try bench(words, ["PATH": "/nowhere"])
        #expect(ending == .exit(2))
        #expect(text.hasPrefix("hearsay-bench: cannot find hearsay in /") && text.contains("or on PATH"), "\(text)")
    }

    @Test func virtualTimeNeedsNoOtherProgram() throws {
        let (ending, text) = try bench("gossip convergence --convergence-nodes 2 --trials 3", ["PATH": "/nowhere"])
        #expect(ending == .exit(0) && text.contains("G3 2 nodes") && !text.contains("G3 3 nodes"), "\(text)")
    }

    @Test func itsNodesIgnoreTheSettingsOfTheHost() throws {
        let (ending, text) = try bench(Self.run, ["PATH": Self.products, "HEARSAY_LIMITS_BROKERS": "1"])
        #expect(ending == .exit(0), "\(text)")
    }
}
