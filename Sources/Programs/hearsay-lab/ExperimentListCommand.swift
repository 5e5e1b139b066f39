import Arguments
import ClusterConfiguration
import Commands
import Experiments
import Glibc
import TerminalText

/// `hearsay experiment list`: the scenarios of a directory.
struct ExperimentListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List scenarios with their title and the duration of a live run.",
        discussion: """
            Lists the .yaml files in --directory. Exits with 0, or with 2 if the directory does not exist or a file in it is \
            invalid.
            """)

    @OptionGroup var directory: ScenarioDirectory
    @Flag(help: "Print JSON, one object per scenario.") var json = false

    private struct Entry: Encodable {
        var name: String
        var title: String
        var question: String
        var file: String
        var arms: [String]
        var liveSeconds: Double
    }

    func run() throws {
        guard let files = directory.listing() else {
            throw failUsage(
                "directory '\(directory.directory)' does not exist. The shipped scenarios are in bench/experiments of the repository; "
                    + "name it with --directory")
        }
        var table = TextTable([.left("NAME"), .right("LIVE RUN"), .left("TITLE")])
        var isFaulty = false
        for file in files {
            do throws(ConfigurationErrors) {
                let scenario = try Scenario.load(path: file)
                let seconds = scenario.duration.seconds / Double(scenario.timeScale) * Double(scenario.arms.count)
                if json {
                    printJSON(
                        Entry(
                            name: scenario.name, title: scenario.title, question: scenario.question, file: file,
                            arms: scenario.arms.map(\.rawValue), liveSeconds: seconds))
                } else {
                    table.add([scenario.name, "\(Int(seconds.rounded())) s", scenario.title])
                }
            } catch {
                lines(of: "\(error)").forEach(printError)
                isFaulty = true
            }
        }
        if !json { for line in table.lines { printLine(line) } }
        if isFaulty { throw ExitCode(2) }
    }
}

/// `hearsay experiment new`: a scenario to change.
struct ExperimentNewCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "new", abstract: "Write a scenario template that explains every key.",
        discussion: "Exits with 0, or with 2 if the file already exists or cannot be written.")

    @Argument(help: "Letters, digits and '-'; the file is NAME.yaml.") var name: String

    func run() throws {
        guard NameRule.word.allows(name) else {
            throw failUsage("'\(name)' is not a valid name; use \(NameRule.word.description)")
        }
        let file = "\(name).yaml"
        do throws(ExperimentError) {
            try writeFile(file, ScenarioTemplate.text(name: name), overwrites: false)
        } catch {
            throw failUsage(error)
        }
        printLine("Wrote \(file). Edit it, then run: \(ShellCommand("hearsay experiment run", [file]))")
    }
}

/// Writes a whole file, or leaves things as they were.
func writeFile(_ path: String, _ text: String, overwrites: Bool = true) throws(ExperimentError) {
    var status = stat()
    guard overwrites || lstat(path, &status) != 0 else { throw ExperimentError("\(path): already exists") }
    try OutputFiles.replace(path, with: Array(text.utf8))
}

/// Writes a result of text files; see `ResultWriter.publish`.
func publish(
    _ files: [(name: String, text: String)], in directory: String, superseding others: [String] = [], isQuiet: Bool
)
    throws(ExperimentError)
{
    let contents: [OutputFiles.File] = files.map { name, text in (name, { Array(text.utf8) }) }
    printEarlierResult(try OutputFiles.publish(contents, in: directory, superseding: others), isQuiet: isQuiet)
}

func printEarlierResult(_ directory: String?, isQuiet: Bool) {
    if let directory, !isQuiet { printError("the earlier result is now in \(directory)") }
}

/// `hearsay 0.1.0, commit e762a6d`.
let programDescription = "\(softwareVersion), commit \(programCommit)"

/// `Linux 6.1.0, 2 cores`.
func machineDescription() -> String {
    var system = utsname()
    guard uname(&system) == 0 else { return "unknown machine" }
    func text<Field>(_ field: Field) -> String {
        withUnsafeBytes(of: field) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
    }
    return "\(text(system.sysname)) \(text(system.release)), \(text(system.machine)), \(processorCount) cores"
}
