import TestSupport
import TestTraits
import Testing

@Suite("hearsay-bench refuses an unoptimised node", .serialized, .enabled(if: _isDebugAssertConfiguration()))
struct UnoptimisedServerTests {
    private static let hearsay = ProductsDirectory.executable("hearsay")

    /// Runs `hearsay-bench` as a person does.
    private func bench(_ words: [String]) throws -> (ending: NodeProcess.Ending, output: [String], errors: String) {
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay-bench"), arguments: words, environment: ["UNOPTIMISED_UNDER_TEST": ""]
        )
        return (try process.waitForExit(within: .seconds(600)), process.outputLines, process.errorText)
    }

    @Test(arguments: [
        ["run", "hit"], ["capacity"], ["capacity", "--server", hearsay], ["pair", "hearsay", "hearsay"], ["limits"],
        ["soak"], ["gossip", "wire"],
    ])
    func thatItWouldStart(words: [String]) throws {
        let (ending, output, errors) = try bench(words)
        #expect(ending == .exit(2) && output.isEmpty, "\(output)")
        #expect(errors.contains("/hearsay is not optimised") && errors.contains("'make build'"), "\(errors)")
    }

    @Test func whoseProcessItIsGiven() throws {
        let node = try NameServerProcess()
        let (address, pid) = ("127.0.0.1:\(node.port)", node.process.pid)
        for words in [["--server", address, "--pid", "\(pid)"], ["--server", "\(address),\(pid)"]] {
            let (ending, output, errors) = try bench(["run", "hit"] + words)
            #expect(ending == .exit(2) && output.isEmpty, "\(output)")
            #expect(errors.hasPrefix("hearsay-bench: process \(pid) is not optimised"), "\(errors)")
        }
    }

    @Test(.needs(.python)) func butNotAnotherServer() throws {
        let server = try MockNameServer("")
        let short = "--brokers 2 --topics 2 --seconds 0.05 --closed 1 --repetitions 1 --warm-up 0 --no-ceiling"
        let (ending, _, errors) = try withExtendedLifetime(server) {
            try bench(["run", "heartbeat", "--server", server.target] + short.split(separator: " ").map(String.init))
        }
        #expect(ending == .exit(0), "\(errors)")
    }
}
