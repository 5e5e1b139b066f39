/// The topics that `TopicScan` has yet to judge, each once and in the order of their arrival.
///
/// A topic is queued by its position (`BrokerRegistry.topicName(at:)`), or by its name if it may have none.
struct ScanQueue {
    /// What a topic without a record waits for.
    enum Wait: Int {
        /// It is idle, so it gets a record only below `TopicMemory.Room.idle`.
        case idleRoom
        case anyRoom
    }

    private struct Mark {
        var isQueued = false
        /// Whether the position stands for a topic that has a route, and is not one of `SystemTopicNames`.
        var isOrdinary = false
        var wait: Wait?
    }

    /// How many positions are ordinary.
    private(set) var ordinaryCount = 0

    /// By position.
    private var marks: ContiguousArray<Mark> = []
    private var positions: ArraySlice<Int32> = []
    private var names: ArraySlice<String> = []
    private var queuedNames: Set<String> = []
    /// By `Wait`: how many topics wait, and where the search for them goes on.
    private var waiting = [(count: 0, next: 0), (count: 0, next: 0)]

    var isEmpty: Bool { positions.isEmpty && names.isEmpty }

    mutating func add(_ position: Int) {
        while marks.count <= position { marks.append(Mark()) }
        if marks[position].isQueued { return }
        marks[position].isQueued = true
        positions.append(Int32(position))
    }

    mutating func add(_ name: String) { if queuedNames.insert(name).inserted { names.append(name) } }

    /// Adds the positions below `end`, and all that were ever used.
    mutating func addAll(below end: Int) { for position in 0..<max(end, marks.count) { add(position) } }

    /// Adds at most `limit` of the topics that wait in this way.
    mutating func add(waitingFor wait: Wait, limit: Int) {
        var (left, position) = (min(limit, waiting[wait.rawValue].count), waiting[wait.rawValue].next)
        while left > 0 {
            if marks[position].wait == wait {
                add(position)
                left -= 1
            }
            position = position + 1 == marks.count ? 0 : position + 1
        }
        waiting[wait.rawValue].next = position
    }

    mutating func takePosition() -> Int? {
        while let position = positions.popFirst().map(Int.init) {
            if positions.isEmpty { positions = [] }
            if marks[position].isQueued { return position }
        }
        return nil
    }

    mutating func takeName() -> String? {
        guard let name = names.popFirst() else { return nil }
        if names.isEmpty { (names, queuedNames) = ([], []) } else { queuedNames.remove(name) }
        return name
    }

    /// Records the result for a position, which also takes it out of the queue.
    mutating func set(_ position: Int, isOrdinary: Bool = false, wait: Wait? = nil) {
        while marks.count <= position { marks.append(Mark()) }
        let old = marks[position]
        marks[position] = Mark(isOrdinary: isOrdinary, wait: wait)
        ordinaryCount += (isOrdinary ? 1 : 0) - (old.isOrdinary ? 1 : 0)
        if let former = old.wait { waiting[former.rawValue].count -= 1 }
        if let wait { waiting[wait.rawValue].count += 1 }
    }
}
