import Basics
import FailureDetector
import Remoting

// Steps 1 to 14 of protocol.md 2.5, for a registration that was accepted: `start`, its topics in one piece or several
// (TopicSteps.swift), `complete`.

/// What a registration changed in the tables, for the log.
struct RegistrationDifference {
    var added = 0
    var altered = 0
    var removed = 0
    var details: [String] = []

    mutating func count(_ change: EntryChange) {
        switch change {
        case .same: break
        case .added: added += 1
        case .altered: altered += 1
        }
    }

    var touchesTopics: Bool { added + altered + removed > 0 }

    /// Nil when nothing changed. Written as bytes: a string that grows piece by piece allocates again and again.
    func text(about request: RegistrationRequest) -> String? {
        guard touchesTopics || !details.isEmpty else { return nil }
        var text = ByteWriter()
        text.append(utf8: request.name)
        text.append(UInt8(ascii: ":"))
        text.append(decimal: request.brokerID)
        text.append(" at ")
        text.append(utf8: request.address)
        text.append(" registered again: ")
        for detail in details { text.append(utf8: detail + ", ") }
        Self.say(added, " topics added, ", &text)
        Self.say(altered, " topics changed, ", &text)
        Self.say(removed, " topics removed, ", &text)
        return String(decoding: text.bytes.dropLast(2), as: UTF8.self)
    }

    private static func say(_ count: Int, _ what: StaticString, _ text: inout ByteWriter) {
        guard count > 0 else { return }
        text.append(decimal: count)
        text.append(what)
    }
}

extension NameServer {
    /// Gives an accepted registration its place and its live entry; its topics are still to come.
    mutating func start(
        _ registration: IncomingRegistration, _ body: RegistrationBody, _ change: TableChange?,
        _ standing: RegistrationStanding, number: UInt64, _ directives: inout [Directive]
    ) -> RegistrationUnderWay {
        precondition(change == nil || !standing.isFirst, "a difference to a table that is not there")
        counters.registrations += 1
        counters.changedRegistrations += 1
        let request = registration.request
        let names = registration.names
        giveWay(to: request.identity, registration.arrival, &directives)
        let tick = tables.tick()
        let mark = firstHandMark(of: standing.live)
        var difference = RegistrationDifference()
        takePlace(registration, standing, at: tick, &difference)
        let slot = ReplicaSlot(brokerID: request.brokerID, address: names.address, cluster: names.cluster)
        let former = tables.groups[names.group.index].slot(request.brokerID)
        if former != slot {
            tables.setSlot(slot, in: names.group)
            tables.groupChanged(names.group, at: tick)
        }
        let isNewVersion =
            standing.isFirst || standing.live.map { tables.live[$0.index].dataVersion != body.dataVersion } ?? true
        let live =
            standing.live ?? tables.createLive(cluster: names.cluster, address: names.address, group: names.group)
        var pieces = isNewVersion ? [] : registeredPieces(of: live, request.layout)
        let formerConnection = tables.live[live.index].connection
        update(live, registration, body, number: number, at: tick, &difference)
        if standing.live == nil { watch(.firstHand(live), at: request.address, registration.arrival, &directives) }
        let heartbeat = BrokerEvent.registered(
            timeout: Duration(wholeNanoseconds: tables.live[live.index].timeout),
            overdueAfter: tables.live[live.index].tolerance)
        detect(.broker(.firstHand(live), heartbeat), registration.arrival, &directives)
        if registration.arrival.connection != formerConnection { reportConnection(of: live, &directives) }
        claim(
            request.identity, from: former?.address == names.address ? nil : former, names.group,
            registration.arrival, &directives)
        if standing.contributesTopics { tables.expectTopics(body.topics.count, of: names.group) }
        if standing.contributesTopics, properties.deleteTopicWithBrokerRegistration, body.mappingInfos.isEmpty {
            difference.removed = removeTopics(of: names.group, missingFrom: body, at: tick)
        }
        var before = standing.isFirst ? RegisteredTopics() : tables.live[live.index].topics
        if tables.live[live.index].revisedAt != tables.groups[names.group.index].revisedAt {
            pieces = []
            if before.haveEntered { before.forgetText() }
        }
        return RegistrationUnderWay(
            number: number, registration: registration, body: body, change: change, standing: standing, live: live,
            slot: slot, isNewVersion: isNewVersion, mark: mark, difference: difference, pieces: pieces, before: before)
    }

    /// Ends what `start` began, once its topics are in the tables.
    mutating func complete(_ step: inout RegistrationUnderWay, _ directives: inout [Directive]) {
        let registration = step.registration
        let request = registration.request
        let (body, standing) = (step.body, step.standing)
        // Of a table in pieces only the last one has them, and not the first with its DataVersion.
        if standing.contributesTopics, !body.mappingInfos.isEmpty {
            applyMappings(registration.names.group, body, at: tables.tick())
        }
        // Permissions that an operator has set last until a new DataVersion has named every topic, as with RocketMQ.
        let group = registration.names.group.index
        if step.isNewVersion, standing.contributesTopics, body.topicCount >= tables.groups[group].topicCount {
            tables.groups[group].hasSetPermissions = false
        }
        settle(step)
        endGivingWay(step)
        followFirstHand(step, &directives)

        if standing.live == nil {
            note(
                .registered, request.identity, "\(request.label) registered, \(body.topicCount) topics",
                registration.arrival, &directives)
        } else if let text = step.difference.text(about: request) {
            note(
                .reregistered, request.identity, text,
                registration.arrival, &directives)
        }
        if request.brokerID < standing.previousSmallest, properties.notifyMinBrokerIdChanged, !planted(.smallestUntold)
        {
            notifySmallestID(
                of: registration.names.group, offline: nil, haAddress: request.haAddress, &directives)
        }
    }

    /// Steps 1, 2, 3 and 5 for a registration that lost against the holder of its id; the reference does no more and no
    /// less (step 6). The caller then ends the loser's live entry.
    mutating func yield(_ registration: IncomingRegistration, _ standing: RegistrationStanding) {
        var difference = RegistrationDifference()
        takePlace(registration, standing, at: tables.tick(), &difference)
    }

    /// Steps 1, 2, 3 and 5: the cluster's list, the group, its flags, one id per address.
    private mutating func takePlace(
        _ registration: IncomingRegistration, _ standing: RegistrationStanding, at tick: UInt64,
        _ difference: inout RegistrationDifference
    ) {
        let request = registration.request
        let names = registration.names
        tables.list(names.group, in: names.cluster)
        if !standing.groupExists { tables.createGroup(names.group, cluster: names.cluster, at: tick) }
        let actsAsMaster = request.actingMaster == true
        if tables.groups[names.group.index].actsAsMaster != actsAsMaster {
            tables.groups[names.group.index].actsAsMaster = actsAsMaster
            tables.groupChanged(names.group, at: tick)
            if standing.groupExists { difference.details.append("acting master \(actsAsMaster ? "on" : "off")") }
        }
        if tables.groups[names.group.index].zone != request.zone {
            tables.groups[names.group.index].zone = request.zone
            tables.groupChanged(names.group, at: tick)
            if standing.groupExists { difference.details.append("zone \(request.zone ?? "none")") }
        }
        let given = tables.removeSlots(in: names.group) {
            $0.address == names.address && $0.brokerID != request.brokerID
        }
        if given > 0 {
            tables.groupChanged(names.group, at: tick)
            difference.details.append("its id changed to \(request.brokerID)")
        }
    }

    // MARK: Topics

    /// Step 10a: what the broker does not name any more goes.
    private mutating func removeTopics(
        of group: GroupID, missingFrom body: RegistrationBody, at tick: UInt64
    ) -> Int {
        var named: Set<TopicID> = []
        body.withNames { names in
            for topic in body.topics {
                if let id = tables.topicNames.lookup(names.part(topic.keyStart, topic.keyLength)) { named.insert(id) }
            }
        }
        var removed = 0
        for id in tables.topics(of: group) where !named.contains(id) {
            if removed < TopicRemovals.limit {
                let removal = TopicRemovals.Removal(cause: .dropped, broker: tables.groupNames.text(of: group))
                removals.record(tables.topicNames.text(of: id), removal)
            }
            if tables.removeEntry(of: group, from: id, at: tick) { removed += 1 }
        }
        if removed > 0 { tables.groups[group.index].revisedAt = tick }
        return removed
    }

    /// Step 10c: the mappings of static topics.
    private mutating func applyMappings(_ group: GroupID, _ body: RegistrationBody, at tick: UInt64) {
        for entry in body.mappingInfos {
            guard let brokerName = entry.info.bname else { continue }
            let mapping = TopicMapping(owner: group, brokerName: brokerName, info: entry.info)
            entry.topic.withBytes { tables.putMapping(mapping, underName: $0, at: tick) }
        }
    }

    // MARK: Live entry

    /// Steps 11 and 12: the live entry becomes this registration's, but for what only a whole one is to say.
    private mutating func update(
        _ id: LiveID, _ registration: IncomingRegistration, _ body: RegistrationBody, number: UInt64, at tick: UInt64,
        _ difference: inout RegistrationDifference
    ) {
        let request = registration.request
        let group = registration.names.group
        let arrival = registration.arrival
        let hadConnection = tables.live[id.index].connection
        tables.bind(id, to: arrival.connection)
        if hadConnection != 0, hadConnection != arrival.connection { difference.details.append("new connection") }
        updateFilterServers(of: id, group, body, at: tick)
        // One that was decoded elsewhere arrived a while ago; a light heartbeat may have come since.
        let timeout = timeout(of: request)
        if timeout != tables.live[id.index].timeout {
            tables.live[id.index].timeout = timeout
            tables.live[id.index].interval = timeout / 4
            tables.live[id.index].lastHeard = max(tables.live[id.index].lastHeard, arrival.now)
        } else if arrival.now > tables.live[id.index].lastHeard {
            tables.live[id.index].heard(at: arrival.now)
        }
        tables.noteHeard(id)
        tables.live[id.index].registeredAt = arrival.now
        tables.live[id.index].brokerID = request.brokerID
        tables.live[id.index].layout = request.layout
        tables.live[id.index].actingMaster = request.actingMaster
        tables.live[id.index].givenTimeout = request.timeoutMillis
        tables.live[id.index].haAddress = request.haAddress
        tables.live[id.index].body = nil
        tables.live[id.index].pieces = []
        tables.live[id.index].underWay = number
    }

    /// What the entry remembers of its DataVersion's table.
    private func registeredPieces(of id: LiveID, _ layout: BodyLayout) -> ContiguousArray<RememberedBody> {
        let entry = tables.live[id.index]
        guard entry.layout == layout, let last = entry.body else { return [] }
        return entry.pieces.suffix(Self.pieceLimit - 1) + [last]
    }

    /// Pieces of one table that are remembered besides the last; 50,000 topics come in as many (protocol.md 6.3).
    private static var pieceLimit: Int { 64 }

    /// All of the registration is in the tables: from now on the entry says so, and knows a repetition of it.
    private mutating func settle(_ step: RegistrationUnderWay) {
        let (index, registration, body) = (step.live.index, step.registration, step.body)
        // What others had set here, and the registration could not change, is not what its text says.
        let runs = step.isAsSaid ? body.runs : TopicRuns()
        var isPiece = false
        if let change = step.change {
            let read = step.standing.contributesTopics ? step.topics : ContiguousArray(change.numbers.compactMap { $0 })
            tables.changeTopics(of: step.live, read, between: body.kept, runs)
        } else {
            var topics = step.standing.contributesTopics ? step.topics : knownTopics(of: body)
            let unnumbered = body.topics.count - topics.count
            // Only then can a name come twice.
            if body.hasForeignKeys {
                var seen: Set<TopicID> = []
                topics.removeAll { !seen.insert($0).inserted }
            }
            var registered = step.before
            isPiece = registered.register(
                topics, runs, unnumbered: unnumbered, haveEntered: step.standing.contributesTopics,
                isSameVersion: !step.isNewVersion, familiar: min(step.familiar, topics.count))
            tables.setTopics(registered, of: step.live, naming: topics)
        }
        tables.live[index].dataVersion = body.dataVersion
        tables.live[index].revisedAt = tables.groups[registration.names.group.index].revisedAt
        // A body without a time stamp was given the time of its arrival and equals no other, not even itself (3.3).
        let isRepeatable = body.dataVersion.timestamp != registration.arrival.wallTime.milliseconds
        tables.live[index].body =
            isRepeatable ? RememberedBody(registration.fingerprint, unread: body.unreadDigits) : nil
        tables.live[index].pieces = isPiece ? step.pieces : []
        tables.live[index].underWay = 0
    }

    /// The numbers of those topics that the tables know, from whomever.
    private func knownTopics(of body: RegistrationBody) -> ContiguousArray<TopicID> {
        var known: ContiguousArray<TopicID> = []
        known.reserveCapacity(body.topics.count)
        body.withNames { names in
            for topic in body.topics {
                if let id = tables.topicNames.lookup(names.part(topic.nameStart, topic.nameLength)) { known.append(id) }
            }
        }
        return known
    }

    private mutating func updateFilterServers(
        of id: LiveID, _ group: GroupID, _ body: RegistrationBody, at tick: UInt64
    ) {
        guard let servers = body.filterServers, servers != tables.live[id.index].filterServers else { return }
        if tables.live[id.index].filterServers.isEmpty { tables.filterServerCount += 1 }
        if servers.isEmpty { tables.filterServerCount -= 1 }
        tables.live[id.index].filterServers = servers
        tables.groupChanged(group, at: tick)
    }

    /// Nanoseconds of silence that the replica is granted.
    func timeout(of request: RegistrationRequest) -> Int64 {
        guard let given = request.timeoutMillis else { return limits.brokerTimeout.wholeNanoseconds }
        let (nanoseconds, overflow) = given.multipliedReportingOverflow(by: 1_000_000)
        return overflow ? (given < 0 ? .min : .max) : nanoseconds
    }
}
