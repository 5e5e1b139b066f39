import Arguments
import Glibc
import NodeStartup
import TerminalText

/// `hearsay reload`: SIGHUP, and the node's verdict.
struct ReloadCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reload", abstract: "Reload the configuration of a node on this host, and print the result.",
        discussion: """
            Prints the changed keys and those that need a restart, or else the errors. Run it as root or as the node's \
            user; for a container, run it inside. It needs no account and no network port. If several nodes run on this \
            host, name one.

            Exits with 0 if the node has applied its configuration. Exits with 1 if it has refused it, which changes \
            nothing, or gives no verdict within 20 s. Exits with 2 for wrong usage.
            """)

    @Option(help: "The node's name.") var node: String?
    @Option(help: "The node's process id.") var pid: Int?

    private static let timeoutSeconds: Int32 = 20

    func run() throws {
        guard node == nil || pid == nil else { throw failUsage("--node and --pid cannot be used together") }
        let target = try chosen(from: ReloadTarget.all)
        guard kill(target.process, SIGHUP) == 0 else {
            throw fail(
                "cannot signal \(target.label): \(String(cString: strerror(errno))). Run this as root or as its user")
        }
        guard let verdict = target.verdict(withinSeconds: Self.timeoutSeconds) else {
            throw fail("\(target.label) gave no verdict, and may still apply its configuration; see its log")
        }
        guard verdict.isApplied else {
            for line in verdict.lines { printError(printable(line)) }
            throw fail("\(target.label) has refused its configuration; nothing has changed")
        }
        printLine(printable("\(target.label) has reloaded its configuration"))
        for line in verdict.lines { printLine(printable(line)) }
    }

    private func chosen(from all: [ReloadTarget]) throws -> ReloadTarget {
        let (name, running) = (node.map(ReloadTarget.shortened), all.map(\.label).joined(separator: ", "))
        let found = all.filter { name ?? $0.name == $0.name && pid ?? Int($0.process) == Int($0.process) }
        guard let first = found.first else {
            let wanted = node.map { " named \($0)" } ?? pid.map { " with the process id \($0)" } ?? ""
            let others = all.isEmpty ? "A node of 0.11.0 needs kill -HUP" : "These run: \(running)"
            throw fail("no node\(wanted) was found on this host. \(others)")
        }
        guard found.count == 1 else {
            throw failUsage(printable("several nodes run on this host; choose one with --node or --pid: \(running)"))
        }
        return first
    }

    private func fail(_ reason: String) -> ExitCode {
        printError(printable("hearsay: \(reason)"))
        return ExitCode(1)
    }
}

extension ReloadTarget {
    fileprivate var label: String { "\(name) (process \(process))" }
}
