// What admin tools and other brokers ask: 17, 215, 351, 21, 26, 43, 45, 201, 402, 28, 300, 202, 203, 208, 303, 307, 33.

import Basics
import Remoting

extension BrokerCore {
    /// UPDATE_AND_CREATE_TOPIC (17).
    mutating func createTopic(
        _ command: RemotingCommand, _ origin: Origin, _ directives: inout [Directive]
    ) -> RemotingCommand? {
        func number(_ name: String) -> Int32? { Int32(command[name] ?? "") }
        let name = command["topic"] ?? ""
        do throws(Refusal) {
            try checkName(name)
            guard !topics.isSystem(name) else {
                throw Refusal(
                    code: ResponseCode.systemError, remark: "The topic[\(name)] is conflict with system topic.")
            }
            var topic = TopicConfig(name, queues: 8)
            topic.readQueueNums = number("readQueueNums") ?? topic.readQueueNums
            topic.writeQueueNums = number("writeQueueNums") ?? topic.writeQueueNums
            topic.perm = number("perm") ?? topic.perm
            topic.topicSysFlag = number("topicSysFlag") ?? 0
            topic.order = command["order"]?.lowercased() == "true"
            if identity.release == .v5 {
                topic.attributes = try TopicAttributes.applying(
                    command["attributes"] ?? "", to: topics[name]?.attributes)
            }
            let queues = 0...Int32(limits.queuesPerTopic)
            guard queues.contains(topic.readQueueNums), queues.contains(topic.writeQueueNums) else {
                throw Refusal(
                    code: ResponseCode.systemError, remark: "more than \(limits.queuesPerTopic) queues, or fewer than 0"
                )
            }
            guard topics[name] != nil || topics.count < limits.topics else {
                throw Refusal(code: ResponseCode.systemError, remark: "more than \(limits.topics) topics")
            }
            if topics.put(topic, wallTime: origin.wallTime) { announce(name, &directives) }
            return .response(to: command, code: ResponseCode.success)
        } catch {
            return .response(to: command, code: error.code, remark: error.remark)
        }
    }

    /// DELETE_TOPIC_IN_BROKER (215). It registers nothing: admin tools tell the NameServers (protocol.md 6.2).
    mutating func deleteTopic(
        _ command: RemotingCommand, _ origin: Origin, _ directives: inout [Directive]
    ) -> RemotingCommand? {
        let name = command["topic"] ?? ""
        guard !topics.isSystem(name) else {
            return .response(
                to: command, code: ResponseCode.systemError,
                remark: "The topic[\(name)] is conflict with system topic.")
        }
        if topics.remove(name, wallTime: origin.wallTime) {
            messages.remove(topic: name)
            offsets.remove(topic: name)
            for slave in copies.attachedSlaves {
                directives.append(.send(to: slave, oneway(CopyProtocol.topicsChanged, [:])))
            }
        }
        return .response(to: command, code: ResponseCode.success)
    }

    /// GET_TOPIC_CONFIG (351).
    func topicConfig(_ command: RemotingCommand) -> RemotingCommand {
        let name = command["topic"] ?? ""
        guard let topic = topics[name] else {
            return .response(
                to: command, code: ResponseCode.topicNotExist, remark: "No topic in this broker. topic: \(name)")
        }
        return .response(to: command, code: ResponseCode.success, body: topic.json)
    }

    /// GET_ALL_TOPIC_CONFIG (21): a slave's first question, and again every few seconds.
    mutating func allTopics(_ command: RemotingCommand, _ origin: Origin) -> RemotingCommand? {
        if command[CopyProtocol.slaveField] != nil, identity.isMaster { copies.attach(origin.connection) }
        let body = TopicTableBody(topics: topics.all, dataVersion: topics.dataVersion).encoded
        return .response(
            to: command, code: ResponseCode.success, fields: [CopyProtocol.incarnationField: "\(incarnation)"],
            body: body)
    }

    /// GET_BROKER_CONFIG (26): the few settings that have a meaning here.
    func brokerSettings(_ command: RemotingCommand) -> RemotingCommand {
        var text = "brokerName=\(identity.name)\nenablePropertyFilter=false\nmaxMessageSize=\(limits.bodyBytes)\n"
        if identity.release == .v5 { text += "defaultMessageRequestMode=PULL\nenableControllerMode=false\n" }
        return .response(to: command, code: ResponseCode.success, body: Array(text.utf8))
    }

    /// 43, 45, 201, 402 and 28: tables that slaves and admin tools copy.
    func brokerState(_ command: RemotingCommand, _ origin: Origin) -> RemotingCommand? {
        let body = JSONWriter.object(.legacy) { body in
            switch command.code {
            case RequestCode.getAllConsumerOffset:
                version(&body)
                body.member("groupTopicMap") { _ in }
                body.member("offsetTable") { offsetTable(&$0) }
            case RequestCode.getAllDelayOffset:
                version(&body)
                body.member("offsetTable") { _ in }
            case RequestCode.getAllSubscriptionGroupConfig:
                version(&body)
                body.member("forbiddenTable") { _ in }
                body.member("subscriptionGroupTable") { groupTable(&$0) }
            case RequestCode.getAllMessageRequestMode:
                body.member("messageRequestModeMap") { groupSettings.writeModes(to: &$0) }
            default: body.member("table") { runtimeInfo(&$0, origin) }
            }
        }
        return .response(to: command, code: ResponseCode.success, body: body)
    }

    private func version(_ body: inout JSONWriter) {
        body.member("dataVersion") {
            $0.member("counter", topics.dataVersion.counter ?? 0)
            $0.member("stateVersion", 0)
            $0.member("timestamp", topics.dataVersion.timestamp)
        }
    }

    /// One of RocketMQ's built-in groups, and those with members, offsets or settings.
    private func groupTable(_ body: inout JSONWriter) {
        for name in Set(["TOOLS_CONSUMER"] + consumers.names + offsets.groupNames + groupSettings.names).sorted() {
            groupSettings.write(group: name, to: &body)
        }
    }

    private func offsetTable(_ body: inout JSONWriter) {
        var rest = offsets.all[...]
        while let first = rest.first {
            let group = rest.prefix { $0.group == first.group && $0.queue.topic == first.queue.topic }
            body.key("\(first.queue.topic)@\(first.group)")
            body.object { queues in
                for item in group {
                    queues.key(Int64(item.queue.queueID))
                    queues.add(item.offset)
                }
            }
            rest = rest.dropFirst(group.count)
        }
    }

    /// What `mqadmin clusterList` and `brokerStatus` read. All values are text.
    private func runtimeInfo(_ body: inout JSONWriter, _ origin: Origin) {
        let values: [(String, String)] = [
            ("bootTimestamp", "\(incarnation)"), ("brokerActive", "true"),
            ("brokerVersion", "\(identity.release.remotingVersion)"),
            ("brokerVersionDesc", "\(identity.release == .v4 ? "V4_9_8" : "V5_3_3")-hearsay-stand-in"),
            ("commitLogDirCapacity", "Total : 0 B, Free : 0 B."), ("commitLogDiskRatio", "\(condition.diskShare)"),
            ("commitLogMaxOffset", "\(messages.commitLogEnd)"), ("earliestMessageTimeStamp", "\(incarnation)"),
            ("getTransferedTps", "0.0 0.0 0.0"), ("getTransferredTps", "0.0 0.0 0.0"), ("getTotalTps", "0.0 0.0 0.0"),
            ("msgGetTotalTodayMorning", "0"), ("msgGetTotalTodayNow", "\(counters.delivered)"),
            ("msgGetTotalYesterdayMorning", "0"), ("msgPutTotalTodayMorning", "0"),
            ("msgPutTotalTodayNow", "\(counters.stored)"), ("msgPutTotalYesterdayMorning", "0"),
            ("pullThreadPoolQueueHeadWaitTimeMills", "0"), ("pullThreadPoolQueueSize", "0"),
            ("putTps", "0.0 0.0 0.0"), ("runtime", "hearsay stand-in broker: messages are not stored on disk"),
            ("sendThreadPoolQueueHeadWaitTimeMills", "0"), ("sendThreadPoolQueueSize", "0"),
            ("timerCongestNum", "0"), ("timerOffsetBehind", "0"), ("timerReadBehind", "0"),
        ]
        for (name, value) in values {
            body.key(name)
            body.add(value)
        }
    }

    /// 300, 202, 203, 208 and 33: who consumes, what is stored.
    func inspect(_ command: RemotingCommand) -> RemotingCommand? {
        let topic = command["topic"] ?? ""
        switch command.code {
        case RequestCode.queryTopicConsumeByWho:
            let groups = Set(offsets.groups(consuming: topic)).union(consumers.groups(subscribing: topic)).sorted()
            return .response(
                to: command, code: ResponseCode.success,
                body: JSONWriter.object(.legacy) { $0.member("groupList", groups) })
        case RequestCode.getTopicStatsInfo: return topicStatistics(command, topic)
        case RequestCode.getConsumeStats: return consumeStatistics(command)
        case RequestCode.getConsumerConnectionList: return consumerConnections(command)
        default:
            guard let offset = Int64(command["offset"] ?? ""),
                let message = messages.message(atCommitLogOffset: offset)
            else {
                return .response(
                    to: command, code: ResponseCode.systemError,
                    remark: "can not find message by the offset, \(command["offset"] ?? "null")")
            }
            var body = ByteWriter()
            message.encode(into: &body)
            return .response(to: command, code: ResponseCode.success, body: body.array())
        }
    }

    private func topicStatistics(_ command: RemotingCommand, _ topic: String) -> RemotingCommand {
        guard let config = topics[topic] else {
            return .response(
                to: command, code: ResponseCode.topicNotExist, remark: "topic[\(topic)] not exist")
        }
        let body = JSONWriter.object(.legacy) { body in
            body.member("offsetTable") { table in
                for queueID in 0..<max(config.readQueueNums, config.writeQueueNums) {
                    let queue = MessageQueueKey(topic: topic, queueID: queueID)
                    let bounds = messages.bounds(of: queue)
                    table.key { write(queue, &$0) }
                    table.object {
                        $0.member("lastUpdateTimestamp", messages.lastStoreTimestamp(of: queue)?.milliseconds ?? 0)
                        $0.member("maxOffset", bounds.max)
                        $0.member("minOffset", bounds.min)
                    }
                }
            }
        }
        // Tools greet a broker with this request, and take its release from the answer.
        var answer = RemotingCommand.response(to: command, code: ResponseCode.success, body: body)
        answer.version = identity.release.remotingVersion
        return answer
    }

    private func consumeStatistics(_ command: RemotingCommand) -> RemotingCommand {
        let group = command["consumerGroup"] ?? ""
        let topic = command["topic"].flatMap { $0.isEmpty ? nil : $0 }
        let own =
            topic.map(readQueues)?.map { (group: group, queue: $0, offset: offsets.offset(of: group, at: $0) ?? 0) }
            ?? offsets.all.filter { $0.group == group }
        let body = JSONWriter.object(.legacy) { body in
            body.member("consumeTps", 0)
            body.member("offsetTable") { table in
                for item in own {
                    table.key { write(item.queue, &$0) }
                    table.object {
                        $0.member("brokerOffset", messages.bounds(of: item.queue).max)
                        $0.member("consumerOffset", item.offset)
                        $0.member("lastTimestamp", messages.lastStoreTimestamp(of: item.queue)?.milliseconds ?? 0)
                        $0.member("pullOffset", item.offset)
                    }
                }
            }
        }
        return .response(to: command, code: ResponseCode.success, body: body)
    }

    private func readQueues(of topic: String) -> [MessageQueueKey] {
        (0..<max(0, topics[topic]?.readQueueNums ?? 0)).map { MessageQueueKey(topic: topic, queueID: $0) }
    }

    /// QUERY_CONSUME_TIME_SPAN (303): for each queue, the age of the first message that the group has not consumed.
    /// Without a stored offset it is the time since 1970, as in RocketMQ.
    func consumeDelays(_ command: RemotingCommand, _ origin: Origin) -> RemotingCommand {
        let body = JSONWriter.object(.legacy) { body in
            body.member("consumeTimeSpanSet", readQueues(of: command["topic"] ?? "")) { set, queue in
                let offset = offsets.offset(of: command["group"] ?? "", at: queue)
                let stored = offset.map { messages.storeTimestamp(of: queue, from: $0) ?? origin.wallTime }
                set.object {
                    $0.member("delayTime", origin.wallTime.milliseconds - (stored?.milliseconds ?? -1))
                    $0.member("messageQueue") { write(queue, &$0) }
                    $0.member("minTimeStamp", messages.storeTimestamp(of: queue, from: 0)?.milliseconds ?? -1)
                }
            }
        }
        return .response(to: command, code: ResponseCode.success, body: body)
    }

    /// GET_CONSUMER_RUNNING_INFO (307), which the member answers itself.
    mutating func askMember(_ command: RemotingCommand, _ origin: Origin, _ directives: inout [Directive])
        -> RemotingCommand?
    {
        if command.isOneway { return nil }
        let (group, id) = (command["consumerGroup"] ?? "", command["clientId"] ?? "")
        guard let member = consumers.member(id, of: group) else {
            return .response(
                to: command, code: ResponseCode.systemError, remark: "The Consumer <\(group)> <\(id)> not online")
        }
        nextOpaque &+= 1
        directives.append(
            relay.forward(command, from: origin.connection, to: member.connection, opaque: nextOpaque, now: origin.now))
        return nil
    }

    private func consumerConnections(_ command: RemotingCommand) -> RemotingCommand {
        let group = command["consumerGroup"] ?? ""
        let members = consumers.members(of: group)
        guard !members.isEmpty else {
            return .response(
                to: command, code: ResponseCode.consumerNotOnline,
                remark: "the consumer group[\(group)] not online")
        }
        let body = JSONWriter.object(.legacy) { body in
            body.member("connectionSet", members) { set, member in
                set.object {
                    $0.member("clientAddr", "")
                    $0.member("clientId", member.clientID)
                    $0.member("language", "OTHER")
                    $0.member("version", 0)
                }
            }
            body.member("consumeFromWhere", "CONSUME_FROM_LAST_OFFSET")
            let mode = consumers[modeOf: group]
            body.member("consumeType", mode.pulls ? "CONSUME_ACTIVELY" : "CONSUME_PASSIVELY")
            body.member("messageModel", mode.broadcasts ? "BROADCASTING" : "CLUSTERING")
            body.member("subscriptionTable") { table in
                for subscription in consumers.subscriptions(of: group) {
                    table.key(subscription.topic)
                    table.object {
                        $0.member("expressionType", subscription.expressionType)
                        $0.member("subString", subscription.expression)
                        $0.member("topic", subscription.topic)
                    }
                }
            }
        }
        return .response(to: command, code: ResponseCode.success, body: body)
    }

    private func write(_ queue: MessageQueueKey, _ body: inout JSONWriter) {
        body.member("brokerName", identity.name)
        body.member("queueId", queue.queueID)
        body.member("topic", queue.topic)
    }
}
