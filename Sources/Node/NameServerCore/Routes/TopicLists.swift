import Basics
import Remoting

// The list requests: 206, 224, 304, 311, 312, 313 (protocol.md 2.14, 2.17 to 2.19). Every list is sorted by bytes.

extension NameServer {
    mutating func allTopics(_ arrival: Arrival, _ output: inout ByteWriter) {
        guard properties.enableAllTopicList else { return fail("disable", arrival, &output) }
        if registry.showsTables || planted(.learnedTopicsUnlisted) {
            answerTopics(registry.tables.sortedTopics().lazy.map { ShownTopic(firstHand: $0) }, arrival, &output)
        } else {
            answerTopics(registry.sortedShownTopics(), arrival, &output)
        }
    }

    mutating func topicsByCluster(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        guard properties.enableTopicList else { return fail("disable", arrival, &output) }
        if planted(.foreignTopics) { return answerTopics(registry.sortedShownTopics(), arrival, &output) }
        let groups = header.field("cluster").map { registry.shownGroups(inCluster: $0) } ?? []
        answerTopics(registry.shownTopics(of: groups), arrival, &output)
    }

    /// The topics whose `topicSysFlag`, as the broker first by name gives it, passes the test.
    mutating func unitTopics(_ arrival: Arrival, _ output: inout ByteWriter, where passes: (Int32) -> Bool) {
        guard properties.enableTopicList else { return fail("disable", arrival, &output) }
        answerTopics(registry.sortedShownTopics().filter { passesFirst($0, passes) }, arrival, &output)
    }

    private func passesFirst(_ topic: ShownTopic, _ passes: (Int32) -> Bool) -> Bool {
        if registry.showsTables, let id = topic.firstHand {
            let first = registry.tables.topics[id.index].entries.min {
                registry.tables.groupNames.precedes($0.group, $1.group)
            }
            return first.map { passes(registry.tables.queueSettings[$0.settings].systemFlag) } ?? false
        }
        var first: ShownQueue?
        registry.forEachQueue(of: topic) { queue in
            if first.map({ registry.precedes(queue.group, $0.group) }) ?? true { first = queue }
        }
        return first.map { passes($0.systemFlag) } ?? false
    }

    /// 304: not topics, but the cluster and broker names as listed, and one broker's address.
    mutating func systemTopics(_ arrival: Arrival, _ output: inout ByteWriter) {
        var names: Set<String> = []
        let view = arrival.caller.view
        let shown = clientClusters(view: view)
        for (cluster, groups) in shown.clusters {
            names.insert(cluster)
            names.formUnion(groups)
        }
        let mark = output.beginAnswer(arrival)
        output.appendObject(.legacy) { json in
            json.member("brokerAddr", shown.groups.first.flatMap { clientSlots(of: $0, view: view).first?.address })
            json.member("topicList", names.sorted { $0.precedes($1) })
        }
        ResponseFrame.end(&output, mark)
    }

    private func answerTopics(_ topics: some Sequence<ShownTopic>, _ arrival: Arrival, _ output: inout ByteWriter) {
        let mark = output.beginAnswer(arrival)
        output.appendObject(.legacy) { json in json.member("topicList", topics) { $0.add(utf8: registry.name(of: $1)) }
        }
        ResponseFrame.end(&output, mark)
    }
}
