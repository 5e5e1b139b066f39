import Basics
import Remoting
import RemotingTransport

/// What an administrator does to one node.
package enum OperatorCommand: Hashable, Sendable {
    /// 205.
    case wipeWritePermission(broker: String)
    /// 327.
    case addWritePermission(broker: String)
    /// 216.
    case deleteTopic(String)
    /// 100; a key is one of the order of topics, or `namespace/key`.
    case putKeyValue(String, String)
    /// 102.
    case deleteKeyValue(String)
    /// 216, in one cluster only.
    case deleteTopicOfCluster(String, cluster: String)
    /// 217.
    case registerTopic(String, broker: String, queues: Int32)
    /// 318.
    case set(String, to: Bool)

    private static func route(_ broker: String, _ queues: Int32) -> [UInt8] {
        var route = TopicRouteData()
        route.queueDatas = [QueueData(brokerName: broker, readQueueNums: queues, writeQueueNums: queues, perm: 6)]
        return route.encoded(.standard)
    }

    static func place(of key: String) -> (namespace: String, key: String) {
        let parts = key.split(separator: "/").map(String.init)
        return parts.count == 2 ? (parts[0], parts[1]) : ("ORDER_TOPIC_CONFIG", key)
    }

    var request: RemotingCommand {
        switch self {
        case .wipeWritePermission(let broker):
            RemotingCommand(request: RequestCode.wipeWritePermOfBroker, fields: ["brokerName": broker])
        case .addWritePermission(let broker):
            RemotingCommand(request: RequestCode.addWritePermOfBroker, fields: ["brokerName": broker])
        case .deleteTopic(let topic):
            RemotingCommand(request: RequestCode.deleteTopicInNameServer, fields: ["topic": topic])
        case .deleteTopicOfCluster(let topic, let cluster):
            RemotingCommand(
                request: RequestCode.deleteTopicInNameServer, fields: ["topic": topic, "clusterName": cluster])
        case .registerTopic(let topic, let broker, let queues):
            RemotingCommand(
                request: RequestCode.registerTopicInNameServer, fields: ["topic": topic],
                body: Self.route(broker, queues))
        case .set(let key, let value):
            RemotingCommand(request: RequestCode.updateNameServerConfig, body: Array("\(key)=\(value)\n".utf8))
        case .putKeyValue(let key, let value):
            RemotingCommand(
                request: RequestCode.putKVConfig,
                fields: ["namespace": Self.place(of: key).namespace, "key": Self.place(of: key).key, "value": value])
        case .deleteKeyValue(let key):
            RemotingCommand(
                request: RequestCode.deleteKVConfig,
                fields: ["namespace": Self.place(of: key).namespace, "key": Self.place(of: key).key])
        }
    }
}

/// An administrator's machine with a connection to every node.
package final class Operator {
    /// The machine.
    package let host: Host
    /// Topics that it has put on brokers itself (217).
    private(set) var registeredTopics: Set<String> = []
    /// A command to one node.
    struct Deed {
        var command: OperatorCommand
        /// True time.
        var time: Int64
        var node: Int
        var isAnswered = false
        var isAcknowledged = false
    }

    /// All so far.
    private(set) var deeds: [Deed] = []
    /// Hears of each as it is sent.
    var onDeed: ((OperatorCommand) -> Void)?

    private let platform: SimulatedPlatform
    private let connections: [RemotingConnection]

    init(host: Host, nameServers: [Address], seed: UInt64) {
        self.host = host
        let platform = SimulatedPlatform(on: host, seed: seed)
        self.platform = platform
        connections = nameServers.map { RemotingConnection(platform: platform, address: $0) }
    }

    /// Sends a request to one node; `completion` hears the answer, or that there is none.
    package func send(
        _ request: RemotingCommand, to node: Int,
        completion: @escaping (Result<RemotingCommand, RemotingCallError>) -> Void = { _ in }
    ) {
        connections[node].call(request, timeout: .seconds(3), completion: completion)
    }

    /// Asks one node, as a broker would, whether it must register again; `completion` hears true for "it need not".
    func queryDataVersion(
        of broker: ReplicaIdentity, counter: Int64?, timestamp: Int64, stateVersion: Int64, to node: Int,
        completion: @escaping (Bool) -> Void
    ) {
        let version = DataVersion(counter: counter, timestamp: timestamp, stateVersion: stateVersion)
        let request = RemotingCommand(
            request: RequestCode.queryDataVersion,
            fields: ["clusterName": broker.cluster, "brokerAddr": broker.address, "brokerName": broker.name],
            body: version.encoded())
        send(request, to: node) { result in
            guard case .success(let answer) = result else { return }
            completion((answer.fields ?? []).contains { $0.name == "changed" && $0.value == "false" })
        }
    }

    /// Whether it has ever set the permissions of a broker, anywhere.
    func hasSetPermissions(of broker: String) -> Bool {
        deeds.contains {
            [.wipeWritePermission(broker: broker), .addWritePermission(broker: broker)].contains($0.command)
        }
    }

    /// Gives one node a command.
    package func send(_ command: OperatorCommand, to node: Int) {
        if case .registerTopic(let topic, _, _) = command { registeredTopics.insert(topic) }
        let number = deeds.count
        deeds.append(Deed(command: command, time: host.world.time, node: node))
        onDeed?(command)
        send(command.request, to: node) { [weak self] in
            let answer = try? $0.get()
            self?.deeds[number].isAnswered = answer != nil
            self?.deeds[number].isAcknowledged = answer?.code == ResponseCode.success
        }
    }
}
