import TestSupport
import TestTraits
import Testing

@Suite("scripts/benchmarks reads what hearsay-bench writes", .slow, .serialized, .needs(.python))
struct BenchmarksScriptTests {
    @Test func aTrialPrintsItsTable() throws {
        let programs = String(ProductsDirectory.executable("hearsay").dropLast("/hearsay".count))
        let arguments = [Repository.path("scripts/benchmarks"), "--programs", programs, "--trial", "changes-protect"]
        let process = try NodeProcess(OptionalTool.python.path(), arguments: arguments)
        #expect(try process.waitForExit(within: .seconds(600)) == .exit(0), "\(process.errorText)")
        #expect(process.outputLines.count { $0.hasPrefix("| registration of ") } == 9)
    }

    @Test func thePeakOfASiteIsMeasured() throws {
        let script =
            "import pathlib, sys; from measuring import peak; print(peak.measure(pathlib.Path(sys.argv[1]), 4, 10, 2, 30))"
        let process = try NodeProcess(
            OptionalTool.python.path(), arguments: ["-B", "-c", script, ProductsDirectory.executable("hearsay")],
            environment: ["PYTHONPATH": Repository.path("scripts")])
        #expect(try process.waitForExit(within: .seconds(600)) == .exit(0), "\(process.errorText)")
        #expect(process.outputLines.first.flatMap { Int($0) } ?? 0 > 6 << 20)
    }
}
