import Arguments
import Load

/// Where the programs are, and on which cores they run.
struct Programs: ParsableArguments {
    @Option(help: "The hearsay program to start. Default: the one next to this program.", completion: .file)
    var hearsay: String?
    @Option(help: "The plain C server to start. Default: the one next to this program.", completion: .file)
    var limit: String?
    @Option(help: "CPU cores for the server and for the load, as in 0,1.") var pin: String?

    var node: Program { get throws(LoadError) { try program(hearsay, "hearsay") } }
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

    /// Opens a server that is given as host:port, as host:port,pid, or as the path of a hearsay program to start.
    func open(_ text: String) throws(LoadError) -> ServerUnderTest {
        let pinning = try pinning
        if text.contains("/") { return try .node(Program(text), pinning: pinning) }
        let parts = text.split(separator: ",")
        guard let address = parts.first, parts.count <= 2, parts.count == 1 || Int32(parts[1]) != nil else {
            throw LoadError(.usage, "'\(text)': expected host:port, host:port,pid or the path of a program")
        }
        return try .running(
            at: String(address), process: parts.count == 2 ? Int32(parts[1]) : nil, pinning: pinning)
    }

    private func program(_ path: String?, _ name: String) throws(LoadError) -> Program {
        if let path { return try Program(path) }
        return try Program.sibling(name)
    }
}

/// Runs a measurement; what went wrong is one line and exit status 2.
func exiting(_ measure: () throws -> Void) throws {
    do {
        try measure()
    } catch let error as LoadError {
        writeLine(2, "hearsay-bench: \(error)")
        throw ExitCode(2)
    }
}
