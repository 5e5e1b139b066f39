/// Where an operator sets what requests may change: so that nobody relies on a change that ends with the node, for it has nowhere
/// to store it (no `configStorePath`), or on one that does nothing.
package struct SettingsOrigin: Hashable, Sendable {
    /// The operator's file; nil for a node that was started without one.
    package var file: String?
    /// Under which key of that file a setting stands; those without a key cannot be set there.
    package var keys: [String: String]

    /// Puts the two together.
    package init(file: String?, keys: [String: String] = [:]) { (self.file, self.keys) = (file, keys) }

    /// `set nodes.listen in cluster.yaml`.
    func advice(for settings: [String]) -> String {
        guard let file else { return "start the node with -c and a file that has \(Self.list(settings))" }
        var known: [String] = []
        for key in settings.compactMap({ keys[$0] }) where !known.contains(key) { known.append(key) }
        return known.isEmpty ? "\(file) has no key for it" : "set \(Self.list(known)) in \(file)"
    }

    private static func list(_ names: [String]) -> String { names.joined(separator: ", ") }
}
