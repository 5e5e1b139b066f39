// cluster.yaml as validated values. Bytes become a tree (YAMLParser), the tree is read by key and type (MappingReader,
// driven by ClusterReader), and all faults are reported together. docs/settings.md documents every key.

import Basics
@_exported import ClusterSettings

/// A whole cluster: its nodes, how they behave, and the brokers of the demonstration. Every value is within its range.
package struct ClusterConfiguration: Hashable, Sendable {
    /// The cluster's label, for people.
    package var name: String
    /// At least one; names and addresses are unique.
    package var nodes: [NodeConfiguration]
    /// How often and how long.
    package var timings: Timings
    /// What one node may use.
    package var limits: Limits
    /// Whether and how the nodes compare what they heard.
    package var gossip: GossipConfiguration
    /// Whether and where the nodes probe brokers.
    package var probes = ProbeConfiguration()
    /// TLS on the port of brokers and clients.
    package var tls = TLSConfiguration()
    /// Who may send what.
    package var access = AccessConfiguration()
    /// Further ports of every node, with other broker addresses in their answers.
    package var views: [ViewConfiguration] = []
    /// What the nodes' HTTP ports may be asked.
    package var http = HTTPConfiguration()
    /// RocketMQ's own properties for the nodes, in the file's order; only what the file sets.
    package var nameServerProperties: [NameServerProperty]
    /// What the processes log.
    package var log: LogConfiguration
    /// The stand-in broker groups that `hearsay run` starts; may be empty.
    package var brokers: [BrokerGroup]
    /// What is no fault and still worth knowing, with its line.
    package var notices: [ConfigurationError] = []
    /// What keeps nodes from running together though each could run alone, with its line: one folder for two nodes of a machine.
    package var conflicts: [ConfigurationError] = []

    /// The node of that name.
    package func node(named name: String) -> NodeConfiguration? { nodes.first { $0.name == name } }

    /// Whom the node of that name gossips with, in the file's order, besides what `gossip.discovery` finds; a node
    /// whose mode is `off` is nobody's peer.
    package func gossipPeers(of name: String) -> [NodeConfiguration] {
        guard let node = node(named: name), node.gossipMode != .off else { return [] }
        return nodes.filter { $0.name != name && $0.gossipMode != .off }
    }

    /// The broker group of that name.
    package func brokerGroup(named name: String) -> BrokerGroup? { brokers.first { $0.name == name } }

    /// Reads and validates a file of at most 1 MiB.
    ///
    /// Throws every fault found, each with its line; relative paths inside are taken from the file's folder.
    package static func load(path: String) throws(ConfigurationErrors) -> ClusterConfiguration {
        try parse(bytes: try ConfigurationFile.read(path), fileName: path)
    }

    /// Validates the text of a file; `fileName` is what messages call it and where relative paths start.
    package static func parse(bytes: [UInt8], fileName: String) throws(ConfigurationErrors) -> ClusterConfiguration {
        try parse(bytes: bytes, fileName: fileName) { _, _ in }
    }

    /// The same, after `edit` has changed the document.
    static func parse(
        bytes: [UInt8], fileName: String, edit: (inout YAMLNode?, FaultLog) -> Void
    ) throws(ConfigurationErrors) -> ClusterConfiguration {
        try ConfigurationFile.namingStrayCharacters(in: bytes, name: fileName) { () throws(ConfigurationErrors) in
            try read(bytes, fileName, edit)
        }
    }

    private static func read(
        _ bytes: [UInt8], _ fileName: String, _ edit: (inout YAMLNode?, FaultLog) -> Void
    ) throws(ConfigurationErrors) -> ClusterConfiguration {
        let log = FaultLog(file: fileName)
        if ConfigurationFile.isProperties(bytes) {
            log.report(
                nil, "this is a RocketMQ properties file (key=value), not a cluster.yaml: pass it to serve with -c")
            try log.check()
        }
        var document = try ConfigurationFile.document(in: bytes, name: fileName)
        document?.nestDottedKeys(deepSection: AccessConfiguration.Key.section, log)
        edit(&document, log)
        document?.removeRetiredSettings()
        let files = RelativePaths(folder: ConfigurationFile.folder(of: fileName), log: log)
        var reader = ClusterReader(log: log, files: files)
        let configuration = reader.read(document)
        try log.check()
        return configuration
    }
}
