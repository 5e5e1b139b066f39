// What is different between two readings of a file, and what a node that runs can do about it.

/// One key whose value is another one now.
package struct ConfigurationChange: Hashable, Sendable {
    /// What a changed value takes to count.
    package enum Effect: Hashable, Sendable, CaseIterable {
        /// Nothing: a running node takes it over.
        case atOnce
        /// The node must be started again.
        case afterRestart
        /// It concerns other programs: brokers, screens.
        case elsewhere
    }

    /// `section.key`.
    package var key: String
    /// As text, for people.
    package var old: String
    /// As text, for people.
    package var new: String
    /// What it takes.
    package var effect: Effect

    /// Every key whose value differs for one node, in the order of documentation. Both have the node.
    package static func between(
        _ old: ClusterConfiguration, _ new: ClusterConfiguration, node name: String
    ) -> [ConfigurationChange] {
        guard let oldNode = old.node(named: name), let newNode = new.node(named: name) else {
            preconditionFailure("both must have the node \(name)")
        }
        return between(old, oldNode, new, newNode)
    }

    /// The same for two readings of one node's settings.
    package static func between(_ old: NodeSettings, _ new: NodeSettings) -> [ConfigurationChange] {
        between(old.cluster, old.node, new.cluster, new.node)
    }

    private static func between(
        _ old: ClusterConfiguration, _ oldNode: NodeConfiguration, _ new: ClusterConfiguration,
        _ newNode: NodeConfiguration
    ) -> [ConfigurationChange] {
        Setting.all.compactMap { setting in
            let (before, after) = (setting.value(old, oldNode), setting.value(new, newNode))
            if before == after { return nil }
            return ConfigurationChange(key: setting.key, old: before, new: after, effect: setting.effect)
        }
    }
}
