import Doctor
import NodeReport

/// What the user wants: these topics on the masters of one cluster.
package struct TopicRequest {
    package enum MessageType: String, CaseIterable, Sendable {
        case normal, fifo, delay, transaction

        static let key = "message.type"
        var attribute: String { rawValue.uppercased() }
    }

    /// A mistake of the caller.
    package struct Mistake: Error, CustomStringConvertible {
        package let description: String
    }

    /// The default of mqadmin.
    static let defaultQueues: Int32 = 8
    /// Brokers accept any number, and every client then allocates that many queues. RocketMQ's largest own topic has 1,024.
    static let queueCounts: ClosedRange<Int32> = 1...1_024

    /// Without duplicates, in the given order.
    let names: [String]
    /// The consumer groups that every master must have, likewise.
    let groups: [String]
    /// The broker groups that get the topics, likewise; empty for all.
    let brokers: [String]
    /// Nil if the NameServers must know only one cluster.
    package var cluster: String?
    /// Nil accepts the counts of existing copies.
    package var queues: Int?
    /// Nil accepts the type of existing copies.
    package var type: MessageType?
    /// Nothing is written while the cluster has fewer masters, and a topic on fewer is not ready.
    package var masters = 1
    /// For how long temporary faults are retried.
    package var wait: Duration?
    /// How often consumers fetch their routes.
    package var pollPeriod = Duration.seconds(30)
    package var spreads = false
    /// Whether to go on if another cluster has the topic, a check of a spread is denied, or a FIFO topic's group is unordered.
    package var isForced = false
    package var isDryRun = false

    package init(names: [String], groups: [String] = [], brokers: [String] = []) {
        (self.names, self.groups, self.brokers) = (Self.tidy(names), Self.tidy(groups), Self.tidy(brokers))
    }

    /// A name from a file with Windows line ends has a carriage return.
    private static func tidy(_ names: [String]) -> [String] {
        var seen = Set<String>()
        return names.map { $0.last == "\r" ? String($0.dropLast()) : $0 }.filter { seen.insert($0).inserted }
    }

    private static func validate(_ name: String, as kind: String, limit: Int) throws(Mistake) {
        guard (1...limit).contains(name.utf8.count),
            name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "%|_-".contains($0)) })
        else {
            throw Mistake(
                description: "'\(clipped(name))' is not a \(kind) name: "
                    + "use 1 to \(limit) of the characters a-z, A-Z, 0-9, %, |, - and _")
        }
    }

    /// Checks what can be checked without a request.
    func validate() throws(Mistake) {
        for group in groups { try Self.validate(group, as: "group", limit: 255) }
        for name in names {
            try Self.validate(name, as: "topic", limit: 127)
            // Brokers let administrators create retry and dead-letter topics.
            if !name.hasPrefix("%"), Array(name.utf8).withUnsafeBytes(SystemTopicNames.contains) {
                throw Self.reserved(name)
            }
        }
        if let queues, !Self.queueCounts.contains(Int32(clamping: queues)) {
            throw Mistake(description: "--queues must be 1 to \(Self.queueCounts.upperBound)")
        }
        if masters < 1 { throw Mistake(description: "--masters must be at least 1") }
        if brokers.contains("") { throw Mistake(description: "--broker is empty") }
        if !brokers.isEmpty, masters > brokers.count {
            throw Mistake(description: "--masters is \(masters), but --broker names only \(listed(brokers))")
        }
        if cluster == "" { throw Mistake(description: "--cluster is empty") }
    }

    /// Checks the request against the broker groups of all clusters, and returns its cluster. Nil if there is none yet.
    func cluster(among groups: [BrokerGroup]) throws(Mistake) -> String? {
        let taken = Set(groups.flatMap { [$0.name, $0.cluster, "\($0.cluster)_REPLY_TOPIC"] })
        if let name = names.first(where: taken.contains) { throw Self.reserved(name) }
        let chosen = groups.filter { chooses($0.name) }
        if let cluster, !brokers.isEmpty, let other = chosen.first(where: { $0.cluster != cluster }) {
            throw Mistake(description: "\(clipped(other.name)) belongs to the cluster \(clipped(other.cluster))")
        }
        let clusters = Set(chosen.map(\.cluster))
        guard cluster != nil || clusters.count < 2 else {
            throw Mistake(description: "there are several clusters (\(listed(clusters))); choose one with --cluster")
        }
        return cluster ?? clusters.first
    }

    /// Whether this broker group may get the topics.
    func chooses(_ group: String) -> Bool { brokers.isEmpty || brokers.contains(group) }

    private static func reserved(_ name: String) -> Mistake {
        Mistake(description: "\(name) is reserved for a system topic of RocketMQ; choose another name")
    }
}
