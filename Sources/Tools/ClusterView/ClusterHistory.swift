import Basics
import FoundationEssentials
import Platform
import Remoting
import RemotingTransport

/// One node's answer to GET_HISTORY (29003), a request only Hearsay's nodes serve.
public struct NodeHistory: Decodable, Sendable {
    /// Something that happened.
    public struct Event: Codable, Hashable, Sendable {
        /// Milliseconds since 1970-01-01 UTC, by the node's clock.
        public var wallMillis: Int64
        /// `registered`, `expired`, `peerDown`, `started`, …
        public var kind: String
        /// Group of the broker it is about; nil when it is about none.
        public var broker: String?
        /// Replica id of that broker.
        public var id: Int64?
        /// One line for people.
        public var text: String
        /// The kind of problem or of divergence that began or ended; nil for other events, and from older nodes.
        public var cause: String?
        /// The peer, view or topic that it is about; otherwise nil, and from older nodes.
        public var subject: String?
    }

    /// The oldest first.
    public var events: [Event]
    /// Time, lookups, registrations, and within how many milliseconds; the oldest first.
    public var traffic: [[Int64]]
    /// Where to go on, when there are more events.
    public var next: Int?

    /// Reads an answer; nil when it is none.
    public init?(_ body: [UInt8]) {
        guard let history = try? JSONDecoder().decode(NodeHistory.self, from: Data(body)),
            history.traffic.allSatisfy({ $0.count == 4 })
        else { return nil }
        self = history
    }
}

/// What happened in a cluster, as its nodes remember it.
public struct ClusterHistory: Sendable, Encodable {
    /// Something that one node or several noticed.
    public struct Event: Sendable, Encodable, Hashable {
        /// Milliseconds since 1970-01-01 UTC, by the clock of the first of them.
        public var wallMillis: Int64
        /// Who noticed, in the order of the cluster.
        public var nodes: [String]
        /// Of which kind it is.
        public var kind: String
        /// Group of the broker it is about; nil when it is about none.
        public var broker: String?
        /// Replica id of that broker.
        public var id: Int64?
        /// One line for people.
        public var text: String
        /// The kind of problem or of divergence that began or ended; nil for other events, and from older nodes.
        public var cause: String?
        /// The peer, view or topic that it is about; otherwise nil, and from older nodes.
        public var subject: String?
    }

    /// The oldest first.
    public var events: [Event]
    /// Nodes that told nothing, and why.
    public var silent: [String: String]
    /// Nodes that were asked.
    public var nodeCount: Int

    /// `events`, one line per cause, the oldest first.
    public var groups: [EventGroup] {
        var grouper = EventGrouper(nodes: order)
        return grouper.lines(for: events)
    }

    private let order: [String]

    /// Time within which several nodes notice the same.
    static let togetherness: Int64 = 2_000

    /// Puts together what the nodes tell: what several say in the same words at nearly the same time is told once.
    public init(_ told: [(node: String, events: [NodeHistory.Event])], silent: [String: String] = [:]) {
        self.silent = silent
        nodeCount = told.count
        order = told.map(\.node)
        events = []
        var latest: [String: Int] = [:]
        let all = told.enumerated().flatMap { place, one in one.events.map { (place, one.node, $0) } }
        for (_, node, event) in all.sorted(by: { ($0.2.wallMillis, $0.0) < ($1.2.wallMillis, $1.0) }) {
            let words = "\(event.kind) \(event.text)"
            if let index = latest[words], event.wallMillis - events[index].wallMillis <= Self.togetherness,
                !events[index].nodes.contains(node)
            {
                events[index].nodes.append(node)
                continue
            }
            latest[words] = events.count
            events.append(
                Event(
                    wallMillis: event.wallMillis, nodes: [node], kind: event.kind, broker: event.broker, id: event.id,
                    text: event.text, cause: event.cause, subject: event.subject))
        }
        for index in events.indices where events[index].nodes.count > 1 {
            events[index].nodes = order.filter(events[index].nodes.contains)
        }
    }
}

extension ClusterHistory {
    private enum CodingKeys: CodingKey {
        case events, groups, silent, nodeCount
    }

    /// Writes the stored properties and `groups`.
    public func encode(to encoder: any Encoder) throws {
        var members = encoder.container(keyedBy: CodingKeys.self)
        try members.encode(events, forKey: .events)
        try members.encode(groups, forKey: .groups)
        try members.encode(silent, forKey: .silent)
        try members.encode(nodeCount, forKey: .nodeCount)
    }
}

/// Asks every node for its history, page by page.
public final class HistorySurvey {
    /// Events taken of one node; the oldest come first.
    static let eventLimit = 100_000

    private let connections: [(name: String, connection: RemotingConnection)]
    private let timeout: Duration
    private let since: WallTime
    private let until: WallTime
    private var events: [[NodeHistory.Event]]
    private var silent: [String: String] = [:]
    private var waiting = 0
    private var completion: ((ClusterHistory) -> Void)?

    /// - Parameters:
    ///   - since: nothing older, by the nodes' clocks.
    ///   - until: nothing younger.
    public init(
        platform: any Platform, nodes: [(name: String, address: Address)], since: WallTime, until: WallTime,
        options: SurveyOptions = .init()
    ) {
        (self.since, self.until, timeout) = (since, until, options.timeout)
        var connectionOptions = RemotingConnectionOptions()
        connectionOptions.connectTimeout = options.timeout
        connectionOptions.sign = options.sign
        connections = nodes.map {
            ($0.name, RemotingConnection(platform: platform, address: $0.address, options: connectionOptions))
        }
        events = nodes.map { _ in [] }
    }

    /// Asks, and calls back once.
    public func start(completion: @escaping (ClusterHistory) -> Void) {
        self.completion = completion
        waiting = connections.count
        for index in connections.indices { ask(index, after: 0) }
    }

    private func ask(_ index: Int, after line: Int) {
        let request = RemotingCommand(
            request: RequestCode.getHistory,
            fields: ["since": "\(since.milliseconds)", "until": "\(until.milliseconds)", "after": "\(line)"])
        let (name, connection) = connections[index]
        connection.call(request, timeout: timeout) { [self] result in
            switch result {
            case .success(let answer) where answer.code == ResponseCode.success:
                guard let history = NodeHistory(answer.body) else { return done(name, "its answer cannot be read") }
                events[index] += history.events
                if let next = history.next, next > line, events[index].count < Self.eventLimit {
                    return ask(index, after: next)
                }
                done(name, nil)
            case .success(let answer) where answer.code == ResponseCode.requestCodeNotSupported:
                done(name, "it keeps no history")
            case .success(let answer): done(name, answer.remark ?? "code \(answer.code)")
            case .failure(let error): done(name, error.description)
            }
        }
    }

    private func done(_ name: String, _ problem: String?) {
        silent[name] = problem
        waiting -= 1
        guard waiting == 0 else { return }
        for (_, connection) in connections { connection.close() }
        let completion = completion
        self.completion = nil
        completion?(ClusterHistory(zip(connections, events).map { ($0.name, $1) }, silent: silent))
    }
}
