import Basics
import NodeReport
import Platform
import Remoting
import TerminalText

/// Which topics' routes `hearsay diff` compares.
package enum TopicSelection: Hashable, Sendable {
    /// None.
    case none
    /// All that any node lists, at most so many.
    case all(limit: Int)
    /// These.
    case named([String])
}

/// Reads a cluster, and what differs once and again, until only lasting differences are left.
package final class DifferenceSearch {
    /// How often what differs is read again before it is reported.
    static let confirmations = 2

    /// The topics that a node is asked for at a time, which bounds what waits in sockets.
    var batchSize = 64
    private let reader: NodeReader
    private let selection: TopicSelection
    private let settle: Duration
    private let completion: (DifferenceReport) -> Void
    private var lasting: [ClusterDifference]?
    private var comparedTopics = 0
    private var notes: [String] = []
    /// Whether something that was to be compared was not.
    private var isIncomplete = false
    private var unknownTopics: [String] = []
    private var confirmationsLeft = DifferenceSearch.confirmations
    private lazy var timer = reader.client.platform.makeTimer { [weak self] in self?.read() }
    private var suspects: [String] = []
    /// Nodes whose topics were all compared.
    private var swept: Set<String> = []
    private var restartsLeft = 1

    /// A search that calls back once, with what lasted.
    ///
    /// - Parameter settle: time between two readings; brokers may be heard by one node before the other in between.
    package init(
        _ client: ClusterClient, topics: TopicSelection, settle: Duration,
        completion: @escaping (DifferenceReport) -> Void
    ) {
        (reader, selection, self.settle, self.completion) = (NodeReader(client), topics, settle, completion)
    }

    /// Reads for the first time, at once.
    package func start() { read() }

    private func read() {
        reader.read(NodeReader.listRequests) { [self] listed in
            let namespaces = ClusterComparison.otherNamespaces(listed)
            gather(listed.indices, compare) { add(namespaces, to: listed[$0], at: $0, $1) }
        }
    }

    /// Apache's NameServer cannot list its namespaces, so it is asked for those of the other nodes.
    private func add(
        _ namespaces: [String], to reading: NodeReading, at node: Int, _ done: @escaping (NodeReading) -> Void
    ) {
        guard reading.isUp, reading.isApache else { return done(reading) }
        reader.client.call(namespaces.map(RemotingCommand.init(listing:)), at: node) { results in
            let tables = results.compactMap {
                $0.code == ResponseCode.queryNotFound ? [:] : $0.decoded(KVTable.self)?.table
            }
            var reading = reading
            if tables.count == namespaces.count {
                reading.keyValues = Dictionary(uniqueKeysWithValues: zip(namespaces, tables))
            } else {
                reading.notes.append("it does not list all of its key-values")
            }
            done(reading)
        }
    }

    private func compare(_ readings: [NodeReading]) {
        startOver(readings)
        let sweep = TopicSweep(readings, over: reader.client)
        sweep.compare(topics(in: readings)[...], batchSize: batchSize) { [self] in
            take(readings, sweep.comparison, sweep.notes.compactMap { $0 })
        }
    }

    /// A node that has come up since is compared in full, once.
    private func startOver(_ readings: [NodeReading]) {
        let up = Set(readings.filter(\.isUp).map(\.name))
        guard lasting != nil, restartsLeft > 0, !up.isSubset(of: swept) else { return }
        restartsLeft -= 1
        lasting = nil
        confirmationsLeft = Self.confirmations
    }

    /// What to compare: at first everything, later what differed.
    private func topics(in readings: [NodeReading]) -> [String] {
        guard lasting == nil else { return suspects }
        notes = readings.flatMap { node in node.notes.map { "\(node.name): \($0)" } }
        isIncomplete = readings.contains { $0.isUp && ($0.orderTopics == nil || $0.isApache && $0.keyValues == nil) }
        let unlisted = readings.filter { $0.isUp && $0.isApache }.map(\.name)
        if !unlisted.isEmpty, readings.count > 1 {
            let compared = [ClusterComparison.orderNamespace] + ClusterComparison.otherNamespaces(readings)
            notes.append(unlistedNamespacesNote(at: unlisted, compared: compared))
        }
        switch selection {
        case .none: return []
        case .named(let names): return Set(names).sorted()
        case .all(let limit):
            let all = readings.reduce(into: Set<String>()) { $0.formUnion($1.topics ?? []) }.sorted()
            if all.count > limit || readings.contains(where: { $0.isUp && $0.topics == nil }) { isIncomplete = true }
            if all.count > limit {
                notes.append(
                    "compared \(limit) of \(all.count) topics; raise --topic-limit, or select topics with --topics")
            }
            return Array(all.prefix(limit))
        }
    }

    private func take(_ readings: [NodeReading], _ comparison: TopicComparison, _ sweepNotes: [String]) {
        let found = ClusterComparison.differences(readings, topics: comparison)
        notes += sweepNotes.filter { !notes.contains($0) }
        if !sweepNotes.isEmpty { isIncomplete = true }
        if let earlier = lasting {
            // A node that fell silent meanwhile is not waited for again.
            let kept = ClusterComparison.lasting(earlier, found)
            let fallen = found.filter { one in one.kind == .unreachable && !kept.contains { $0.key == one.key } }
            lasting = (kept + fallen).sorted { $0.key < $1.key }
            confirmationsLeft -= 1
        } else {
            lasting = found
            swept = Set(readings.filter(\.isUp).map(\.name))
            comparedTopics = comparison.count
            suspects = comparison.differing
            // Of topics that were listed a moment ago the last broker has just left.
            if case .named = selection { nameUnknown(comparison.unknown, readings) }
            if readings.count == 1 { notes.append("there is only one node: nothing to compare it with") }
        }
        let isBlind = readings.allSatisfy { !$0.isUp }
        if lasting?.isEmpty ?? true || isBlind || confirmationsLeft == 0 {
            return report(readings, notices: comparison.notices(readings))
        }
        timer.start(at: reader.client.platform.now + settle)
    }

    private func nameUnknown(_ topics: [String], _ readings: [NodeReading]) {
        unknownTopics = topics
        let known = readings.reduce(into: Set<String>()) { $0.formUnion($1.topics ?? []) }
        notes += unknownTopicNotes(topics, known: known)
    }

    private func report(_ readings: [NodeReading], notices: [ClusterFinding]) {
        let nodes = readings.map {
            DifferenceReport.Node(
                name: $0.name, address: $0.address.description, software: $0.software, mode: $0.gossip?.modeName,
                error: $0.error)
        }
        completion(
            DifferenceReport(
                nodes: nodes, comparedBrokers: Set(readings.flatMap(\.replicas.keys)).count,
                comparedTopics: comparedTopics, differences: lasting ?? [],
                findings: ClusterModel(cluster: "", readings: readings).findings.filter { !$0.isDifference } + notices,
                notes: notes,
                unknownTopics: unknownTopics, incomplete: isIncomplete ? true : nil))
    }
}

/// A sentence for each topic that was asked for and that nobody knows, with the name that was probably meant.
package func unknownTopicNotes(_ topics: [String], known: Set<String>) -> [String] {
    // More would take seconds to look through.
    let candidates = topics.isEmpty || known.count > 100_000 ? [] : known.sorted()
    return topics.map { topic in
        let hint = nearestName(to: topic, among: candidates).map { "; did you mean '\($0)'?" } ?? ""
        return "no node knows the topic '\(topic)'\(hint)"
    }
}

/// Says which key-values of Apache's NameServers were not compared.
package func unlistedNamespacesNote(at servers: [String], compared: [String]) -> String {
    "\(enumeration(shortened(servers))) cannot list namespaces, so key-values outside "
        + "\(enumeration(shortened(compared))) were not compared; look for others in kvConfig.json there"
}
