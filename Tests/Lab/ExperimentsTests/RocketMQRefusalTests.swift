import Foundation
import TestSupport
import Testing

@testable import Experiments

/// What `experiment run --rocketmq` refuses before it starts anything.
@Suite(.needs(.python)) struct RocketMQRefusalTests {
    private static let roomy = HostResources(
        workDirectory: "/srv/my results", availableMegabytes: 1_560, diskPercent: 90)

    private func scenario(_ changes: [String], arms: [Arm]? = nil) throws -> Scenario {
        try Scenario.load(path: SubstituteRocketMQ.scenario, with: changes.compactMap { Scenario.Setting($0) })
            .running(on: .init(rocketMQ: "5.5.1", java: "17"), arms: arms)
    }

    private func expect(_ found: [String], _ words: String?, sourceLocation: SourceLocation = #_sourceLocation) {
        #expect(
            words.map { found.count == 1 && found[0].contains($0) } ?? found.isEmpty, "\(found)",
            sourceLocation: sourceLocation)
    }

    @Test func scenarios() throws {
        let installation = try SubstituteRocketMQ().installation()
        let cases: [(change: String, arms: [Arm]?, words: String?)] = [
            ("timings.heartbeat=10s", nil, nil), ("brokers.2.heartbeat=60s", nil, nil),
            ("timings.heartbeat=9s", nil, "timings.heartbeat is 9s"),
            ("brokers.2.heartbeat=61s", nil, "the heartbeat of broker-b is 61s"),
            ("brokers.2.elections=controller", nil, "broker-b has elections"),
            ("clients.producers.proxy=true", nil, "proxy: true"),
            ("timings.expiry=35s", nil, "timings.expiry is 35s"), ("timings.expiry=35s", [.stock], "always waits 120s"),
            ("timings.expiry=35s", [.off, .protect], nil),
        ]
        for (change, arms, words) in cases {
            expect(installation.obstacles(to: try scenario([change], arms: arms), on: Self.roomy), words)
        }
    }

    @Test func faultsThatStopAClient() throws {
        let driver = LiveDriver(executable: "", workDirectory: "/", seed: 1, apacheCommand: nil, usesNamespaces: true)
        driver.rocketMQ = try SubstituteRocketMQ().installation()
        var scenario = try scenario([])
        for parties in [[Party.broker(0)], [.broker(0), .client(1)]] {
            for fault in [Fault.kill(parties, keepsState: true), .stop(parties), .powerLoss(parties), .pause(parties)] {
                scenario.faults[0].fault = fault
                let found = driver.obstacles(to: scenario).filter { $0.hasPrefix("fault 1") }
                expect(found, parties.count == 2 ? "a real client cannot be stopped" : nil)
            }
        }
    }

    /// Three brokers, two of Apache's NameServers and four clients need 1,560 MB.
    @Test func hosts() throws {
        let (installation, scenario) = (try SubstituteRocketMQ().installation(), try scenario([]))
        let cases: [(change: (inout HostResources) -> Void, words: String?)] = [
            ({ $0.availableMegabytes = 1_559 }, "about 1560 MB of memory, and 1559 MB"),
            ({ $0.diskPercent = 91 }, "91 % full"), ({ ($0.availableMegabytes, $0.diskPercent) = (nil, nil) }, nil),
            ({ $0.workDirectory = "/srv/12:30" }, "--output"), ({ $0.workDirectory = "/srv/实验" }, "--output"),
        ]
        for (change, words) in cases {
            var host = Self.roomy
            change(&host)
            expect(installation.obstacles(to: scenario, on: host), words)
        }
        let here = HostResources(workDirectory: "/tmp/no/such/directory")
        #expect(here.availableMegabytes ?? 0 > 0 && (1...100).contains(here.diskPercent ?? 0))
    }

    @Test func installations() throws {
        let (rocketMQ, jdk) = (try SubstituteRocketMQ(), SubstituteRocketMQ.jdk)
        let fromPath = rocketMQ.installation(["JAVA_HOME": "", "PATH": "/nothing:\(jdk)/bin"])
        #expect(fromPath.problems == [] && fromPath.versions == .init(rocketMQ: "5.5.1", java: "17.0.99"))
        expect(rocketMQ.installation([:]).problems, "no java in PATH")
        expect(
            rocketMQ.installation(["JAVA_HOME": "/nothing", "PATH": "\(jdk)/bin"]).problems, "/nothing/bin (JAVA_HOME)")
        let tools = TemporaryDirectory()
        try FileManager.default.createSymbolicLink(atPath: tools.file("java"), withDestinationPath: "/bin/false")
        expect(rocketMQ.installation(["PATH": tools.path]).problems, "no javac in PATH")
        expect(rocketMQ.installation(["PATH": "\(tools.path):\(jdk)/bin"]).problems, "prints no version")
        expect(try SubstituteRocketMQ(jars: ["netty.jar"]).installation().problems, "has no rocketmq-broker-*.jar")
        let mixed = try SubstituteRocketMQ(jars: ["rocketmq-broker-4.9.7.jar", "rocketmq-broker-5.3.3.jar"])
        expect(mixed.installation().problems, "several releases (4.9.7, 5.3.3)")
    }

    @Test(
        arguments: [
            ("java version \"1.8.0_151\"\nJava(TM) SE Runtime Environment", "1.8.0_151"),
            ("Picked up JAVA_TOOL_OPTIONS: -Dx=\"y\"\nopenjdk version \"25\" 2025-09-16\n", "25"), ("Error", nil),
        ] as [(String, String?)])
    func javaVersions(output: String, version: String?) {
        #expect(RocketMQInstallation.javaVersion(in: output) == version)
    }

    @Test(arguments: [
        (["--driver", "simulated"], ["leave out --driver simulated"]),
        (["--apache-command", "x"], ["leave out --apache-command"]),
        (["--set", "timeScale=10"], ["leave out --set timeScale=10"]),
        (["--set", "timings.heartbeat=5s"], ["no rocketmq-broker-*.jar", "no java in", "timings.heartbeat is 5s"]),
    ])
    func theCommandNamesEveryCauseAndWritesNothing(options: [String], causes: [String]) throws {
        let rocketMQ = try SubstituteRocketMQ(jars: [])
        let process = try rocketMQ.start(options, environment: ["JAVA_HOME": "/nothing"])
        #expect(try process.waitForExit(within: .seconds(120)) == .exit(2))
        for cause in causes { #expect(process.errorText.contains(cause), "\(process.errorText)") }
        #expect(!FileManager.default.fileExists(atPath: rocketMQ.directory.file("out")))
    }

    @Test func routeFiguresAreAbsentOnlyWithAutomaticDrain() throws {
        for figure in [Figure.routeLacking, .routeStale] {
            #expect(ArmFigures.compute([], of: try scenario([]), arm: .protect)[figure] == 0)
            #expect(ArmFigures.compute([], of: try scenario(["probes.drainAfter=8s"]), arm: .protect)[figure] == nil)
        }
    }

    @Test func apacheTakesThePlaceOfStock() throws {
        let scenario = try scenario([], arms: [.stock, .apache, .off])
        #expect(scenario.arms == [.apache, .off])
        #expect(
            scenario.checks.map(\.arms) == [
                [.apache, .off], [.protect], [.apache, .off, .observe, .protect, .replicate],
            ])
        #expect(
            scenario.checks[1].bound == .atMostOf(.apache, factor: 1) && scenario.checks[1].text.hasSuffix("of apache"))
        expect(scenario.unjudgeableChecks, "cannot pass: unanswered")
    }
}
