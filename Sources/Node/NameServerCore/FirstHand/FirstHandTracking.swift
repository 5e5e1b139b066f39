import Basics
import Remoting

// Keeps each live entry's registration image, and reports every change to the gossip layer. Without gossip
// `BrokerRegistry.firstHand` is nil, and none of this costs anything.

/// What is kept of first-hand registrations beyond what the tables need.
struct FirstHandTracking: ~Copyable {
    private(set) var hash: KeyedHash
    /// Nanoseconds for which a topic stays in an image unconfirmed; see `BrokerRegistry.confirmationSlack`.
    let window: Int64
    /// By live entry.
    private(set) var images: ContiguousArray<RegistrationImage> = []
    /// When the next unconfirmed topic of each image expires.
    private var unconfirmed = ExpiryQueue()
    /// The groups whose topics differ from their registration because of 205, 216, 217 or 327.
    var administered: [GroupID: AdministeredTopics] = [:]
    private let inPlace = InPlace()

    init(hash: KeyedHash, window: Int64) { (self.hash, self.window) = (hash, window) }

    // These are methods because `firstHand?.property` would consume the optional.
    func currentHash() -> KeyedHash { hash }
    func allImages() -> ContiguousArray<RegistrationImage> { images }
    func image(of live: LiveID) -> RegistrationImage { images[live.index] }

    // MARK: Registrations

    /// The entry as the gossip layer knows it; nil for a new one.
    func firstHandMark(of live: LiveID?, _ tables: borrowing RouteTables) -> FirstHandMark? {
        guard let live else { return nil }
        let entry = tables.live[live.index]
        let image = images[live.index]
        return FirstHandMark(
            registeredAt: entry.registeredAt, brokerID: entry.brokerID, isDisplaced: entry.isDisplaced,
            version: entry.dataVersion,
            registrationHash: image.registrationHash, topicCount: image.entries.count,
            isWhole: tables.exists(entry.group) && image.countedAt == tables.groups[entry.group.index].revisedAt
                && image.presentCount == image.entries.count)
    }

    /// Notifies the gossip layer of a change.
    mutating func report(_ live: LiveID, _ tables: borrowing RouteTables, _ directives: inout [Directive]) {
        let residue = residueCount(of: live, tables)
        images[live.index].toldResidue = residue
        directives.append(.firstHand(.registered(live)))
    }

    /// Whether a registration of the same topics under a new DataVersion leaves the image as it is.
    func isSettled(_ live: LiveID, topics: Int, now: Instant, _ tables: borrowing RouteTables) -> Bool {
        images[live.index].hasCurrent(topics: needsNoTopics(live, tables) ? 0 : topics)
            && images[live.index].mappings.isEmpty && !images[live.index].lacksTopics
            && administered[tables.live[live.index].group] == nil && unconfirmed.due(of: live) ?? now >= now
    }

    private func needsNoTopics(_ live: LiveID, _ tables: borrowing RouteTables) -> Bool {
        tables.live[live.index].brokerID != 0 && tables.live[live.index].actingMaster == nil
    }

    /// Whether the replica's image has the topics that a difference omits. True for a 4.x slave, whose image needs none.
    func hasImage(of live: LiveID, _ difference: RegistrationBody, _ tables: borrowing RouteTables) -> Bool {
        needsNoTopics(live, tables) || keptVersion(of: live, difference.kept, in: tables.live[live.index].topics) != nil
    }

    /// Under which version the image has the topics that were kept.
    func keptVersion(of live: LiveID, _ kept: ContiguousArray<KeptTopics>, in topics: RegisteredTopics) -> UInt32? {
        kept.first.flatMap { images[live.index].version(ofAllWith: topics.table.ids[$0.first]) }
    }

    /// Updates the image after a registration has been applied to the tables.
    mutating func followFirstHand(
        _ step: RegistrationUnderWay, removesUnnamed: Bool, _ limits: NameServerLimits, _ tables: inout RouteTables,
        _ directives: inout [Directive]
    ) {
        updateImage(step, removesUnnamed: removesUnnamed, limits, &tables)
        // A registration of one topic is an increment. It does not show that the broker has dropped the others.
        let isIncrement = removesUnnamed && step.body.topicCount == 1
        if images[step.live.index].lacksTopics, !isIncrement { _ = dropDeletedTopics(of: step.live, &tables) }
        settleAdministration(of: step.registration.names.group, &tables, &directives)
        guard let new = firstHandMark(of: step.live, tables) else { return }
        let told = images[step.live.index].toldResidue
        if new.differs(from: step.mark) || told != residueCount(of: step.live, tables) {
            report(step.live, tables, &directives)
        }
    }

    /// Reports a new replica, or its new id, when its topics are applied in several steps. Its image is empty until the last
    /// step. The gossip layer thus already knows the replica if it changes or is removed meanwhile.
    mutating func introduce(
        _ step: inout RegistrationUnderWay, _ tables: inout RouteTables, _ directives: inout [Directive]
    ) {
        let (live, request) = (step.live, step.registration.request)
        let isKnown = step.mark?.brokerID == request.brokerID
        if !isKnown {
            while images.count <= live.index { images.append(RegistrationImage()) }
            unconfirmed.remove(live)
            images[live.index].removeAll(&tables.topicNames)
            images[live.index].contributes = false
            images[live.index].zone = request.zone
            images[live.index].fieldsHash =
                registrationFields(of: live, zone: request.zone, tables).hash(under: hash)
        }
        guard !isKnown else { return }
        report(live, tables, &directives)
        step.mark = firstHandMark(of: live, tables)
    }

    private mutating func updateImage(
        _ step: RegistrationUnderWay, removesUnnamed: Bool, _ limits: NameServerLimits, _ tables: inout RouteTables
    ) {
        let (live, registration, body, standing) = (step.live, step.registration, step.body, step.standing)
        let version = step.change == nil ? nil : keptVersion(of: live, body.kept, in: step.before)
        while images.count <= live.index { images.append(RegistrationImage()) }
        images[live.index].contributes = standing.contributesTopics
        let zone = planted(.zoneUntold) ? nil : registration.request.zone
        // A `TableChange` has the fields of the last registration, but its zone is the group's.
        if step.change == nil || images[live.index].zone != zone {
            images[live.index].zone = zone
            images[live.index].fieldsHash = registrationFields(of: live, zone: zone, tables).hash(under: hash)
        }
        let isSameVersion = step.mark?.version == body.dataVersion
        let isAnother = step.mark?.brokerID != registration.request.brokerID
        if isAnother || !standing.mayContribute { images[live.index].removeAll(&tables.topicNames) }
        guard standing.mayContribute else { return unconfirmed.remove(live) }
        // An increment after a long silence must leave the broker time to name its other topics again.
        let earliest = body.topicCount == 1 ? registration.arrival.now.advanced(byNanoseconds: -window / 2) : .never
        let previous = isSameVersion ? nil : max(earliest, step.mark?.registeredAt ?? registration.arrival.now)
        if let change = step.change {
            guard let version else { preconditionFailure("topics were kept that the image does not have") }
            images[live.index].keepTopics(of: version, but: change.gone, previous: previous)
        } else {
            images[live.index].beginRegistration(previous: previous)
        }
        let borrowed = standing.contributesTopics ? [] : borrowNumbers(of: body, limits, &tables)
        images[live.index].register(
            body, standing.contributesTopics ? ContiguousArray(step.topics.lazy.map(Optional.some)) : borrowed,
            &tables.topicNames, hash)
        for case let topic? in borrowed { tables.topicNames.release(topic) }
        _ = expireTopics(of: live, now: registration.arrival.now, &tables.topicNames)
        guard standing.contributesTopics else { return }
        // A registration only adds to the tables, unless the node is set to remove what it does not name.
        let isWhole = !removesUnnamed && !isAnother && step.mark?.isWhole == true
        images[live.index].countPresent(
            in: tables, group: registration.names.group, where: isWhole ? .all : isSameVersion ? .none : .current)
    }

    /// Retains the names of topics that do not enter the tables, and returns their numbers. The caller must release them. A
    /// number is nil if the name would exceed a limit.
    private mutating func borrowNumbers(
        of body: RegistrationBody, _ limits: NameServerLimits, _ tables: inout RouteTables
    ) -> ContiguousArray<TopicID?> {
        var numbers: ContiguousArray<TopicID?> = []
        numbers.reserveCapacity(body.topics.count)
        body.withNames { names in
            for topic in body.topics {
                let name = names.part(topic.nameStart, topic.nameLength)
                let isKnown = tables.topicNames.lookup(name) != nil
                let hasRoom = isKnown || tables.topicNames.count < limits.topics
                numbers.append(
                    hasRoom && name.count <= limits.topicNameBytes ? tables.topicNames.retain(name) : nil)
            }
        }
        return numbers
    }

    private func registrationFields(of live: LiveID, zone: String?, _ tables: borrowing RouteTables)
        -> RegistrationFields
    {
        let entry = tables.live[live.index]
        return RegistrationFields(
            haAddress: entry.haAddress, zone: zone, actingMaster: entry.actingMaster,
            timeoutMillis: entry.timeout / 1_000_000)
    }

    /// Topics that the tables hold for the group and the replica does not register; 0 for one that contributes none.
    func residueCount(of live: LiveID, _ tables: borrowing RouteTables) -> Int {
        let group = tables.live[live.index].group
        guard images[live.index].contributes, tables.exists(group) else { return 0 }
        if images[live.index].countedAt == tables.groups[group.index].revisedAt {
            return tables.groups[group.index].topicCount - images[live.index].presentCount
        }
        var image = images[live.index]
        image.countPresent(in: tables, group: group)
        return tables.groups[group.index].topicCount - image.presentCount
    }

    // MARK: Other changes

    /// 216 has taken a topic from the group.
    mutating func followDeletion(in group: GroupID, _ tables: inout RouteTables, _ directives: inout [Directive]) {
        if let live = topicSource(of: group, tables), dropDeletedTopics(of: live, &tables) {
            report(live, tables, &directives)
        }
    }

    /// A topic that was deleted here and that the broker no longer names leaves the image at once. Otherwise peers would learn
    /// it from this node. Returns whether there was one.
    private mutating func dropDeletedTopics(of live: LiveID, _ tables: inout RouteTables) -> Bool {
        let group = tables.live[live.index].group
        var deleted: Set<TopicID> = []
        guard images[live.index].contributes else { return false }
        for entry in images[live.index].entries
        where !images[live.index].isCurrent(entry) && tables.entry(of: group, in: entry.topic) == nil {
            deleted.insert(entry.topic)
        }
        guard !deleted.isEmpty else { return false }
        images[live.index].dropOutdated(&tables.topicNames, hash) { deleted.contains($0.topic) }
        images[live.index].countPresent(in: tables, group: group)
        return true
    }

    /// Confirms all topics of the image, after a QUERY_DATA_VERSION with the registered version.
    mutating func confirmImage(
        of live: LiveID, _ arrival: Arrival, _ tables: inout RouteTables, _ directives: inout [Directive]
    ) {
        // Overdue topics are dropped first, so that the result does not depend on when the timer runs.
        if let due = unconfirmed.due(of: live), due < arrival.now {
            expireImageTopics(of: live, arrival.now, &tables, &directives)
        }
        images[live.index].confirmAll(at: arrival.now)
    }

    private mutating func expireImageTopics(
        of live: LiveID, _ now: Instant, _ tables: inout RouteTables, _ directives: inout [Directive]
    ) {
        guard expireTopics(of: live, now: now, &tables.topicNames) else { return }
        let group = tables.live[live.index].group
        images[live.index].countPresent(in: tables, group: group)
        settleAdministration(of: group, &tables, &directives)
        report(live, tables, &directives)
    }

    /// Drops from images the topics that nothing has confirmed within `window`.
    mutating func expireImageTopics(now: Instant, _ tables: inout RouteTables, _ directives: inout [Directive]) {
        while let (due, live) = unconfirmed.first, due < now { expireImageTopics(of: live, now, &tables, &directives) }
    }

    /// Computes all registration hashes again with another key.
    mutating func rehash(with hash: KeyedHash, _ tables: borrowing RouteTables) {
        self.hash = hash
        for index in images.indices where tables.live[index].isInUse {
            let fields = registrationFields(of: LiveID(number: UInt32(index)), zone: images[index].zone, tables)
            images[index].rehash(fields, tables.topicNames, hash)
        }
    }

    /// Drops the image of a removed live entry.
    mutating func remove(_ live: LiveID, _ tables: inout RouteTables) {
        unconfirmed.remove(live)
        images[live.index].removeAll(&tables.topicNames)
        images[live.index] = RegistrationImage()
    }

    /// After this instant `expireImageTopics` has work; nil for never.
    func nextDeadline() -> Instant? { unconfirmed.first?.due }

    /// Drops the overdue topics of one image. Returns whether there were any.
    private mutating func expireTopics(
        of live: LiveID, now: Instant, _ names: inout NameTable<TopicKind>
    ) -> Bool {
        let (hasChanged, next) = images[live.index].expire(now: now, window: window, &names, hash)
        if let next { unconfirmed.set(live, due: next) } else { unconfirmed.remove(live) }
        return hasChanged
    }

    /// Moves an image out, with its references to topic names.
    mutating func takeImage(of live: LiveID) -> RegistrationImage {
        defer { images[live.index] = RegistrationImage() }
        return images[live.index]
    }

    /// Replaces the image of a new entry by one from `takeImage`. The key may have changed meanwhile.
    mutating func restore(_ image: RegistrationImage, of live: LiveID, now: Instant, _ tables: inout RouteTables) {
        let contributes = images[live.index].contributes
        remove(live, &tables)
        images[live.index] = image
        images[live.index].contributes = contributes
        images[live.index].rehash(registrationFields(of: live, zone: image.zone, tables), tables.topicNames, hash)
        _ = expireTopics(of: live, now: now, &tables.topicNames)
        images[live.index].countPresent(in: tables, group: tables.live[live.index].group)
    }
}

/// What the gossip layer knew of an entry before a registration.
struct FirstHandMark {
    var registeredAt: Instant
    var brokerID: Int64
    var isDisplaced: Bool
    var version: DataVersion
    var registrationHash: UInt64
    var topicCount: Int
    /// Whether the tables have all topics of the image.
    var isWhole: Bool
}

extension FirstHandMark {
    /// Whether the gossip layer sees a difference.
    fileprivate func differs(from mark: FirstHandMark?) -> Bool {
        guard let mark else { return true }
        return brokerID != mark.brokerID || isDisplaced != mark.isDisplaced || version != mark.version
            || registrationHash != mark.registrationHash || topicCount != mark.topicCount
    }
}

extension RegistrationImage {
    /// Which topics of an image are known to be in the tables.
    fileprivate enum Presence {
        case none, current, all
    }

    /// Whether the tables lacked some of its topics at the last count.
    fileprivate var lacksTopics: Bool { contributes && presentCount < entries.count }

    /// Counts the topics that the tables have for the group.
    fileprivate mutating func countPresent(
        in tables: borrowing RouteTables, group: GroupID, where presence: Presence = .none
    ) {
        presentCount = 0
        guard tables.exists(group) else { return }
        if presence == .all {
            presentCount = entries.count
        } else {
            for entry in entries
            where presence == .current && isCurrent(entry) || tables.entry(of: group, in: entry.topic) != nil {
                presentCount += 1
            }
        }
        countedAt = tables.groups[group.index].revisedAt
    }
}
