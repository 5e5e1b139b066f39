import Basics
import Remoting

// What operators change (protocol.md 2.2, 2.13, 2.15, 2.16, 2.20).

extension NameServerModel {
    // MARK: 205 and 327

    /// The count is that of the broker's topics, whether or not anything changed.
    mutating func setPermission(_ request: RemotingCommand, _ answer: RemotingCommand?) throws(Complaint) {
        let isWipe = request.code == RequestCode.wipeWritePermOfBroker
        let field = isWipe ? "wipeTopicCount" : "addTopicCount"
        let said = answer?[field].flatMap { Int($0) }
        if let answer {
            try expect(answer, to: request)
            try expectFields([field: said.map { "\($0)" } ?? "a number"], answer, to: request)
        }
        let mayLearn = rules?.mayLearn ?? false
        let isRight =
            request["brokerName"].map { name in
                rules?.hearsay.administered.insert(name)
                let copies = rules?.copiedTopics(of: name) ?? []
                let leftovers = withGroup(name) { $0.all.flatMap { copies.subtracting($0.topics.keys) } }
                rules?.leftoversAtOrder[name, default: []].formUnion(leftovers)
                let images = images[name]
                func fits(_ group: BrokerGroup) -> Bool {
                    let certain = group.topics.keys.count { !group.mayLack($0, after: images) }
                    return (certain...copies.union(group.topics.keys).count).contains(said ?? -1)
                }
                return withGroup(name) { groups in
                    // The count may be that of a learned replica, and then it rules out no state.
                    let isRight =
                        answer == nil || mayLearn || groups.learn(fits)
                    groups.change { $0.setPermissions(isWipe: isWipe) }
                    return isRight
                }
            } ?? (said ?? 0 == 0)
        if !isRight { throw Complaint("\(request.code) \(describe(request)): counts \(said ?? 0) topics") }
    }

    // MARK: 216

    /// Code 0 whatever was there. Mappings stay.
    mutating func deleteTopic(_ request: RemotingCommand, _ answer: RemotingCommand?) throws(Complaint) {
        if let answer { try expect(answer, to: request) }
        guard let topic = request["topic"] else { return }
        deletedTopics.insert(topic)
        let cluster = request["clusterName"].flatMap { $0.isEmpty ? nil : $0 }
        if cluster == nil { rules?.noteDeletion(of: topic) }
        for name in names(holding: topic).sorted() {
            withGroup(name) { groups in
                groups.change { group in
                    for place in group.expired.keys where cluster ?? place.cluster == place.cluster {
                        group.expired[place]?.topics[topic] = nil
                    }
                    guard cluster.map({ group.clusters.contains($0) }) ?? true else { return }
                    group.dropped[topic] = nil
                    if group.topics.removeValue(forKey: topic) != nil { group.touchTopics() }
                }
            }
        }
    }

    // MARK: 217

    /// A broker that is not known ends the list; what stood before it is applied only if somebody had the topic.
    mutating func registerTopic(_ request: RemotingCommand, _ answer: RemotingCommand?) throws(Complaint) {
        let decoded = Result { () throws(RemotingError) in try TopicRouteData.decode(request.body) }
        guard case .success(let route) = decoded else {
            if let answer, answer.code != ResponseCode.systemError {
                throw Complaint("217: taken, though it cannot be read")
            }
            return
        }
        if let answer { try expect(answer, to: request) }
        guard let topic = request["topic"], let route else { return }
        // Also for brokers that the node knows by hearsay only.
        for queues in route.queueDatas { rules?.hearsay.noteAdded(queues, of: topic) }
        let known = route.queueDatas.prefix { withGroup($0.brokerName) { $0.all.contains { $0.data != nil } } }
        let exists = names(holding: topic).contains { name in
            withGroup(name) { $0.all.contains { $0.topics[topic] != nil } }
        }
        guard exists || known.count == route.queueDatas.count else { return }
        for queues in known {
            note(queues.brokerName, holds: topic)
            // A broker may send this request in place of a registration.
            repetitions = repetitions.filter { !$0.key.contains(queues.brokerName) }
            withGroup(queues.brokerName) { groups in
                groups.change { group in
                    guard group.data != nil else { return }
                    (group.topics[topic], group.dropped[topic]) = (queues, nil)
                    group.touchTopics()
                }
            }
        }
    }

    // MARK: 100 and 102

    mutating func write(_ request: RemotingCommand, _ answer: RemotingCommand?) throws(Complaint) {
        let isPut = request.code == RequestCode.putKVConfig
        if isPut, request["namespace"] == nil || request["key"] == nil {
            guard let answer else { return }
            return try expect(answer, to: request, code: ResponseCode.systemError, remark: "namespace or key is null")
        }
        noteDrain(request)
        // 2.24: refused when it cannot be stored. Then nothing has changed, but that is for later answers to show.
        if let answer, answer.code == ResponseCode.systemError { return }
        if let answer { try expect(answer, to: request) }
        keyValues.finish(request)
    }

    /// From now on the node may send this drain mark to its peers.
    func noteDrain(_ request: RemotingCommand) {
        guard request.code == RequestCode.putKVConfig, request["namespace"] == DrainMark.namespace,
            let name = request["key"]
        else { return }
        rules?.hearsay.drained.insert(name)
    }

    // MARK: 318

    /// Keys that no request may change (5.1).
    private static let blackList = ["configBlackList", "configStorePath", "kvConfigPath", "rocketmqHome"]

    mutating func changeSettings(_ request: RemotingCommand, _ answer: RemotingCommand?) throws(Complaint) {
        let decoded = request.body.withUnsafeBytes { bytes in
            Result { () throws(RemotingError) in try PropertiesText(decodingRequest: bytes) }
        }
        guard case .success(let text) = decoded else {
            guard let answer else { return }
            return try expect(answer, to: request, code: ResponseCode.systemError, remark: "string2Properties error")
        }
        if Self.blackList.contains(where: { text[$0] != nil }) {
            guard let answer else { return }
            let remark = "Can not update config in black list."
            return try expect(answer, to: request, code: ResponseCode.noPermission, remark: remark)
        }
        // 2.24: a text that cannot be taken as a whole may be refused.
        if answer?.code ?? ResponseCode.success == ResponseCode.success { settings.take(text) }
    }
}
