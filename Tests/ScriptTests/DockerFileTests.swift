import Foundation
import TestSupport
import Testing

/// What compose.yaml, the Containerfile and the release workflow must do, as far as that shows without a Docker engine.
@Suite struct DockerFileTests {
    private static let compose = "deploy/compose/compose.yaml", containerfile = "deploy/container/Containerfile"
    private static let workflow = ".github/workflows/release.yml"

    private func file(_ path: String) throws -> String { try #require(text(of: Repository.path(path))) }

    /// The lines below the first `key:` of a YAML file, without their indentation.
    private func block(_ key: String, of path: String = compose) throws -> [String] {
        func depth(_ line: Substring) -> Int { line.prefix { $0 == " " }.count }
        let lines = try file(path).split(separator: "\n").drop {
            let entry = $0.dropFirst(depth($0))
            return entry != key + ":" && !entry.hasPrefix(key + ": &")
        }
        let head = try #require(lines.first, "\(key)")
        return lines.dropFirst().prefix { depth($0) > depth(head) }.map { String($0.dropFirst(depth($0))) }
    }

    /// Otherwise `docker compose up --wait` can take the job's exit for a failure.
    @Test(arguments: ["gossip-key", "broker-volume", "topics"]) func aServiceWaitsForEachJob(job: String) throws {
        #expect(try file(Self.compose).contains(" \(job): {condition: service_completed_successfully"))
    }

    /// Docker Hub does not have the image. `up --build` does not pull for gossip-key, which builds it.
    @Test func noOtherServicePullsTheImage() throws {
        let following = try file(Self.compose).matches(of: /image: \$\{HEARSAY_IMAGE.*\n +(.*)/).map(\.1)
        #expect(following.count > 1 && following.filter { $0 != "pull_policy: never" } == ["build: &build"])
    }

    @Test func everyPortIsPublishedOnLoopback() throws {
        let ports = try file(Self.compose).matches(of: /ports: \[(.*)\]/).flatMap { $0.1.split(separator: ", ") }
        #expect(!ports.isEmpty && ports.allSatisfy { $0.hasPrefix("\"127.0.0.1:") })
    }

    @Test(arguments: [
        ("demo", "profiles: [demo]"), ("demo", "build: *build"), ("demo", "tmpfs: [/tmp]"),
        ("demo", "command: demo --page 0.0.0.0:9870"), ("demo", #"ports: ["127.0.0.1:9870:9870"]"#),
        ("proxy", #"ports: ["127.0.0.1:8081:8081"]"#),
        ("proxy", #"test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/8081"]"#),
    ])
    func theServicesAreAsDocumented(service: String, line: String) throws {
        #expect(try block(service).contains(line))
    }

    /// As in RocketMQ's image, the broker is the child of a shell that does not pass signals on.
    @Test func theBrokerGetsTheSignalAndIsWaitedFor() throws {
        let command = try #require(try block("broker").joined(separator: "\n").firstMatch(of: /\[sh, -c, "(.*)"\]/)).1
        let checkout = try Checkout([
            "command": String(command), "mqbroker": "sh java; exit",
            "java": "trap 'sleep 0.2; echo closed; exit' TERM; : >started; while :; do sleep 0.1; done 2>/dev/null",
        ])
        let outcome = try checkout.run(
            "setsid sh command >log & until [ -e started ]; do sleep 0.1; done; kill $!; wait $! && cat log")
        #expect(outcome.ending == .exit(0) && outcome.text.hasSuffix("closed"), "\(outcome)")
    }

    /// The classic builder runs every stage before its target, and compose.yaml builds only hearsay.
    @Test func noStageBeforeTheImageNeedsAllPrograms() throws {
        #expect(try block("gossip-key").contains("target: image"))
        let parts = try file(Self.containerfile).components(separatedBy: " AS image\n")
        #expect(!parts[0].contains("bin/hearsay-lab ") && !parts[0].contains("/packages"))
        #expect(parts.count == 2 && parts[1].hasSuffix("\nFROM image\n"))
    }

    @Test func aProgramThatTheImageLacksNamesTheDocumentedBuild() throws {
        let step = try #require(try file(Self.containerfile).firstMatch(of: /(?s)\nRUN (for name in .*? done)\n/)).1
        let checkout = try Checkout(["step": String(step), "hearsay-lab": "the program"])
        let outcome = try checkout.run("sh step && ./hearsay-bench")
        let advice = try #require(outcome.text.firstMatch(of: /docker build .*/), "\(outcome)").0
        #expect(outcome.ending == .exit(2) && !outcome.text.contains("make"))
        #expect(try file("docs/deploying.md").contains("`\(advice)`"))
        #expect(text(of: checkout.directory.file("hearsay-lab")) == "the program")
    }

    @Test func thePackagedComposeFileAsksForAnImage() throws {
        let outcome = try Checkout([:]).run(
            "cd '\(Repository.root)' && sed -Ef deploy/package/compose.sed \(Self.compose)")
        #expect(outcome.ending == .exit(0) && outcome.text.contains("image: ${HEARSAY_IMAGE:?"))
        for word in ["build:", "--build", "builds", "context:", "SWIFT", "deploy/co", "pull_policy", "IMAGE:-"] {
            #expect(!outcome.text.contains(word), "\(word)")
        }
        #expect(outcome.text.ranges(of: "command:").count == (try file(Self.compose).ranges(of: "command:").count))
    }

    @Test func oneArchitectureDoesNotCancelTheOther() throws {
        for job in ["packages", "start-image"] {
            #expect(try block(job, of: Self.workflow).contains("fail-fast: false"))
        }
        #expect(try block("publish", of: Self.workflow).contains("needs: [packages, start-image]"))
    }

    @Test(arguments: [("running healthy", 0), ("running unhealthy", 1), ("exited starting", 1)] as [(String, Int32)])
    func theReleaseWaitsUntilTheImageIsHealthy(state: String, status: Int32) throws {
        let step = try block("start-image", of: Self.workflow).drop { $0 != "run: |" }.dropFirst()
        let docker = """
            sleep() { echo \(state) >state; }
            docker() { case $1 in run) echo running starting >state ;; inspect) cat state ;; esac; }
            """
        let outcome = try Checkout(["step": ([docker] + step).joined(separator: "\n")]).run("bash -e step")
        #expect(outcome.ending == .exit(status) && outcome.text == state)
    }
}
