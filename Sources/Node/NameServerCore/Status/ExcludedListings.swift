import Basics
import NodeReport

extension NameServer {
    /// The routes that still list the group's excluded brokers.
    mutating func listings(ofExcludedIn name: String) -> [ExcludedListing] {
        guard let known = name.withBytes({ registry.knownGroup(named: $0) }) else { return [] }
        let group = responder.group(known, in: .mainPort, registry)
        guard group.hasExcluded else { return [] }
        var search = WriterSearch(for: Audience(), marks: keyValues.drains)
        var (topics, isLastBroker) = ([String](), true)
        for (topic, queues) in registry.queues(of: known) {
            let name = registry.name(of: topic)
            if SystemTopicNames.contains(name) || registry.isClusterOrGroup(name) { continue }
            let hasOther = registry.hasQueue(of: topic) { $0.group.index != known.index && search.takesSends($0, self) }
            // While another broker takes the sends, the group's own entry decides. That saves building most routes.
            let entry =
                hasOther
                ? RouteResponder.entry(
                    for: group, queues, isMemberList: false,
                    isOrdered: RouteResponder.mayBeOrdered(topic, registry, keyValues),
                    zone: nil, marks: keyValues.drains, registry)
                : route(of: topic, for: Audience()).entries.first { $0.group === group }
            guard let entry, entry.showsExcluded, entry.omission == nil,
                !registry.text(of: topic).hasSuffix("_REPLY_TOPIC")
            else { continue }
            topics.append(registry.text(of: topic))
            if hasOther { isLastBroker = false }
        }
        if topics.isEmpty { return [] }
        return group.served.replicas.filter(\.isExcluded).map {
            ExcludedListing(
                id: $0.id, topics: topics.first(ExcludedListing.nameLimit), count: topics.count,
                isLastBroker: isLastBroker)
        }
    }
}
