import AccessControl
import Basics
import ClusterConfiguration
import Glibc
import NameServerCore
import NameServerNode
import NodeStartup
import SecureTransport
import TerminalText

/// The text of a new cluster.yaml, from a list of nodes and the settings that `serve` would use.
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

    /// - Parameters:
    ///   - variables: those that `old` includes.
    ///   - isPackaged: whether the packages' units will run the nodes, which may write to /var/lib/hearsay only.
    init(_ peers: PeerList, from old: NamesrvSettings, _ variables: SettingOverrides, isPackaged: Bool) throws {
        var ports = PortPlan(peers, controller: old.file.map { ControllerFile($0).ports } ?? [])
        let source = try Self.effectiveSettings(old)
        try translate(source, old.overrides)
        ports.reserve(source.settings)
        let offset = ports.takeOffset(values["gossip.portOffset"].flatMap { Int($0) }, usual: 1)
        if offset != 1 { values["gossip.portOffset"] = "\(offset)" }
        needsKey =
            ["gossip.preSharedKeys", "gossip.certificate"].allSatisfy { values[$0] == nil }
            && !source.settings.cluster.gossip.insecure
        if needsKey { values["gossip.preSharedKeys"] = "[\(Self.keyFile)]" }
        let httpOffset = ports.takeOffset(ports.oldHTTPOffset, usual: 2)
        for node in peers.nodes {
            let neighbours = peers.nodes.map(\.address).filter {
                $0.host == node.address.host || $0.isLoopback && node.address.isLoopback
            }
            let sharesHost = neighbours.count > 1 || node.address.isLoopback
            let isOld = !sharesHost || neighbours.first { $0.port == old.options.listen.port } == node.address
            let directory = (isOld ? source.rocketMQ : nil).flatMap { store(of: $0, isPackaged: isPackaged) }
            text += "  - name: \(Self.yaml(node.name))\n    listen: \(Self.yaml(node.address.description))\n"
            // As RocketMQ does. The listed address may be a NAT's, or resolve to loopback on the host itself.
            let bindsAll = old.options.listen.isEveryAddress && !node.address.isLoopback
            if bindsAll { text += "    bind: 0.0.0.0\n" }
            var http = NodeConfiguration.defaultGossip(besides: node.address, offset: httpOffset)
            if !node.address.isLoopback { http.host = httpHost(source, own: http.host, bindsAll: bindsAll) }
            text += "    http: \(Self.yaml(http.description)) # console, /metrics and /readyz\n"
            text +=
                "    dataDirectory: \(Self.yaml(directory ?? "\(isPackaged ? "/var/lib/hearsay" : "data")/\(node.name)"))\n"
        }
        appendValues(hasProbes: source.settings.cluster.probes.enabled)
        if variables["gossip.preSharedKeys"]?.text == GossipConfiguration.keyVariable {
            notices.append("the key is not in these files: every node still needs HEARSAY_GOSSIP_KEY")
        }
        let names = variables.values.filter {
            $0.key != "nodes.gossip" && $0.value.text != GossipConfiguration.keyVariable
        }.map(\.value.source)
        if !names.isEmpty {
            notices.append("the file replaces these variables; unset them: \(names.sorted().joined(separator: ", "))")
        }
    }

    /// The old node as `serve` computes it, but alone and without gossip, because `init` may run on any host and make the key.
    private static func effectiveSettings(_ old: NamesrvSettings) throws -> NodeSource {
        var alone = old
        for key in ["peers", "nodes.name", "nodes.gossipMode", "gossip.mode", "gossip.discovery"] {
            _ = alone.overrides.take(key)
        }
        return try NodeSource(alone)
    }

    /// /metrics has no access rule, so HTTP stays on loopback if the old settings restrict who may read routes.
    private mutating func httpHost(_ old: NodeSource, own: String, bindsAll: Bool) -> String {
        if let given = old.settings.node.http { return given.isLoopback || given.isEveryAddress ? given.host : own }
        let lookup = old.settings.cluster.access.rules.lookup
        let needsCertificates = old.rocketMQ?.options.tls?.clientCertificates == .require
        let wasLocal = old.rocketMQ?.options.listen.isLoopback == true
        if wasLocal { note("the old node listens only on loopback, but the new ones listen at their listed addresses") }
        guard wasLocal || needsCertificates || lookup.needsAccount || !lookup.networks.isEverywhere else {
            return bindsAll ? "0.0.0.0" : own
        }
        note("nodes.http is on loopback, because the old settings restrict clients and /metrics has no access rule")
        return "127.0.0.1"
    }

    private mutating func note(_ notice: String) {
        if !notices.contains(notice) { notices.append(notice) }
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

    private mutating func translate(_ effective: NodeSource, _ overrides: SettingOverrides) throws {
        guard let old = effective.rocketMQ else { return }
        for (key, value, source) in old.translated where source != nil && value != "null" && !key.hasPrefix("nodes.") {
            let isPath = ["tls.certificate", "tls.privateKey", "tls.authority"].contains(key)
            let isList = ["tls.protocols", "tls.ciphers"].contains(key)
            values[key] = isList ? value : Self.yaml(isPath ? absolutePath(value) : value)
        }
        // RocketMQ's `require` admits anybody unless TLS is enforced and certificates are verified.
        if values["tls.clientCertificates"] == "require",
            values["tls.mode"] != "enforcing" || values["tls.authority"] == nil
        {
            values["tls.clientCertificates"] = "optional"
            note(
                "tls.clientCertificates is optional, because the old settings serve clients without a verified "
                    + "certificate. To refuse those, set it to require, with tls.authority and tls.mode: enforcing")
        }
        if values["tls.clientCertificates"] ?? "none" == "none" { values["tls.authority"] = nil }
        password = overrides["tls.passwordFile"] == nil ? old.options.tls?.files?.password : nil
        if password != nil { values["tls.passwordFile"] = Self.passwordFile }
        if effective.settings.sources["limits.frameBytes"] != nil {
            values["limits.frameBytes"] = "\(effective.settings.cluster.limits.frameBytes)"
        }
        for (key, entries) in overrides.entries where key != "peers" {
            values[key] =
                entries.isList
                ? "[\(entries.texts.map(Self.yaml).joined(separator: ", "))]"
                : entries.texts[0].isEmpty ? "null" : Self.yaml(entries.texts[0])
        }
        values["gossip.mode"] = values["nodes.gossipMode"] ?? values["gossip.mode"]
        notices += effective.notices + effective.precedence.warnings
        let lost =
            ["configStorePath", "configBlackList", "serverSocketBacklog", "writeBufferHighWaterMark"].filter {
                old.place(of: $0) != nil
            }
            + ["nodes.gossip"].filter { values[$0] != nil }
        if !lost.isEmpty { notices.append("not converted: \(lost.joined(separator: ", "))") }
    }

    /// The directory in which a node finds the old key-values.
    private mutating func store(of old: NamesrvSettings, isPackaged: Bool) -> String? {
        let path = old.options.properties.kvConfigPath
        let files = ["", ".journal"].filter { access(path + $0, F_OK) == 0 }
        guard !path.isEmpty, old.file != nil || old.hasOwnStore || !files.isEmpty else { return nil }
        if isPackaged, old.file == nil, !old.hasOwnStore {
            note("the service cannot read \(path): copy it into each node's dataDirectory to keep its key-values")
            return nil
        }
        let parts = absolutePath(path).split(separator: "/", omittingEmptySubsequences: false)
        let directory = parts.dropLast().joined(separator: "/")
        let isUsualName = parts.last == "kvConfig.json"
        let own = isUsualName ? directory : absolutePath(path) + ".d"
        let copies = (files.isEmpty ? [""] : files).map {
            "\n  \(ShellCommand("install -D -m 644", [absolutePath(path) + $0, own + "/kvConfig.json" + $0]))"
        }
        note(
            isUsualName
                ? "key-values stay in \(directory)/kvConfig.json on each host"
                : "on each host, after its old NameServer has stopped, copy its key-values:" + copies.joined())
        return own.isEmpty ? "/" : own
    }

    /// In the order of the table of settings.
    private mutating func appendValues(hasProbes: Bool) {
        var open: [Substring] = []
        for key in Setting.ofNode.map(\.key) where !key.hasPrefix("nodes.") {
            guard let given = values[key] else {
                if key == "probes.drainAfter", hasProbes { suggestFastFailover(inSection: open == ["probes"]) }
                continue
            }
            let path = key.split(separator: ".")
            let shared = zip(open, path.dropLast()).prefix { $0 == $1 }.count
            for depth in shared..<path.count {
                let value = depth == path.count - 1 ? " \(given)" : ""
                text += "\(String(repeating: "  ", count: depth))\(path[depth]):\(value)\n"
            }
            open = path.dropLast()
        }
    }

    /// The file stays valid when the setting's `# ` is removed, so a section `probes` must not appear twice.
    private mutating func suggestFastFailover(inSection: Bool) {
        text += """
            # Fast failover: producers leave a silent master sooner, but a short stall moves keys to other queues.
            # Read "Fast failover" in docs/gossip-modes.md first.
            \(inSection ? "  # drainAfter: 5s" : "# probes: {drainAfter: 5s}")

            """
    }

    /// A text as a YAML scalar.
    private static func yaml(_ text: String) -> String {
        let isPlain =
            text.utf8.allSatisfy { $0 < 0x80 } && text.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
        if isPlain, !text.isEmpty, !text.hasPrefix("-"), text.lowercased() != "null" { return text }
        return "'" + text.unicodeScalars.map { $0 == "'" ? "''" : String($0) }.joined() + "'"
    }
}
