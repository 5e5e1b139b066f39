import ClusterConfiguration

/// Reads `machines` and `sites`, which give one name to everything that runs in a location, and `measure`.
struct LocationReading {
    let root: MappingReader<ScenarioKey>
    /// Needs only the nodes, brokers and clients.
    let scenario: Scenario

    /// Adds the names of the machines, then those of the sites, which may contain machines.
    func read(into words: inout PartyWords) {
        words.machines = read(.machines, into: &words)
        words.sites = read(.sites, into: &words)
    }

    /// The nodes and clients that `measure` names; nil without that key.
    func measured(_ words: PartyWords) -> [Party]? {
        guard let node = root.node(.measure),
            let parties = parties(node, "measure", words)?.filter({ $0.broker == nil })
        else { return nil }
        if parties.isEmpty { root.report(.measure, "must include a node or a client") }
        return parties
    }

    /// A process in no site keeps all its links, and so carries gossip and registrations across a partition of the sites.
    func warnings(_ faults: [PlannedFault], _ words: PartyWords) -> [String] {
        let names = words.sites.map(\.name)
        let partitions = faults.filter { fault in
            !names.isEmpty
                && [" | ", " → "].contains { fault.text.hasPrefix("partition \(names.joined(separator: $0))") }
        }
        let isNodesOnly = partitions.allSatisfy { $0.text.contains(" of nodes") }
        let outside = scenario.everybody.filter { party in
            (!isNodesOnly || party.node != nil) && !words.sites.contains { $0.parties.contains(party) }
        }
        guard let first = partitions.first, !outside.isEmpty else { return [] }
        return [
            "fault \(first.number) (\(first.text)) leaves out what is in no site, and that bridges the partition: "
                + outside.map(scenario.name).joined(separator: ", ")
        ]
    }

    private func read(_ key: ScenarioKey, into words: inout PartyWords) -> [(name: String, parties: [Party])] {
        guard let node = root.node(key) else { return [] }
        guard case .mapping(let entries) = node.content, entries.count <= Scenario.Limits.locations else {
            root.report(
                key, "must map up to \(Scenario.Limits.locations) names to lists, such as {a: [ns-1, broker-a]}")
            return []
        }
        var locations: [(name: String, parties: [Party])] = []
        for entry in entries {
            let path = "\(key.rawValue).\(entry.key)"
            guard NameRule.word.allows(entry.key), !words.known.contains(entry.key), entry.key != "and" else {
                root.log.report(entry.line, "\(path): the name must be unused and have \(NameRule.word.description)")
                continue
            }
            guard let parties = parties(entry.value, path, words) else { continue }
            for other in locations {
                guard let shared = parties.first(where: other.parties.contains) else { continue }
                root.log.report(entry.line, "\(path): \(scenario.name(of: shared)) is already in \(other.name)")
            }
            locations.append((entry.key, parties))
        }
        for location in locations { words.add(location: location.name, location.parties) }
        return locations
    }

    /// Nil after an error was reported.
    private func parties(_ node: YAMLNode, _ path: String, _ words: PartyWords) -> [Party]? {
        do throws(ValueFault) {
            let parties = try words.parties(node.listedNames.joined(separator: ","))
            guard !parties.isEmpty else { throw ValueFault("must list nodes, brokers or clients") }
            return parties
        } catch {
            root.log.report(node.line, "\(path): \(error.message)")
            return nil
        }
    }
}

extension YAMLNode {
    /// A single value, or the values of a list. Empty for anything else, including a list that has anything else in it.
    var listedNames: [String] {
        let items: [YAMLNode] = if case .sequence(let items) = content { items } else { [self] }
        let names = items.compactMap { item -> String? in
            if case .scalar(let text, _) = item.content, !item.isNull { text } else { nil }
        }
        return names.count == items.count ? names : []
    }
}
