import AccessControl
import Arguments
import Basics
import ClusterConfiguration
import Doctor
import Glibc
import LocalSystem
import NameServerCore
import NameServerNode
import NodeStartup
import Platform
import TerminalText

/// `hearsay init`: the files of a new cluster.
struct InitCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init", abstract: "Write a cluster.yaml and a gossip key for a list of hosts.",
        discussion: """
            Every node gets an HTTP port for the console, metrics and /readyz. The settings that hearsay serve would take \
            from the file of -c and from HEARSAY_* variables are converted, and the kvConfig.json stays in use. An \
            existing gossip.key is kept.

              hearsay init host1 host2 host3
              hearsay init 'host1:9876;host2:9876;host3:9876' -c namesrv.properties
            """)

    @Argument(
        help: """
            The nodes: host or host:port, or a namesrvAddr list. Default: the variable HEARSAY_PEERS, hearsay.peers or \
            namesrvAddr of the properties file, or the variable NAMESRV_ADDR.
            """)
    var hosts: [String] = []
    @Option(
        name: [.customShort("c"), .customLong("configFile")], help: "A RocketMQ namesrv.properties.", completion: .file)
    var configFile: String?
    @Option(help: "The output directory.", completion: .directory) var directory = "."
    @Flag(help: "Replace an existing cluster.yaml.") var force = false

    private var prefix: String { directory == "." ? "" : directory.hasSuffix("/") ? directory : directory + "/" }

    private var writesToEtc: Bool { absolutePath(prefix) == "/etc/hearsay/" }
    /// Whether a package is installed here, or the files are meant for one.
    private var usesService: Bool { writesToEtc || access("/etc/hearsay", F_OK) == 0 }

    func run() throws {
        do {
            if hosts.contains(where: { $0.lowercased() == "help" }) {
                throw ConfigurationFailure("'help' is not taken for a host; run hearsay init --help")
            }
            let named = hosts.filter(Self.isFile)
            if let extra = named.dropFirst(configFile == nil ? 1 : 0).first
                ?? named.first(where: { PropertiesFile.isOne($0) == false })
            {
                throw ConfigurationFailure(
                    "\(quoted(extra)) names a file, but init reads only one namesrv.properties. If it is a host, add its port"
                )
            }
            var variables = SettingOverrides()
            try variables.add(environment: allVariables())
            let file = configFile ?? named.first
            let old = try NamesrvSettings(propertiesFile: file, variables)
            let peers = try peers(hosts.filter { !named.contains($0) }, old)
            let draft = try ClusterDraft(
                peers, from: old, variables, isPackaged: writesToEtc)
            let cluster = try draft.validated(as: prefix + "cluster.yaml")
            try write(draft)
            (draft.notices + (old.controller?.write(into: prefix) ?? [])).flatMap(lines).forEach(printLine)
            if cluster.nodes.contains(where: { !$0.listen.isLoopback && NodeCheck.isHere($0.listen) }) {
                cluster.access.rules.notice(forHostWith: interfaceAddresses()).map(lines)?.forEach(printLine)
            }
            if old.controller != nil, cluster.nodes.count > 1 {
                printLine(
                    "Do not copy controller.conf: each host needs its own controller id. On the other hosts, hearsay check FILE writes it from their old files."
                )
            }
            let files =
                ["cluster.yaml"] + (draft.needsKey ? [ClusterDraft.keyFile] : [])
                + (draft.password == nil ? [] : [ClusterDraft.passwordFile])
            printNextSteps(cluster, files: enumeration(files), replacing: file != nil)
        } catch let status as ExitCode {
            throw status
        } catch {
            throw failUsage(error: error)
        }
    }

    /// Whether an argument is a path, an existing file, or the name of a configuration file.
    private static func isFile(_ word: String) -> Bool {
        var status = stat()
        return word.contains("/") && !word.contains("://")
            || stat(word, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
            || [".properties", ".conf", ".cfg", ".yaml", ".yml", ".json", ".txt"].contains(
                where: word.lowercased().hasSuffix)
    }

    private func peers(_ hosts: [String], _ old: NamesrvSettings) throws -> PeerList {
        let port = old.options.listen.port
        let lists: [(String, String?)] = [
            ("the list of hosts", hosts.joined(separator: ";")),
            (old.overrides["peers"]?.source ?? "", old.overrides["peers"]?.text),
            ("namesrvAddr", old.file?["namesrvAddr"]?.value),
            ("NAMESRV_ADDR", environment("NAMESRV_ADDR")),
        ]
        for case (let source, let list?) in lists where !list.trimmed.isEmpty {
            let entries = namesListed(in: unquoted(list)).map { Address($0, defaultPort: port)?.description ?? $0 }
            return try PeerList(entries, source: source)
        }
        throw ConfigurationFailure("name the hosts of all nodes, as in: hearsay init host1 host2 host3")
    }

    private func write(_ draft: ClusterDraft) throws {
        let (file, key) = (prefix + "cluster.yaml", prefix + ClusterDraft.keyFile)
        guard force || access(file, F_OK) != 0 else {
            throw ConfigurationFailure("\(file) exists; --force replaces it")
        }
        try makeDirectories(directory)
        if draft.needsKey {
            let isKept = access(key, F_OK) == 0
            var random = SystemRandomNumberGenerator()
            let digits = (0..<64).map { _ in Array("0123456789abcdef".utf8)[Int.random(in: 0..<16, using: &random)] }
            if !isKept { try writeNewFile(key, digits + [0x0A], mode: 0o600) }
            printLine("\(isKept ? "kept" : "wrote") \(key)")
        }
        if let password = draft.password {
            try replace(prefix + ClusterDraft.passwordFile, password + "\n", mode: 0o600)
        }
        try replace(file, draft.text, mode: 0o644)
    }

    private func replace(_ path: String, _ text: String, mode: mode_t) throws {
        let temporary = "\(path).\(getpid()).tmp"
        try writeNewFile(temporary, Array(text.utf8), mode: mode)
        guard rename(temporary, path) == 0 else {
            defer { unlink(temporary) }
            throw ConfigurationFailure("write \(path): \(String(cString: strerror(errno)))")
        }
        printLine("wrote \(path)")
    }

    private func printNextSteps(_ cluster: ClusterConfiguration, files: String, replacing: Bool) {
        let config = ["--config", prefix + "cluster.yaml"]
        printLine("")
        func list(_ ports: [UInt16]) -> String { Set(ports).sorted().map(String.init).joined(separator: ", ") }
        let ports = list(cluster.nodes.flatMap { [$0.listen.port, $0.gossip.port] })
        if Set(cluster.nodes.map(\.listen.host)).count > 1 {
            printLine(
                "1. Copy \(files) to \(usesService ? "/etc/hearsay on " : "")every host, and let the hosts reach each other at the TCP ports \(ports)."
            )
            printLine(
                "2. \(replacing ? "One host at a time, stop Apache's NameServer and start" : "On each host, start") its node:"
            )
        } else {
            printLine(
                "1. Put \(files) \(usesService ? "into /etc/hearsay " : "")on \(cluster.nodes[0].listen.host), unless they are there."
            )
            printLine(
                "2. \(replacing ? "Stop Apache's NameServer, and start" : "Start") the node\(cluster.nodes.count > 1 ? "s" : ""):"
            )
        }
        for node in cluster.nodes where usesService {
            printLine("     \(ShellCommand("systemctl enable --now", ["hearsay@" + node.name]))")
        }
        let isOutside = cluster.nodes.contains { node in
            !["/var/lib/hearsay", absolutePath(prefix + "data"), prefix + "data"].contains(
                where: node.dataDirectory.hasPrefix)
        }
        if usesService, isOutside {
            printLine(
                "   The service writes only in /var/lib/hearsay. First move the key-values there, and change dataDirectory."
            )
        }
        if usesService { printLine("   Without systemd:") }
        for node in cluster.nodes {
            printLine("     \(ShellCommand("hearsay serve", options: config + ["--node", node.name]))")
        }
        printLine("3. Give every broker and client \(cluster.nodes.count > 1 ? "all nodes" : "its address"):")
        printLine("     namesrvAddr=\(cluster.nodes.map(\.listen.description).joined(separator: ";"))")
        printLine(
            "   They must reach port \(list(cluster.nodes.map(\.listen.port))), and each node must reach the brokers' listen ports (usually 10911)."
        )
        if let list = ClientList.forGo(cluster.nodes.map(\.listen)) {
            printLine("   The Go client starts only with http:// before each host name:")
            printLine("     \(list)")
            if cluster.nodes.count > 1 {
                printLine("   Do not give Java that list: it would read only the last entry.")
            }
        }
        printLine("4. Check the cluster:")
        printLine("     \(ShellCommand("hearsay status", options: usesService ? [] : config))")
        if let node = cluster.nodes.first, let http = node.http {
            let address = Address(host: http.isEveryAddress ? node.listen.host : http.host, port: http.port)
            printLine(
                "   \(cluster.nodes.count > 1 ? "Each" : "The") node has a console, /metrics and /readyz, as at http://\(address)/"
            )
        }
    }
}
