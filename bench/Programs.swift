import Arguments
import Glibc
import Load

/// Where the programs are, and on which cores they run.
struct Programs: ParsableArguments {
    @Option(help: "The hearsay program to start. Default: the one next to this program, or on PATH.", completion: .file)
    var hearsay: String?
    @Option(help: "The plain C server to start. Default: the one next to this program, or on PATH.", completion: .file)
    var limit: String?
    @Option(help: "CPU cores for the server and for the load, as in 0,1.") var pin: String?

    var node: Program { get throws(LoadError) { try program(hearsay, "hearsay").optimised() } }
    var limitServer: Program { get throws(LoadError) { try program(limit, "limit-server") } }

    var pinning: Pinning? {
        get throws(LoadError) {
            guard let pin else { return nil }
            guard let pinning = Pinning(pin) else {
                throw LoadError(.usage, "--pin \(pin): expected two cores, as in 0,1")
            }
            return pinning
        }
    }

    private func program(_ path: String?, _ name: String) throws(LoadError) -> Program {
        if let path { return try Program(path) }
        return try Program.sibling(name)
    }
}

/// Removes the variables that configure a node. With a host's `HEARSAY_PEERS`, a node that is started here could join the real cluster.
private func removeNodeSettings() {
    var names: [String] = []
    while let entry = environ[names.count] { names.append(String(String(cString: entry).prefix { $0 != "=" })) }
    for name in names where name.hasPrefix("HEARSAY_") || name.hasPrefix("JAVA_OPT") { unsetenv(name) }
}

/// Runs a measurement; what went wrong is one line and exit status 2, or 1 for a wrong response, or that of a signal.
func exiting(_ measure: () throws -> Void) throws {
    removeNodeSettings()
    do {
        try Progress.start()
        defer { Progress.stop() }
        try measure()
    } catch let error as LoadError {
        if Interruption.exitStatus == nil {
            writeLine(2, "hearsay-bench: \(error)")
            throw ExitCode(error.kind == .wrongAnswer ? 1 : 2)
        }
    }
    guard let status = Interruption.exitStatus else { return }
    writeLine(2, "hearsay-bench: interrupted")
    throw ExitCode(status)
}
