import Basics
import Remoting

// Step 10 of protocol.md 2.5, the topics of a registration: all at once, or, of a large one, some at a time.
//
//     begin ─▶ judge, start ─▶ some topics ─▶ proceed ─▶ some topics ─▶ ... ─▶ complete ─▶ answer
//                                    └─ between two steps other requests are served ─┘
//
// Topics become visible as they enter the tables, as they do when a broker sends them in pieces (split registration, 2.5),
// so nobody meets a state that the protocol does not know. The replica stands in its place and is bound to its connection
// from the start: whatever ends a replica ends one that is half in the tables, too. The DataVersion and the memory of the
// body come last: until then 322 answers that the broker has something newer, and no repetition is recognised.
//
// One registration at a time is under way. It is void as soon as a newer one, an unregistration or an expiry of its replica,
// or the end of its connection was handled: what it has not put yet stays out. What would have to see all of it (another
// registration of its group, 205, 216, 217, 327, 318) completes it first, so the order of arrival holds there.

/// A registration that was accepted and is entering the tables.
struct RegistrationUnderWay {
    let number: UInt64
    let registration: IncomingRegistration
    let body: RegistrationBody
    /// What of its table the body says anew; nil when it says all.
    let change: TableChange?
    let standing: RegistrationStanding
    let live: LiveID
    /// Its replica's place; when another has it, or it is gone, so is this registration's right to go on.
    let slot: ReplicaSlot
    /// Whether the DataVersion is another than the registered one: then all of it counts.
    let isNewVersion: Bool
    /// What the gossip layer knows of the replica.
    var mark: FirstHandMark?
    var difference: RegistrationDifference
    /// Bodies of its table's other pieces (protocol.md 6.3): a repetition of one changes nothing, as long as the DataVersion is
    /// theirs and nobody else touches the group.
    let pieces: ContiguousArray<RememberedBody>
    /// Whether the tables hold what the topics' text says, if they take it in at all.
    private(set) var isAsSaid = true
    /// What the replica had before, and how many of its hints were passed and found right.
    let before: RegisteredTopics
    let hints: ContiguousArray<TopicID>
    private(set) var hinted = 0
    private(set) var familiar = 0
    /// `before.entered`, once it was needed.
    private var entered: Set<TopicID>?
    /// The numbers of the topics that are in the tables, in the order of the body; empty for ever without `contributesTopics`.
    var topics: ContiguousArray<TopicID> = []
    private let inPlace = InPlace()

    init(
        number: UInt64, registration: IncomingRegistration, body: RegistrationBody, change: TableChange?,
        standing: RegistrationStanding, live: LiveID, slot: ReplicaSlot, isNewVersion: Bool, mark: FirstHandMark?,
        difference: RegistrationDifference,
        pieces: ContiguousArray<RememberedBody>, before: RegisteredTopics
    ) {
        (self.number, self.registration, self.body, self.standing) = (number, registration, body, standing)
        (self.live, self.slot, self.isNewVersion, self.mark) = (live, slot, isNewVersion, mark)
        (self.difference, self.pieces, self.before, self.change) = (difference, pieces, before, change)
        hints = standing.contributesTopics && change == nil ? before.table.ids : []
        if standing.contributesTopics { topics.reserveCapacity(body.topics.count) }
    }

    var remaining: Int { standing.contributesTopics ? body.topics.count - topics.count : 0 }

    /// Whether it may change an entry that is there. A DataVersion's word on a topic counts once, so that what administrators
    /// changed here since stays (2.5 step 10b). The reference lets it count for all topics once one was named: of a table that
    /// comes in pieces, and of a change that was missed, it would never see the rest.
    private mutating func isNews(of topic: TopicID) -> Bool {
        guard !isNewVersion else { return !planted(.changesMissed) }
        guard let known = before.entered else { return false }
        if entered == nil { entered = Set(known) }
        return entered?.contains(topic) == false
    }

    /// An entry is not what the text says.
    private mutating func differs() { isAsSaid = false }

    /// The topic is the next one of the hints.
    private mutating func passHint() {
        hinted += 1
        familiar += 1
    }

    /// The topic is not the next one of the hints: perhaps it stands behind that one, or this is a piece of the table, which
    /// begins anywhere in them.
    private mutating func findHint(of topic: TopicID) {
        if hinted + 1 < hints.count, topic == hints[hinted + 1] {
            hinted += 2
        } else if topics.isEmpty, let place = hints.firstIndex(of: topic) {
            hinted = place + 1
        } else {
            return
        }
        familiar += 1
    }

    /// Whether the replica is still where the registration put it. A group that went and came again has other slots.
    func isStanding(_ tables: borrowing RouteTables) -> Bool {
        let entry = tables.live[live.index]
        let group = registration.names.group
        return entry.isInUse && entry.underWay == number && entry.group == group && tables.exists(group)
            && tables.groups[group.index].slot(slot.brokerID) == slot
    }

    /// Step 10b: the next topics of a master or of the smallest slave, at most so many.
    mutating func applyTopics(atMost budget: Int, _ tables: inout RouteTables) {
        let count = min(budget, remaining)
        guard count > 0 else { return }
        let group = registration.names.group
        let tick = tables.tick()
        let (body, request) = (body, registration.request)
        let isReadOnly = request.brokerID != 0 && request.actingMaster == true
        let first = topics.count
        body.withNames { names in
            for (index, topic) in zip(first..., body.topics[first..<first + count]) {
                let name = names.part(topic.nameStart, topic.nameLength)
                let known = if let change { change.numbers[index] } else { knownTopic(name, tables) }
                let current = known.flatMap { tables.entry(of: group, in: $0) }
                var entry = QueueEntry(
                    group: group, readQueues: topic.readQueueNums, writeQueues: topic.writeQueueNums,
                    permission: isReadOnly ? topic.perm & ~PermissionBits.write : topic.perm,
                    systemFlag: topic.topicSysFlag)
                let said = entry.permission
                if let known {
                    if let current, !isNewVersion, tables.groups[group.index].hasSetPermissions {
                        entry.permission = current.permission
                    }
                    if entry.permission != said { differs() }
                    if entry != current {
                        if current == nil || isNews(of: known) {
                            difference.count(tables.put(entry, in: known, at: tick))
                        } else {
                            differs()
                        }
                    }
                    topics.append(known)
                } else {
                    let (id, change) = tables.put(entry, underName: name, at: tick)
                    difference.count(change)
                    topics.append(id)
                }
                if topic.isOrderedOrFIFO { tables.markOrdered(topics[index], at: tick) }
            }
        }
        if difference.touchesTopics {
            tables.groups[group.index].revisedAt = tick
            tables.boundTopicList(of: group)
        }
    }

    /// The number of a name; nil for one not known yet.
    ///
    /// Brokers send their topics in the same order each time, so the sequence of the last registration mostly tells the
    /// number without hashing the name. Where one was inserted or dropped since, the search goes on behind it.
    private mutating func knownTopic(_ name: UnsafeRawBufferPointer, _ tables: borrowing RouteTables) -> TopicID? {
        let next = hinted
        if next < hints.count, tables.topicNames.bytes(of: hints[next]).isSame(as: name) {
            passHint()
            return hints[next]
        }
        guard let id = tables.topicNames.lookup(name) else { return nil }
        findHint(of: id)
        return id
    }

    /// All of the registration is in the tables: from now on the entry says so, and knows a repetition of it.
    func settle(_ tables: inout RouteTables) {
        let index = live.index
        // What others had set here, and the registration could not change, is not what its text says.
        let runs = isAsSaid ? body.runs : TopicRuns()
        var isPiece = false
        if let change {
            let read = standing.contributesTopics ? topics : ContiguousArray(change.numbers.compactMap { $0 })
            tables.changeTopics(of: live, read, between: body.kept, runs)
        } else {
            var topics = standing.contributesTopics ? topics : knownTopics(of: body, tables)
            let unnumbered = body.topics.count - topics.count
            // Only then can a name come twice.
            if body.hasForeignKeys {
                var seen: Set<TopicID> = []
                topics.removeAll { !seen.insert($0).inserted }
            }
            var registered = before
            isPiece = registered.register(
                topics, runs, unnumbered: unnumbered, haveEntered: standing.contributesTopics,
                isSameVersion: !isNewVersion, familiar: min(familiar, topics.count))
            tables.setTopics(registered, of: live, naming: topics)
        }
        tables.live[index].dataVersion = body.dataVersion
        tables.live[index].revisedAt = tables.groups[registration.names.group.index].revisedAt
        // A body without a time stamp was given the time of its arrival and equals no other, not even itself (3.3).
        let isRepeatable = body.dataVersion.timestamp != registration.arrival.wallTime.milliseconds
        tables.live[index].body =
            isRepeatable ? registration.fingerprint.map { RememberedBody($0, unread: body.unreadDigits) } : nil
        tables.live[index].pieces = isPiece ? pieces : []
        tables.live[index].underWay = 0
    }

    /// The numbers of those topics that the tables know, from whomever.
    private func knownTopics(of body: RegistrationBody, _ tables: borrowing RouteTables) -> ContiguousArray<TopicID> {
        var known: ContiguousArray<TopicID> = []
        known.reserveCapacity(body.topics.count)
        body.withNames { names in
            for topic in body.topics {
                if let id = tables.topicNames.lookup(names.part(topic.nameStart, topic.nameLength)) { known.append(id) }
            }
        }
        return known
    }
}

/// Where the registration stands whose topics enter the tables in several steps.
enum RegistrationSteps {
    case none
    indirect case underWay(RegistrationUnderWay)
    /// Nothing is left but to answer; nil: it was void, or its replica is no more.
    case over(Arrival, LiveID?)

    mutating func take() -> RegistrationSteps {
        defer { self = .none }
        return self
    }
}
