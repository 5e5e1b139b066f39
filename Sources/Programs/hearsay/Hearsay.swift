import Arguments
import Commands
import Glibc

/// The server and the operator's tools. It contains no simulator: `simulate` and `experiment` execute `hearsay-lab`.
@main
struct Hearsay: ParsableCommand {
    static let configuration = commandList(simulate: Simulate.self, experiment: Experiment.self)

    static func main() { main(wrongUsage: .wrongUsage) }
}

private struct Simulate: ExternalCommand {
    static let configuration = CommandConfiguration(abstract: LabAbstract.simulate)

    func run() throws { try executeLab() }
}

private struct Experiment: ExternalCommand {
    static let configuration = CommandConfiguration(abstract: LabAbstract.experiment)

    func run() throws { try executeLab() }
}

/// Replaces this process with the `hearsay-lab` in the same directory, which gets the same arguments.
///
/// The process keeps its pid, its standard streams and its parent, so signals and the exit status need no forwarding.
private func executeLab() throws -> Never {
    let own = ownExecutable()
    let lab = (own.lastIndex(of: "/").map { String(own[...$0]) } ?? "") + "hearsay-lab"
    let arguments = ([lab] + programWords.dropFirst()).map { strdup($0) } + [nil]
    // The path has no directory only where /proc is missing and a shell found `hearsay` on the PATH.
    execvp(lab, arguments)
    let reason = String(cString: strerror(errno))
    // Only a program in a build directory shows that its user has Swift.
    let advice =
        own.split(separator: "/").contains { $0.hasPrefix(".build") }
        ? "Run 'make build' in the repository's root."
        : "Copy it there from the package, or build an image with all programs in the repository's root: "
            + "docker build -f deploy/container/Containerfile --build-arg SWIFT=swift:6.3-bookworm -t hearsay ."
    throw failUsage(
        "'simulate' and 'experiment' need the program \(lab), which cannot be executed: \(reason). \(advice)")
}
