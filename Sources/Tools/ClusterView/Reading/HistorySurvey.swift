import Basics
import NodeReport
import Platform
import Remoting
import RemotingTransport

/// Asks every node for its history, page by page.
public final class HistorySurvey {
    /// Events taken from one node in one round; the oldest come first.
    static let eventLimit = 100_000

    private struct Node {
        var name: String
        var address: Address
        var connection: RemotingConnection
        /// The name that the node reports, if it was given by its address and has been asked.
        var ownName: String?
        /// The time of its newest event so far, or the start of the requested period.
        var since: Int64
        /// How many events with exactly that time earlier rounds have returned.
        var known = 0
        var events: [NodeEvent] = []
    }

    private struct Identity: Decodable, Sendable {
        var node: String
    }

    private var nodes: [Node]
    private let timeout: Duration
    private let until: WallTime
    private var silent: [String: String] = [:]
    private var waiting = 0
    private var completion: ((ClusterHistory) -> Void)?

    /// - Parameters:
    ///   - since: the start of the period, by the nodes' clocks.
    ///   - until: its end, which is not included.
    public init(
        platform: any Platform, nodes: [(name: String, address: Address)], since: WallTime, until: WallTime,
        options: SurveyOptions = .init()
    ) {
        (self.until, timeout) = (until, options.timeout)
        var connectionOptions = RemotingConnectionOptions()
        connectionOptions.connectTimeout = options.timeout
        connectionOptions.sign = options.sign
        self.nodes = nodes.map {
            Node(
                name: $0.name, address: $0.address,
                connection: RemotingConnection(platform: platform, address: $0.address, options: connectionOptions),
                since: since.milliseconds)
        }
    }

    /// Asks once, closes the connections, and calls back.
    public func start(completion: @escaping (ClusterHistory) -> Void) {
        next { [self] history in
            for node in nodes { node.connection.close() }
            completion(history)
        }
    }

    /// Asks for the events that earlier calls have not returned, and calls back once. The connections stay open.
    public func next(completion: @escaping (ClusterHistory) -> Void) {
        self.completion = completion
        waiting = nodes.count
        for index in nodes.indices { ask(index, after: 0) }
    }

    private func ask(_ index: Int, after line: Int) {
        let request = RemotingCommand(
            request: RequestCode.getHistory,
            fields: ["since": "\(nodes[index].since)", "until": "\(until.milliseconds)", "after": "\(line)"])
        nodes[index].connection.call(request, timeout: timeout) { [self] result in
            switch result {
            case .success(let answer) where answer.code == ResponseCode.success:
                guard let history = NodeHistory(answer.body) else { return done(index, "its answer cannot be read") }
                nodes[index].events += history.events
                if let next = history.next, next > line, nodes[index].events.count < Self.eventLimit {
                    return ask(index, after: next)
                }
                askForName(index)
            case .success(let answer) where answer.code == ResponseCode.requestCodeNotSupported:
                done(index, "it keeps no history")
            case .success(let answer): done(index, answer.remark ?? "code \(answer.code)")
            case .failure(let error): done(index, error.description)
            }
        }
    }

    /// Events name peers by their own names, so a node that was given by its address is asked for its name.
    private func askForName(_ index: Int) {
        let node = nodes[index]
        guard node.name == node.address.description, node.ownName == nil else { return done(index, nil) }
        node.connection.call(RemotingCommand(request: RequestCode.getNodeStatus), timeout: timeout) { [self] result in
            nodes[index].ownName = NodeAnswer<Identity>(node.name, result).content?.node ?? ""
            done(index, nil)
        }
    }

    private func done(_ index: Int, _ problem: String?) {
        silent[nodes[index].name] = problem
        waiting -= 1
        guard waiting == 0 else { return }
        var history = ClusterHistory(nodes.indices.map { (nodes[$0].name, takeNewEvents($0)) }, silent: silent)
        for node in nodes {
            guard let name = node.ownName, !name.isEmpty, nodes.count(where: { $0.ownName == name }) == 1 else {
                continue
            }
            history.ownNames[node.name] = name
        }
        let completion = completion
        self.completion = nil
        completion?(history)
    }

    private func takeNewEvents(_ index: Int) -> [NodeEvent] {
        let node = nodes[index]
        nodes[index].events = []
        guard let newest = node.events.map(\.wallMillis).max() else { return [] }
        nodes[index].since = newest
        nodes[index].known = node.events.count { $0.wallMillis == newest }
        return node.events.filter { $0.wallMillis == node.since }.dropFirst(node.known)
            + node.events.filter { $0.wallMillis != node.since }
    }
}
