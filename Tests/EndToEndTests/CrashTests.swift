import Glibc
import TestSupport
import Testing

@Suite(.ownThread) struct CrashTests {
    /// Waits until the main thread sleeps. The node may still be busy when a response or a log line arrives.
    private func waitUntilIdle(_ process: NodeProcess) throws {
        try #require(poll { text(of: "/proc/\(process.pid)/status")?.contains("State:\tS") == true })
    }

    /// Java's operators ask for a thread dump with SIGQUIT; log rotation sends the others.
    @Test(arguments: [SIGQUIT, SIGUSR1, SIGUSR2])
    func aNodeSaysWhatItDoesAndGoesOn(signal: Int32) throws {
        let server = try NameServerProcess()
        let client = try server.connect()
        for count in 1...2 {
            try waitUntilIdle(server.process)
            server.process.signal(signal)
            let hasSaid = poll(within: .seconds(30)) {
                server.process.errorText.split(separator: "still serving").count == count + 1
            }
            #expect(hasSaid, "\(server.process.errorText)")
            #expect(try client.call(206).code == 0)
        }
        let report = server.process.errorText.split(separator: "\n").filter { $0.hasPrefix("state: ") }
        try #require(report.count == (signal == SIGQUIT ? 6 : 0), "\(server.process.errorText)")
        guard let last = report.last else { return }
        #expect(report[1] == "state: while handling no request")
        #expect(last.split(separator: " 0x").count > 4, "\(last)")
    }

    /// The last lines are for whoever must find the cause; then the signal does what it always did.
    @Test(arguments: [SIGILL, SIGSEGV, SIGABRT])
    func aCrashTellsWhatHappened(signal: Int32) throws {
        let server = try NameServerProcess()
        let client = try server.connect()
        defer { withExtendedLifetime(client) {} }
        try client.call(205, ["brokerName": "secret"]).expectOK()
        try waitUntilIdle(server.process)
        server.process.signal(signal)
        #expect(try server.process.waitForExit() == .signal(signal))
        let lines = server.process.errorText.split(separator: "\n")
        // Where Swift's toolchain is, its own report follows.
        let report = lines.drop { !$0.hasPrefix("crash: ") }.prefix { $0.hasPrefix("crash: ") }
        try #require(report.count == 3, "\(server.process.errorText)")
        #expect(
            try #/crash: hearsay [0-9.]+, build [0-9a-f]{16,}, signal \d+ \(.+\).*/#.wholeMatch(in: report.first!)
                != nil)
        #expect(report.dropFirst().first == "crash: while handling no request")
        // From the system's call up to main.
        #expect(report.last!.split(separator: " 0x").count > 4, "\(report.last!)")
        #expect(!report.joined().contains("secret"))
        // What was said before has come out, before.
        #expect(lines[lines.index(before: report.startIndex)].contains("broker=secret"))
    }

    /// Swift's generated functions have frame pointers but no unwind tables. So has this `flock`, which `serve` calls at startup.
    @Test func aStackTraceContinuesAboveAFunctionWithoutUnwindTables() throws {
        let directory = TemporaryDirectory()
        let source = try directory.write("int flock(int file, int operation) { __builtin_trap(); }", to: "trap.c")
        let library = directory.file("trap.so")
        let options = ["-fno-asynchronous-unwind-tables", "-fno-unwind-tables", "-fno-omit-frame-pointer"]
        let compiler = try NodeProcess(
            "/usr/bin/env", arguments: ["clang", "-shared", "-fPIC", "-o", library, source] + options)
        try #require(try compiler.waitForExit() == .exit(0), "\(compiler.errorText)")
        let node = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["serve", "--listen", "127.0.0.1:0"],
            environment: ["LD_PRELOAD": library, "SWIFT_BACKTRACE": "enable=no"])
        #expect(try [.signal(SIGILL), .signal(SIGTRAP)].contains(node.waitForExit()))
        let trace = try #require(node.errorText.split(separator: "\n").first { $0.hasPrefix("crash: in ") })
        #expect(trace.hasPrefix("crash: in trap.so+0x"), "\(trace)")
        #expect(trace.split(separator: " 0x").count > 4, "\(trace)")
    }
}
