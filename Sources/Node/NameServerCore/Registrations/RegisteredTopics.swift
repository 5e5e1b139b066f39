import Basics
import Remoting

/// Which topics a replica has, as far as its registrations tell. Holds a reference to each name; see `RouteTables.setTopics`.
///
/// A registration holds the whole table, a piece of it, or what has changed (protocol.md 6.2, 6.3), and does not say which. This
/// much a node can know: registrations under one DataVersion speak of one table. Under another one, what is not named may still
/// come, unless most topics are named already: then this is the table, and the others are gone.
struct RegisteredTopics {
    /// Named under the registered DataVersion, those of the last registration at the end.
    private var current = TopicSequence()
    /// Named under an earlier one only.
    private var earlier = TopicSequence()
    /// Topics of the last registration that have no number: a slave's, when no master brought them.
    private var unnumbered = 0
    /// How many at the end of `current` came in the last pieces of the table, or in the last registration.
    private var inPieces = 0
    /// Whether the last registration's topics entered the tables.
    private(set) var haveEntered = false

    var count: Int { numberedCount + unnumbered }

    fileprivate var numberedCount: Int { current.count + earlier.count }

    private var isTableCurrent: Bool { current.count >= earlier.count }

    /// Most of the topics, in the order in which the next registration probably has them.
    var table: TopicSequence { isTableCurrent ? current : earlier }

    /// The others: what changed since, if the table is of an earlier DataVersion.
    var others: ContiguousArray<TopicID> { isTableCurrent ? earlier.ids : current.ids }

    /// What the replica has put into the tables under the registered DataVersion; nil when others have put it there.
    var entered: ContiguousArray<TopicID>? { haveEntered ? current.ids : nil }

    /// Whether a registration that has all of the table is the first of its DataVersion that has: an earlier one, if any, held only
    /// what changed.
    func isTableNews(isSameVersion: Bool) -> Bool { !isSameVersion || !isTableCurrent && !current.isEmpty }

    /// Whether the replica has exactly so many topics, all from its last registration.
    func isOneTable(of topics: Int) -> Bool { count == topics && current.count == topics && inPieces == topics }

    /// Takes in a registration.
    ///
    /// - Parameters:
    ///   - topics: those that have a number, in its order; `unnumbered` more have none.
    ///   - runs: what may be remembered of their text.
    ///   - isSameVersion: whether its DataVersion is the registered one.
    ///   - familiar: how many of the topics stood where `table` had them.
    /// - Returns: whether it may be one more piece of the table: none of its topics was in the pieces before.
    mutating func register(
        _ topics: ContiguousArray<TopicID>, _ runs: TopicRuns, unnumbered: Int, haveEntered: Bool, isSameVersion: Bool,
        familiar: Int
    ) -> Bool {
        let isSameVersion = isSameVersion && haveEntered == self.haveEntered
        let isPiece = isSameVersion && unnumbered == 0 && Self.areApart(topics, current.ids.suffix(inPieces))
        // A slave's text was remembered though the tables took none of it in: now that they do, it must be read.
        if haveEntered != self.haveEntered { forgetText() }
        self.unnumbered = unnumbered
        self.haveEntered = haveEntered
        inPieces = isPiece ? inPieces + topics.count : topics.count
        // Mostly it is plain without comparing: no more can be left over than was not found again.
        if topics.count > current.count + earlier.count - familiar {
            earlier = TopicSequence()
        } else {
            earlier.remove(topics)
        }
        let new = TopicSequence(topics, runs)
        if isSameVersion {
            current.remove(topics)
            current.append(new)
        } else if earlier.isEmpty, topics.count > current.count - familiar {
            current = new
        } else {
            current.remove(topics)
            // Changes are read once more with the table, so that what follows them there is found in its order.
            if !earlier.isEmpty { current.forgetText() }
            earlier.append(current)
            current = new
        }
        if topics.count > earlier.count { earlier = TopicSequence() }
        return isPiece
    }

    /// Takes in a whole table of which `TableChange` has found that it stands mostly as it did.
    ///
    /// - Parameter read: the numbers of the topics that stand between those that were kept.
    mutating func register(
        _ read: ContiguousArray<TopicID>, between kept: ContiguousArray<KeptTopics>, _ runs: TopicRuns
    ) {
        let former = table.ids
        var ids: ContiguousArray<TopicID> = []
        ids.reserveCapacity(kept.reduce(read.count) { $0 + $1.count })
        var next = 0
        for topics in kept {
            ids.append(next..<topics.readBefore, of: read)
            ids.append(topics.first..<topics.end, of: former)
            next = topics.readBefore
        }
        ids.append(next..<read.count, of: read)
        (unnumbered, inPieces) = (0, ids.count)
        current = TopicSequence(ids, runs)
        earlier = TopicSequence()
    }

    /// Others have touched what the tables hold of the topics.
    mutating func forgetText() {
        current.forgetText()
        earlier.forgetText()
    }

    /// What only an earlier DataVersion's registrations named is gone: the table has come in full since. Says whether there was any.
    fileprivate mutating func removeEarlier() -> Bool {
        defer { earlier = TopicSequence() }
        return !earlier.isEmpty
    }

    private static func areApart(_ topics: ContiguousArray<TopicID>, _ others: ArraySlice<TopicID>) -> Bool {
        min(topics.count, others.count) <= TopicSequence.shortList
            ? !others.contains(where: topics.contains) : Set(topics).isDisjoint(with: others)
    }

    fileprivate func hasSameNames(as other: RegisteredTopics) -> Bool {
        current.ids == other.current.ids && earlier.ids == other.earlier.ids
    }

    fileprivate func has(_ topic: TopicID) -> Bool { current.ids.contains(topic) || earlier.ids.contains(topic) }

    func forEach(_ body: (TopicID) -> Void) {
        current.ids.forEach(body)
        earlier.ids.forEach(body)
    }
}

extension RouteTables {
    /// Replaces what is known of the entry's topics. Their names stay as long as that: a number that is free becomes another's.
    ///
    /// - Parameter named: what the last registration named, if nothing else was added.
    mutating func setTopics(_ topics: RegisteredTopics, of id: LiveID, naming named: ContiguousArray<TopicID>? = nil) {
        let former = live[id.index].topics
        if topics.hasSameNames(as: former) {
            live[id.index].topics = topics
            return
        }
        // A few topics mostly add themselves to a table, or are there: no name's references but theirs change.
        if let named, named.count <= TopicSequence.shortList {
            let added = named.filter { !former.has($0) }
            if topics.numberedCount == former.numberedCount + added.count {
                for topic in added { topicNames.retain(topic) }
                live[id.index].topics = topics
                return
            }
        }
        topics.forEach { topicNames.retain($0) }
        former.forEach { topicNames.release($0) }
        live[id.index].topics = topics
    }

    /// The same for a table that stands mostly as it did: at the cost of the difference.
    mutating func changeTopics(
        of id: LiveID, _ read: ContiguousArray<TopicID>, between kept: ContiguousArray<KeptTopics>, _ runs: TopicRuns
    ) {
        let former = live[id.index].topics
        live[id.index].topics.register(read, between: kept, runs)
        for topic in read { topicNames.retain(topic) }
        let table = former.table.ids
        var next = 0
        for topics in kept {
            for topic in table[next..<topics.first] { topicNames.release(topic) }
            next = topics.end
        }
        for topic in table[next...] { topicNames.release(topic) }
        for topic in former.others { topicNames.release(topic) }
    }

    /// The entry's replica has registered all of its table under the last DataVersion, for it begins anew.
    mutating func completeTopics(of id: LiveID) {
        var topics = live[id.index].topics
        if topics.removeEarlier() { setTopics(topics, of: id) }
    }
}
