import Basics

/// Collects the topics of one registration, the last of each key, in linear time whatever the keys are.
struct RegistrationBuilder: ~Copyable {
    private(set) var topics: ContiguousArray<PackedTopic> = []
    private(set) var hasForeignKeys = false
    private var names = ByteWriter(capacity: 1_024)
    /// Open addressing by key: 0 is free, else the topic's position + 1 below some bits of the hash, which spare most looks at
    /// other keys. A power of two, at most half full.
    private var slots: ContiguousArray<UInt32> = []

    private static let positionBits = UInt32(19)

    init() { precondition(BodyLimits.topicCount < 1 << Self.positionBits, "a slot has no room for a position") }

    /// Makes room for so many.
    mutating func expect(topics count: Int) {
        let count = min(count, BodyLimits.topicCount)
        topics.reserveCapacity(count)
        names.reserve(count * 32)
        grow(to: count * 2)
    }

    /// Adds a topic under its name, or replaces the earlier one of the same key. The ranges in `topic` are filled in here.
    ///
    /// - Throws: `.limit`.
    @inline(__always)
    mutating func add(_ topic: PackedTopic, name: UnsafeRawBufferPointer) throws(RemotingError) {
        var topic = topic
        topic.keyStart = UInt32(names.count)
        topic.keyLength = UInt32(name.count)
        (topic.nameStart, topic.nameLength) = (topic.keyStart, topic.keyLength)
        names.append(name)
        try put(topic, name)
    }

    /// The same for one whose name may be another than its key.
    mutating func add(
        _ topic: PackedTopic, key: UnsafeRawBufferPointer, name: UnsafeRawBufferPointer
    ) throws(RemotingError) {
        if name.count == key.count, name.elementsEqual(key) { return try add(topic, name: name) }
        var topic = topic
        topic.keyStart = UInt32(names.count)
        topic.keyLength = UInt32(key.count)
        names.append(key)
        topic.nameStart = UInt32(names.count)
        topic.nameLength = UInt32(name.count)
        names.append(name)
        hasForeignKeys = true
        try put(topic, key)
    }

    @inline(__always)
    private mutating func put(_ topic: PackedTopic, _ key: UnsafeRawBufferPointer) throws(RemotingError) {
        if topics.count * 2 >= slots.count { grow(to: max(64, slots.count * 4)) }
        let hash = UniversalHash.hash(key)
        let slot = self.slot(of: key, hash)
        if slots[slot] > 0 {
            topics[position(slots[slot])] = topic
            return
        }
        guard topics.count < BodyLimits.topicCount else {
            throw RemotingError(.limit, "more than \(BodyLimits.topicCount) topics in one registration")
        }
        topics.append(topic)
        slots[slot] = tag(hash) | UInt32(topics.count)
    }

    /// Hands the topics to `body`.
    func finish(into body: inout RegistrationBody) {
        body.topics = topics
        body.names = names.array()
        body.hasForeignKeys = hasForeignKeys
    }

    private func tag(_ hash: UInt64) -> UInt32 { UInt32(truncatingIfNeeded: hash >> 32) & (.max << Self.positionBits) }

    private func position(_ slot: UInt32) -> Int { Int(slot & ~(.max << Self.positionBits)) - 1 }

    /// The slot that holds a key, or the free one where it belongs.
    @inline(__always)
    private func slot(of key: UnsafeRawBufferPointer, _ hash: UInt64) -> Int {
        let (mask, tag) = (slots.count - 1, tag(hash))
        var slot = Int(truncatingIfNeeded: hash) & mask
        while slots[slot] > 0 {
            if slots[slot] & (.max << Self.positionBits) == tag, isKey(key, of: topics[position(slots[slot])]) { break }
            slot = (slot + 1) & mask
        }
        return slot
    }

    private func isKey(_ key: UnsafeRawBufferPointer, of topic: PackedTopic) -> Bool {
        let other = names.bytes.part(topic.keyStart, topic.keyLength)
        guard key.count == other.count, let left = key.baseAddress, let right = other.baseAddress else {
            return key.count == other.count
        }
        return areEqual(left, right, key.count)
    }

    /// Slots for at least `count`, a power of two.
    private mutating func grow(to count: Int) {
        var size = max(slots.count, 64)
        while size < count { size *= 2 }
        guard size > slots.count else { return }
        topics.reserveCapacity(8)
        slots = ContiguousArray(repeating: 0, count: size)
        for (position, topic) in topics.enumerated() {
            let key = names.bytes.part(topic.keyStart, topic.keyLength)
            let hash = UniversalHash.hash(key)
            slots[slot(of: key, hash)] = tag(hash) | UInt32(position + 1)
        }
    }
}
