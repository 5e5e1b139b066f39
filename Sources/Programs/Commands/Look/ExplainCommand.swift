import Arguments
import Basics
import ClusterView
import EventLoop
import NodeReport
import Platform
import Remoting

/// `hearsay explain BROKER`: why each node serves a broker, or does not.
struct ExplainCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain", abstract: "Explain why a broker is or is not in the routes of each node.",
        discussion: """
            For each node, shows the broker's last heartbeat, the peer that protects it or from which it was learned, or when \
            and why it was removed. Apache's NameServers report only whether they list the broker.

            Exits with 0 if every node serves the broker. Exits with 1 if a node does not serve it, has excluded it from some routes, or does not answer. Exits \
            with 2 for wrong usage, or if no node serves it. With --topic: 0 if every node has a writable queue, 1 if a node \
            has none, and 2 if no node can explain the topic. Views and zones without a writable queue are listed, and do \
            not change the exit status.

              hearsay explain broker-a --config cluster.yaml
              hearsay explain broker-a:1 --namesrv 10.0.0.1:9876,10.0.0.2:9876
              hearsay explain --topic Orders
            """)

    @Argument(help: "A broker's name, or name:id for one replica.") var broker: String
    @Flag(help: "Treat the name as a topic, and explain why it has no route or no writable queue.") var topic = false
    @OptionGroup var nodes: TargetOptions
    @Option(help: "How long to wait for a node.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Print JSON.") var json = false

    func run() throws {
        guard !broker.isEmpty, broker.utf8.count <= 1_024 else {
            throw failUsage("the broker name must have 1 to 1024 bytes")
        }
        if topic { return try explainTopic() }
        let target = try ClusterTarget(nodes, timeout: timeout)
        let explanation = try SurveyRun(target).result { client, finish in
            let lookup = RemotingCommand(inspectingRouteOf: BrokerExplanation.ownTopic(broker))
            NodeReader(client).read([lookup, BrokerExplanation.listingRequest(broker)]) {
                finish(BrokerExplanation(broker, $0))
            }
        }
        if json {
            printJSON(explanation)
        } else {
            for line in explanation.lines(colour: Colours.areWanted) { printLine(line) }
            if explanation.replicas.isEmpty {
                printError("hearsay: no node knows a broker \(broker)")
                let causes = explanation.errors.isEmpty ? try target.causes(ofTopic: broker).lines : []
                for line in causes { printError("hearsay: as a topic, at \(line)") }
                for (node, error) in explanation.errors.sorted(by: { $0.key < $1.key }) {
                    printError("hearsay: \(node) does not answer: \(error)")
                }
            }
        }
        try target.exit(with: explanation.conclusion)
    }

    private func explainTopic() throws {
        try checkTopic(broker)
        let target = try ClusterTarget(nodes, timeout: timeout)
        let (causes, nodes) = (try target.causes(ofTopic: broker), target.nodes.map(\.name))
        if json {
            printJSON(causes)
        } else {
            for line in causes.lines + causes.advice(topic: broker) { printLine(line) }
        }
        for node in nodes where !causes.contains(where: { $0.node == node }) {
            printError("hearsay: \(node) does not answer, or cannot explain topics")
        }
        let hasFault = causes.contains { $0.cause != .writable }
        try target.exit(with: Conclusion(.report, covered: causes.count, of: nodes.count, hasFault: hasFault))
    }
}
