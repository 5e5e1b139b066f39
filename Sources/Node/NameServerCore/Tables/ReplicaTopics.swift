// A registration holds a broker's whole table, a piece of it, or only what has changed, and does not say which (protocol.md 6.2,
// 6.3). So a topic that one registration lacks may still exist. The record keeps the topics in the order in which they were last
// named, in one span for each DataVersion:
//
//     version 1: A B C D                 │ A B C D │
//     version 2: E, an increment         │ A B C D │ E │
//     version 2: A C D E, the table      │ B │ A C D E │
//
// Only registrations show that a topic is gone: the broker has gone once round its table without naming it. Silence and
// QUERY_DATA_VERSION only decide when a span leaves the record (`NameServerLimits.topicWindow`), so that all nodes have one hash.
//
// RocketMQ's brokers name SELF_TEST_TOPIC once in every table, and by default never in a batch of changes. So it marks their rounds.

import Basics
import Remoting

/// The topics that one replica registers. It holds a reference to each name.
struct ReplicaTopics {
    typealias Names = NameTable<TopicKind>

    /// Consecutive topics that were last named under one DataVersion.
    private struct Span {
        /// Counted from 1.
        let number: Int
        var count = 0
        /// The last registration under that DataVersion; `.distantFuture` while it is the current one.
        var namedAt = Instant.distantFuture
        /// False once a larger registration has lacked its topics. That is a guess, and only for display.
        var isCounted = true
    }

    private(set) var ids: ContiguousArray<TopicID> = []
    /// The counts add up to that of `ids`. Only the last span can be empty.
    private var spans: ContiguousArray<Span> = []
    /// Hashes of the text of `ids`. Where the text is known, applying it again would not change the tables.
    private(set) var runs = TopicRuns()
    /// What gossip needs beyond the names. Nil without gossip, and for a 4.x slave, whose topics are never served.
    private(set) var image: RegistrationImage?
    /// Whether the topics of the last registration entered the tables.
    private(set) var haveEntered = false

    /// The spans before this one are gone. Only `take` and `repeated` change it.
    private var firstRegistered = 0
    /// The span in which the broker's current round through its table began.
    private var roundStart = 0
    /// The last span with topics that are not in `ids`, because of its window or a limit. Span 0 is the time before the record.
    private var lastUnrecorded = 0

    /// The topics of the last registration that are not in `ids`, such as a slave's that no master has registered.
    private var unnumbered = 0
    /// The topics that have left `ids` at the end of their window, although no table has come since. The broker probably has them.
    private var lapsed = 0
    /// How many topics at the end came in consecutive pieces that do not overlap.
    private var inPieces = 0
    /// How many topics at the end the last registration has named.
    private var lastCount = 0
    /// How many topics at the end the last table and all registrations since have named; nil if the record lacks some of them.
    private var sinceTable: Int?
    /// Whether the last registration named all topics that `sinceTable` had before it.
    private(set) var hasNamedAllSinceTable = false
    /// Whether the last registration can be the whole table: it has several topics, the mark of a round, and all are in `ids`.
    private(set) var mayHaveNamedAll = false
    /// Whether the current span has had a registration that `mayEndRound`.
    private var hasTable = false
    /// Whether a registration of several topics has named SELF_TEST_TOPIC.
    private(set) var marksRounds = false
    /// Whether the tables may lack some of `ids`.
    private(set) var mayHaveDeleted = false
    /// The last QUERY_DATA_VERSION with the current DataVersion. It restarts the window, because no table need follow an increment.
    var queriedAt = Instant.never

    init(hash: KeyedHash? = nil) { image = hash.map { RegistrationImage(key: $0) } }

    // MARK: Reading

    /// How many topics the broker probably has, for display.
    var count: Int {
        spans.reduce(unnumbered + lapsed) { $0 + ($1.isCounted && $1.number >= firstRegistered ? $1.count : 0) }
    }

    /// The topics that are not gone; nil if the broker may have others too.
    var registered: ArraySlice<TopicID>? {
        guard lastUnrecorded < firstRegistered else { return nil }
        return ids.dropFirst(spans.reduce(0) { $0 + ($1.number < firstRegistered ? $1.count : 0) })
    }

    /// The topics that were named under the current DataVersion.
    var current: ArraySlice<TopicID> { ids.suffix(spans.last?.count ?? 0) }

    /// The topics of the last registration.
    var lastNamed: ArraySlice<TopicID> { ids.suffix(lastCount) }

    /// The topics of the last whole table, and of all registrations since, as far as they are known.
    var sinceLastTable: ArraySlice<TopicID> { ids.suffix(max(sinceTable ?? 0, current.count)) }

    /// The topics that only an earlier DataVersion has named.
    var outdated: ArraySlice<TopicID> {
        ids.prefix(spans.reduce(0) { $0 + ($1.namedAt == .distantFuture ? 0 : $1.count) })
    }

    /// Whether the spans and the image have as many topics as `ids`. That always holds.
    var isConsistent: Bool {
        spans.reduce(0) { $0 + $1.count } == ids.count && image?.values.count ?? ids.count == ids.count
    }

    private var currentSpan: Int { spans.last?.number ?? 0 }

    /// Whether the broker has exactly so many topics, all from the last registration.
    func isOneTable(of topics: Int) -> Bool {
        ids.count == topics && inPieces == topics && lastUnrecorded < firstRegistered
    }

    /// Whether a topic that was read is also among those that were recognised by their text.
    func hasTopicTwice(in body: RegistrationBody, _ names: borrowing Names) -> Bool {
        var finder = PlaceFinder(end: ids.count)
        return body.withNames { bytes in
            for (index, topic) in body.topics.enumerated() {
                while finder.skipKept(of: body, before: index) != nil {}
                guard let id = names.lookup(bytes.part(topic.nameStart, topic.nameLength)),
                    let place = finder.place(of: id, in: ids)
                else { continue }
                let next = body.kept.partitioningIndex { $0.end > place }
                if next < body.kept.count, body.kept[next].first <= place { return true }
            }
            return false
        }
    }

    // MARK: Registrations

    /// Ends the current span. Call it before `take` if the DataVersion counts as new, or if `haveEntered` changes.
    ///
    /// - Parameter lastNamedAt: the last registration under the former DataVersion; nil if the DataVersion is the same.
    mutating func beginSpan(lastNamedAt: Instant?, haveEntered: Bool) {
        for index in spans.indices where spans[index].namedAt == .distantFuture {
            spans[index].namedAt = lastNamedAt ?? .distantFuture
        }
        if haveEntered != self.haveEntered { forgetText() }
        // Without the mark of a round, only an unchanged DataVersion shows that a registration is no batch of changes.
        if !marksRounds { sinceTable = nil }
        spans.append(Span(number: currentSpan + 1))
        (inPieces, hasTable, self.haveEntered) = (0, false, haveEntered)
    }

    /// Moves the topics of a registration into the current span. Returns whether it may be one more piece of the table.
    ///
    /// - Parameters:
    ///   - numbers: of `body.topics`; nil for a topic that is only counted.
    ///   - text: what may be remembered of the body's text.
    ///   - changes: how many of its topics were new to the tables, or had other values there.
    mutating func take(
        _ body: RegistrationBody, numbers: ContiguousArray<TopicID?>, text: TopicRuns, changes: Int,
        _ names: inout Names
    ) -> Bool {
        let known = ids.count
        if body.topicCount != 1 { lapsed = 0 }
        let named = store(body, numbers, &names)
        let (sorted, total) = (named.ascending(below: ids.count), named.reduce(0) { $0 + $1.count })
        let isPiece = inPieces > 0 && unnumbered == 0 && !named.contains { $0.overlaps(known - inPieces..<known) }
        inPieces = isPiece ? inPieces + total : total
        spans[spans.count - 1].count += ids.count - known
        if unnumbered > 0 { lastUnrecorded = currentSpan }
        // Without the mark of a round, only a repetition tells a table from a batch of changes that has grown.
        let mayContinue = marksRounds || total == lastCount && mayHaveNamedAll
        let mayEndRound = body.topicCount != 1 && mayEndRound(naming: named, names)
        (lastCount, mayHaveNamedAll) = (total, mayEndRound && total > 1 && unnumbered == 0)
        followTable(naming: named, known: known, mayContinue: mayContinue)
        if mayEndRound {
            (hasTable, firstRegistered) = (true, max(firstRegistered, 1))
            // A round ends when a table or a piece has only topics of that round. A batch of changes is neither.
            let round = spans.reduce(0) { $0 + ($1.number < roundStart ? $1.count : 0) }..<known
            if 2 * changes < total, round.contains(sorted[0].lowerBound) {
                (firstRegistered, roundStart) = (max(firstRegistered, roundStart), currentSpan)
            }
        }

        // A body is compared with the text in one pass, so only the text of the larger part is kept.
        if 2 * total >= ids.count {
            runs = TopicRuns(unknown: ids.count - total)
            runs.append(text.topicCount == total ? text : TopicRuns(unknown: total))
            runs.trim()
        } else {
            runs.forget(ContiguousArray(sorted.joined().prefix { $0 < known }), isRemoved: true)
            runs.append(TopicRuns(unknown: total))
        }
        cut(sorted, appending: named)
        if changes < total, total > count - unnumbered - current.count {
            for index in spans.indices.dropLast() { spans[index].isCounted = false }
        }
        if !body.mappingInfos.isEmpty { image?.take(body.mappingInfos, of: Set(ids), names) }
        return isPiece
    }

    /// Updates `sinceTable` before the topics at these places move to the end. The record had `known` topics before.
    private mutating func followTable(naming places: [Range<Int>], known: Int, mayContinue: Bool) {
        let lacking = sinceTable.map { count in
            places.reduce(count) { $0 - $1.clamped(to: known - count..<known).count }
        }
        hasNamedAllSinceTable = lacking == 0 && mayContinue
        sinceTable = mayHaveNamedAll ? lastCount : unnumbered > 0 ? nil : lacking.map { $0 + lastCount }
    }

    /// False if the broker has marked its rounds before, and these places lack the mark.
    ///
    /// If it never names the mark again, `removeDeleted` still keeps the record within the tables. That does not hold for topics
    /// that have not entered them. These cause no outage, so they need no mark.
    private mutating func mayEndRound(naming places: [Range<Int>], _ names: borrowing Names) -> Bool {
        let name: StaticString = "SELF_TEST_TOPIC"
        if let mark = names.lookup(UnsafeRawBufferPointer(start: name.utf8Start, count: name.utf8CodeUnitCount)) {
            for range in places where ids[range].contains(mark) {
                marksRounds = true
                return true
            }
        }
        return !marksRounds || !haveEntered
    }

    /// Stores the values, and appends the new topics. Returns the places of all topics of the body, in its order.
    private mutating func store(_ body: RegistrationBody, _ numbers: ContiguousArray<TopicID?>, _ names: inout Names)
        -> [Range<Int>]
    {
        var (named, finder) = ([Range<Int>](), PlaceFinder(end: ids.count))
        // A name can occur twice only if a key differs from its topic's name. The last one counts.
        let last = body.hasForeignKeys ? Dictionary(zip(numbers, 0...)) { $1 } : nil
        unnumbered = 0
        for (index, number) in numbers.enumerated() {
            while let kept = finder.skipKept(of: body, before: index) { named.join(kept) }
            if let last, last[number] != index { continue }
            guard let id = number, let place = finder.place(of: id, in: ids) ?? append(id, numbers.count, &names) else {
                unnumbered += 1
                continue
            }
            image?.set(ImageTopic(body.topics[index]), at: place, name: names.bytes(of: id))
            named.join(place..<place + 1)
        }
        while let kept = finder.skipKept(of: body, before: numbers.count) { named.join(kept) }
        return named
    }

    /// Returns the new topic's place; nil if it is outside `ImageLimits`.
    private mutating func append(_ id: TopicID, _ expected: Int, _ names: inout Names) -> Int? {
        guard ids.count < ImageLimits.topics, ImageLimits.nameBytes.contains(names.bytes(of: id).count) else {
            return nil
        }
        // Doubling would waste too much memory at 800,000 topics.
        if ids.count == ids.capacity { ids.reserveCapacity(max(expected, ids.count + ids.count / 8 + 1)) }
        image?.values.reserveCapacity(ids.capacity)
        names.retain(id)
        ids.append(id)
        return ids.count - 1
    }

    /// Takes the topics at the ascending `places` out of their spans, and adds those at `moved` to the current one.
    private mutating func cut(_ places: [Range<Int>], appending moved: [Range<Int>]) {
        var (span, end) = (0, spans[0].count)
        for var range in places {
            while !range.isEmpty {
                while range.lowerBound >= end { (span, end) = (span + 1, end + spans[span + 1].count) }
                spans[span].count -= min(end, range.upperBound) - range.lowerBound
                range = min(end, range.upperBound)..<range.upperBound
            }
        }
        spans[spans.count - 1].count += moved.reduce(0) { $0 + $1.count }
        spans.removeAll { [currentSpan] in $0.count == 0 && $0.number != currentSpan }
        if moved.count == 1, moved[0].upperBound == ids.count { return }
        let others = zip([0] + places.map(\.upperBound), places.map(\.lowerBound) + [ids.count]).map { $0..<$1 }
        ids.keep(others + moved)
        image?.values.keep(others + moved)
    }

    /// Call it when something else has changed the tables' entries of these topics.
    mutating func forgetText() { (runs, mayHaveDeleted) = (TopicRuns(unknown: ids.count), true) }

    mutating func rehash(with key: KeyedHash, _ names: borrowing Names) { image?.rehash(with: key, ids, names) }

    // MARK: Topics that are gone

    /// The broker has repeated a registration, so it has sent all pieces of its table. Returns whether topics are now gone.
    mutating func repeated() -> Bool {
        guard hasTable, firstRegistered < currentSpan else { return false }
        defer { (firstRegistered, roundStart) = (currentSpan, currentSpan) }
        return spans.count > 1 || lastUnrecorded >= firstRegistered
    }

    /// Makes `registered` unknown until a later DataVersion has gone round the table.
    mutating func mayLackTopics() { lastUnrecorded = currentSpan }

    /// When the window of the oldest topics began; nil if all are current.
    var windowStart: Instant? {
        guard let first = spans.first, first.namedAt != .distantFuture else { return nil }
        // Only the hash needs topics that are gone.
        return image == nil && first.number < firstRegistered ? first.namedAt : max(first.namedAt, queriedAt)
    }

    /// Removes the oldest span, whose window has ended.
    mutating func removeOldest(_ names: inout Names) {
        lastUnrecorded = max(lastUnrecorded, spans[0].number)
        if !hasTable, spans[0].isCounted, spans[0].number >= firstRegistered { lapsed += spans[0].count }
        remove(at: [0..<spans[0].count], &names)
    }

    /// Removes the `outdated` topics that the group no longer has, so that they do not count as topics and no peer learns them.
    /// Returns whether there were any.
    mutating func removeDeleted(
        from group: GroupID, isUntouched: Bool, _ table: borrowing TopicTable, _ names: inout Names
    ) -> Bool {
        guard spans.count > 1, mayHaveDeleted || !isUntouched else { return false }
        let deleted = ids.indices { table.entry(of: group, in: $0) == nil }
        let places = deleted.intersection(RangeSet(outdated.indices))
        mayHaveDeleted = places != deleted
        if !places.isEmpty { remove(at: Array(places.ranges), &names) }
        return !places.isEmpty
    }

    /// Removes `outdated` topics at ascending places.
    private mutating func remove(at places: [Range<Int>], _ names: inout Names) {
        if let count = sinceTable, places.contains(where: { $0.upperBound > ids.count - count }) { sinceTable = nil }
        for place in places.joined() {
            image?.subtract(ids[place], at: place, name: names.bytes(of: ids[place]))
            names.release(ids[place])
        }
        runs.forget(ContiguousArray(places.joined()), isRemoved: true)
        cut(places, appending: [])
    }

    /// Gives up the references to the names. The record must not be used afterwards.
    func release(_ names: inout Names) { for id in ids { names.release(id) } }
}

/// The values of a record's topics, with their hash. Each change updates it, so it costs only its difference.
struct RegistrationImage {
    fileprivate var key: KeyedHash
    /// In the order of `ReplicaTopics.ids`.
    fileprivate(set) var values: ContiguousArray<ImageTopic> = []
    /// The mappings of the static topics.
    private(set) var mappings: [TopicID: ImageMapping] = [:]
    /// The XOR of the hashes of all topics and mappings.
    private(set) var hash: UInt64 = 0

    /// Replaces a value, or appends one.
    fileprivate mutating func set(_ value: ImageTopic, at place: Int, name: UnsafeRawBufferPointer) {
        if place == values.count {
            values.append(value)
        } else {
            if values[place] == value { return }
            hash ^= exchange(&values[place], with: value).hash(name: name, under: key)
        }
        hash ^= value.hash(name: name, under: key)
    }

    fileprivate mutating func subtract(_ id: TopicID, at place: Int, name: UnsafeRawBufferPointer) {
        hash ^= values[place].hash(name: name, under: key)
        if !mappings.isEmpty { setMapping(nil, of: id, name) }
    }

    fileprivate mutating func take(
        _ new: [TopicQueueMapping], of topics: Set<TopicID>, _ names: borrowing ReplicaTopics.Names
    ) {
        for mapping in new where mapping.info.bname != nil {
            guard let id = mapping.topic.withBytes({ names.lookup($0) }), topics.contains(id) else { continue }
            setMapping(ImageMapping(json: mapping.info.encoded(.standard)), of: id, names.bytes(of: id))
        }
    }

    private mutating func setMapping(_ new: ImageMapping?, of topic: TopicID, _ name: UnsafeRawBufferPointer) {
        for case let mapping? in [mappings[topic], new] { hash ^= mapping.hash(name: name, under: key) }
        mappings[topic] = new
    }

    fileprivate mutating func rehash(
        with key: KeyedHash, _ ids: ContiguousArray<TopicID>, _ names: borrowing ReplicaTopics.Names
    ) {
        (self.key, hash) = (key, 0)
        for (id, value) in zip(ids, values) { hash ^= value.hash(name: names.bytes(of: id), under: key) }
        for (id, mapping) in mappings { hash ^= mapping.hash(name: names.bytes(of: id), under: key) }
    }
}

extension ImageTopic {
    fileprivate init(_ topic: PackedTopic) {
        self.init(
            readQueues: topic.readQueueNums, writeQueues: topic.writeQueueNums, permission: topic.perm,
            systemFlag: topic.topicSysFlag, isOrdered: topic.order)
    }
}
