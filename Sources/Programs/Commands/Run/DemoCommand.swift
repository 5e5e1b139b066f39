import Arguments
import Demo
import Glibc
import LocalSystem
import NodeStartup

/// `hearsay demo`: `hearsay run` with a built-in cluster, clients and a story.
struct DemoCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo", abstract: "Show in 75 s what one failed link does to consumers, without and with gossip.",
        discussion: "Runs three nodes, and models of brokers and clients, on free loopback ports. It needs no file.")

    @Flag(help: "Exit after the story.") var once = false
    @Option(
        help: """
            Address of the console. Default: 127.0.0.1:9870, or the next free port. In a container, use \
            0.0.0.0:9870; anyone who can reach it can inject faults into the demo.
            """)
    var page: String?

    func run() throws {
        guard let cluster = DemoCluster() else { throw failUsage("there are no free ports on 127.0.0.1") }
        // The settings of a real node on this host must not reach the demo's nodes. An empty TMPDIR counts as none.
        for (name, value) in allVariables() where name.hasPrefix("HEARSAY_") || value.isEmpty { unsetenv(name) }
        var run = RunCommand()
        run.logs = "\(environment("TMPDIR") ?? "/tmp")/hearsay-demo-\(UInt32.random(in: .min ... .max))"
        (run.config, run.page, run.plain) = ("\(run.logs)/cluster.yaml", page, true)
        guard mkdir(run.logs, 0o700) == 0 else { throw failUsage("\(run.logs): \(String(cString: strerror(errno)))") }
        let result = Result {
            try writeNewFile(run.config, Array(cluster.text.utf8))
            try withExtendedLifetime(cluster) {
                try run.run(demo: DemoScreen(exitsAtEnd: once, doctorCommand: containerPrefix + cluster.doctorCommand))
            }
        }
        // Status 1 means that a process has died. Its log stays.
        if case .failure(let error) = result, error as? ExitCode == ExitCode(1) { throw error }
        removeTree(run.logs)
        try result.get()
    }

    /// What a command needs in front of it to reach the nodes, if the demo is the main process of a Docker container.
    /// By default, the host name of a container is its id.
    private var containerPrefix: String {
        getpid() == 1 && access("/.dockerenv", F_OK) == 0 ? "docker exec \(ownHostName()) " : ""
    }

    private func removeTree(_ path: String) {
        guard unlink(path) != 0, errno == EISDIR, let directory = opendir(path) else { return }
        while let entry = readdir(directory) {
            let name = String(
                cString: UnsafeRawPointer(entry.pointer(to: \.d_name)!).assumingMemoryBound(to: CChar.self))
            if name != ".", name != ".." { removeTree("\(path)/\(name)") }
        }
        closedir(directory)
        rmdir(path)
    }
}
