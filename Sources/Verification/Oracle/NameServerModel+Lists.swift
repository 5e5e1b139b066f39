import Basics
import Remoting

// Everything else that is only read (protocol.md 2.8, 2.10, 2.14, 2.17 to 2.19, 2.21).

extension NameServerModel {
    // MARK: 106 and 901

    /// All groups and clusters; acting masters are not substituted here.
    mutating func checkClusters(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        try expect(answer, to: request)
        if answer.body != lastClusters.body || groups.count != lastClusters.groups.count {
            lastClusters = try ClusterAnswer(
                body(ClusterInfo.self, of: answer, to: request), answer.body, known: groups.keys)
        }
        let now = now
        for (name, data, listed) in lastClusters.groups {
            let isRight = mayShow(name) {
                $0.data == data && $0.clusters == listed
            } byHearsay: {
                $1.allows(data, of: name, instead: $0, at: now)
            }
            if isRight { continue }
            let one = withGroup(name) { $0.all[0] }
            throw Complaint(
                "106: \(name) is \(text(data)), listed in \(listed.sorted()); must be \(text(one.data)), listed in "
                    + "\(one.clusters.sorted())")
        }
    }

    /// Of the named group, whatever its cluster.
    mutating func checkMembers(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        // Apache's forgets to say that all went well.
        try expect(answer, to: request, remark: "not set any response code")
        let said = try body(BrokerMemberGroup.self, of: answer, to: request)
        let now = now
        let isRight =
            request["brokerName"].map { name in
                mayShow(name) {
                    $0.data?.brokerAddrs ?? [:] == said.brokerAddrs
                } byHearsay: {
                    $1.allows(said.brokerAddrs, of: name, instead: $0, at: now)
                }
            } ?? said.brokerAddrs.isEmpty
        if isRight, said.brokerName == request["brokerName"], said.cluster == request["clusterName"] { return }
        throw Complaint("901 \(describe(request)): returns \(said.brokerAddrs.sorted { $0.key < $1.key })")
    }

    // MARK: Lists of topics

    mutating func checkTopics(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        let isAll = request.code == RequestCode.getAllTopicListFromNameServer
        guard isAll ? settings.enableAllTopicList : settings.enableTopicList else {
            return try expect(answer, to: request, code: ResponseCode.systemError, remark: "disable")
        }
        try expect(answer, to: request)
        let said = try body(TopicList.self, of: answer, to: request)
        let cluster = request["cluster"]
        let limits: Bounds =
            switch request.code {
            case RequestCode.getTopicsByCluster:
                bounds { group, _ in cluster.map { group.clusters.contains($0) } ?? false }
            // 2.19: the flags of one broker's queues decide, and which one is not said.
            case RequestCode.getUnitTopicList: flagBounds { $0 & 1 != 0 }
            case RequestCode.getHasUnitSubTopicList: flagBounds { $0 & 2 != 0 }
            case RequestCode.getHasUnitSubUnunitTopicList: flagBounds { $0 & 3 == 2 }
            default: bounds { _, _ in true }
            }
        try check(said.topicList, within: limits, request)
    }

    /// What a list must name, and what it may.
    private struct Bounds {
        var must: Set<String> = []
        var may: Set<String> = []
    }

    private func check(_ list: [String], within bounds: Bounds, _ request: RemotingCommand) throws(Complaint) {
        let said = Set(list)
        let wrong =
            if said.count != list.count { "names one twice" } else if let stray = said.subtracting(bounds.may).min() {
                "names \(stray)"
            } else if let missing = bounds.must.subtracting(said).min() { "lacks \(missing)" } else { "" }
        if !wrong.isEmpty { throw Complaint("\(request.code) \(describe(request)): the list \(wrong)") }
    }

    private mutating func bounds(_ test: (BrokerGroup, QueueData) -> Bool) -> Bounds {
        var bounds = Bounds()
        for name in settleAll() {
            guard let groups = groups[name] else { continue }
            if groups.isLost { bounds.may.formUnion(topics(everOf: name)) }
            let lists = groups.all.map { group in Set(group.topics.filter { test(group, $0.value) }.keys) }
            for list in lists { bounds.may.formUnion(list) }
            if let rules, groups.all.contains(where: { $0.data != nil }) {
                bounds.may.formUnion(rules.copiedTopics(of: name))
            }
            guard mustShow(groups) else { continue }
            let (common, images) = (lists.dropFirst().reduce(lists[0]) { $0.intersection($1) }, images[name])
            bounds.must.formUnion(
                common.filter { topic in images == nil || !groups.all.contains { $0.mayLack(topic, after: images) } })
        }
        if let rules, rules.mayLearn { bounds.may.formUnion(rules.hearsay.topics()) }
        return bounds
    }

    /// Whether a broker that is held must be shown, too.
    private func mustShow(_ groups: PossibleGroups) -> Bool {
        !groups.isUnknown && (rules.map { rules in groups.all.allSatisfy { rules.mustShow($0, at: now) } } ?? true)
    }

    private mutating func flagBounds(_ test: (Int32) -> Bool) -> Bounds {
        let may = bounds { test($1.topicSysFlag) }
        let others = bounds { !test($1.topicSysFlag) }
        return Bounds(must: may.must.subtracting(others.may), may: may.may)
    }

    // MARK: 304

    /// Clusters and brokers as the clusters list them, and one address of some broker.
    mutating func checkSystemTopics(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        try expect(answer, to: request)
        let said = try body(TopicList.self, of: answer, to: request)
        var bounds = Bounds()
        var addresses: Set<String> = []
        var mustHaveAddress = false
        for name in settleAll() {
            guard let groups = groups[name] else { continue }
            let lists = groups.all.map { $0.clusters.isEmpty ? [] : $0.clusters.union([name]) }
            for list in lists { bounds.may.formUnion(list) }
            if mustShow(groups) { bounds.must.formUnion(lists.dropFirst().reduce(lists[0]) { $0.intersection($1) }) }
            for group in groups.all { addresses.formUnion(group.data?.brokerAddrs.values.map { $0 } ?? []) }
            if mustShow(groups), groups.all.allSatisfy({ $0.data != nil }) { mustHaveAddress = true }
        }
        if let rules, rules.mayLearn { bounds.may.formUnion(rules.hearsay.names()) }
        try check(said.topicList, within: bounds, request)
        guard rules?.mayLearn == true || said.brokerAddr.map({ addresses.contains($0) }) ?? !mustHaveAddress else {
            throw Complaint("304: brokerAddr is \(said.brokerAddr ?? "missing")")
        }
    }

    // MARK: 101, 219, 319

    mutating func checkValue(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        let (name, key) = (request["namespace"], request["key"])
        let value = answer.code == ResponseCode.success ? answer["value"] : nil
        if value == nil {
            let remark = "No config item, Namespace: \(name ?? "null") Key: \(key ?? "null")"
            try expect(answer, to: request, code: ResponseCode.queryNotFound, remark: remark)
        } else {
            try expect(answer, to: request)
        }
        try expectFields(value.map { ["value": $0] } ?? [:], answer, to: request)
        if keyValues.allows(value, at: key ?? "", in: name ?? "") { return }
        throw Complaint("101 \(describe(request)): returns \(value ?? "no value")")
    }

    mutating func checkNamespace(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        let name = request["namespace"]
        var table: [String: String]?
        if answer.code == ResponseCode.queryNotFound {
            let remark = "No config item, Namespace: \(name ?? "null")"
            try expect(answer, to: request, code: ResponseCode.queryNotFound, remark: remark)
        } else {
            try expect(answer, to: request)
            table = try body(KVTable.self, of: answer, to: request).table
        }
        if let wrong = keyValues.complaint(about: table, in: name ?? "") { throw Complaint("219: \(wrong)") }
    }

    mutating func checkSettings(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        try expect(answer, to: request)
        let lines = String(decoding: answer.body, as: UTF8.self).split(separator: "\n")
        for (key, value) in settings.lines.sorted(by: { $0.key < $1.key }) where !lines.contains("\(key)=\(value)") {
            throw Complaint("319: \(key) must be \(value)")
        }
    }
}
