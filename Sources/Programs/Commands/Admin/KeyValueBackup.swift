import Arguments
import Basics
import ClusterView
import LocalSystem
import NodeStartup
import Platform
import Remoting
import RemotingTransport
import TerminalText

// Backup and restore of the key-values. The file has the form of RocketMQ's kvConfig.json.

extension AdminCommand.KeyValues {
    struct Export: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Print the key-values of all namespaces, in the format of kvConfig.json.",
            discussion: """
                Queries every node and prints every key that any node has. If two values differ, the value of the node \
                listed first is printed. Exits with 1 if a node does not answer or the nodes differ.

                  hearsay admin kv export --config cluster.yaml >backup.json
                """)
        @Option(
            parsing: .list,
            help: "Only these namespaces. Needed for Apache's NameServers, which cannot list them.")
        var namespace: String?
        @OptionGroup var admin: AdminOptions

        private typealias Table = [String: [String: String]]

        func run() throws {
            let namespaces = namespace.map { namesListed(in: $0) }
            guard namespaces != [] else { throw failUsage("--namespace is empty") }
            let target = try admin.target()
            for name in namespaces ?? [] { try target.checkKnown(namespace: name) }
            let requests =
                namespaces?.map(RemotingCommand.init(listing:)) ?? [
                    RemotingCommand(request: RequestCode.getAllKVConfig)
                ]
            var (tables, problems): ([(node: String, table: Table)], [String]) = ([], [])
            for (node, answers) in zip(target.nodes, try target.answers(requests)) {
                do {
                    tables.append((node.name, try table(in: answers, of: namespaces)))
                } catch {
                    problems.append("\(node.name): not exported: \(error)")
                }
            }
            let all = tables.reduce(into: Table()) { $0.merge($1.table) { $0.merging($1) { first, _ in first } } }
            problems += tables.compactMap { difference(of: $0.table, from: all, at: $0.node) }
            if !tables.isEmpty {
                writeAll(
                    1, printableJSON(String(decoding: KVConfigFile(configTable: all).encoded(), as: UTF8.self)) + "\n")
            }
            for problem in problems { printError(printable(problem)) }
            try target.exit(
                with: Conclusion(.task, covered: tables.count, of: target.nodes.count, hasFault: !problems.isEmpty))
        }

        private func table(in answers: [ClusterTarget.Answer], of namespaces: [String]?) throws -> Table {
            var table = Table()
            for (index, answer) in try answers.map({ try $0.get() }).enumerated() {
                switch (answer.code, namespaces?[index]) {
                case (ResponseCode.success, nil): table = try KVConfigFile(decoding: answer.body).configTable
                case (ResponseCode.success, let namespace?): table[namespace] = try KVTable.decode(answer.body)?.table
                case (ResponseCode.queryNotFound, _?): break
                case (ResponseCode.requestCodeNotSupported, nil):
                    throw ConfigurationFailure("it cannot list its namespaces; name them with --namespace")
                default: throw ConfigurationFailure("code \(answer.code): \(answer.remark ?? "no reason given")")
                }
            }
            return table
        }

        private func difference(of table: Table, from all: Table, at node: String) -> String? {
            let keys = all.flatMap { namespace, values in
                values.filter { table[namespace]?[$0.key] != $0.value }.map { "\(namespace)/\($0.key)" }
            }.sorted()
            guard !keys.isEmpty else { return nil }
            let more = keys.count > 5 ? " and \(keys.count - 5) more" : ""
            return "\(node) is missing or has a different value for \(keys.prefix(5).joined(separator: ", "))\(more)"
        }
    }

    struct Import: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Set all key-values from an export or a kvConfig.json on every node.",
            discussion: """
                Keys that are not in the file are unchanged. It is safe to repeat an import. The drains in the file \
                are left out, because they may have ended since the export; the command names each one.
                """)
        @Argument(help: "The file; - for standard input.", completion: .file) var file: String
        @Flag(help: "Also import the drains in the file (the namespace HEARSAY_DRAIN).") var withDrains = false
        @Flag(help: "Leave out the drains. This is the default.") var skipDrains = false
        @Flag(help: "Also import an order of a topic that clients cannot parse.") var force = false
        @OptionGroup var change: ChangeOptions

        /// As large as a node reads its own.
        private static let byteLimit = 64 << 20

        func run() throws {
            guard !withDrains || !skipDrains else {
                throw failUsage("--with-drains and --skip-drains cannot be used together")
            }
            var table = try read()
            let notices = (table[DrainMark.namespace] ?? [:]).sorted { $0.key < $1.key }.map {
                notice(about: $0, DrainMark(value: $1))
            }
            if !withDrains { table[DrainMark.namespace] = nil }
            if change.admin.json { for notice in notices { printError(printable(notice)) } }
            try ChangeRun.perform(KeyValueUpdate(table: table, isForced: force, isImport: true, lines: notices), change)
        }

        private func notice(about broker: String, _ mark: DrainMark) -> String {
            guard withDrains else { return "the drain of \(broker) is not imported; --with-drains imports it" }
            return "this import drains \(broker)\(mark.isForced ? " with --force" : ""). "
                + "To undo it, run \(ShellCommand("hearsay undrain", [broker]))"
        }

        private func read() throws -> [String: [String: String]] {
            let bytes: [UInt8]
            do {
                bytes = Array(try readText(file == "-" ? "/dev/stdin" : file, limit: Self.byteLimit).utf8)
            } catch {
                throw failUsage(error)
            }
            do {
                return try KVConfigFile(decoding: bytes).configTable
            } catch {
                throw failUsage("\(file) is not in the format of kvConfig.json (\(error)). Nothing was imported")
            }
        }
    }
}
