import NodeReport
import Remoting

/// The names of all topics with the number of their clients, sorted. A site may have 150,000, so an entry is small.
struct TopicIndex: Sendable {
    struct Entry: Sendable {
        var name: String
        /// The smallest age of a lookup; `.max` for none.
        var lastAskedMillis = Int64.max
        var clients: Int32 = 0
        /// Whether the node whose routes are read lists it.
        var isListed: Bool
    }

    private(set) var entries: [Entry]

    /// - Parameter names: the topics of the node whose routes are read.
    init(listed names: consuming [String]) {
        var names = names
        // Hearsay's lists are sorted, and Apache's are not.
        if !zip(names, names.dropFirst()).allSatisfy({ $0 < $1 }) { names = Set(names).sorted() }
        entries = names.map { Entry(name: $0, isListed: true) }
    }

    subscript(name: String) -> Entry? { position(of: name).map { entries[$0] } }

    private func position(of name: String) -> Int? {
        var (low, high) = (0, entries.count)
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].name < name { low = middle + 1 } else { high = middle }
        }
        return low < entries.count && entries[low].name == name ? low : nil
    }

    /// Adds the names that it lacks.
    mutating func add(_ names: some Sequence<String>) {
        let new = Set(names.lazy.filter { [self] in position(of: $0) == nil })
        if new.isEmpty { return }
        entries += new.sorted().map { Entry(name: $0, isListed: false) }
        entries.sort { $0.name < $1.name }
    }

    /// Counts the clients of each topic, and adds the topics that they ask for in vain.
    mutating func add(_ clients: [CallerReport.Client], _ system: SystemTopics) {
        var unknown: [(name: String, age: Int64)] = []
        func count(_ name: String, age: Int64) {
            if let position = position(of: name) {
                entries[position].clients += 1
                entries[position].lastAskedMillis = min(age, entries[position].lastAskedMillis)
            } else if !system.contains(name) {
                // Clients ask for RocketMQ's own topics whether they exist or not.
                unknown.append((name, age))
            }
        }
        for client in clients {
            for topic in client.topics { count(topic.name, age: topic.ageMillis) }
            for group in client.groups { count("%RETRY%\(group)", age: .max) }
        }
        add(unknown.map(\.name))
        for (name, age) in unknown { count(name, age: age) }
    }
}
