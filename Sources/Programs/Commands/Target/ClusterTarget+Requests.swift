import Basics
import ClusterView
import EventLoop
import Platform
import Remoting
import RemotingTransport

// Blocking requests to all nodes of a target at once. Results are in the order of the nodes.

extension ClusterTarget {
    typealias Answer = Result<RemotingCommand, RemotingCallError>

    func answers(_ request: RemotingCommand) throws -> [Answer] { try answers([request]).map { $0[0] } }

    /// Each node gets the requests one after the other. A node that does not answer one gets no more.
    ///
    /// - Parameter positions: only the nodes at these positions.
    func answers(_ requests: [RemotingCommand], at positions: [Int]? = nil) throws -> [[Answer]] {
        try answers(of: positions?.map { nodes[$0] } ?? nodes) { _ in requests }
    }

    /// For Hearsay's own requests, which are answered with JSON.
    func ask<Content>(_ request: (Membership.Node) -> RemotingCommand) throws -> [NodeAnswer<Content>] {
        zip(nodes, try answers(of: nodes) { [request($0)] }).map { NodeAnswer($0.name, $1[0]) }
    }

    func ask<Content>(_ request: RemotingCommand) throws -> [NodeAnswer<Content>] { try ask { _ in request } }

    /// The status and the brokers of every node.
    func readings() throws -> [NodeReading] {
        try SurveyRun(self).result { survey, finish in survey.read(includesTopics: false, completion: finish) }
    }

    /// The clients of the whole cluster, which includes the reported nodes, and whether any node has listed its clients.
    func callers(of topic: String?, system: SystemTopics, pollPeriod: Duration) throws -> (
        report: CallerReport, isAnswered: Bool
    ) {
        let whole = try widened()
        var answers = whole.nodes.map { NodeAnswer<NodeCallers>($0.name, .failure($0.failure ?? .timeout)) }
        try talk(to: whole.nodes) { index, connection, platform, done in
            guard whole.nodes[index].failure == nil else { return done() }
            CallerPages(of: answers[index].node, over: connection, on: platform, timeout: timeout).read(topic: topic) {
                answers[index] = $0
                done()
            }
        }
        let report = CallerReport(answers, system: system, leftOut: whole.notes, pollPeriod: pollPeriod)
        return (report, answers.contains { $0.content != nil })
    }

    /// Why the topic has no route or no writable queue, at each node that can report it. Without a view, for the main port.
    func causes(ofTopic topic: String, inView view: String? = nil) throws -> [TopicCause] {
        var request = RemotingCommand(request: RequestCode.explainTopic, fields: ["topic": topic])
        request["view"] = view
        let states: [NodeAnswer<TopicState>] = try ask(request)
        guard let first = states.firstIndex(where: { $0.content != nil }) else { return [] }
        let list = try answers([RemotingCommand(request: RequestCode.getAllTopicListFromNameServer)], at: [first])[0][0]
        let topics = (try? TopicList.decode(list.get().body))?.topicList ?? []
        return TopicCause.all(states, view: view, nearest: nearestName(to: topic, among: topics), time: localTime)
    }

    private func answers(of nodes: [Membership.Node], _ requests: (Membership.Node) -> [RemotingCommand]) throws
        -> [[Answer]]
    {
        var answers = [[Answer]](repeating: [], count: nodes.count)
        try talk(to: nodes) { index, connection, _, done in
            let requests = requests(nodes[index])
            // Nothing goes to a reported address that has not shown which node it is.
            if nodes[index].isReported, let failure = nodes[index].failure { answers[index] = [.failure(failure)] }
            func next() {
                if case .failure = answers[index].last { return done() }
                guard answers[index].count < requests.count else { return done() }
                connection.call(requests[answers[index].count], timeout: timeout) {
                    answers[index].append($0)
                    next()
                }
            }
            next()
        }
        return answers
    }

    /// Gives `start` a connection to each node, and returns when all have called back, or when one has and `isOver` is true.
    func talk(
        to nodes: [Membership.Node], until isOver: @escaping () -> Bool = { false },
        _ start: (Int, RemotingConnection, any Platform, @escaping () -> Void) -> Void
    ) throws {
        guard !nodes.isEmpty else { return }
        let signer = try options.nameServers.signing.signer()
        try run { platform, finish in
            let connections = nodes.map { node in
                var options = RemotingConnectionOptions()
                (options.connectTimeout, options.sign) = (timeout, node.isReported && !signsEverywhere ? nil : signer)
                return RemotingConnection(platform: platform, address: node.address, options: options)
            }
            var waiting = nodes.count
            for (index, connection) in connections.enumerated() {
                start(index, connection, platform) {
                    waiting -= 1
                    guard waiting == 0 || waiting > 0 && isOver() else { return }
                    waiting = 0
                    for connection in connections { connection.close() }
                    finish()
                }
            }
        }
    }

    /// Runs an event loop until `start` has called back.
    func run(_ start: (any Platform, @escaping () -> Void) -> Void) throws {
        do {
            let loop = try EventLoop()
            start(try options.nameServers.tls.platform(over: loop)) { loop.stop() }
            loop.run()
        } catch let error as PlatformError {
            throw failUsage(error)
        }
    }
}
