import TestSupport
import Testing

@Suite("An unoptimised program says so at its start", .serialized, .enabled(if: _isDebugAssertConfiguration()))
struct UnoptimisedNoticeTests {
    private static let notice = "this build is not optimised"

    /// Starts `hearsay` as a person does.
    private func start(_ line: String) throws -> NodeProcess {
        try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: line.split(separator: " ").map(String.init),
            environment: ["UNOPTIMISED_UNDER_TEST": ""])
    }

    /// Each of these ends at once, most of them for a wrong argument.
    @Test(arguments: [
        "demo --page nowhere", "run --config missing.yaml", "simulate --scenarios", "experiment run missing",
        "experiment sweep missing", "experiment agree missing",
    ])
    func beforeALongCommand(line: String) throws {
        let process = try start(line)
        _ = try process.waitForExit(within: .seconds(600))
        #expect(process.errorText.hasPrefix("hearsay: \(Self.notice)"), "\(process.errorText)")
        #expect(process.errorText.ranges(of: Self.notice).count == 1 && process.errorText.contains("'make build'"))
        #expect(!process.outputLines.joined().contains(Self.notice))
    }

    @Test(arguments: ["--version", "version", "demo --help", "serve -p", "experiment list"])
    func notBeforeAShortOne(line: String) throws {
        let process = try start(line)
        _ = try process.waitForExit(within: .seconds(600))
        #expect(!(process.outputLines.joined() + process.errorText).contains(Self.notice))
    }

    @Test func aNodeLogsItInTheFormatOfItsLog() throws {
        let node = try start("serve --listen 127.0.0.1:0 --log-format json")
        #expect(try node.line(within: .seconds(600)) { $0 }.hasPrefix("The Name Server boot success"))
        #expect(try node.terminate(within: .seconds(600)) == .exit(0))
        let lines = node.errorText.split(separator: "\n")
        for line in lines { _ = try JSONMeaning(String(line)) }
        #expect(lines.count { $0.contains(Self.notice) } == 1, "\(lines)")
    }
}
