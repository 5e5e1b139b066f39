import AccessControl
import Arguments
import Basics
import ClusterConfiguration
import Glibc
import NameServerNode
import NodeStartup
import TerminalText

/// `hearsay check cluster.yaml`: every mistake of a configuration file, each with its line.
struct CheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Validate a cluster.yaml or a .properties file, and print all settings.",
        discussion: """
            For the nodes on this host, or those given with --node, it also checks what could prevent startup: key \
            files, certificates, passwords and accounts. It opens no port, so the nodes may be running. It then prints \
            every setting of the first of these nodes with its value and source, including HEARSAY_* variables and \
            flags, and marks everything that you wrote as applied, overridden, without effect or unknown. \
            It warns about access without authentication and about secrets that other users can read.

            It changes nothing, with one exception: for enableControllerInNamesrv=true it copies the file to controller.conf, \
            without configStorePath, if there is none next to it. Exits with 0 if the file is valid, 2 if it is not.
            """)

    @Argument(
        help:
            "The file. Default: cluster.yaml in the current directory, then in /etc/hearsay, or none if variables or flags describe the node.",
        completion: .file)
    var file: String?
    @Option(
        name: .customLong("node"),
        help: "A node to check; may be repeated. Default: the nodes with an address of this host.")
    var nodes: [String] = []
    @OptionGroup var settings: SettingOptions
    @Flag(help: ArgumentHelp("Print the descriptions of all settings, for scripts/reference.", visibility: .hidden))
    var dumpSettings = false

    func run() throws {
        if dumpSettings { return try SettingReference.lines().forEach(printLine) }
        do {
            let overrides = try settings.overrides()
            let usual = access("cluster.yaml", F_OK) == 0 ? "cluster.yaml" : usualClusterFile() ?? "cluster.yaml"
            let hasOnlyOverrides = !overrides.values.isEmpty && access(usual, F_OK) != 0
            if file == nil, overrides["peers"] != nil || hasOnlyOverrides { return try checkProperties(nil, overrides) }
            let file = file ?? usual
            var status = stat()
            // The file is read several times, and a pipe would be empty from the second time on.
            if stat(file, &status) == 0, status.st_mode & S_IFMT == S_IFIFO {
                throw ConfigurationFailure("\(file) is a pipe; save its content in a file, and check that")
            }
            try PropertiesFile.isOne(file) == true ? checkProperties(file, overrides) : checkCluster(file, overrides)
        } catch let errors as ConfigurationErrors {
            lines(of: "\(errors)").forEach(printError)
            throw ExitCode(2)
        } catch let failure as ConfigurationFailure {
            throw failUsage(failure)
        }
    }

    private func checkCluster(_ file: String, _ overrides: SettingOverrides) throws {
        let configuration = try ClusterConfiguration.load(path: file, overrides: overrides)
        let accountNotices = try checkAccounts(configuration)
        let named = nodes.isEmpty ? overrides["nodes.name"].map { [$0.text] } : nodes.flatMap { namesListed(in: $0) }
        let sources = try (named ?? configuration.nodes.filter { NodeCheck.isHere($0.listen) }.map(\.name)).map {
            try NodeSource(clusterFile: file, node: $0, overrides)
        }
        let checks = sources.map { NodeCheck($0) }
        try report(checks.flatMap(\.faults))
        let shown = try sources.first ?? NodeSource(clusterFile: file, node: configuration.nodes[0].name, overrides)
        let nodes = counted(configuration.nodes.count, "node")
        let groups = counted(configuration.brokers.count, "broker group")
        printLine("\(file): ok (\(nodes), \(groups))")
        printValues(shown)
        printFindings(([shown] + sources).flatMap(findings) + accountNotices + checks.flatMap(\.remarks))
    }

    /// What `serve -c` would say.
    private func checkProperties(_ path: String?, _ given: SettingOverrides) throws {
        var overrides = given
        if let node = nodes.last { try overrides.add("node", node, source: "--node") }
        let source = try NodeSource(NamesrvSettings(propertiesFile: path, overrides))
        guard nodes.isEmpty || source.hasNodeList else {
            throw ConfigurationFailure("--node needs a cluster.yaml or a list of peers")
        }
        let (file, cluster) = (path ?? "settings", source.settings.cluster)
        let accountNotices = try checkAccounts(cluster)
        let check = NodeCheck(source)
        try report(check.faults)
        printLine("\(file): ok (listens at \(source.rocketMQ?.options.listen ?? source.settings.node.listen))")
        printValues(source)
        printFindings(findings(of: source) + accountNotices + check.remarks)
        let directory = file.lastIndex(of: "/").map { String(file[...$0]) } ?? ""
        for line in source.rocketMQ?.controller?.write(into: directory).flatMap(lines) ?? [] { printLine(line) }
    }

    /// Indented, so that findings stand out.
    private func printValues(_ source: NodeSource) {
        var table = TextTable([.left("SETTING"), .left("SOURCE"), .left("VALUE")])
        for (key, value, source) in source.values { table.add([key, printable(source), printable(value)]) }
        var account = TextTable([.left("WRITTEN AT"), .left("NAME"), .left("STATUS")])
        let entries = source.account().reported
        for (entry, omitted) in entries {
            if omitted > 0 { account.add([counted(omitted, "earlier line"), printable(entry.name), "not applied"]) }
            let place = entry.place == entry.name ? "environment" : entry.place
            account.add([place, entry.name, entry.status.text].map(printable))
        }
        for line in table.lines + (entries.isEmpty ? [] : [""] + account.lines) { printLine("  " + line) }
    }

    /// What `serve` would log, and what is open.
    private func findings(of source: NodeSource) -> [String] {
        source.notices + source.account().warnings
            + source.settings.exposures(listen: source.rocketMQ?.options.listen, file: source.file ?? "settings")
    }

    private func printFindings(_ findings: [String]) {
        for finding in unique(findings) { printLine(printable(finding)) }
    }

    /// Prints faults and asks for exit status 2 when there are any.
    private func report(_ faults: [String]) throws {
        for fault in unique(faults) { printError(withPunctuationHint(fault)) }
        if !faults.isEmpty { throw ExitCode(2) }
    }

    /// What concerns several nodes is said once.
    private func unique(_ lines: [String]) -> [String] {
        var seen: Set<String> = []
        return lines.filter { seen.insert($0).inserted }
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
            notices.append("\(path): other users can read the secrets in this file (mode \(mode)); run chmod 600 on it")
        }
        let rules = configuration.access.rules
        if rules.sharesAdministration, !accounts.has(.administer) {
            notices.append(
                "\(path): no account has the class administer, so administration is possible only from 127.0.0.1 and ::1"
            )
        }
        for requestClass in RequestClass.allCases where rules[requestClass].needsAccount {
            if !accounts.has(requestClass) {
                notices.append(
                    "\(path): no account has the class \(requestClass), but access.\(requestClass).accounts requires one"
                )
            }
        }
        return notices
    }

    private func counted(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }
}

extension ClusterConfiguration {
    /// Loads the file; prints its faults and asks for exit status 2 when it has any.
    ///
    /// - Parameter isOnlyAsked: whether the caller only wants the nodes' addresses. The gossip key may then be missing from the
    ///   file, because the nodes may get it from a variable.
    static func loadOrExit(path: String, isOnlyAsked: Bool = false) throws -> ClusterConfiguration {
        do throws(ConfigurationErrors) {
            if isOnlyAsked { return try loadForAsking(path: path) }
            return try load(path: path)
        } catch {
            lines(of: "\(error)").forEach(printError)
            throw ExitCode(2)
        }
    }

    /// Loads the file for a command that only asks the nodes, and so needs no gossip key.
    static func loadForAsking(path: String) throws(ConfigurationErrors) -> ClusterConfiguration {
        var keyed = SettingOverrides()
        try keyed.add("gossip.keyFile", GossipConfiguration.keyVariable, source: path)
        if let cluster = try? load(path: path, overrides: keyed) { return cluster }
        return try load(path: path)
    }

    /// For who wants all nodes: prints why they cannot run together and asks for exit status 2.
    func exitOnConflicts() throws {
        for conflict in conflicts { printError("\(conflict)") }
        if !conflicts.isEmpty { throw ExitCode(2) }
    }
}
