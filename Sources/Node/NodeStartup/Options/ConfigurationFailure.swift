import ClusterConfiguration

/// Why a node's configuration cannot be used, besides the faults of a cluster.yaml.
package struct ConfigurationFailure: Error, CustomStringConvertible {
    /// One line.
    package var description: String

    package init(_ message: some CustomStringConvertible) { description = withPunctuationHint(message.description) }
}
