import Basics

/// The part of a node's callers that one answer to GET_CALLERS lists: first connections, then topics that nobody has asked for.
struct CallerPage {
    /// Where a page begins. Clients pass it on as text; the first one is `0`.
    struct Cursor: CustomStringConvertible {
        /// The connection, the position in its table, and the generation of that table.
        var slot = 0, position = 0, generation = 0
        /// The position among all topics.
        var topic = 0

        init() {}

        init?(_ text: String) {
            if text == "0" { return }
            let parts = text.split(separator: ".", maxSplits: 3).compactMap { UInt32($0) }.map { Int($0) }
            guard parts.count == 4 else { return nil }
            (slot, position, generation, topic) = (parts[0], parts[1], parts[2], parts[3])
        }

        var description: String { "\(slot).\(position).\(generation).\(topic)" }
    }

    /// The table positions that one page reads.
    static let size = 4_096

    private(set) var connections: [(slot: Int, lookups: [LookupTable.Lookup])] = []
    var unasked: [String] = []
    /// Where the next page begins.
    private(set) var cursor: Cursor
    private var budget: Int

    init(from cursor: Cursor, reading positions: Int) { (self.cursor, budget) = (cursor, positions) }

    /// Adds at most `limit` lookups, and returns whether all connections were read. With a topic, it adds only the lookups of
    /// that topic, and the %RETRY% topics of the same connections, which show their consumer groups.
    mutating func readConnections(_ log: borrowing CallerLog, topic: UnsafeRawBufferPointer?, limit: Int) -> Bool {
        let wanted = topic.flatMap { log.names.lookup($0) }
        guard topic == nil || wanted != nil else { return true }
        var room = limit
        while cursor.slot < log.tables.count, budget > 0 {
            let table = log.tables[cursor.slot]
            if cursor.generation != table.generation { (cursor.position, cursor.generation) = (0, table.generation) }
            if let wanted, table.time(of: wanted) == nil { cursor.position = table.capacity }
            var found: [LookupTable.Lookup] = []
            while cursor.position < table.capacity, budget > 0 {
                if let lookup = table[cursor.position],
                    wanted == nil || lookup.topic == wanted
                        || log.names.bytes(of: lookup.topic).starts(with: "%RETRY%".utf8)
                {
                    if found.count == room { break }
                    found.append(lookup)
                }
                (cursor.position, budget) = (cursor.position + 1, budget - 1)
            }
            if !found.isEmpty { connections.append((cursor.slot, found)) }
            if cursor.position < table.capacity { return false }
            (cursor.slot, cursor.position, budget, room) = (cursor.slot + 1, 0, budget - 1, room - found.count)
        }
        return cursor.slot >= log.tables.count
    }

    /// Adds topics to `unasked`, and returns whether all were read.
    mutating func readTopics(_ node: borrowing NameServer) -> Bool {
        while cursor.topic < node.registry.topicPositions {
            guard budget > 0 else { return false }
            if let name = node.registry.routedName(at: cursor.topic), !node.callers.isAsked(name) {
                unasked.append(String(decoding: name, as: UTF8.self))
            }
            (cursor.topic, budget) = (cursor.topic + 1, budget - 1)
        }
        return true
    }
}
