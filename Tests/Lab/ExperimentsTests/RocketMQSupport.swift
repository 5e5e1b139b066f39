import Foundation
import TestSupport
import Testing

@testable import Experiments

/// A RocketMQ directory with an empty jar, and the substitute JDK of the directory RocketMQ beside the tests.
struct SubstituteRocketMQ {
    static let jdk = Repository.path("Tests/Lab/ExperimentsTests/RocketMQ")
    static let scenario = "\(jdk)/restart.yaml"

    let directory = TemporaryDirectory()
    var home: String { directory.file("rocket mq") }
    var results: String { directory.file("out/restart") }

    init(jars: [String] = ["rocketmq-broker-5.5.1.jar"]) throws {
        try FileManager.default.createDirectory(atPath: "\(home)/lib", withIntermediateDirectories: true)
        for jar in jars { try directory.write("", to: "rocket mq/lib/\(jar)") }
    }

    func installation(_ environment: [String: String] = ["JAVA_HOME": jdk]) -> RocketMQInstallation {
        RocketMQInstallation(directory: home) { environment[$0] }
    }

    /// Starts `hearsay experiment run` on restart.yaml.
    func start(_ options: [String] = [], environment: [String: String] = [:]) throws -> NodeProcess {
        let hearsay = ProductsDirectory.executable("hearsay")
        let usual = ["JAVA_HOME": Self.jdk, "SUBSTITUTE_HEARSAY": hearsay, "SUBSTITUTE_ROCKETMQ": home]
        return try NodeProcess(
            hearsay,
            arguments: ["experiment", "run", Self.scenario, "--rocketmq", home, "--output", directory.file("out")]
                + options, environment: usual.merging(environment) { $1 })
    }
}

extension Trait where Self == ConditionTrait {
    /// Skips the test where the command rightly refuses, because the disk is nearly full or the memory is short.
    static var needsRoomForRocketMQ: Self {
        let host = HostResources(workDirectory: ProcessInfo.processInfo.environment["TMPDIR"] ?? "/tmp")
        return .enabled(
            if: host.diskPercent ?? 0 < 90 && host.availableMegabytes ?? .max > 2_000,
            "the disk is 90 % full, or less than 2,000 MB of memory are available")
    }
}
