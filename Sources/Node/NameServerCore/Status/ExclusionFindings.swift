import Basics
import NodeReport
import ProblemCatalogue

extension NameServer {
    /// How many of a master's ordered topics its finding names.
    private static let orderedTopicLimit = 10

    /// A finding for each excluded broker. That of a master has the ordered topics in which it keeps writable queues.
    var exclusionFindings: [NodeFinding] {
        var found = excludedBrokers.map { NodeFinding(.excludedBroker, $0) }
        // By `GroupID.index`: the place of its master's finding.
        var places: [Int?] = []
        for (place, finding) in found.enumerated() where finding.id == 0 {
            guard let group = (finding.broker ?? "").withBytes({ registry.knownGroup(named: $0) }),
                responder.keepsOrderedTopics(group, registry, keyValues)
            else { continue }
            while places.count <= group.index { places.append(nil) }
            places[group.index] = place
        }
        if places.isEmpty { return found }
        let ordered = RouteResponder.orderedTopics(registry, keyValues)
        for topic in ordered.sorted(by: { registry.name(of: $0).precedes(registry.name(of: $1)) }) {
            registry.forEachQueue(of: topic) { queue in
                guard queue.group.index < places.count, let place = places[queue.group.index],
                    queue.settings.isWritable, !queue.settings.isDropped
                else { return }
                found[place].topicCount += 1
                if found[place].topicCount <= Self.orderedTopicLimit {
                    found[place].topics.append(registry.text(of: topic))
                }
            }
        }
        return found
    }
}
