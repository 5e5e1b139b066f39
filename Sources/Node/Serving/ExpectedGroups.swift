/// What a node knows about its broker groups before it starts.
package struct KnownGroups: Hashable, Sendable {
    /// The groups that had topics or were still expected.
    package var names: Set<String> = []
    /// Those of them that had no master. They are not expected.
    package var withoutMaster: Set<String> = []
    /// How long earlier runs have waited for each group since it was last served.
    package var waited: [String: Duration] = [:]
    /// The RocketMQ cluster of each group. It is empty if all have the same one.
    package var clusters: [String: String] = [:]

    package init(names: Set<String> = []) { self.names = names }
}

/// The broker groups whose masters a starting node waits for. All times count from `ServingState.waitsSince`.
struct ExpectedGroups {
    /// The groups that are still expected.
    private(set) var missing: Set<String>
    /// Whether the node started with groups to expect, and so knows when it has all brokers.
    let hasList: Bool
    /// The uptime at which to call `removeOverdue`. It may be too early, but is never too late.
    private(set) var nextDue = Duration.zero

    private let known: KnownGroups
    private let limit: Duration
    /// The groups that other nodes have; nil until they have been asked.
    private var listed: Set<String>?
    /// The groups whose master has registered or unregistered in this run. A late answer does not make them expected.
    private var seen: Set<String> = []

    init(_ known: KnownGroups, limit: Duration) {
        (self.known, self.limit) = (known, limit)
        missing = known.names.subtracting(known.withoutMaster)
        hasList = !missing.isEmpty
    }

    /// The uptime at which the last expectation ends.
    var lastDue: Duration { missing.map(due).max() ?? .zero }

    private func due(_ name: String) -> Duration { limit - known.waited[name, default: .zero] }

    /// Expects the groups of other nodes too.
    mutating func add(listed names: Set<String>, uptime: Duration) {
        listed = names
        missing.formUnion(names.subtracting(seen).filter { due($0) > uptime })
        nextDue = missing.map(due).min() ?? .zero
    }

    /// Whether a master of this group shows that the stored list is outdated.
    func isUnexpected(_ name: String) -> Bool { !known.names.contains(name) }

    /// The group's master is served, or has unregistered.
    mutating func settle(_ name: String) {
        missing.remove(name)
        // This bounds the set, which otherwise would grow with every new name for as long as the node runs.
        if listed?.contains(name) ?? true { seen.insert(name) }
    }

    /// Stops expecting the groups that only the stored list has, and returns them.
    mutating func removeUnlisted() -> Set<String> { remove(missing.subtracting(listed ?? [])) }

    /// Stops expecting the groups whose wait has ended, and returns them.
    mutating func removeOverdue(uptime: Duration) -> Set<String> {
        defer { nextDue = missing.map(due).min() ?? .zero }
        return remove(missing.filter { due($0) <= uptime })
    }

    /// Stops expecting any group, and returns those that were missing.
    mutating func removeAll() -> Set<String> {
        listed = listed?.subtracting(missing) ?? []
        return remove(missing)
    }

    private mutating func remove(_ names: Set<String>) -> Set<String> {
        missing.subtract(names)
        return names
    }

    /// The times for `KnownGroups.waited`. A group whose wait has ended is kept while other nodes have it, because the next run
    /// would expect it again.
    func waited(uptime: Duration) -> [String: Duration] {
        let names = missing.union((listed ?? Set(known.waited.keys)).subtracting(seen))
        return Dictionary(
            uniqueKeysWithValues: names.map { ($0, min(limit, known.waited[$0, default: .zero] + uptime)) })
    }
}
