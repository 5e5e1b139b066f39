// `hearsay demo`: its story, its console, and that it leaves nothing behind.

import Foundation
import Glibc
import TestSupport
import TestTraits
import Testing

@Suite(.ownThread) struct DemoTests {
    /// The story takes 75 s. This only ends a test that hangs.
    private static let limit = Duration.seconds(400)

    /// Where the demo makes its directory.
    private let temporary = TemporaryDirectory()

    private func start(_ more: String...) throws -> NodeProcess {
        try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["demo", "--page", "127.0.0.1:0"] + more,
            environment: ["TMPDIR": temporary.path, "HEARSAY_NODES_DATA_DIRECTORY": "not-for-the-demo"])
    }

    private func files(in directory: TemporaryDirectory) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: directory.path)
    }

    /// Three nodes and three brokers.
    private func children(of demo: NodeProcess) throws -> [pid_t] {
        poll(within: Self.limit) { processes(startedBy: demo.pid).count == 6 || demo.ending != nil }
        try #require(demo.ending == nil, "\(demo.outputLines) \(demo.errorText)")
        return processes(startedBy: demo.pid)
    }

    @Test(.slow) func gossipPreventsWhatApachesRuleCauses() throws {
        let demo = try start("--once")
        #expect(try demo.waitForExit(within: Self.limit) == .exit(0))
        let output = demo.outputLines.joined(separator: "\n")
        func row(_ title: String) throws -> (apache: Int, gossip: Int) {
            let numbers = demo.outputLines.first { $0.hasPrefix(title) }?.split(separator: " ").suffix(2).compactMap {
                Int($0)
            }
            try #require(numbers?.count == 2, "\(title) in \(output)")
            return (numbers![0], numbers![1])
        }
        let (sent, twice, waited, failed) = try (row("sent"), row("consumed twice"), row("waited"), row("failed sends"))
        // 60 messages a second are sent during a cut of 30 s. For half of it, two of eight queues have two readers and three none.
        #expect(sent.apache > 1_500 && sent.gossip > 1_500, "\(output)")
        #expect(twice.apache > 50 && twice.gossip == 0, "\(output)")
        // A host that pauses a process for a second makes messages wait under either rule.
        #expect(waited.apache > waited.gossip + 50, "\(output)")
        #expect(failed.apache == 0 && failed.gossip == 0, "\(output)")
        let steps = /(?s)are models.*--rocketmq.*has removed broker-a.*restored.*keeps broker-a.*restored.*both rules/
        #expect(output.contains(steps) && !output.contains("\u{1B}"), "\(output)")
        #expect(demo.errorText == "")
        #expect(try files(in: temporary) == [] && files(in: demo.directory) == ["stderr.log"])
    }

    @Test(.slow, .enabled(if: isBrowserWanted, "chromium is not installed"))
    func theConsoleShowsOwnersAndCountsAndLocksItsSwitches() throws {
        let (demo, browser) = (try start(), try Browser())
        let page = try BrowserPage(in: browser)
        try page.open(url: try demo.line { $0.firstMatch(of: /http:\S+/).map { String($0.0) } })
        try demo.line(within: Self.limit) { $0.contains("is cut") ? () : nil }
        try page.wait(until: "parseInt(document.querySelector('#demo-counts td')?.textContent) > 0")
        // Member 3 asks a node that has both brokers throughout.
        try page.wait(for: 1, "#picture .member[aria-label='member 3 · broker-b queue 2 · broker-b queue 3']")
        try page.wait(for: 3, "#picture .wire.lookups")
        #expect(try page.texts("#picture .label.cut") == ["✕ link cut"])
        try page.wait(for: "not in route", in: "#picture .member[aria-label^='member 1 · ▲ 2 queues read twice']")
        #expect(try page.texts("#picture .summary .unread") == ["0", "1", "2"])
        // Only the step's sentence reports the fault.
        try page.wait(for: "has removed broker-a", in: "#demo-step")
        let isRepeated = "[...document.querySelectorAll('#verdict, #problems')].some((one) => one.checkVisibility())"
        #expect(try page.evaluate(isRepeated) == .boolean(false))
        #expect(try page.texts("#gossip:disabled") == ["Turn gossip on"])
        #expect(try page.texts("#switches button:enabled") == [])
        #expect(browser.complaints == [])
        #expect(try demo.terminate() == .exit(0))
    }

    @Test(.slow, .enabled(if: isBrowserWanted, "chromium is not installed"))
    func theConsoleTellsTheStoryAndItsSwitchesStayInPlace() throws {
        let (demo, browser) = (try start(), try Browser())
        let page = try BrowserPage(in: browser)
        let url = try demo.line { $0.firstMatch(of: /http:\S+/).map { String($0.0) } }
        try page.open(url: url)
        try page.wait(for: 2, "#picture .group")
        let places = try page.placesOfSwitches()
        try demo.line(within: Self.limit) { $0.contains("The story has ended") ? () : nil }

        try page.open(url: url)
        try page.wait(for: "broker-a was cut from ns-1", in: "#demo-step")
        try page.wait(for: "so more messages are sent", in: "#demo caption")
        try page.wait(for: "Served by hearsay demo,", in: "footer")
        try page.wait(for: "✓ Every queue has one reader", in: "#picture .summary")
        #expect(try page.placesOfSwitches() == places)

        try page.act("Pause broker-a:0")
        try page.wait(for: "Nobody reads these 4 queues", in: "#picture .summary")
        try page.act("Resume broker-a:0", "Kill ns-1", "Kill ns-2", "Kill ns-3")
        try page.wait(for: "No node responds", in: "#picture .summary")
        try page.waitUntilAll(9, are: "unknown")
        #expect(try page.texts("#rows .ghost") == [])
        #expect(try page.placesOfSwitches() == places)

        try page.click(on: "#gossip")
        try page.wait(for: "Turn gossip on", in: "#gossip")
        try page.act("Kill broker-a:0", "Kill broker-b:0", "Kill broker-b:1")
        try page.wait(for: "Nobody reads these 8 queues", in: "#picture .summary")
        #expect(try page.placesOfSwitches() == places)
        #expect(try demo.terminate() == .exit(0))
    }

    @Test func theHelpAndTheStoryNameOneDuration() throws {
        let help = try NodeProcess(ProductsDirectory.executable("hearsay"), arguments: ["demo", "--help"])
        let promised = try help.line { $0.firstMatch(of: /Show in (\d+ s)/).map { String($0.1) } }
        let demo = try start()
        try demo.line { $0.contains("Console:") ? () : nil }
        #expect(demo.outputLines.joined(separator: " ").contains("takes about \(promised)"))
        #expect(try demo.terminate() == .exit(0))
    }

    private static func inOwnNetwork(_ script: String) throws -> NodeProcess {
        let unshare = "PATH=$PATH:/usr/sbin exec unshare -rnpf --kill-child --mount-proc bash -ec \"$0\" \"$1\""
        return try NodeProcess(
            "/bin/sh",
            arguments: ["-c", unshare, "ip link set lo up; " + script, ProductsDirectory.executable("hearsay")])
    }

    /// A container's published port does not lead to its loopback address.
    @Test(.enabled("needs network namespaces") { (try? inOwnNetwork("true").waitForExit()) == .exit(0) })
    func theConsoleMayListenOnEveryAddress() throws {
        let shell = try Self.inOwnNetwork(
            """
            ip address add 10.88.0.1/32 dev lo
            TMPDIR=$PWD "$0" demo --page 0.0.0.0:9870 >out &
            until grep -s Console: out; do kill -0 $!; sleep 0.1; done
            exec 3<>/dev/tcp/10.88.0.1/9870
            printf 'GET / HTTP/1.0\\r\\nHost: 127.0.0.1:9870\\r\\n\\r\\n' >&3
            head -n 1 <&3 | cut -d ' ' -f 2
            kill $!
            wait $!
            """)
        #expect(try shell.waitForExit(within: Self.limit) == .exit(0), "\(shell.errorText)")
        #expect(shell.outputLines == ["Console: http://127.0.0.1:9870/", "200"])
    }

    @Test func theConsoleOfRunStaysOnLoopback() throws {
        let run = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: ["run", "--config", Repository.path("cluster.yaml"), "--page", "0.0.0.0:0"])
        #expect(try run.waitForExit() == .exit(2))
        #expect(run.errorText.contains("is not on loopback"))
    }

    @Test(arguments: [SIGINT, SIGKILL]) func noProcessIsLeft(signal: Int32) throws {
        let demo = try start()
        let children = try children(of: demo)
        demo.signal(signal)
        #expect(try demo.waitForExit() == (signal == SIGINT ? .exit(0) : .signal(SIGKILL)))
        #expect(poll(within: .seconds(60)) { !children.contains(where: isRunning) })
        if signal == SIGINT { #expect(try files(in: temporary) == []) }
    }

    @Test func aProcessThatDiesEndsTheStoryAndKeepsItsLog() throws {
        let demo = try start("--once")
        kill(try children(of: demo)[1], SIGKILL)
        #expect(try demo.waitForExit() == .exit(1))
        let log = try #require(
            demo.errorText.firstMatch(of: /process ns-2 ended: signal 9; see (\S+)/), "\(demo.errorText)")
        #expect(FileManager.default.fileExists(atPath: String(log.1)))
    }
}
