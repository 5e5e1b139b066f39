import NodeReport
import Remoting
import TerminalText

/// The table of `hearsay topics` and of the console: the routes of one node, and the clients of all nodes.
///
/// To fill it, send `nextRequests` to `node` over one connection and pass the answers to `take`, until no request is left.
package struct TopicTable: Encodable, Sendable {
    /// Which topics the table has.
    package struct Search: Sendable {
        var text: SearchText
        var includesSystem: Bool

        /// - Parameter text: a part of the name, in any case.
        package init(text: String, includesSystem: Bool) {
            (self.text, self.includesSystem) = (SearchText(text), includesSystem)
        }
    }

    /// One topic. What is not known is nil.
    package struct Row: Encodable, Sendable {
        package var name: String
        /// The broker groups in its route; empty if it has no route.
        package var brokers: [String]?
        package var readQueues: Int?
        package var writeQueues: Int?
        /// The write queues that producers use: those with the write permission and a master, and without an obstacle.
        package var writableQueues: Int?
        /// The rows of `hearsay clients` that have it. If clients may be missing, this is a minimum, and never 0.
        package var clients: Int?
        package var lastAskedMillis: Int64?
        /// Why it has no route, or groups that take no sends.
        package var state: TopicState?
        /// `TopicCause.cause` of `state`.
        var cause: TopicCondition?
        /// See `TopicsInUse`. It is false in a table without a `Ranking`.
        package var isUnhealthy = false

        private enum CodingKeys: CodingKey {
            case name, brokers, readQueues, writeQueues, writableQueues, clients, lastAskedMillis, cause
        }
    }

    /// The console's order, in which the idle topics that work come last.
    package struct Ranking: Sendable {
        /// The groups of the table, from top to bottom.
        enum Place: Int, CaseIterable {
            case unhealthy, requestedInVain, idleOutage, requested, idle
        }

        private let inUse: TopicsInUse?
        private let idleOutages: Set<String>

        /// - Parameter model: nil if the nodes' state is not known.
        package init(_ model: ClusterModel?) {
            inUse = model?.topicsInUse
            idleOutages = Set((model?.nodes ?? []).flatMap { $0.status?.topics?.idleOutages ?? [] })
        }

        func place(of entry: TopicIndex.Entry) -> Place {
            if inUse?.isUnhealthy(entry.name) == true { return .unhealthy }
            if entry.clients > 0, !entry.isListed { return .requestedInVain }
            if idleOutages.contains(entry.name) { return .idleOutage }
            return entry.clients > 0 ? .requested : .idle
        }
    }

    /// No node has listed its topics.
    package struct Unavailable: Error, CustomStringConvertible {
        package var description: String

        package init(description: String) { self.description = description }
    }

    /// The names and the clients of all topics, from which several tables can be made.
    package struct Source: Sendable {
        /// The node whose routes are read: a ready one if possible, and of those the first with the most brokers.
        package let node: String
        /// Its position in `lists`.
        package let position: Int
        fileprivate let isReady: Bool
        /// False for Apache's NameServer, whose release 4 does not answer an unknown request.
        fileprivate let explains: Bool
        fileprivate var index: TopicIndex
        fileprivate let callers: (notes: [String], knownForMillis: Int64)
        fileprivate let system: SystemTopics

        /// - Parameters:
        ///   - lists: each node's answer to GET_ALL_TOPIC_LIST_FROM_NAMESERVER.
        ///   - model: the same nodes in the same order; nil if their state is not known.
        package init(lists: [(node: String, answer: CallResult)], _ callers: CallerReport, _ model: ClusterModel?)
            throws
        {
            let model = model?.nodes.count == lists.count ? model : nil
            let states = model.map { ClusterStatus.nodes(of: $0).map(\.state) }
            func isReady(_ index: Int) -> Bool { states?[index] ?? .ready == .ready }
            func rank(_ index: Int) -> (Int, Int, Int) {
                (isReady(index) ? 1 : 0, model?.nodes[index].reading.replicas.count ?? 0, -index)
            }
            let ranked = lists.indices.sorted { rank($0) > rank($1) }
            var index: TopicIndex?
            let first = ranked.first {
                index = lists[$0].answer.decoded(TopicList.self).map { TopicIndex(listed: $0.topicList) }
                return index != nil
            }
            guard let best = first, var index = index.take() else {
                let reasons = lists.map { "; \($0.node): \($0.answer.reason)" }
                throw Unavailable(description: "no node lists its topics\(reasons.joined())")
            }
            (node, position, self.isReady) = (lists[best].node, best, isReady(best))
            explains = model.map { $0.nodes[best].status != nil || !$0.nodes[best].reading.isUp } ?? true
            system = SystemTopics(of: model)
            // A node does not record the lookups that it refuses.
            let unready = lists.indices.filter { !isReady($0) }.map {
                "\(lists[$0].node) is not ready, so it may lack topics, brokers and clients"
            }
            let notes = callers.notes + unready
            self.callers = (notes, callers.knownForMillis)
            // The nodes usually have the same list, of megabytes.
            var bodies = [lists[best].answer.body]
            for (_, answer) in lists where !bodies.contains(answer.body) {
                bodies.append(answer.body)
                index.add(answer.decoded(TopicList.self)?.topicList ?? [])
            }
            index.add(callers.clients, system)
            self.index = index
        }

        fileprivate func row(_ entry: TopicIndex.Entry) -> Row {
            Row(
                name: entry.name, clients: entry.clients > 0 || callers.notes.isEmpty ? Int(entry.clients) : nil,
                lastAskedMillis: entry.lastAskedMillis == .max ? nil : entry.lastAskedMillis)
        }
    }

    /// Topics in one batch of requests. A route over 1,000 brokers has about 200 kB, so a batch stays within a few megabytes.
    private static let batchSize = 25
    /// Nodes remember a lookup for an hour.
    private static let memoryMillis: Int64 = 3_600_000

    package let node: String
    /// Sorted by the `Ranking`, if any, and by name. Topics that only other nodes have, or that clients ask for in vain, are included.
    package private(set) var topics: [Row]
    /// How many topics match, including those of other pages.
    package let count: Int
    /// How many more would match with the system topics.
    package let hidden: Int
    /// Whether the clients of all nodes are known.
    package let hasAllClients: Bool
    /// The time that the clients' columns cover.
    package let knownForMillis: Int64
    /// Why the table is not complete, one sentence each.
    package private(set) var notes: [String]
    /// Whether `node` is ready and has returned every route.
    package private(set) var hasAllRoutes: Bool
    private let source: Source
    private var done = 0
    private var lastState = LastDecoded<TopicState>(), lastRoute = LastDecoded<TopicRouteData>()

    private enum CodingKeys: CodingKey { case node, topics, hidden, hasAllClients, hasAllRoutes, knownForMillis, notes }

    /// - Parameter rows: chooses the positions to keep, from the number of topics that match.
    package init(_ search: Search, in source: Source, ranking: Ranking? = nil, rows: (Int) -> Range<Int> = { 0..<$0 }) {
        var (places, hidden) = (Ranking.Place.allCases.map { _ in [Int]() }, 0)
        let entries = source.index.entries
        for index in entries.indices where search.text.matches(entries[index].name) {
            if search.includesSystem || !source.system.contains(entries[index].name) {
                places[(ranking?.place(of: entries[index]) ?? .idle).rawValue].append(index)
            } else {
                hidden += 1
            }
        }
        let order = Array(places.joined())
        let (count, unhealthy) = (order.count, places[Ranking.Place.unhealthy.rawValue].count)
        topics = rows(count).map { position in
            var row = source.row(entries[order[position]])
            row.isUnhealthy = position < unhealthy
            return row
        }
        (self.count, self.hidden) = (count, hidden)
        (self.source, node) = (source, source.node)
        (hasAllClients, hasAllRoutes) = (source.callers.notes.isEmpty, source.isReady)
        knownForMillis = min(source.callers.knownForMillis, Self.memoryMillis)
        notes = source.callers.notes
    }

    // MARK: Routes

    private var batch: Range<Int> { done..<min(topics.count, done + Self.batchSize) }

    package var nextRequests: [RemotingCommand] {
        topics[batch].flatMap { row in
            let lookup = RemotingCommand(inspectingRouteOf: row.name)
            return (source.explains ? [TopicState.request(row.name)] : []) + (looksUp(row) ? [lookup] : [])
        }
    }

    /// A needless lookup of a missing topic would raise the node's count of misses.
    private func looksUp(_ row: Row) -> Bool { !source.explains || source.index[row.name]?.isListed == true }

    /// Takes the answers to `nextRequests`, which may end at the first failure. A node that fails is asked no more.
    package mutating func take(_ answers: [CallResult]) {
        if let failed = answers.first(where: { $0.code == nil }) {
            done = topics.count
            return noteMissingRoutes(failed)
        }
        var rest = answers[...]
        for index in batch {
            let state = source.explains ? lastState.value(of: rest.removeFirst()) { $0.document(TopicState.self) } : nil
            if state?.state != .writable { topics[index].cause = state?.state }
            if state?.obstacles != [] { topics[index].state = state }
            guard looksUp(topics[index]) else {
                if state?.hasRoute != true, state?.state != .notReady { topics[index].take(TopicRouteData()) }
                continue
            }
            let answer = rest.removeFirst()
            if let route = lastRoute.value(of: answer, { $0.decoded(TopicRouteData.self) }) {
                topics[index].take(route)
            } else if answer.code == ResponseCode.topicNotExist {
                topics[index].take(TopicRouteData())
            } else {
                noteMissingRoutes(answer)
            }
        }
        done = batch.upperBound
    }

    private mutating func noteMissingRoutes(_ answer: CallResult) {
        if hasAllRoutes { notes.append("\(node) did not return every route: \(answer.reason)") }
        hasAllRoutes = false
    }

    // MARK: Text

    /// For people. `time` formats milliseconds since 1970.
    package func lines(time: (Int64) -> String) -> [String] {
        var table = TextTable([
            .left("TOPIC"), .left("BROKERS"), .right("READ QUEUES"), .right("WRITE QUEUES"), .right("WRITABLE"),
            .right("CLIENTS"), .right("LAST ASKED"),
        ])
        var causes: [String] = []
        for row in topics {
            let brokers = row.brokers.map {
                $0.isEmpty ? "no route" : $0.count > 3 ? "\($0.count) brokers" : $0.joined(separator: ", ")
            }
            let queues = [row.readQueues, row.writeQueues, row.writableQueues].map { $0?.description }
            let clients = row.clients.map { "\($0)\(hasAllClients ? "" : "+")" }
            let asked =
                row.clients == 0
                ? "not in \(DurationText.short(knownForMillis))"
                : row.lastAskedMillis.map { "\(DurationText.short($0)) ago" }
            let cells: [String?] = [row.name, brokers] + queues + [clients, asked]
            table.add(cells.map { printable($0 ?? "?") })
            if let state = row.state, row.cause != nil {
                causes.append("topic \(row.name): \(TopicCause.text(of: state, time: time))")
            }
        }
        // Such a group is usually in many topics.
        causes += distinct(topics.filter { $0.cause == nil }.flatMap { $0.state?.obstacles ?? [] })
        let system = hidden > 0 ? "; --system adds \(counted(hidden, "system topic"))" : ""
        let summary = "\(counted(count, "topic")), with the routes of \(node)\(system)"
        return (topics.isEmpty ? [] : table.lines + [""]) + (causes + [summary]).map(printable)
    }
}

/// Saves decoding an answer that equals the previous one, as those for neighbouring topics often do.
private struct LastDecoded<Value: Sendable>: Sendable {
    private var body: [UInt8]?
    private var value: Value?

    mutating func value(of answer: CallResult, _ decode: (CallResult) -> Value?) -> Value? {
        if answer.body != body { (body, value) = (answer.body, decode(answer)) }
        return value
    }
}

extension TopicTable.Row {
    fileprivate mutating func take(_ route: TopicRouteData) {
        let masters = Set(route.brokerDatas.filter { $0.brokerAddrs[0] != nil }.map(\.brokerName))
            .subtracting(state?.obstacleKinds?.map(\.broker) ?? [])
        let writable = route.queueDatas.filter { QueueShape($0).isWritable && masters.contains($0.brokerName) }
        brokers = route.queueDatas.map(\.brokerName).sorted()
        readQueues = route.queueDatas.reduce(0) { $0 + max(0, Int($1.readQueueNums)) }
        writeQueues = route.queueDatas.reduce(0) { $0 + max(0, Int($1.writeQueueNums)) }
        writableQueues = state?.needsEveryGroup == true ? 0 : writable.reduce(0) { $0 + max(0, Int($1.writeQueueNums)) }
    }
}
