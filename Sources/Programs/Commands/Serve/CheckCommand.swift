import AccessControl
import Arguments
import Basics
import ClusterConfiguration
import Glibc
import NameServerNode

/// `hearsay check cluster.yaml`: every mistake of a configuration file, each with its line.
struct CheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Look for mistakes in a cluster.yaml, or in a .properties file for serve -c; changes nothing.",
        discussion: """
            Of the nodes of this machine, or of those that --node names, it also looks at what keeps them from starting: key \
            files, certificates, passwords, accounts. It opens no port, so the nodes may be running. Then it says what is \
            valid and still worth knowing: who can do what without proof, what others can read. Exits with 0 when the file is \
            valid, with 2 when it is not.
            """)

    @Argument(help: "The file.", completion: .file)
    var file = "cluster.yaml"
    @Option(
        name: .customLong("node"),
        help: "A node to look at as serve would; may be repeated. Default: those whose addresses are of this machine.")
    var nodes: [String] = []

    func run() throws {
        if try isProperties() { return try checkProperties() }
        let configuration = try ClusterConfiguration.loadOrExit(path: file)
        try configuration.exitOnConflicts()
        let accountNotices: [String]
        do {
            accountNotices = try checkAccounts(configuration)
        } catch let errors as ConfigurationErrors {
            printError("\(errors)")
            throw ExitCode(2)
        }
        let checks = try chosenNodes(configuration).map { NodeCheck($0, of: configuration, file: file) }
        try report(checks.flatMap(\.faults))
        let nodes = counted(configuration.nodes.count, "node")
        let groups = counted(configuration.brokers.count, "broker group")
        printLine("\(file): ok (\(nodes), \(groups))")
        if configuration.gossip.insecure, configuration.nodes.contains(where: { $0.gossipMode != .off }) {
            printLine("\(file): gossip is in plain text, for gossip.insecure is true; keys would make it safe")
        }
        for line in openPages(configuration) { printLine("\(file): \(line)") }
        for notice in configuration.notices { printLine("\(notice)") }
        for line in accountNotices { printLine(line) }
        for line in unique(checks.flatMap(\.remarks)) { printLine(line) }
    }

    private func isProperties() throws -> Bool {
        if file.hasSuffix(".properties") { return true }
        // What cannot be read is told by whoever reads it next.
        return (try? readFile(file, limit: 1 << 20)).map(ConfigurationFile.isProperties) ?? false
    }

    private func chosenNodes(_ configuration: ClusterConfiguration) throws -> [NodeConfiguration] {
        if nodes.isEmpty { return configuration.nodes.filter { NodeCheck.isHere($0.listen) } }
        return try nodes.flatMap { namesListed(in: $0) }.map { name in
            guard let node = configuration.node(named: name) else {
                let names = configuration.nodes.map(\.name).joined(separator: ", ")
                throw failUsage("\(file) has no node '\(name)'; it has \(names)")
            }
            return node
        }
    }

    /// Prints faults and asks for exit status 2 when there are any.
    private func report(_ faults: [String]) throws {
        for fault in unique(faults) { printError(fault) }
        if !faults.isEmpty { throw ExitCode(2) }
    }

    /// What concerns several nodes is said once.
    private func unique(_ lines: [String]) -> [String] {
        var seen: Set<String> = []
        return lines.filter { seen.insert($0).inserted }
    }

    /// What `serve -c` would say.
    private func checkProperties() throws {
        do {
            guard nodes.isEmpty else { throw ConfigurationFailure("--node is for a cluster.yaml") }
            let settings = try NamesrvSettings(propertiesFile: file)
            let check = NodeCheck(settings, file: file)
            try report(check.faults)
            printLine("\(file): ok (listens at \(settings.options.listen))")
            for notice in settings.notices + check.remarks { printLine(notice) }
        } catch let status as ExitCode {
            throw status
        } catch {
            throw failUsage("\(error)")
        }
    }

    /// Also the file of accounts, if there is one: a node would not start with a wrong one.
    private func checkAccounts(_ configuration: ClusterConfiguration) throws -> [String] {
        guard let path = configuration.access.accountsFile else { return [] }
        // Another user's, as it should be: `NodeCheck` says so.
        if access(path, R_OK) != 0, errno == EACCES { return [] }
        let accounts = try AccountsFile.load(path: path)
        var notices: [String] = []
        var status = stat()
        if stat(path, &status) == 0, status.st_mode & 0o077 != 0 {
            let mode = String(status.st_mode & 0o777, radix: 8)
            notices.append("\(path): others can read the secrets in it (mode \(mode)); chmod 600 keeps them out")
        }
        let rules = configuration.access.rules
        if rules.sharesAdministration, !accounts.has(.administer) {
            notices.append("\(path): no account has the class administer, so nobody beyond this machine can administer")
        }
        for requestClass in RequestClass.allCases where rules[requestClass].needsAccount {
            if !accounts.has(requestClass) {
                notices.append(
                    "\(path): no account has the class \(requestClass), and access.\(requestClass).accounts wants one")
            }
        }
        return notices
    }

    /// Whoever reaches an HTTP port can read it.
    private func openPages(_ configuration: ClusterConfiguration) -> [String] {
        configuration.nodes.compactMap { node in
            guard let http = node.http, !http.isLoopback else { return nil }
            return "nodes.http of \(node.name), \(http), is beyond this machine: whoever reaches it can read the tables"
        }
    }

    private func counted(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }
}

extension ClusterConfiguration {
    /// Loads the file; prints its faults and asks for exit status 2 when it has any.
    static func loadOrExit(path: String) throws -> ClusterConfiguration {
        do {
            return try load(path: path)
        } catch {
            printError("\(error)")
            throw ExitCode(2)
        }
    }

    /// For who wants all nodes: prints why they cannot run together and asks for exit status 2.
    func exitOnConflicts() throws {
        for conflict in conflicts { printError("\(conflict)") }
        if !conflicts.isEmpty { throw ExitCode(2) }
    }
}
