import Basics
import Remoting

/// What one replica's registrations confirm of its topics, kept packed: 28 bytes a topic and the name's reference.
///
/// A broker may send its topics in pieces (split registration) or send only what changed, so an image is put together
/// from several registrations. The topics of those under the last DataVersion stay as long as the live entry. One that only an
/// earlier one named goes when nothing has confirmed it within `window`; QUERY_DATA_VERSION with the registered version
/// confirms all. What the tables still hold beyond the image is residue.
///
/// Topics do not know when they were confirmed, but under which DataVersion they were last named; what happens to most of them
/// happens to that. The hash is kept with every change. So a changed registration costs its difference.
struct RegistrationImage {
    struct Entry {
        /// Holds a reference to the name.
        var topic: TopicID
        var value: ImageTopic
        /// The number of the DataVersion under which a registration last named it.
        fileprivate(set) var version: UInt32
    }

    /// A DataVersion under which some topics were last named.
    private struct Version {
        let number: UInt32
        /// When it was last confirmed; `.distantFuture`: it is the last one.
        var confirmedAt: Instant
        var topics = 0
    }

    /// Ordered by topic number.
    private(set) var entries: ContiguousArray<Entry> = []
    /// Of those that are static topics.
    private(set) var mappings: [TopicID: ImageMapping] = [:]
    /// Ordered by number. But for the last DataVersion's all have topics.
    private var versions: ContiguousArray<Version> = [Version(number: 0, confirmedAt: .distantFuture)]
    /// The last DataVersion's place in `versions`.
    private var current = 0
    /// Whether `ImageLimits.topics` kept some out.
    private var isCut = false
    /// XOR over the topics and their mappings.
    private(set) var topicsHash: UInt64 = 0
    /// At least the bytes that the topics take in a run of their own, names included.
    private(set) var encodedBytes = 0
    /// When QUERY_DATA_VERSION last confirmed all topics.
    private(set) var confirmedAt = Instant.never
    /// Whether its topics entered the tables with its last registration; those of a slave do not while its master is there.
    var contributes = false
    /// The replica's own zone; the group has that of whoever registered last.
    var zone: String?
    var fieldsHash: UInt64 = 0
    /// How many of the topics the tables have for the group, as of the group's revision `countedAt`.
    var presentCount = 0
    var countedAt: UInt64 = 0
    /// The residue of which the gossip layer was told last.
    var toldResidue = 0

    var registrationHash: UInt64 { topicsHash ^ fieldsHash }

    /// Bytes that the place of a topic's name takes at most in a run, and the two counts of a run.
    private static let placeBytes = 3
    static let countBytes = 6

    func position(of topic: TopicID) -> Int? {
        let place = place(of: topic, below: entries.count)
        return place < entries.count && entries[place].topic == topic ? place : nil
    }

    /// Where the topic stands, or would stand, among the first `end` entries.
    private func place(of topic: TopicID, below end: Int) -> Int {
        var low = 0
        var high = end
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].topic < topic { low = middle + 1 } else { high = middle }
        }
        return low
    }

    // MARK: Versions

    func isCurrent(_ entry: Entry) -> Bool { entry.version == versions[current].number }

    /// The version of a topic, if all that were last named with it are there; nil when they are gone, or some never came in.
    func version(ofAllWith topic: TopicID) -> UInt32? { isCut ? nil : position(of: topic).map { entries[$0].version } }

    /// Whether the topic was last named with this value, and under this version.
    func holds(_ value: ImageTopic, of topic: TopicID, version: UInt32) -> Bool {
        guard let place = position(of: topic) else { return false }
        return entries[place].version == version && entries[place].value == value
    }

    private func place(ofVersion number: UInt32) -> Int {
        var (low, high) = (0, versions.count)
        while low < high {
            let middle = (low + high) / 2
            if versions[middle].number < number { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// The entry was named under the last DataVersion.
    private mutating func confirm(_ place: Int) {
        let number = versions[current].number
        guard entries[place].version != number else { return }
        versions[self.place(ofVersion: entries[place].version)].topics -= 1
        versions[current].topics += 1
        entries[place].version = number
    }

    /// Appends a version without topics.
    private mutating func addVersion(confirmedAt: Instant) {
        guard let last = versions.last else { preconditionFailure("an image without a version") }
        versions.append(Version(number: last.number + 1, confirmedAt: confirmedAt))
    }

    private mutating func forgetEmptyVersions() {
        let number = versions[current].number
        versions.removeAll { $0.topics == 0 && $0.number != number }
        current = place(ofVersion: number)
    }

    // MARK: Changes

    /// A registration begins that may name all topics.
    ///
    /// - Parameter previous: when the registration before it was last repeated; nil when that had the same DataVersion.
    mutating func beginRegistration(previous: Instant?) {
        guard let previous else { return }
        versions[current].confirmedAt = previous
        addVersion(confirmedAt: .distantFuture)
        current = versions.count - 1
    }

    /// A registration begins that names all topics which were last named under that version, but for some.
    ///
    /// - Parameter previous: as of `beginRegistration`.
    mutating func keepTopics(of version: UInt32, but gone: ContiguousArray<TopicID>, previous: Instant?) {
        let kept = place(ofVersion: version)
        if let previous { versions[current].confirmedAt = previous }
        let confirmedAt = versions[kept].confirmedAt
        if confirmedAt != .distantFuture, !gone.isEmpty {
            addVersion(confirmedAt: confirmedAt)
            let (last, number) = (versions.count - 1, versions[versions.count - 1].number)
            for topic in gone {
                guard let place = position(of: topic), entries[place].version == version else { continue }
                entries[place].version = number
                versions[kept].topics -= 1
                versions[last].topics += 1
            }
        }
        versions[kept].confirmedAt = .distantFuture
        current = kept
    }

    /// Takes in the topics of an accepted registration.
    ///
    /// - Parameter ids: the numbers of its topics.
    mutating func register(
        _ body: RegistrationBody, _ ids: ContiguousArray<TopicID?>, _ names: inout NameTable<TopicKind>,
        _ hash: KeyedHash
    ) {
        let last = lastOfEachName(body, ids)
        let known = entries.count
        if known == 0 { entries.reserveCapacity(body.topics.count) }
        body.withNames { bytes in
            var place = 0
            for (index, topic) in body.topics.enumerated() {
                let name = bytes.part(topic.nameStart, topic.nameLength)
                guard let id = ids[index], ImageLimits.nameBytes.contains(name.count),
                    last == nil || last?[id] == index
                else { continue }
                // Mostly the topics come in the order in which they first came.
                if place >= known || entries[place].topic != id { place = self.place(of: id, below: known) }
                if place < known, entries[place].topic == id {
                    confirm(place, ImageTopic(topic), name, hash)
                    place += 1
                } else {
                    append(id, ImageTopic(topic), name, &names, hash)
                }
            }
        }
        sortNew(behind: known)
        forgetEmptyVersions()
        for mapping in body.mappingInfos where mapping.info.bname != nil {
            guard let id = mapping.topic.withBytes({ names.lookup($0) }), position(of: id) != nil else { continue }
            setMapping(ImageMapping(json: mapping.info.encoded(.standard)), of: id, names.bytes(of: id), hash)
        }
    }

    private mutating func setMapping(
        _ new: ImageMapping?, of topic: TopicID, _ name: UnsafeRawBufferPointer, _ hash: KeyedHash
    ) {
        for case let mapping? in [mappings[topic], new] { topicsHash ^= mapping.hash(name: name, under: hash) }
        encodedBytes += (new?.encodedBytes ?? 0) - (mappings[topic]?.encodedBytes ?? 0)
        mappings[topic] = new
    }

    /// Puts what was appended into its order; mostly it is there, or a few topics are to be moved up.
    private mutating func sortNew(behind known: Int) {
        guard known < entries.count else { return }
        entries[known...].sort { $0.topic < $1.topic }
        guard known > 0, entries[known].topic < entries[known - 1].topic else { return }
        let new = ContiguousArray(entries[known...])
        var (old, place) = (known, entries.count)
        for entry in new.reversed() {
            while old > 0, entry.topic < entries[old - 1].topic {
                (old, place) = (old - 1, place - 1)
                entries[place] = entries[old]
            }
            place -= 1
            entries[place] = entry
        }
    }

    /// Only when keys are no names can a name come twice; then the last topic of it counts.
    private func lastOfEachName(_ body: RegistrationBody, _ ids: ContiguousArray<TopicID?>) -> [TopicID: Int]? {
        guard body.hasForeignKeys else { return nil }
        var last: [TopicID: Int] = [:]
        for (index, id) in ids.enumerated() { if let id { last[id] = index } }
        return last
    }

    private mutating func confirm(
        _ place: Int, _ value: ImageTopic, _ name: UnsafeRawBufferPointer, _ hash: KeyedHash
    ) {
        let old = entries[place].value
        if old != value {
            topicsHash ^= old.hash(name: name, under: hash) ^ value.hash(name: name, under: hash)
            encodedBytes += value.encodedBytes - old.encodedBytes
            entries[place].value = value
        }
        confirm(place)
    }

    private mutating func append(
        _ id: TopicID, _ value: ImageTopic, _ name: UnsafeRawBufferPointer, _ names: inout NameTable<TopicKind>,
        _ hash: KeyedHash
    ) {
        guard entries.count < ImageLimits.topics else {
            isCut = true
            return
        }
        // Doubling would waste what a node with 800,000 topics cannot spare.
        if entries.count == entries.capacity { entries.reserveCapacity(entries.count + entries.count / 8 + 8) }
        names.retain(id)
        entries.append(Entry(topic: id, value: value, version: versions[current].number))
        versions[current].topics += 1
        topicsHash ^= value.hash(name: name, under: hash)
        encodedBytes += Self.encodedBytes(value, name)
    }

    /// At least the bytes that a topic takes in a run of its own, its name included.
    static func encodedBytes(_ value: ImageTopic, _ name: UnsafeRawBufferPointer) -> Int {
        name.count + (name.count < 128 ? 1 : 2) + placeBytes + value.encodedBytes
    }

    /// Computes `registrationHash` from the beginning.
    mutating func rehash(_ fields: RegistrationFields, _ names: borrowing NameTable<TopicKind>, _ hash: KeyedHash) {
        fieldsHash = fields.hash(under: hash)
        topicsHash = 0
        for entry in entries { topicsHash ^= entry.value.hash(name: names.bytes(of: entry.topic), under: hash) }
        for (topic, mapping) in mappings { topicsHash ^= mapping.hash(name: names.bytes(of: topic), under: hash) }
    }

    /// All topics are what the broker has at `now`.
    mutating func confirmAll(at now: Instant) { confirmedAt = now }

    /// Drops what nothing has confirmed for longer than `window` nanoseconds.
    ///
    /// - Returns: whether anything was dropped, and when the next topic is due if nothing confirms it; nil for none.
    mutating func expire(
        now: Instant, window: Int64, _ names: inout NameTable<TopicKind>, _ hash: KeyedHash
    ) -> (hasChanged: Bool, next: Instant?) {
        var next: Instant?
        var gone: ContiguousArray<Int> = []
        for (place, version) in versions.enumerated() where place != current && version.topics > 0 {
            let due = max(version.confirmedAt, confirmedAt).advanced(byNanoseconds: window)
            if due >= now { next = min(next ?? due, due) } else if !planted(.residueInImage) { gone.append(place) }
        }
        guard !gone.isEmpty else { return (false, next) }
        let numbers = gone.map { versions[$0].number }
        dropOutdated(&names, hash) { numbers.contains($0.version) }
        return (true, next)
    }

    /// Drops those topics that the last DataVersion has not named and that `isGone` selects.
    mutating func dropOutdated(_ names: inout NameTable<TopicKind>, _ hash: KeyedHash, where isGone: (Entry) -> Bool) {
        var kept = 0
        for place in entries.indices {
            let entry = entries[place]
            if !isCurrent(entry), isGone(entry) {
                versions[self.place(ofVersion: entry.version)].topics -= 1
                drop(entry, &names, hash)
                continue
            }
            if kept != place { entries[kept] = entry }
            kept += 1
        }
        entries.removeSubrange(kept...)
        forgetEmptyVersions()
    }

    /// Forgets all topics.
    mutating func removeAll(_ names: inout NameTable<TopicKind>) {
        for entry in entries { names.release(entry.topic) }
        (entries, mappings) = ([], [:])
        topicsHash = 0
        encodedBytes = 0
        isCut = false
        for place in versions.indices { versions[place].topics = 0 }
        forgetEmptyVersions()
    }

    private mutating func drop(_ entry: Entry, _ names: inout NameTable<TopicKind>, _ hash: KeyedHash) {
        let name = names.bytes(of: entry.topic)
        topicsHash ^= entry.value.hash(name: name, under: hash)
        encodedBytes -= Self.encodedBytes(entry.value, name)
        if !mappings.isEmpty { setMapping(nil, of: entry.topic, name, hash) }
        names.release(entry.topic)
    }

    /// Whether exactly so many topics are confirmed under the current DataVersion.
    func hasCurrent(topics: Int) -> Bool {
        !isCut && (topics == 0 ? entries.isEmpty : versions[current].topics == topics)
    }
}

extension ImageTopic {
    init(_ topic: PackedTopic) {
        self.init(
            readQueues: topic.readQueueNums, writeQueues: topic.writeQueueNums, permission: topic.perm,
            systemFlag: topic.topicSysFlag, isOrdered: topic.order)
    }
}
