import Basics
import NodeReport
import Serving

/// Finds the topics that applications use through an address view, and that take sends only at groups which the view omits.
///
/// A topic that takes no sends at the main port either is left to the `OutageRule`, which knows whether an operator ordered that.
struct ViewWatch {
    /// A search reads the last lookups of a view's clients, so it is not repeated for each report.
    private static let interval = Duration.seconds(2)
    /// The topics that one outage names.
    private static let nameLimit = 200

    /// By view.
    private var found: [String: (outage: NodeStatus.ViewOutage, since: Instant)] = [:]
    private var dueAt = Instant.zero

    func outage(in view: String, now: Instant) -> NodeStatus.ViewOutage? {
        guard var entry = found[view] else { return nil }
        entry.outage.sinceMillis = now.milliseconds(since: entry.since)
        return entry.outage
    }

    mutating func update(_ node: borrowing NameServer, now: Instant) {
        guard now >= dueAt else { return }
        dueAt = now + Self.interval
        let earlier = exchange(&found, with: [:])
        for (index, view) in node.views.enumerated() {
            guard let outage = Self.search(Audience(view: ViewIndex(index)), named: view.name, node, now: now) else {
                continue
            }
            found[view.name] = (outage, earlier[view.name]?.since ?? now)
        }
    }

    private static func search(_ audience: Audience, named view: String, _ node: borrowing NameServer, now: Instant)
        -> NodeStatus.ViewOutage?
    {
        let omitsGroup = node.registry.knownGroups.contains {
            node.responder.group($0, in: audience.view, node.registry).addresses(showsExcluded: true).isEmpty
        }
        guard omitsGroup else { return nil }
        var writers = WriterSearch(for: audience, marks: node.keyValues.drains)
        var (topics, brokers) = ([String](), Set<String>())
        for id in node.callers.topicsInUse(through: view, now: now) {
            guard let topic = node.registry.routedTopic(named: node.callers.names.bytes(of: id)) else { continue }
            var isOpen = false
            node.registry.forEachQueue(of: topic) { queue in
                isOpen = isOpen || writers.takesSends(queue, node) && works(queue.group, for: topic, node)
            }
            if isOpen || !takers(of: topic, for: audience, node).isEmpty { continue }
            let (name, inner) = (node.registry.text(of: topic), takers(of: topic, for: Audience(), node))
            // After a restart, a group that the view has may be yet to register.
            let isAwaited = node.topicMemory.topics[name]?.groups.contains {
                node.serving.missingGroups.contains($0.name)
            }
            if inner.isEmpty || isAwaited == true { continue }
            topics.append(name)
            brokers.formUnion(inner)
        }
        if topics.isEmpty { return nil }
        return .init(topics: topics.first(nameLimit), count: topics.count, brokers: brokers.sorted(), sinceMillis: 0)
    }

    /// What `WriterSearch` does not check: whether the master's port answers, and whether it still registers the topic.
    private static func works(_ shown: ShownGroup, for topic: ShownTopic, _ node: borrowing NameServer) -> Bool {
        let group = node.responder.group(shown, in: .mainPort, node.registry)
        return RouteResponder.obstacle(atMasterOf: group, node.registry) == nil
            && !group.isUnregistered(topic, node.registry)
    }

    /// The groups that take the topic's sends.
    private static func takers(of topic: ShownTopic, for audience: Audience, _ node: borrowing NameServer) -> [String] {
        node.route(of: topic, for: audience).entries.filter {
            RouteResponder.obstacle(to: $0, of: topic, node.registry) == nil
        }.map(\.group.served.name)
    }
}
