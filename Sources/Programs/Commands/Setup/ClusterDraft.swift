import Basics
import ClusterConfiguration
import NameServerCore
import NameServerNode
import SecureTransport
import TerminalText

/// The text of a new cluster.yaml, from a list of nodes and perhaps from RocketMQ's settings.
struct ClusterDraft {
    static let keyFile = "gossip.key"
    static let passwordFile = "tls.password"

    private(set) var text = "# Use the same file on every host. docs/settings.md describes all settings.\nnodes:\n"
    /// Whether `keyFile` is named, because the old settings have no key.
    private(set) var needsKey = false
    /// The content of `passwordFile`, if that is named.
    private(set) var password: String?
    /// What the operator must know or do.
    private(set) var notices: [String] = []
    /// Values in YAML by their keys, outside of `nodes`.
    private var values = ["gossip.mode": "protect"]

    /// - Parameter isPackaged: whether the packages' units will run the nodes, which may write to /var/lib/hearsay only.
    init(_ peers: PeerList, from old: NamesrvSettings?, isPackaged: Bool) throws {
        if let old { try translate(old) }
        let taken = Set(peers.nodes.map(\.address.port)).union(old?.controller?.ports ?? [])
        func isFree(_ offset: Int) -> Bool {
            peers.nodes.allSatisfy {
                !taken.contains(NodeConfiguration.defaultGossip(besides: $0.address, offset: offset).port)
            }
        }
        let offset = ([1] + stride(from: 10, through: 30_000, by: 10)).first(where: isFree) ?? 1
        if offset != 1, values["gossip.portOffset"] == nil { values["gossip.portOffset"] = "\(offset)" }
        needsKey = ["gossip.preSharedKeys", "gossip.certificate", "gossip.insecure"].allSatisfy { values[$0] == nil }
        if needsKey { values["gossip.preSharedKeys"] = "[\(Self.keyFile)]" }
        for node in peers.nodes {
            let sharesHost = peers.nodes.count { $0.address.host == node.address.host } > 1 || node.address.isLoopback
            let isOld = !sharesHost || node.address.port == old?.options.listen.port
            let directory = (isOld ? old : nil).flatMap { store(of: $0) }
            text += "  - name: \(Self.yaml(node.name))\n    listen: \(Self.yaml(node.address.description))\n"
            // As RocketMQ does. The listed address may be a NAT's, or resolve to loopback on the host itself.
            if old?.options.listen.isEveryAddress ?? true, !node.address.isLoopback { text += "    bind: 0.0.0.0\n" }
            text +=
                "    dataDirectory: \(Self.yaml(directory ?? "\(isPackaged ? "/var/lib/hearsay" : "data")/\(node.name)"))\n"
        }
        appendValues()
    }

    /// The configuration that nodes will read.
    func validated(as path: String) throws -> ClusterConfiguration {
        do {
            return try ClusterConfiguration.parse(bytes: Array(text.utf8), fileName: path)
        } catch {
            let faults = error.errors.map(\.message).joined(separator: "; ")
            throw ConfigurationFailure(
                "these settings cannot be converted to a cluster.yaml, so nothing was written: \(faults)")
        }
    }

    private mutating func translate(_ old: NamesrvSettings) throws {
        for key in [TLSProperties.Key.protocols, .ciphers] where old.tls.text(key) != nil {
            throw ConfigurationFailure(
                "\(old.tls[key]?.place ?? ""): cluster.yaml has no key for \(key.rawValue). Keep the properties file, and add "
                    + "the lines hearsay.peers and hearsay.gossip.keyFile to it instead")
        }
        for (key, value, source) in old.translated where source != nil && value != "null" && !key.hasPrefix("nodes.") {
            let isPath = ["tls.certificate", "tls.privateKey", "tls.authority"].contains(key)
            values[key] = Self.yaml(isPath ? absolutePath(value) : value)
        }
        if values["tls.clientCertificates"] ?? "none" == "none" { values["tls.authority"] = nil }
        password = old.options.tls?.files?.password
        if password != nil { values["tls.passwordFile"] = Self.passwordFile }
        if let limit = JavaOptions.fromEnvironment.properties.last(where: { $0.key == JavaOptions.frameLimit }) {
            values["limits.frameBytes"] = Int(limit.value).map { "\(min($0, 64 << 20))" }
        }
        for (key, entries) in old.overrides.entries where key != "peers" {
            values[key] =
                entries.isList
                ? "[\(entries.texts.map(Self.yaml).joined(separator: ", "))]" : Self.yaml(entries.texts[0])
        }
        let lost =
            ["configStorePath", "configBlackList", "serverSocketBacklog", "writeBufferHighWaterMark"].filter {
                old.place(of: $0) != nil
            }
            + values.keys.sorted().filter { $0.hasPrefix("nodes.") }
        if !lost.isEmpty { notices.append("not converted: \(lost.joined(separator: ", "))") }
    }

    /// The directory in which a node finds the old key-values.
    private mutating func store(of old: NamesrvSettings) -> String? {
        let path = old.options.properties.kvConfigPath
        guard !path.isEmpty else { return nil }
        let parts = absolutePath(path).split(separator: "/", omittingEmptySubsequences: false)
        let directory = parts.dropLast().joined(separator: "/")
        let isUsualName = parts.last == "kvConfig.json"
        let own = isUsualName ? directory : absolutePath(path) + ".d"
        let notice =
            isUsualName
            ? "key-values stay in \(directory)/kvConfig.json on each host"
            : "on each host, after its old NameServer has stopped, copy its key-values:\n  install -D -m 644 "
                + "\(shellWord(absolutePath(path))) \(shellWord(own + "/kvConfig.json"))"
        if !notices.contains(notice) { notices.append(notice) }
        return own.isEmpty ? "/" : own
    }

    /// In the order of the table of settings.
    private mutating func appendValues() {
        var open: [Substring] = []
        let keys = Setting.ofNode.map(\.key).filter { values[$0] != nil && !$0.hasPrefix("nodes.") }
        for key in keys {
            let path = key.split(separator: ".")
            let shared = zip(open, path.dropLast()).prefix { $0 == $1 }.count
            for depth in shared..<path.count {
                let value = depth == path.count - 1 ? " \(values[key] ?? "")" : ""
                text += "\(String(repeating: "  ", count: depth))\(path[depth]):\(value)\n"
            }
            open = path.dropLast()
        }
    }

    /// A text as a YAML scalar.
    private static func yaml(_ text: String) -> String {
        let isPlain =
            text.utf8.allSatisfy { $0 < 0x80 } && text.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
        if isPlain, !text.isEmpty, !text.hasPrefix("-"), text.lowercased() != "null" { return text }
        return "'" + text.map { $0 == "'" ? "''" : String($0) }.joined() + "'"
    }
}
