import Basics

/// One connection's last lookup of each topic: a hash table with open addressing, at most three quarters full.
struct LookupTable {
    struct Lookup {
        var topic = LookupTable.vacant
        var at = Instant.zero
    }

    private static var vacant: AskedID { AskedID(number: .max) }

    private var places: ContiguousArray<Lookup> = []
    private(set) var count = 0
    /// Changes whenever lookups move to other positions.
    private(set) var generation = 0
    /// Whether the connection has listed all topics, so that its lookups do not put a topic in use at once.
    var isLister = false

    /// The number of positions.
    var capacity: Int { places.count }
    var all: some Sequence<Lookup> { places.lazy.filter { $0.topic != Self.vacant } }

    subscript(position: Int) -> Lookup? { places[position].topic == Self.vacant ? nil : places[position] }

    func time(of topic: AskedID) -> Instant? { places.isEmpty ? nil : self[position(of: topic)]?.at }

    /// Returns false if the topic is not in the table.
    @inline(__always)
    mutating func refresh(_ topic: AskedID, at now: Instant) -> Bool {
        guard !places.isEmpty else { return false }
        let position = position(of: topic)
        guard places[position].topic == topic else { return false }
        places[position].at = now
        return true
    }

    /// The topic must not be in the table.
    mutating func insert(_ lookup: Lookup) {
        if 4 * (count + 1) > 3 * places.count { rebuild(Array(all)) }
        places[position(of: lookup.topic)] = lookup
        count += 1
    }

    /// Removes the lookups up to this instant, and returns their topics.
    mutating func remove(through end: Instant) -> [AskedID] {
        let removed = all.filter { $0.at <= end }.map(\.topic)
        if !removed.isEmpty { rebuild(all.filter { $0.at > end }) }
        return removed
    }

    @inline(__always)
    private func position(of topic: AskedID) -> Int {
        let mask = places.count &- 1
        var position = Int(truncatingIfNeeded: (UInt64(topic.number) &* 0x9E37_79B9_7F4A_7C15) >> 38) & mask
        while places[position].topic != topic, places[position].topic != Self.vacant {
            position = (position &+ 1) & mask
        }
        return position
    }

    private mutating func rebuild(_ kept: [Lookup]) {
        var size = 8
        while 3 * size < 4 * (kept.count + 1) { size *= 2 }
        places = ContiguousArray(repeating: Lookup(), count: size)
        for lookup in kept { places[position(of: lookup.topic)] = lookup }
        (count, generation) = (kept.count, generation + 1)
    }
}
