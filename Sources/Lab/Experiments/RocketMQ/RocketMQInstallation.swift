import Basics
import Glibc

/// The user's RocketMQ and JDK.
package struct RocketMQInstallation: Sendable {
    /// An absolute path. Its `lib` has the jars.
    package let directory: String
    /// Empty where `problems` has the reason.
    package private(set) var versions = Scenario.RealPrograms(rocketMQ: "", java: "")
    private(set) var java = ""
    private(set) var javac = ""
    /// What is missing, each with its fix.
    private(set) var problems: [String] = []

    /// Finds the jars and the JDK of `JAVA_HOME` or else of `PATH`, and runs `java -version`.
    package init(directory: String, environment: (String) -> String? = { getenv($0).map { String(cString: $0) } }) {
        self.directory = WorkDirectory.absolute("\(directory.hasSuffix("/") ? directory.dropLast() : directory[...])")
        findJars()
        findJDK(home: environment("JAVA_HOME") ?? "", path: environment("PATH") ?? "")
    }

    private mutating func findJars() {
        let (prefix, suffix) = ("rocketmq-broker-", ".jar")
        let found = WorkDirectory.names(in: "\(directory)/lib").filter { $0.hasPrefix(prefix) && $0.hasSuffix(suffix) }
            .map { String($0.dropFirst(prefix.count).dropLast(suffix.count)) }.sorted()
        if found.isEmpty {
            problems.append(
                "\(directory)/lib has no \(prefix)*\(suffix): unpack a binary release of RocketMQ "
                    + "(rocketmq-all-VERSION-bin-release.zip), and give --rocketmq the directory that contains lib")
        } else if found.count > 1 {
            problems.append(
                "\(directory)/lib has the jars of several releases (\(found.joined(separator: ", "))): keep only one")
        } else {
            versions.rocketMQ = found[0]
        }
        if directory.contains(":") {
            problems.append("Java cannot use \(directory), because a class path ends at a colon: rename the directory")
        }
    }

    private mutating func findJDK(home: String, path: String) {
        let directories = home.isEmpty ? path.split(separator: ":").map(String.init) : ["\(home)/bin"]
        func find(_ name: String) -> String? {
            directories.map { WorkDirectory.absolute("\($0)/\(name)") }.first { access($0, X_OK) == 0 }
        }
        guard let java = find("java"), let javac = find("javac") else {
            let place = home.isEmpty ? "in PATH" : "in \(home)/bin (JAVA_HOME)"
            return problems.append(
                "there is no \(find("java") == nil ? "java" : "javac") \(place): install a JDK "
                    + "(apt-get install default-jdk-headless), or name one with sudo JAVA_HOME=DIR hearsay ...")
        }
        (self.java, self.javac) = (java, javac)
        var template = Array("/tmp/hearsay-java-XXXXXX".utf8CString)
        close(mkstemp(&template))
        let file = template.withUnsafeBufferPointer { String(cString: $0.baseAddress!) }
        defer { unlink(file) }
        let hasSucceeded = (try? WorkDirectory.run(java, ["-version"], output: file)) == true
        guard hasSucceeded, let version = Self.javaVersion(in: WorkDirectory.tail(of: file)) else {
            return problems.append(
                "\(java) -version prints no version (\(WorkDirectory.text(of: file))): set JAVA_HOME to a working JDK")
        }
        versions.java = version
    }

    /// `17.0.15` for `openjdk version "17.0.15" 2025-04-15`. Other lines can come first, such as `Picked up JAVA_TOOL_OPTIONS`.
    static func javaVersion(in output: String) -> String? {
        output.split(separator: " version \"").dropFirst().last.map { String($0.prefix { $0 != "\"" }) }
    }

    /// A sentence that says what will run, and for how long.
    package func forecast(of scenario: Scenario, runs: Int) -> String {
        // Measured with nine clients on two cores.
        let start = Duration.seconds(180)
        let minutes = Int((((scenario.duration + start) * scenario.arms.count * runs) / .seconds(60)).rounded(.up))
        let arms = scenario.arms.map(\.rawValue).joined(separator: ", ") + (runs > 1 ? ", \(runs) times each" : "")
        return "RocketMQ \(versions.rocketMQ) on Java \(versions.java) runs in real time. "
            + "This takes about \(minutes) minutes (\(arms))"
    }
}
