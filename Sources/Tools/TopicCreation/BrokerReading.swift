// The requests that read a broker's settings and consumers (protocol.md, "Requests that create a topic").

import ClusterView
import Doctor
import Remoting

typealias Readings<Value> = [Master: Result<Value, Fault>]

extension Result where Failure == Fault {
    var value: Success? { try? get() }
    var fault: Fault? { if case .failure(let fault) = self { fault } else { nil } }
}

/// What is kept of the answer to request 26. The rest has passwords.
enum BrokerSetting: String, CaseIterable {
    case enablePropertyFilter, timerWheelEnable, defaultMessageRequestMode, messageDelayLevel, maxMessageSize
    case enableControllerMode, enableDLegerCommitLog

    /// Those with which a slave can be elected. The masters of one topic may differ in them.
    static let elections: [BrokerSetting] = [.enableControllerMode, .enableDLegerCommitLog]
}

/// The running members of a consumer group at one master. A group behind a proxy has none.
struct Members {
    var ids = Set<String>()
    var topics = Set<String>()
    var broadcasts = false
    /// Whether they pull without a subscription, as with `assign()`.
    var chooseQueues = false
}

extension ClusterAccess {
    func settings(of masters: [Master]) throws -> Readings<[BrokerSetting: String]> {
        try read(RemotingCommand(request: RequestCode.getBrokerConfig), at: masters, "read the broker's settings") {
            $0.body?.split { $0 == 10 || $0 == 13 }.reduce(into: [:]) { settings, line in
                let parts = String(decoding: line, as: UTF8.self).split(separator: "=", maxSplits: 1).map(String.init)
                if parts.count == 2, let key = BrokerSetting(rawValue: parts[0]) { settings[key] = parts[1] }
            }
        }
    }

    /// By topic, and then by consumer group: the body of request 401. Only for 5.x.
    func requestModes(of masters: [Master]) throws -> Readings<[String: [String: [UInt8]]]> {
        let request = RemotingCommand(request: RequestCode.getAllMessageRequestMode)
        return try read(request, at: masters, "read the POP modes", right: "List") {
            $0.body.flatMap { JSONMembers($0, in: "messageRequestModeMap") }?.values
                .compactMapValues { JSONMembers($0)?.values }
        }
    }

    /// - Parameter withForbidden: whether the tables must have the forbidden entries of groups that the master lacks.
    func groupTables(of masters: [Master], withForbidden: Bool = false) throws -> Readings<GroupTable> {
        // 5.5.1 logs an error for a signed request without `groupSeq`. With it, it lists at most 2,000 groups, and only their
        // forbidden entries.
        let code = RequestCode.getAllSubscriptionGroupConfig
        let page = RemotingCommand(
            request: code, fields: withForbidden ? [:] : ["groupSeq": "0", "hearsayInspects": "true"])
        let (masters, task) = (masters.distinct, "read all consumer groups")
        var tables: Readings<GroupTable> = [:]
        for (master, first) in zip(masters, try send(masters.map { ($0, page) }, .slow)) {
            var (result, table) = (first, GroupTable(first))
            if table == nil, first.body != nil, !withForbidden {
                result = try send([(master, RemotingCommand(request: code))], .slow)[0]
                table = GroupTable(result)
            }
            tables[master] = result.reading(table, at: master, task, right: "List")
        }
        return tables
    }

    /// By topic: the consumer groups with offsets or a running subscription.
    func consumerGroups(of topics: [String: [Master]]) throws -> [String: Readings<[String]>] {
        try read(RequestCode.queryTopicConsumeByWho, "topic", topics, "list the topic's consumer groups") {
            LooseJSON($0.body)["groupList"].elements?.compactMap(\.text)
        }
    }

    /// By consumer group.
    func members(of groups: [String: [Master]]) throws -> [String: Readings<Members>] {
        try read(RequestCode.getConsumerConnectionList, "consumerGroup", groups, "list the running consumers") {
            if $0.code == ResponseCode.consumerNotOnline { return Members() }
            let json = LooseJSON($0.body)
            guard let links = json["connectionSet"].elements else { return nil }
            let topics = Set(json["subscriptionTable"].entries?.compactMap(\.key.text) ?? [])
            return Members(
                ids: Set(links.compactMap { $0["clientId"].text }), topics: topics,
                broadcasts: json["messageModel"].text == "BROADCASTING",
                chooseQueues: !links.isEmpty && topics.isEmpty && json["consumeType"].text == "CONSUME_ACTIVELY")
        }
    }

    private func read<Value>(
        _ request: RemotingCommand, at masters: [Master], _ task: String, right: String = "Get",
        parse: (CallResult) -> Value?
    ) throws -> Readings<Value> {
        let masters = masters.distinct
        let results = zip(masters, try send(masters.map { ($0, request) }))
        return Dictionary(uniqueKeysWithValues: results.map { ($0, $1.reading(parse($1), at: $0, task, right: right)) })
    }

    /// Asks the masters of each name, with that name in one field of the request.
    private func read<Value>(
        _ code: Int32, _ field: String, _ names: [String: [Master]], _ task: String, parse: (CallResult) -> Value?
    ) throws -> [String: Readings<Value>] {
        let subjects = names.sorted { $0.key < $1.key }.flatMap { name, masters in masters.distinct.map { ($0, name) } }
        let results = try send(subjects.map { ($0, RemotingCommand(request: code, fields: [field: $1])) })
        var readings: [String: Readings<Value>] = [:]
        for ((master, name), result) in zip(subjects, results) {
            readings[name, default: [:]][master] = result.reading(parse(result), at: master, task, right: "Get")
        }
        return readings
    }
}

extension CallResult {
    fileprivate func reading<Value>(_ value: Value?, at master: Master, _ task: String, right: String)
        -> Result<Value, Fault>
    {
        value.map { .success($0) } ?? .failure(Fault(self, at: master.name, task: task, right: right))
    }
}
