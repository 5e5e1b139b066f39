// What brokers and members answer about a consumer group (protocol.md, "Requests about a consumer group").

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
enum GroupSetting {
    case absent, disabled, noBroadcasting, enabled

    /// Every broker has built-in groups, so an empty table proves nothing.
    init?(_ json: LooseJSON, group: String) {
        guard json["subscriptionGroupTable"].entries?.isEmpty == false else { return nil }
        let entry = json["subscriptionGroupTable"][group]
        switch (entry.entries, entry["consumeEnable"].text, entry["consumeBroadcastEnable"].text) {
        case (nil, _, _): self = .absent
        case (_, "false", _): self = .disabled
        case (_, _, "false"): self = .noBroadcasting
        default: self = .enabled
        }
    }
}

/// The answers of one master.
struct MasterSample {
    var setting: Answer<GroupSetting>
    /// One client id for each connection.
    var members: Answer<[String]>
    var messageModel: String?
    var consumeType: String?
    var offsets: [MessageQueue: (stored: Int64, consumed: Int64)] = [:]
    /// The age of the first message that is not consumed, in milliseconds.
    var delays: [MessageQueue: Int64] = [:]

    /// Without a stored offset, a broker reports the time since 1970.
    private static let invalidDelay: Int64 = 1_000_000_000_000
    /// Far above real groups. Each id goes into a request, and is looked up at every master.
    private static let idLimit = (count: 10_000, bytes: 1_024)

    /// Reads the answers to the requests 203, 208, 303 and 201, in this order.
    init(_ results: [CallResult], group: String) {
        let online = LooseJSON(results[0].body)
        members = Answer(results[0]) { Self.clientIDs($0["connectionSet"].elements?.map { $0["clientId"] }) }
        if results[0].code == ResponseCode.consumerNotOnline { members = .known([]) }
        (messageModel, consumeType) = (online["messageModel"].text, online["consumeType"].text)
        setting = Answer(results[3]) { GroupSetting($0, group: group) }
        for (key, value) in LooseJSON(results[1].body)["offsetTable"].entries ?? [] {
            guard let queue = MessageQueue(key), let stored = value["brokerOffset"].natural else { continue }
            offsets[queue] = value["consumerOffset"].natural.map { (stored, $0) }
        }
        for span in LooseJSON(results[2].body)["consumeTimeSpanSet"].elements ?? [] {
            guard let queue = MessageQueue(span["messageQueue"]), let delay = span["delayTime"].natural else {
                continue
            }
            if delay < Self.invalidDelay { delays[queue] = delay }
        }
    }

    /// Adds the answer to request 38, which is followed by those to 30 and 14 for each queue.
    mutating func add(subscriberAnswers results: [CallResult], _ queues: [MessageQueue]) {
        if members.value == nil {
            members = Answer(results[0], action: "Sub") { Self.clientIDs($0["consumerIdList"].elements) }
            if results[0].reason.hasPrefix("no consumer for this group") { members = .known([]) }
        }
        let numbers = results.dropFirst().map { LooseJSON.scalar((try? $0.get())?["offset"] ?? "").natural }
        for (index, queue) in queues.enumerated() {
            if let stored = numbers[2 * index], let read = numbers[2 * index + 1] { offsets[queue] = (stored, read) }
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
    /// Its queues of that topic; nil if it does not report them, or shares them in POP mode.
    var queues: [MessageQueue: (cached: Int64, committed: Int64?)]?
    /// Whether its listener has recently failed and never succeeded; nil if it has no statistics.
    var onlyFails: Bool?
    var nameServers: String?

    init?(_ json: LooseJSON, topic: String) {
        guard let subscribed = json["subscriptionSet"].elements else { return nil }
        for entry in subscribed {
            guard let name = entry["topic"].text else { return nil }
            if name.hasPrefix("%RETRY%"), name != topic { continue }
            let filter = entry["subString"].text ?? "*"
            let wanted = entry["expressionType"].text == "SQL92" ? nil : Self.tags(in: filter)
            subscriptions[name] = wanted.map { $0.isEmpty ? "*" : $0.joined(separator: " || ") } ?? filter
            if name == topic { tags = wanted ?? [] }
        }
        if let table = json["mqTable"].entries, json["mqPopTable"].entries?.isEmpty != false {
            queues = [:]
            // Java and C++ spell it "droped".
            for (key, value) in table where (value["droped"].text ?? value["dropped"].text) != "true" {
                guard let queue = MessageQueue(key) else { return nil }
                if queue.topic != topic { continue }
                queues?[queue] = (value["cachedMsgCount"].natural ?? 0, value["commitOffset"].natural)
            }
        }
        let rates = ["consumeFailedTPS", "consumeOKTPS"].compactMap {
            Double(json["statusTable"][topic][$0].text ?? "")
        }
        if rates.count == 2 { onlyFails = rates[0] > 0 && rates[1] == 0 }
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
    /// By broker group.
    let masters: [String: MasterSample]
    /// By client id: every member that a master has listed.
    let members: [String: Answer<MemberSample>]
    /// The hash codes of the tags of recent messages.
    var tagCodes: [Int32] = []

    var answered: [String: MemberSample] { members.compactMapValues(\.value) }
    var isBroadcasting: Bool { masters.values.contains { $0.messageModel == "BROADCASTING" } }
    var isPushing: Bool { Set(masters.values.compactMap(\.consumeType)) == ["CONSUME_PASSIVELY"] }
    var isOffline: Bool { members.isEmpty && masters.values.contains { $0.members.value != nil } }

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
        guard members.isEmpty || haveAllReported && !target.isStatic else { return owners }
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
