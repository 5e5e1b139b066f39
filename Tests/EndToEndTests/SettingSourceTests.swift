// Flags, variables, `hearsay.*` properties and Java options, as `check` and `serve` take them.

import Glibc
import TestSupport
import Testing

@Suite(.ownThread) struct SettingSourceTests {
    private let directory = TemporaryDirectory()
    private static let key = ["HEARSAY_GOSSIP_KEY": String(repeating: "5a", count: 32)]

    private func check(_ properties: String, _ variables: [String: String] = [:], _ words: String...) throws -> Command
    {
        try directory.write(properties, to: "n.properties")
        return try Command(["check", "n.properties"] + words, variables: variables, in: directory)
    }

    @Test func eachSourceReplacesTheOneBefore() throws {
        let (key, own) = ("limits.idleConnection", "serverChannelMaxIdleTimeSeconds=10\n")
        let (both, variable) = ("hearsay.\(key)=20s\n" + own, ["HEARSAY_LIMITS_IDLE_CONNECTION": "30s"])
        #expect(try check("").setting(key) == ["default", "2m"])
        #expect(try check(own).setting(key) == ["n.properties:1", "10s"])
        #expect(try check(both).setting(key) == ["n.properties:1", "20s"])
        #expect(try check(both, variable).setting(key) == ["HEARSAY_LIMITS_IDLE_CONNECTION", "30s"])
        #expect(try check(both, variable, "--set", "\(key)=40s").setting(key) == ["--set", "40s"])
        let printed = try Command(["serve", "-c", "n.properties", "-p"], variables: variable, in: directory)
        #expect(printed.lines.contains("serverChannelMaxIdleTimeSeconds=30"), "\(printed)")
    }

    @Test func theLimitOfIdleConnectionsFollowsTheTimeoutUnlessItIsSet() throws {
        let expiry = ["HEARSAY_TIMINGS_EXPIRY": "5m"]
        #expect(try check("", expiry).setting("limits.idleConnection") == ["default", "5m"])
        for line in ["", "serverChannelMaxIdleTimeSeconds=120", "hearsay.limits.idleConnection=2m"] {
            let checked = try check(line, expiry)
            let warnings = checked.lines.count { $0.contains("2m is shorter than timings.expiry (5m)") }
            #expect(warnings == (line.isEmpty ? 0 : 1), "\(checked)")
        }
    }

    @Test func theReferenceHasRocketMQsDefaults() throws {
        let page = try #require(text(of: Repository.path("docs/settings.md")))
        let keys = try check("").lines.filter { $0.hasPrefix("  nameserver.") }.map { $0.split(separator: " ") }
        #expect(keys.count == 11)
        for words in keys { #expect(page.contains("| `\(words[0])` | `\(words[2])` |"), "\(words)") }
    }

    /// 203.0.113.0/24 is for documentation, and no host has it.
    @Test(arguments: [
        ("", "203.0.113.1;127.0.0.1;127.0.0.1:9886", "127.0.0.1"),
        ("listenPort=9886", "203.0.113.1:9886;127.0.0.1;127.0.0.1:9886", "127.0.0.1-9886"),
        ("bindAddress=127.0.0.2", "127.0.0.1;127.0.0.2", "127.0.0.2"),
        ("", "203.0.113.1;LocalHost", "localhost"),
        ("hearsay.node=203.0.113.2:9876", "203.0.113.1;203.0.113.2", "203.0.113.2"),
    ]) func aNodeFindsItselfInTheList(properties: String, peers: String, name: String) throws {
        let checked = try check(properties, Self.key, "--peers", peers)
        #expect(
            checked.setting("nodes.name")?.last == name && checked.setting("gossip.mode") == ["--peers", "protect"],
            "\(checked)")
        #expect(!"\(checked)".contains("5a5a"))
    }

    @Test(arguments: [("", true), ("listenPort=9886", false)])
    func anEntryWithAnotherPortIsPointedOut(properties: String, isNoticed: Bool) throws {
        let checked = try check("hearsay.node=203.0.113.1:9886\n" + properties, Self.key, "--peers", "203.0.113.1:9886")
        #expect(checked.status == .exit(0), "\(checked)")
        #expect(checked.lines.contains { $0.contains("but its entry in --peers") } == isNoticed, "\(checked)")
    }

    @Test(arguments: [
        ("hearsay.peers=203.0.113.1;203.0.113.2", "n.properties:1: no entry is an address of this node"),
        ("hearsay.peers=127.0.0.1:1", "no entry has this node's port 9876"),
        ("hearsay.peers=127.0.0.1;127.0.0.2", "all resolve to this host: set bindAddress"),
        ("hearsay.peers=127.0.0.1\nhearsay.node=b", "n.properties:2: 'b' is not in n.properties:1"),
        ("hearsay.peer=127.0.0.1", "'peer' is not a known setting; did you mean peers?"),
        ("hearsay.gossip.key=0123", "use gossip.keyFile or the variable"),
        ("hearsay.gossip.mode=protect", "gossip needs the list of nodes"),
        ("hearsay.tls.mode=enforcing\ntls.server.mode=permissive", "not with both"),
        (
            "hearsay.peers=127.0.0.1\nenableControllerInNamesrv=true\ncontrollerDLegerPeers=n0-127.0.0.1:9877",
            "set gossip.portOffset on every node"
        ),
    ]) func aMistakeIsExplained(properties: String, message: String) throws {
        let checked = try check(properties, Self.key)
        #expect(checked.status == .exit(2) && checked.errors.contains(message), "\(checked)")
    }

    @Test(arguments: [
        (
            "-Dcom.sun.management.jmxremote.ssl=false -Djavax.net.ssl.trustStore=/a -Dio.netty.handler.ssl.noOpenSsl=true",
            true
        ),
        ("-Djdk.tls.client.protocols=TLSv1.2 -Dssl.KeyManagerFactory.algorithm=PKIX -Dhttps.protocols=TLSv1.2", true),
        ("-Dtls.server.mod=enforcing", false), ("-Dssl.server.mode=enforcing", false),
    ]) func onlyRocketMQsTLSOptionsCanAbortStartup(options: String, starts: Bool) throws {
        let checked = try check("", ["JAVA_OPT": options])
        #expect(checked.status == .exit(starts ? 0 : 2), "\(checked)")
    }

    @Test(arguments: [("33554432", "32MiB", false), ("2147483647", "64MiB", true), ("32m", "16MiB", true)])
    func javasFrameLimitCounts(value: String, limit: String, isNoticed: Bool) throws {
        let checked = try check("", ["JAVA_OPT_EXT": "-Dcom.rocketmq.remoting.frameMaxLength=\(value)"])
        #expect(checked.setting("limits.frameBytes")?.last == limit, "\(checked)")
        #expect(checked.lines.contains { $0.hasPrefix("JAVA_OPT_EXT") } == isNoticed)
    }

    @Test func aPlainNodeLogsHowToTurnGossipAndHTTPOn() throws {
        let node = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["serve", "--listen", "127.0.0.1:0"])
        try node.line { $0.contains("boot success") ? () : nil }
        #expect(try node.terminate() == .exit(0))
        #expect(node.errorText.ranges(of: "To turn it on, set HEARSAY_NODES_HTTP=127.0.0.1:9878").count == 1)
        #expect(
            node.errorText.ranges(of: "gossip is off. To turn it on, set HEARSAY_PEERS").count == 1, "\(node.errorText)"
        )
    }

    private static let dLedger = "controllerDLegerPeers=n0-10.0.0.1:9878;n1-10.0.0.2:9879\ncontrollerDLegerSelfId=n0"
    private static let jRaft =
        "controllerType=jRaft\njRaftServerId=10.0.0.1:9880:0:100\njRaftControllerRPCAddr=10.0.0.1:9770,10.0.0.2:9771"

    @Test(
        arguments: [
            (dLedger, "hearsay.nodes.http=127.0.0.1:9878", "9878, which is also the HTTP port"),
            (dLedger, "listenPort=9878", "9878, which is also the node's port"),
            (dLedger, "hearsay.views=[{name: out, port: 9878, default: 'x:{port}'}]", "the port of view 'out'"),
            (jRaft, "hearsay.nodes.http=127.0.0.1:9880", "9880, which is also the HTTP port"),
            (jRaft, "hearsay.nodes.http=127.0.0.1:9770", "9770, which is also the HTTP port"),
            // These are the ports of another host.
            (dLedger, "hearsay.nodes.http=127.0.0.1:9879", nil), (jRaft, "hearsay.nodes.http=127.0.0.1:9771", nil),
        ] as [(String, String, String?)])
    func aNodeTakesNoPortOfItsController(controller: String, own: String, message: String?) throws {
        let checked = try check("enableControllerInNamesrv=true\n\(controller)\n\(own)")
        #expect((checked.status == .exit(0)) == (message == nil), "\(checked)")
        guard let message else { return }
        let served = try Command(["serve", "-c", "n.properties"], in: directory)
        for command in [checked, served] {
            #expect(command.status == .exit(2) && command.errors.contains(message), "\(command)")
        }
    }

    @Test func noFlagTakesTheControllersPortEither() throws {
        try directory.write("enableControllerInNamesrv=true\n\(Self.dLedger)", to: "n.properties")
        for flag in ["--http", "--listen"] {
            let served = try Command(["serve", "-c", "n.properties", flag, "127.0.0.1:9878"], in: directory)
            #expect(served.status == .exit(2) && served.errors.contains("controller uses port 9878"), "\(served)")
        }
    }

    @Test func theSuggestedHTTPPortIsNotTheControllers() throws {
        try directory.write(
            "enableControllerInNamesrv=true\ncontrollerDLegerPeers=n0-127.0.0.1:9878", to: "n.properties")
        let node = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: ["serve", "--listen", "127.0.0.1:0", "-c", directory.file("n.properties")])
        try node.line { $0.contains("boot success") ? () : nil }
        #expect(try node.terminate() == .exit(0))
        #expect(node.errorText.contains("HEARSAY_NODES_HTTP=127.0.0.1:9887"), "\(node.errorText)")
    }

    @Test func aGossipPortInUseNamesTheSetting() throws {
        let ports = try PortReservation.pair()
        let other = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["serve", "--listen", ports.gossip.address])
        try other.line { $0.contains("boot success") ? () : nil }
        let refused = try Command(["serve", "--listen", ports.listen.address, "--peers", ports.listen.address])
        #expect(refused.status == .exit(2) && refused.errors.contains("change gossip.portOffset"), "\(refused)")
        #expect(try other.terminate() == .exit(0))
    }

    /// A name is looked up on a thread. With a malloc arena of its own, that thread would reserve 64 MiB of addresses for good.
    @Test func aHostNameAmongThePeersReservesNoArena() throws {
        func reservedMiB(host: String) throws -> Int {
            let port = try PortReservation()
            let address = "\(host):\(port.port)"
            let node = try NodeProcess(
                ProductsDirectory.executable("hearsay"),
                arguments: ["serve", "--listen", address, "--peers", address, "--set", "gossip.mode=off"])
            try node.line { $0.contains("boot success") ? () : nil }
            let status = try #require(text(of: "/proc/\(node.pid)/status")).split(separator: "\n")
            #expect(try node.terminate() == .exit(0))
            return try #require(status.first { $0.hasPrefix("VmSize:") }.flatMap { Int($0.filter(\.isNumber)) }) >> 10
        }
        #expect(try reservedMiB(host: "localhost") < reservedMiB(host: "127.0.0.1") + 48)
    }

    /// The health check sends no request, so neither TLS nor access rules are in its way.
    @Test func healthIsWhetherTheEventLoopRuns() throws {
        let port = try PortReservation()
        let node = ClusterMember(
            name: "a", reservation: port,
            arguments: [
                "serve", "--listen", port.address, "--set", "tls.mode=enforcing", "--set", "access.lookup.networks=",
            ],
            greeting: "boot success")
        func health(_ timeout: String = "30s") throws -> Command {
            try Command(["health", "-n", port.address, "--timeout", timeout])
        }
        #expect(try health().status == .exit(1))
        try node.start()
        #expect(try health().status == .exit(0))
        try node.pause()
        #expect(try poll { try health("200ms").output.contains("no response within") })
        try node.resume()
        #expect(try health().status == .exit(0))
        #expect(node.logCount("event=connectionRefused") == 0, "\(node.log)")
    }

    @Test func aCommandOverTLSIsNotLoggedAsRefused() throws {
        let port = try PortReservation()
        let node = ClusterMember(
            name: "a", reservation: port,
            arguments: ["serve", "--listen", port.address, "--set", "tls.mode=enforcing"], greeting: "boot success")
        try node.start()
        for _ in 0..<2 {
            #expect(try Command(["status", "-n", port.address, "--tls", "--timeout", "30s"]).status == .exit(0))
        }
        #expect(node.logCount("event=connectionRefused") == 0, "\(node.log)")
    }

    /// Whether a test can have a network and a list of processes of its own.
    private static func canSeparate() -> Bool {
        let process = try? NodeProcess(
            "/bin/sh", arguments: ["-c", "PATH=$PATH:/usr/sbin unshare -rnpf --mount-proc ip link set lo up"])
        return (try? process?.waitForExit()) == .exit(0)
    }

    /// The dynamic loader stands in for an emulator: both put their name first in the node's command line.
    @Test(.enabled("no namespaces here", Self.canSeparate), arguments: ["", "/usr/bin/ld.so"])
    func toolsReachANodeAtItsHostsOwnAddress(loader: String) throws {
        let script = """
            ip link set lo up && ip address add 10.77.0.1/32 dev lo
            "$0" health 2>/dev/null || echo "none runs"
            \(loader) "$0" serve --listen 10.77.0.1:9886 --http 127.0.0.1:9000 >out 2>&1 &
            until grep -qs success out; do sleep 0.05; done
            "$0" health --timeout 30s && "$0" admin config set orderMessageEnable=true -n 10.77.0.1:9886 --timeout 30s
            """
        let process = try NodeProcess(
            "/bin/sh",
            arguments: [
                "-c", "PATH=$PATH:/usr/sbin exec unshare -rnpf --kill-child --mount-proc sh -c \"$0\" \"$1\"", script,
                ProductsDirectory.executable("hearsay"),
            ])
        #expect(try process.waitForExit(within: .seconds(90)) == .exit(0), "\(process.errorText)")
        #expect(process.outputLines == ["none runs", "10.77.0.1:9886: alive", "10.77.0.1:9886: done"])
    }
}
