// What brokers and members answer about a consumer group (protocol.md, "Requests about a consumer group").

import Basics
import ClusterView
import Remoting
import RouteClient

/// A value, or the reason why it is not known.
enum Answer<Value> {
    case known(Value)
    case unknown(String)

    /// - Parameter action: the right that the request needs.
    init(_ result: CallResult, action: String = "Get", read: (LooseJSON) -> Value?) {
        self =
            read(LooseJSON(result.body)).map(Self.known)
            ?? .unknown(Denial(try? result.get(), action: action)?.text ?? clipped(result.reason))
    }

    var value: Value? { if case .known(let value) = self { value } else { nil } }
    var reason: String? { if case .unknown(let reason) = self { reason } else { nil } }
}

/// A group's entry in the answer to request 201.
enum GroupSetting { case absent, disabled, noBroadcasting, enabled }

/// The answer to request 201, which serves all groups.
struct GroupTable {
    private let table: Answer<LooseJSON>
    private let isPartial: Bool

    init(_ result: CallResult) {
        // Every broker has built-in groups, so an empty table proves nothing.
        table = Answer(result) {
            $0["subscriptionGroupTable"].entries?.isEmpty == false ? $0["subscriptionGroupTable"] : nil
        }
        let total = Int((try? result.get())?["totalGroupNum"] ?? "") ?? 0
        isPartial = total > table.value?.entries?.count ?? .max
    }

    private subscript(group: String) -> LooseJSON { table.value?[group] ?? .null }

    func mayOmit(_ group: String) -> Bool { isPartial && self[group].entries == nil }
    func isUnordered(_ group: String) -> Bool { self[group]["consumeMessageOrderly"].text == "false" }
    func readsLiteTopics(_ group: String) -> Bool {
        self[group]["attributes"]["lite.bind.topic"].text?.isEmpty == false
    }

    func setting(of group: String) -> Answer<GroupSetting> {
        if let reason = table.reason { return .unknown(reason) }
        if mayOmit(group) { return .unknown("the broker has listed only some of its groups") }
        let entry = self[group]
        return switch (entry.entries, entry["consumeEnable"].text, entry["consumeBroadcastEnable"].text) {
        case (nil, _, _): .known(.absent)
        case (_, "false", _): .known(.disabled)
        case (_, _, "false"): .known(.noBroadcasting)
        default: .known(.enabled)
        }
    }
}

/// The values of `consumeType`.
enum ConsumeStyle: String { case push = "CONSUME_PASSIVELY", pull = "CONSUME_ACTIVELY" }

/// A group's place in one queue.
struct QueueSample {
    var stored: Int64
    var consumed: Int64
    /// `pullOffset`, which RocketMQ 4 does not report.
    var fetched: Int64?
    /// `delayTime` and `minTimeStamp` of request 303.
    var span: (delay: Int64?, oldest: Int64?) = (nil, nil)

    /// Without a stored offset, or if the next message is deleted, a broker reports the time since 1970.
    private var validDelay: Int64? { span.delay.flatMap { $0 > 1_000_000_000_000 ? nil : $0 } }

    var lag: Int64 { stored - consumed }
    var hasOffset: Bool { consumed > 0 || lag > 0 && validDelay ?? 0 > 0 }
    /// How long the next message has waited, in milliseconds; nil if that is not known.
    var age: Int64? {
        if lag <= 0 { return 0 }
        guard validDelay == nil, let now = span.delay, let oldest = span.oldest, oldest > 0 else { return validDelay }
        return now - oldest
    }
}

/// The answers of one master.
struct MasterSample {
    let setting: Answer<GroupSetting>
    let readsLiteTopics: Bool
    /// False also if the master does not report it, as with 4.x.
    let isUnordered: Bool
    /// Whether the account may not ask for the members or the offsets.
    let isDenied: Bool
    /// Why the request for the offsets or the ages has failed.
    let refusal: String?
    /// Whether the master has answered the requests for the offsets. The group need not have any.
    private(set) var hasReportedOffsets = false
    /// One client id for each connection.
    var members: Answer<[String]>
    var messageModel: String?
    var style: ConsumeStyle?
    var queues: [MessageQueue: QueueSample] = [:]

    /// Far above real groups. Each id goes into a request, and is looked up at every master.
    private static let idLimit = (count: 10_000, bytes: 1_024)

    /// Reads the answers to the requests 203, 208 and 303, in this order.
    init(_ results: [CallResult], _ table: GroupTable, group: String) {
        let online = LooseJSON(results[0].body)
        members = Answer(results[0]) { Self.clientIDs($0["connectionSet"].elements?.map { $0["clientId"] }) }
        if results[0].code == ResponseCode.consumerNotOnline { members = .known([]) }
        (messageModel, style) = (online["messageModel"].text, online["consumeType"].text.flatMap(ConsumeStyle.init))
        (setting, readsLiteTopics) = (table.setting(of: group), table.readsLiteTopics(group))
        isUnordered = table.isUnordered(group)
        isDenied = results.prefix(2).contains { Denial(try? $0.get()) != nil }
        refusal = results.dropFirst().first { $0.code != ResponseCode.success }.map {
            Denial(try? $0.get())?.text ?? clipped($0.reason)
        }
        replaceOffsets(with: results[1])
        for span in LooseJSON(results[2].body)["consumeTimeSpanSet"].elements ?? [] {
            guard let queue = MessageQueue(span["messageQueue"]) else { continue }
            queues[queue]?.span = (span["delayTime"].natural, span["minTimeStamp"].natural)
        }
    }

    /// Reads an answer to request 208.
    mutating func replaceOffsets(with result: CallResult) {
        let entries = LooseJSON(result.body)["offsetTable"].entries
        (queues, hasReportedOffsets) = ([:], entries != nil)
        for (key, value) in entries ?? [] {
            guard let queue = MessageQueue(key), let stored = value["brokerOffset"].natural else { continue }
            queues[queue] = value["consumerOffset"].natural.map {
                QueueSample(stored: stored, consumed: $0, fetched: value["pullOffset"].natural)
            }
        }
    }

    /// Adds the answer to request 38, which is followed by those to 30 and 14 for each queue.
    mutating func add(subscriberAnswers results: [CallResult], _ queues: [MessageQueue]) {
        if members.value == nil {
            members = Answer(results[0], action: "Sub") { Self.clientIDs($0["consumerIdList"].elements) }
            if results[0].reason.hasPrefix("no consumer for this group") { members = .known([]) }
        }
        let numbers = results.dropFirst().map { LooseJSON.scalar((try? $0.get())?["offset"] ?? "").natural }
        let areAnswered = zip(numbers, results.dropFirst()).allSatisfy {
            $0 != nil || $1.code == ResponseCode.queryNotFound
        }
        if areAnswered { hasReportedOffsets = true }
        for (index, queue) in queues.enumerated() {
            if let stored = numbers[2 * index], let read = numbers[2 * index + 1] {
                self.queues[queue] = QueueSample(stored: stored, consumed: read)
            }
        }
    }

    /// Nil unless all are texts within the limits.
    private static func clientIDs(_ values: [LooseJSON]?) -> [String]? {
        let ids = values?.prefix(idLimit.count).compactMap(\.text).filter { $0.utf8.count <= idLimit.bytes }
        return ids?.count == values?.count ? ids : nil
    }
}

/// One member's answer to request 307.
struct MemberSample {
    /// The filter for each topic. Equal sets of tags have equal texts.
    var subscriptions: [String: String] = [:]
    /// The tags that it wants of the examined topic; empty unless it filters by tag.
    var tags: [String] = []
    var usesSQL = false
    var style: ConsumeStyle?
    /// Whether it holds messages, for each of its queues of that topic; nil if it does not report them, or uses POP.
    var queues: [MessageQueue: Bool]?
    /// The offset of the first message that it has fetched and not consumed, for the queues that have one.
    var firstCached: [MessageQueue: Int64] = [:]
    /// Whether its listener has recently failed and never succeeded; nil if it has no statistics.
    var onlyFails: Bool?
    var nameServers: String?

    init?(_ json: LooseJSON, topic: String, group: String) {
        guard let subscribed = json["subscriptionSet"].elements else { return nil }
        for entry in subscribed {
            guard let name = entry["topic"].text else { return nil }
            if name.hasPrefix("%RETRY%"), name != topic { continue }
            let filter = entry["subString"].text ?? "*"
            let wanted = entry["expressionType"].text == "SQL92" ? nil : Self.tags(in: filter)
            subscriptions[name] = wanted.map { $0.isEmpty ? "*" : $0.joined(separator: " || ") } ?? filter
            if name == topic { (tags, usesSQL) = (wanted ?? [], wanted == nil) }
        }
        style = json["properties"]["PROP_CONSUME_TYPE"].text.flatMap(ConsumeStyle.init)
        // A pull consumer of 4.x sends an empty table although it owns queues.
        if let table = json["mqTable"].entries, json["mqPopTable"].entries?.isEmpty != false,
            style != .pull || !table.isEmpty
        {
            queues = [:]
            // Java and C++ spell it "droped".
            for (key, value) in table where (value["droped"].text ?? value["dropped"].text) != "true" {
                guard let queue = MessageQueue(key) else { return nil }
                if queue.topic != topic { continue }
                // A message inside an orderly listener is in the second count.
                queues?[queue] = ["cachedMsgCount", "transactionMsgCount"].contains { value[$0].natural ?? 0 > 0 }
                if value["cachedMsgCount"].natural ?? 0 > 0 { firstCached[queue] = value["cachedMsgMinOffset"].natural }
            }
        }
        func rate(_ name: String, _ topic: String) -> Double? { Double(json["statusTable"][topic][name].text ?? "") }
        if let failures = rate("consumeFailedTPS", topic), let successes = rate("consumeOKTPS", topic) {
            onlyFails = failures > 0 && successes == 0 && rate("consumeOKTPS", "%RETRY%\(group)") ?? 0 == 0
        }
        nameServers = json["properties"]["PROP_NAMESERVER_ADDR"].text?.split(separator: ";").sorted().joined(
            separator: ";")
    }

    private static func tags(in filter: String) -> [String] {
        let tags = filter.split(separator: "||").map { $0.split(separator: " ").joined(separator: " ") }
        return filter == "*" ? [] : Set(tags).subtracting([""]).sorted()
    }
}

/// The state of a group at one time.
struct GroupSample {
    /// When the offsets were read.
    var time: Instant
    /// By broker group.
    var masters: [String: MasterSample]
    /// By client id: every member that a master has listed.
    let members: [String: Answer<MemberSample>]
    /// Of all members together.
    let firstCached: [MessageQueue: Int64]
    /// The hash codes of the tags of recent messages. Only the first sample has them.
    var tagCodes: [Int32] = []

    init(time: Instant, masters: [String: MasterSample], members: [String: Answer<MemberSample>]) {
        (self.time, self.masters, self.members) = (time, masters, members)
        firstCached = members.values.reduce(into: [:]) { $0.merge($1.value?.firstCached ?? [:], uniquingKeysWith: min) }
    }

    var readsLiteTopics: Bool { masters.values.contains(where: \.readsLiteTopics) }
    var hasOffset: Bool { masters.values.contains { $0.queues.values.contains(where: \.hasOffset) } }
    var answered: [String: MemberSample] { members.compactMapValues(\.value) }
    var isBroadcasting: Bool { masters.values.contains { $0.messageModel == "BROADCASTING" } }
    /// A master reports the style of the last heartbeat, which alternates in a mixed group.
    var onlyPulls: Bool { masters.values.contains { $0.style == .pull } && !hasPushMember }
    var isPushing: Bool { hasPushMember || Set(masters.values.compactMap(\.style)) == [.push] }
    private var hasPushMember: Bool { members.values.contains { $0.value?.style == .push } }
    var isOffline: Bool { members.isEmpty && masters.values.contains { $0.members.value != nil } }

    subscript(queue: MessageQueue) -> QueueSample? { masters[queue.brokerName]?.queues[queue] }

    /// The client ids that have several connections to one master.
    var sharedIDs: Set<String> {
        Set(masters.values.flatMap { Dictionary(grouping: $0.members.value ?? []) { $0 }.filter { $1.count > 1 }.keys })
    }

    /// The sorted client ids that read each queue. A queue is missing if it is not known whether anybody reads it.
    func owners(of target: GroupTarget) -> [MessageQueue: [String]] {
        var owners: [MessageQueue: [String]] = [:]
        for (id, member) in answered.sorted(by: { $0.key < $1.key }) {
            for (queue, _) in member.queues ?? [:] { owners[queue, default: []].append(id) }
        }
        let haveAllReported = isPushing && sharedIDs.isEmpty && members.values.allSatisfy { $0.value?.queues != nil }
        guard haveAllReported, !target.isStatic else { return owners }
        for queue in target.queues where owners[queue] == nil && masters[queue.brokerName]?.members.value != nil {
            owners[queue] = []
        }
        return owners
    }
}

extension MessageQueue {
    fileprivate init?(_ json: LooseJSON) {
        guard let topic = json["topic"].text, let broker = json["brokerName"].text,
            let id = Int32(json["queueId"].text ?? "")
        else { return nil }
        self.init(topic: topic, brokerName: broker, queueID: id)
    }
}
