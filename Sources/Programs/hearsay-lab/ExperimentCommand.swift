import Arguments
import Commands
import Experiments
import Glibc

/// `hearsay experiment`: partition-tolerance experiments from files.
struct ExperimentCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "experiment",
        abstract: LabAbstract.experiment,
        discussion: """
            A scenario file describes a cluster, its faults and the checks that must pass; see docs/lab/experiments.md. Shipped \
            scenarios can be run by name, from the repository or from an installed package.

              hearsay experiment run consumer-group-cut
              hearsay experiment sweep partition-heals --vary nodes=3,9,25
              hearsay experiment survey
              hearsay experiment list
              hearsay experiment new mine && hearsay experiment run mine.yaml
              hearsay experiment compare results/before results/after
            """,
        subcommands: [
            ExperimentRunCommand.self, ExperimentSurveyCommand.self, ExperimentSweepCommand.self,
            ExperimentAgreeCommand.self,
            ExperimentDetectionCommand.self, ExperimentCompareCommand.self,
            ExperimentListCommand.self, ExperimentNewCommand.self,
        ])
}

extension DriverKind: ExpressibleByArgument {
    /// What each is.
    package static var allValueDescriptions: [String: String] {
        [
            "live": "real processes connected through fault-injecting proxies; needs no privileges",
            "netns": "real processes in network namespaces with packet filters; needs root",
            "simulated": "the same code in virtual time; fast and deterministic",
        ]
    }
}

extension Arm: ExpressibleByArgument {}

/// Where named scenarios are.
struct ScenarioDirectory: ParsableArguments {
    @Option(
        name: .customLong("directory"),
        help:
            "The directory of named scenarios. Default: bench/experiments, or else the scenarios installed with hearsay.",
        completion: .directory)
    var named: String?

    /// Where to look.
    var directory: String {
        let own = "bench/experiments"
        return named ?? (access(own, R_OK) == 0 ? own : installedPath("experiments") ?? own)
    }

    /// The file that a word means: a name of the directory, or a path, which has a `/` or ends in `.yaml` or `.yml`.
    func path(of word: String) -> String {
        let isPath = word.contains("/") || word.hasSuffix(".yaml") || word.hasSuffix(".yml")
        return isPath ? word : "\(directory)/\(word).yaml"
    }

    /// Paths of scenario files, sorted; nil when there is no such directory.
    func listing() -> [String]? {
        guard let folder = opendir(directory) else { return nil }
        defer { closedir(folder) }
        var names: [String] = []
        while let entry = readdir(folder) {
            let name = withUnsafeBytes(of: entry.pointee.d_name) { bytes in
                String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
            }
            if name.hasSuffix(".yaml"), !name.hasPrefix(".") { names.append(name) }
        }
        return names.sorted().map { "\(directory)/\($0)" }
    }
}
