import Basics
import Remoting

// GET_ROUTEINFO_BY_TOPIC (protocol.md 2.6, 2.7).

/// What a route says of one broker name.
struct RoutePart: Hashable {
    var data: BrokerData?
    var queues: QueueData?
    /// Address to servers.
    var filterServers: [String: [String]] = [:]
    var mapping: TopicQueueMappingInfo?

    var isEmpty: Bool { data == nil && queues == nil && mapping == nil }

    var takesSends: Bool {
        data?.brokerAddrs[0] != nil
            && queues.map { $0.perm & PermissionBits.write != 0 && $0.writeQueueNums > 0 } == true
    }

    /// The same with the write bit, which a drain clears.
    var undrained: RoutePart {
        var part = self
        part.queues?.perm |= PermissionBits.write
        return part
    }
}

extension BrokerGroup {
    /// What belongs into a topic's route.
    func route(of topic: String, _ settings: AnswerSettings, isDrained: Bool = false) -> RoutePart {
        var part = RoutePart(mapping: mappings[topic])
        guard var queues = topics[topic], var data else { return part }
        if isDrained { queues.perm &= ~PermissionBits.write }
        part.queues = queues
        for address in data.brokerAddrs.values {
            // Under the group's cluster: the list of a replica that registered under another one does not show.
            let entry = live[BrokerPlace(cluster: data.cluster, address: address)]
            if let servers = entry?.filterServers, !servers.isEmpty { part.filterServers[address] = servers }
        }
        if settings.supportActingMaster, !topic.hasPrefix("rmq_sys_SYNC_BROKER_MEMBER_") {
            data.letSlaveAct(isWritable: queues.perm & PermissionBits.write != 0)
        }
        part.data = data
        return part
    }
}

extension BrokerData {
    /// 2.6 step 5: where no master is and nothing can be written, the smallest slave is shown in its place.
    fileprivate mutating func letSlaveAct(isWritable: Bool) {
        guard enableActingMaster == true, brokerAddrs[0] == nil, !isWritable, let smallest = brokerAddrs.keys.min()
        else { return }
        brokerAddrs[0] = brokerAddrs.removeValue(forKey: smallest)
    }
}

/// 2.7: what clients ask for that name their zone.
struct ZoneFilter {
    private let zone: String

    /// Nil where nothing is to be filtered.
    init?(_ request: RemotingCommand) {
        guard request["__ZONE_MODE"]?.lowercased() == "true", let zone = request["__ZONE_NAME"],
            zone.contains(where: { !$0.isWhitespace })
        else { return nil }
        self.zone = zone
    }

    /// A group without a master may be read from any zone. Mappings are not filtered.
    func excludes(_ part: RoutePart) -> Bool {
        guard let data = part.data else { return false }
        return data.brokerAddrs[0] != nil && data.zoneName?.lowercased() != zone.lowercased()
    }
}

extension NameServerModel {
    mutating func checkRoute(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        if settings.needWaitForService {
            let isOver = now - startedAt >= .seconds(settings.waitSecondsForService)
            // Who has learned from its peers which brokers there are need not wait for them.
            // Such a node may then lose them all, and refuse with that remark. The rules below judge this refusal.
            let hasLostBrokers = answer.remark == "name server not ready: this node has lost all brokers"
            if !isOver, rules == nil || answer.code == ResponseCode.systemError && !hasLostBrokers {
                return try expect(answer, to: request, code: ResponseCode.systemError, remark: "name server not ready")
            }
        }
        if let rules, rules.mayBeWarming, answer.code == ResponseCode.systemError { return }
        let topic = request["topic"]
        let names = topic.map { self.names(holding: $0) } ?? []
        let gates = rules?.mayGate == true || awaitsBrokers
        let isGated = gates && answer.code == ResponseCode.systemError
        if isGated, topic == "TBW102" || awaitsBrokers && mayLackMaster(topic ?? "", names, ZoneFilter(request)) {
            return
        }
        if isGated, awaitsBrokers, mayLackOrderedMaster(topic ?? "") { return }
        if isGated || answer.code == ResponseCode.topicNotExist {
            let remark =
                "No topic route info in name server for the topic: \(topic ?? "null")\n"
                + "See https://rocketmq.apache.org/docs/bestPractice/06FAQ for further details."
            if !isGated, gates {
                throw Complaint("route of \(topic ?? ""): denied by a node that is not ready")
            }
            if !isGated { try expect(answer, to: request, code: ResponseCode.topicNotExist, remark: remark) }
            try checkCopies(in: nil, of: topic ?? "")
            let now = now
            for name in names.sorted() {
                let images = images[name]
                let mayLack = mayShow(name) {
                    $0.mayLack(topic ?? "", after: images)
                } byHearsay: {
                    $1.allows(RoutePart(), of: name, topic ?? "", instead: $0, at: now)
                }
                if mayLack { continue }
                throw Complaint("route of \(topic ?? ""): returns no route, but \(name) has it")
            }
            return
        }
        try expect(answer, to: request)
        let route = try body(TopicRouteData.self, of: answer, to: request)
        try checkDialect(request, answer)
        try check(route, of: topic ?? "", names, ZoneFilter(request))
    }

    /// Whether the topic's `orderTopicConf` may name a group that has no master (readiness.md).
    private mutating func mayLackOrderedMaster(_ topic: String) -> Bool {
        guard settings.orderMessageEnable else { return false }
        let parts = keyValues.possibleValues(at: topic, in: KeyValueModel.orderNamespace).flatMap {
            $0.split(separator: ";")
        }
        return parts.contains { part in
            withGroup(String(part.prefix { $0 != ":" })) {
                $0.isUnknown || $0.all.contains { $0.data?.brokerAddrs[0] == nil }
            }
        }
    }

    /// Whether the route may have a group of only slaves or with a drain mark, and no other writable queue (readiness.md).
    private mutating func mayLackMaster(_ topic: String, _ names: Set<String>, _ zone: ZoneFilter?) -> Bool {
        var hasSlavesOnly = rules?.mayLearn == true
        for name in names.sorted() {
            let (groups, isUnknown) = withGroup(name) { ($0.all, $0.isUnknown) }
            let takesSends = groups.allSatisfy { group in
                guard let queues = group.topics[topic], group.data?.brokerAddrs[0] != nil else { return false }
                return queues.perm & PermissionBits.write != 0 && queues.writeQueueNums > 0
                    && zone?.excludes(group.route(of: topic, settings)) != true
            }
            if takesSends, !isUnknown, !mayBeDrained(name) { return false }
            if isUnknown || groups.contains(where: { $0.topics[topic] != nil && $0.data?.brokerAddrs[0] == nil }) {
                hasSlavesOnly = true
            }
        }
        return hasSlavesOnly || names.contains(where: mayHaveMark)
    }

    private func mayHaveMark(_ name: String) -> Bool {
        keyValues.mayHave(name, in: DrainMark.namespace) || rules?.hearsay.drained.contains(name) == true
    }

    private mutating func check(
        _ route: TopicRouteData, of topic: String, _ names: Set<String>, _ zone: ZoneFilter?
    ) throws(Complaint) {
        let parts = try parts(of: route, topic)
        if zone == nil { try checkCopies(in: parts, of: topic) }
        let (settings, now) = (settings, now)
        var mayExist = false
        // Beside such a group, a node omits those whose masters it waits for (readiness.md).
        let writable = parts.filter(\.value.takesSends).keys.sorted()
        let (hasWritableGroup, rules) = (!writable.isEmpty, rules)
        // Beside such a group, dropped queues are not the last ones that take sends.
        let takers = writable.filter { rules != nil && !mayBeStale(topic, at: $0) && !mayBeDrained($0) }
        // Filter servers stand by address: of two brokers at one, nobody can say whose they are.
        let shared = Dictionary(grouping: route.brokerDatas.flatMap(\.brokerAddrs.values)) { $0 }.filter {
            $0.value.count > 1
        }.keys
        for name in names.union(parts.keys).sorted() {
            var said = parts[name] ?? RoutePart()
            for address in shared { said.filterServers[address] = nil }
            let (mayBeDrained, mayBeStale, images) = (mayBeDrained(name), mayBeStale(topic, at: name), images[name])
            func shown(_ group: BrokerGroup, isDrained: Bool = false) -> RoutePart {
                var part = group.route(of: topic, settings, isDrained: isDrained)
                if let mapping = said.mapping,
                    group.repeatedMappings[topic]?.contains(mapping) == true
                        || (part.mapping == nil || !group.isNamedByMaster(topic))
                            && rules?.allows(leftover: mapping, of: topic, by: name) == true
                {
                    part.mapping = mapping
                }
                for address in shared { part.filterServers[address] = nil }
                // The zone is applied before the drain, so a slave that acts only because of the drain is not filtered.
                let isFiltered = zone?.excludes(group.route(of: topic, settings)) == true
                return isFiltered ? RoutePart(mapping: part.mapping) : part
            }
            let mayAwait = awaitsBrokers && said.isEmpty && hasWritableGroup
            // A topic that the master has dropped may stay read-only, as it is at the peer that has handed it over.
            let isPermissionKnown =
                said.queues.map { rules?.hearsay.allows(permission: $0.perm, of: topic, by: name) } == true
            func isInherited(_ group: BrokerGroup) -> Bool {
                guard isPermissionKnown, group.hasMasterDropped(topic) else { return false }
                var part = shown(group)
                part.queues?.perm &= ~PermissionBits.write
                return part == said
            }
            func mayLoseWriteBit(_ group: BrokerGroup) -> Bool {
                mayBeDrained
                    // The queues of a group without a master take no sends, so they are never the last writable ones.
                    || (hasWritableGroup || group.data?.brokerAddrs[0] == nil)
                        && mayBeStale && !group.isNamedByMaster(topic)
            }
            func isHeld(_ group: BrokerGroup) -> Bool {
                shown(group) == said && !(said.takesSends && !takers.isEmpty && group.mustBeClosed(topic, at: now))
                    || isInherited(group) || mayLoseWriteBit(group) && shown(group, isDrained: true) == said
            }
            func isLeftover(_ group: BrokerGroup) -> Bool {
                [said.queues, said.undrained.queues].contains { queues in
                    guard let queues, let rules,
                        rules.allows(leftover: queues, of: topic, in: group)
                            || group.mayKeepEdit(of: topic, in: images) && rules.allows(edited: queues, of: topic)
                    else { return false }
                    var group = group
                    (group.topics[topic], group.mappings[topic]) = (queues, said.mapping)
                    return isHeld(group)
                }
            }
            let isRight = mayShow(name) {
                isHeld($0) || isLeftover($0) || said.queues == nil && images != nil && $0.mayLack(topic, after: images)
                    || mayAwait && $0.data?.brokerAddrs[0] == nil
            } byHearsay: { group, rules in
                var group = group
                // What request 217 has done to a copy also lasts while gossip changes the group's replicas.
                if let queues = said.queues, group.mayKeepEdit(of: topic, in: images),
                    rules.allows(edited: queues, of: topic)
                {
                    group.topics[topic] = queues
                }
                return zone != nil && said.queues == nil || rules.allows(said, of: name, topic, instead: group, at: now)
                    || mayLoseWriteBit(group) && rules.allows(said.undrained, of: name, topic, instead: group, at: now)
            }
            let possible = withGroup(name) { groups in groups.all }
            if !isRight {
                let wanted = shown(possible[0], isDrained: !takers.isEmpty && possible[0].mustBeClosed(topic, at: now))
                throw Complaint("route of \(topic): \(difference(name, said, wanted))")
            }
            if said.queues != nil || possible.contains(where: { $0.topics[topic] != nil }) { mayExist = true }
        }
        if !mayExist, zone == nil || rules?.mayLearn != true && rules?.copiedAt == nil {
            throw Complaint("route of \(topic): nobody has the topic")
        }
        let order = settings.orderMessageEnable ? route.orderTopicConf : nil
        guard route.orderTopicConf == order,
            !settings.orderMessageEnable || keyValues.allows(order, at: topic, in: KeyValueModel.orderNamespace)
        else { throw Complaint("route of \(topic): orderTopicConf is \(route.orderTopicConf ?? "missing")") }
    }

    /// Whether a proof at any node, or a peer's image, may have made the group's queues of the topic read-only.
    private func mayBeStale(_ topic: String, at name: String) -> Bool {
        rules?.hearsay.wasDropped(topic, by: name) == true || images[name]?.mayHaveClosed(topic) == true
    }

    /// Whether an operator or its silence may have drained a broker (operations.md). Which of several drained brokers keeps the write
    /// bit is a rule about the whole route, and the simulator checks that separately.
    private mutating func mayBeDrained(_ name: String) -> Bool {
        if mayHaveMark(name) { return true }
        let (now, pauses, rules) = (now, pauses, rules)
        // With gossip, so may a master that is excluded, or that Apache's rule would not list (failure-detection.md).
        if let rules, withGroup(name, { $0.all.contains { rules.mayWithholdWrites(of: $0, at: now) } }) {
            return true
        }
        guard let drainAfter else { return false }
        if hasLostPort(name, drainAfter) { return true }
        return withGroup(name) { groups in
            groups.all.contains { group in
                group.live.values.contains { now - $0.sentAt(pauses) >= drainAfter || $0.mayBeExcludedEarly(by: now) }
                    || rules.map { $0.mayLearn && $0.hearsay.hasOthers(than: group, named: name, at: now) } == true
            }
        }
    }

    /// The route, broker by broker; none may be named twice.
    private func parts(of route: TopicRouteData, _ topic: String) throws(Complaint) -> [String: RoutePart] {
        var parts: [String: RoutePart] = [:]
        var servers = route.filterServerTable
        for queues in route.queueDatas {
            if parts[queues.brokerName] != nil {
                throw Complaint("route of \(topic): \(queues.brokerName) has it twice")
            }
            parts[queues.brokerName] = RoutePart(queues: queues)
        }
        for data in route.brokerDatas {
            guard parts[data.brokerName]?.queues != nil, parts[data.brokerName]?.data == nil else {
                throw Complaint("route of \(topic): \(data.brokerName) is there twice, or without queues")
            }
            parts[data.brokerName]?.data = data
            for address in data.brokerAddrs.values {
                parts[data.brokerName]?.filterServers[address] = servers.removeValue(forKey: address)
            }
        }
        for (name, mapping) in route.topicQueueMappingByBroker ?? [:] {
            parts[name, default: RoutePart()].mapping = mapping
        }
        if let stray = servers.keys.min() {
            throw Complaint("route of \(topic): filter servers of \(stray), which is not in it")
        }
        return parts
    }

    private func difference(_ name: String, _ said: RoutePart, _ possible: RoutePart) -> String {
        if said.data != possible.data {
            return "\(name) is \(text(said.data)), must be \(text(possible.data))"
        }
        if said.queues != possible.queues {
            return "\(name) has \(text(said.queues)), must have \(text(possible.queues))"
        }
        return "\(name): filter servers or mappings are \(said), must be \(possible)"
    }

    /// Versions from 4.9.4 on, and whoever says so, get JSON whose keys are all quoted (3.1). A filtered route may come either way (2.7).
    private func checkDialect(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        if ZoneFilter(request) != nil { return }
        let isStandard =
            request.version >= RemotingVersion.v4_9_4 || request["acceptStandardJsonOnly"]?.lowercased() == "true"
        let mark = Array(#""brokerAddrs":{"#.utf8)
        let start = answer.body.indices.first { answer.body[$0...].starts(with: mark) }
        guard let place = start.map({ $0 + mark.count }), place < answer.body.count,
            answer.body[place] != UInt8(ascii: "}")
        else { return }
        if isStandard == (answer.body[place] == UInt8(ascii: "\"")) { return }
        throw Complaint("105 \(describe(request)): the other dialect of JSON than version \(request.version) reads")
    }
}

func text(_ data: BrokerData?) -> String {
    guard let data else { return "missing" }
    let replicas = data.brokerAddrs.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: " ")
    let acting = data.enableActingMaster.map { $0 ? " acting" : "" } ?? " without enableActingMaster"
    return "[\(replicas)] of \(data.cluster)\(acting)\(data.zoneName.map { " in \($0)" } ?? "")"
}

func text(_ queues: QueueData?) -> String {
    guard let queues else { return "nothing" }
    return
        "\(queues.readQueueNums)/\(queues.writeQueueNums) queues, permission \(queues.perm), flag \(queues.topicSysFlag)"
}
