import Basics
import ClusterView
import Remoting

// Hearsay's own requests, which are answered with JSON.

extension AdminOptions {
    /// For commands that have these two options among others.
    init(_ nameServers: NameServerOptions, timeout: TimeArgument) {
        self.init()
        (self.nameServers, self.timeout) = (nameServers, timeout)
    }

    /// What the nodes at these positions answer; all by default.
    func ask<Content>(_ request: RemotingCommand, at positions: [Int]? = nil) throws -> [NodeAnswer<Content>] {
        let nodes = try nameServers.cluster().nodes
        let positions = positions ?? Array(nodes.indices)
        return zip(positions, try answers([request], at: positions)).map { NodeAnswer(nodes[$0].name, $1[0]) }
    }

    /// The status and the brokers of every node.
    func readings() throws -> [NodeReading] {
        let run = try SurveyRun(nodes: try nameServers.cluster().nodes, nameServers, timeout: timeout)
        return run.result { survey, finish in survey.read(includesTopics: false, completion: finish) }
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
}
