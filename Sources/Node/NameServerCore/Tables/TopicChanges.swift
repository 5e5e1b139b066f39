/// The topics of one table that have changed since `TopicScan` last took them.
struct TopicChanges {
    typealias List = (numbers: ContiguousArray<UInt32>, names: [String])

    /// Beyond so many names, a pass over all topics costs little more than judging these.
    private static let nameLimit = 65_536

    /// False if any topic may have changed: in a new table, and after more than `nameLimit` names. Nothing is listed then.
    private var isComplete = false
    private var numbers: ContiguousArray<UInt32> = []
    private var names: [String] = []
    /// By number.
    private var isListed: ContiguousArray<Bool> = []

    mutating func add<Kind>(_ topic: NameID<Kind>) {
        guard isComplete else { return }
        while isListed.count <= topic.index { isListed.append(false) }
        if isListed[topic.index] { return }
        isListed[topic.index] = true
        numbers.append(topic.number)
    }

    /// Adds a topic that has no number, or is about to lose it.
    mutating func add(name: UnsafeRawBufferPointer) {
        guard isComplete else { return }
        names.append(String(decoding: name, as: UTF8.self))
        if names.count > Self.nameLimit { self = TopicChanges() }
    }

    /// Empties the list. Returns nil if any topic may have changed.
    mutating func take() -> List? {
        for number in numbers { isListed[Int(number)] = false }
        defer { (isComplete, numbers, names) = (true, [], []) }
        return isComplete ? (numbers, names) : nil
    }
}
