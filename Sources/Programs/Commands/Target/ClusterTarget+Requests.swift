import Basics
import ClusterView
import NodeReport
import Remoting
import RemotingTransport

// Blocking requests to all nodes of a target at once. Results are in the order of the nodes.

extension ClusterTarget {
    typealias Answer = CallResult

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
        try SurveyRun(self).result { NodeReader($0).read(completion: $1) }
    }

    /// The clients of the whole cluster, which includes the reported nodes, and whether any node has listed its clients.
    func callers(of topic: String?, system: SystemTopics, pollPeriod: Duration, withUnasked: Bool = true) throws -> (
        report: CallerReport, isAnswered: Bool
    ) {
        let whole = try widened()
        let answers: [NodeAnswer<NodeCallers>] = try SurveyRun(whole).result { client, finish in
            gather(whole.nodes.indices, finish) { index, done in
                if let failure = whole.nodes[index].failure {
                    return done(NodeAnswer(whole.nodes[index].name, .failure(failure)))
                }
                client.readCallers(of: topic, at: index, withUnasked: withUnasked, completion: done)
            }
        }
        let report = CallerReport(answers, system: system, leftOut: whole.notes, pollPeriod: pollPeriod)
        return (report, answers.contains { $0.content != nil })
    }

    /// Why the topic has no route, or groups that take no sends, at each node that can report it. Without a view, for the main port.
    ///
    /// - Parameter positions: only the nodes at these positions.
    func causes(ofTopic topic: String, inView view: String? = nil, at positions: [Int]? = nil) throws -> [TopicCause] {
        var request = TopicState.request(topic)
        request["view"] = view
        let asked = positions ?? Array(nodes.indices)
        let states = zip(asked, try answers([request], at: asked)).map { NodeAnswer<TopicState>(nodes[$0].name, $1[0]) }
        let lacking = zip(asked, states).filter { $1.content?.hasRoute == false }.prefix(1).map(\.0)
        let lists = try answers([RemotingCommand(request: RequestCode.getAllTopicListFromNameServer)], at: lacking)
        let topics = lists.first?[0].decoded(TopicList.self)?.topicList ?? []
        let isInDoubt = states.compactMap(\.content).contains { !$0.hasRoute || !$0.suspectedGroups.isEmpty }
        return TopicCause.all(
            states, view: view, nearest: nearestName(to: topic, among: topics),
            diagnosis: isInDoubt ? try diagnosis() : nil, time: localTime)
    }

    /// It has the nodes under the names of this target.
    private func diagnosis() throws -> Diagnosis {
        var readings = try readings()
        for index in readings.indices { readings[index].name = nodes[index].name }
        return Diagnosis(readings)
    }

    private func answers(of nodes: [Membership.Node], _ requests: (Membership.Node) -> [RemotingCommand]) throws
        -> [[Answer]]
    {
        try SurveyRun(self, nodes: nodes).result { client, finish in
            gather(nodes.indices, finish) { index, done in
                // Nothing goes to a reported address that has not shown which node it is.
                if nodes[index].isReported || isForChange, let failure = nodes[index].failure {
                    return done([.failure(failure)])
                }
                let requests = requests(nodes[index])
                // A silent port may be a broker's replication port, at which a body does harm.
                if nodes[index].failure == .timeout, requests.first?.body.isEmpty == false {
                    return done([.failure(.timeout)])
                }
                var answers: [Answer] = []
                func next() {
                    if case .failure = answers.last { return done(answers) }
                    guard answers.count < requests.count else { return done(answers) }
                    client.call(requests[answers.count], at: index) {
                        answers.append($0)
                        next()
                    }
                }
                next()
            }
        }
    }
}
