import Basics

/// The ordered topics in which an excluded master keeps writable queues.
struct OrderedQueues {
    /// How many of them the master's finding names.
    private static let nameLimit = 10

    /// The first ones by name.
    private(set) var topics: [String] = []
    private(set) var count = 0

    /// By the name of the master's group. It reads all ordered topics if there is such a master.
    static func all(at node: borrowing NameServer) -> [String: OrderedQueues] {
        // By `GroupID.index`.
        var found: [OrderedQueues?] = []
        var groups: [GroupID] = []
        for master in node.excludedBrokers where master.id == 0 {
            guard let group = master.name.withBytes({ node.registry.knownGroup(named: $0) }),
                node.responder.keepsOrderedTopics(group, node.registry, node.keyValues), !groups.contains(group)
            else { continue }
            while found.count <= group.index { found.append(nil) }
            found[group.index] = OrderedQueues()
            groups.append(group)
        }
        if groups.isEmpty { return [:] }
        let ordered = RouteResponder.orderedTopics(node.registry, node.keyValues)
        for topic in ordered.sorted(by: { node.registry.name(of: $0).precedes(node.registry.name(of: $1)) }) {
            node.registry.forEachQueue(of: topic) { queue in
                let index = queue.group.index
                guard index < found.count, let count = found[index]?.count, queue.settings.isWritable,
                    !queue.settings.isDropped
                else { return }
                found[index]?.count += 1
                if count < nameLimit { found[index]?.topics.append(node.registry.text(of: topic)) }
            }
        }
        var byName: [String: OrderedQueues] = [:]
        for group in groups { byName[node.registry.text(of: group)] = found[group.index] }
        return byName
    }
}
