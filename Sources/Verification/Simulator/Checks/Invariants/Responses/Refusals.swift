import Basics
import BrokerAgent
import NameServerCore
import NameServerNode
import Remoting

/// 37: a request beyond a limit, or with a value that cannot be, is refused and changes nothing.
///
/// Limits of brokers and topics are lowered to what a node holds for the one request, as a changed configuration would lower them.
final class Refusals: Invariant {
    let number = 37
    let name = "refusals change nothing"
    private let answers: AnswerChecks
    private var random: SeededGenerator
    /// For worlds with this check: their nomads know two clusters.
    static let (clusters, keyValueBytes) = (2, 64 << 10)

    init(_ cluster: Cluster, _ answers: AnswerChecks) {
        self.answers = answers
        random = SeededGenerator(seed: cluster.options.seed ^ 0x4C49_4D49_54)
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        let node = random.pick(cluster.nodes)
        guard random.below(8) == 0, let asker = answers.questioner(of: node), let server = node.node,
            var options = node.startedWith
        else { return nil }
        let figures = server.inspectTables { $0.figures(now: node.host.now) }
        // Behind those it would wait.
        guard figures.pendingRegistrations == 0 else { return nil }
        options.properties = server.settings
        var lowered = options
        let clusters = server.inspectTables { $0.firstHandTotals.clusters }
        guard let request = request(beyond: &lowered.limits, figures, clusters: clusters, of: server.settings)
        else { return nil }
        let before = state(asker, node)
        if lowered.limits != options.limits { try? server.reconfigure(lowered, level: .info) }
        let answer = asker.ask(request)
        if lowered.limits != options.limits { try? server.reconfigure(options, level: .info) }
        let wrong =
            answer?.code != ResponseCode.systemError ? "takes" : state(asker, node) != before ? "is changed by" : nil
        return wrong.map {
            "\(node.host.name) \($0) a request \(request.code) that it must refuse: \(answer?.remark ?? "")"
        }
    }

    private func state(_ asker: Questioner, _ node: SimulatedNode) -> [[UInt8]?] {
        [RequestCode.getBrokerClusterInfo, RequestCode.getAllTopicListFromNameServer, RequestCode.getNameServerConfig]
            .map { asker.ask(RemotingCommand(request: $0))?.body }
            + [KVConfigFile(configTable: node.keyValues).encoded()]
    }

    private func request(
        beyond limits: inout NameServerLimits, _ figures: TableFigures, clusters: Int, of settings: NamesrvProperties
    ) -> RemotingCommand? {
        let long = String(repeating: "x", count: limits.nameBytes + 1)
        switch random.below(11) {
        case 0: return registration([random.pick(["brokerName", "brokerAddr", "haServerAddr", "__ZONE_NAME"]): long])
        case 1: return registration(topic: long)
        case 2:
            return registration(servers: random.pick([[long], Array(repeating: "s", count: limits.filterServers + 1)]))
        case 3: return clusters < limits.clusters ? nil : registration(["clusterName": "another"])
        case 4:
            limits.brokers = figures.brokers
            return registration()
        case 5:
            // The topics of copies leave room.
            limits.topics = figures.learned == 0 ? figures.topics : 0
            return random.pick([
                registration(), OperatorCommand.registerTopic("new", broker: "broker-1", queues: 1).request,
            ])
        case 6: return OperatorCommand.registerTopic(long, broker: "broker-1", queues: 1).request
        case 7: return OperatorCommand.putKeyValue("long", String(repeating: "x", count: limits.keyValueBytes)).request
        case 8 where settings.origin != nil && settings.configStorePath.isEmpty: return update("listenPort=1")
        default:
            return update(
                random.pick(["waitSecondsForService=soon", "listenPort=4294967296", "orderMessageEnable=\\u12"]))
        }
    }

    /// With a setting that is fine.
    private func update(_ line: String) -> RemotingCommand {
        RemotingCommand(request: RequestCode.updateNameServerConfig, body: Array("clusterTest=true\n\(line)\n".utf8))
    }

    /// Of a master that nobody knows, with a topic that nobody has.
    private func registration(_ fields: [String: String] = [:], topic: String = "new", servers: [String] = [])
        -> RemotingCommand
    {
        let body = RegistrationBody.encode(
            topics: [topic, "topic-0"].map { TopicConfig($0, readQueues: 1, writeQueues: 1) }, dataVersion: .zero,
            filterServers: servers, compressed: false, version: RemotingVersion.v4_9_4, mappingInfos: [])
        var request = RemotingCommand(
            request: RequestCode.registerBroker,
            fields: [
                "clusterName": DailyLife.clusters[0], "brokerName": "new", "brokerId": "0", "brokerAddr": "10.6.0.1:1",
            ],
            body: body)
        request.version = RemotingVersion.v4_9_4
        for (name, value) in fields { request[name] = value }
        return request
    }
}
