import Basics
import BrokerAgent
import NameServerNode
import Platform
import Remoting

/// Asks a node as a client on its own machine would, without a network in between: the answer is there at once, and the simulated world
/// does not notice.
final class Questioner: ByteStream {
    /// Far above what a platform counts up to.
    let id: UInt64
    let remoteAddress: Address
    let localAddress: Address?
    let unsentBytes = 0

    /// The node keeps it.
    private weak var handler: (any StreamHandler)?
    private var answer: [UInt8] = []
    private var opaque: Int32 = 0

    /// Connects to a node.
    ///
    /// - Parameters:
    ///   - number: differs between the questioners of one node.
    ///   - viewPort: the port of an address view; 0 for the main port.
    init(of node: NameServerNode, on host: Host, number: UInt64 = 0, viewPort: UInt16 = 0) {
        id = 1 << 62 + number
        remoteAddress = Address(host: host.ip, port: 1)
        localAddress = Address(host: host.ip, port: viewPort == 0 ? 9_876 : viewPort)
        handler = node.accept(self, viewPort: viewPort)
        handler?.streamOpened(self)
    }

    /// Nil when the answer takes time.
    func ask(_ request: RemotingCommand) -> RemotingCommand? {
        var request = request
        opaque += 1
        request.opaque = opaque
        return Self.decode(exchange(request.encoded()))
    }

    /// Sends an encoded request, and returns the bytes that the node sends at once.
    func exchange(_ request: [UInt8]) -> [UInt8] {
        answer = []
        var output = ByteWriter()
        _ = request.withUnsafeBytes { handler?.stream(self, received: $0, output: &output) }
        return answer.isEmpty ? output.array() : output.array() + answer
    }

    /// The first command in these bytes; nil if there is none.
    static func decode(_ bytes: [UInt8]) -> RemotingCommand? {
        bytes.withUnsafeBytes { bytes in
            guard case .frame(let frame)? = try? Frame.first(in: bytes) else { return nil }
            return try? RemotingCommand(decoding: frame)
        }
    }

    func write(_ bytes: UnsafeRawBufferPointer) { answer.append(contentsOf: bytes) }
    func pauseReading() {}
    func resumeReading() {}
    func closeAfterWriting() { close() }
    func close() { handler = nil }
}

extension SeededGenerator {
    /// Any request that changes nothing, mostly for a route, about something that there is or may have been.
    mutating func question(about cluster: Cluster) -> RemotingCommand {
        if !cluster.nomads.isEmpty, below(12) == 0 { return rareQuestion() }
        let isOfNomads = cluster.brokers.isEmpty || !cluster.nomads.isEmpty && below(3) > 0
        let broker = isOfNomads ? nil : pick(cluster.brokers)
        let name = broker?.replica.name ?? pick(DailyLife.names)
        let topic = broker.map { pick($0.topics.all).topicName } ?? Nomad.topic(below(pick([4, 4, 4, 30, 300])))
        let namespace = below(4) == 0 ? DailyLife.otherNamespace : "ORDER_TOPIC_CONFIG"
        var request =
            switch below(24) {
            case 0, 1: RemotingCommand(request: RequestCode.getBrokerClusterInfo)
            case 2:
                RemotingCommand(request: RequestCode.getTopicsByCluster, fields: ["cluster": pick(DailyLife.clusters)])
            case 3, 4:
                RemotingCommand(
                    request: pick([
                        RequestCode.getAllTopicListFromNameServer, RequestCode.getSystemTopicListFromNameServer,
                        RequestCode.getUnitTopicList,
                        RequestCode.getHasUnitSubTopicList, RequestCode.getHasUnitSubUnunitTopicList,
                        RequestCode.getNameServerConfig,
                    ]))
            case 5:
                RemotingCommand(
                    request: RequestCode.getBrokerMemberGroup,
                    fields: ["clusterName": pick(DailyLife.clusters), "brokerName": name])
            case 6: RemotingCommand(request: RequestCode.getKVListByNamespace, fields: ["namespace": namespace])
            case 7:
                RemotingCommand(
                    request: RequestCode.getKVConfig,
                    fields: ["namespace": namespace, "key": pick(["key-\(below(3))", topic])])
            case 8, 9:
                RemotingCommand(
                    request: RequestCode.getRouteInfoByTopic,
                    fields: [
                        "topic": topic, "__ZONE_MODE": below(8) == 0 ? "false" : "true",
                        "__ZONE_NAME": pick(["zone-0", "zone-0", "zone-1", "Zone-1", " "]),
                    ])
            case 10:
                RemotingCommand(
                    request: RequestCode.getRouteInfoByTopic,
                    fields: ["topic": topic, "acceptStandardJsonOnly": pick(["true", "false"])])
            default: RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
            }
        // Of 4.9.3, 4.9.8 and 5.3.3: who reads which dialect.
        request.version = pick([399, 409, 479])
        return request
    }

    /// For the node's account of itself, or one that has to be refused.
    private mutating func rareQuestion() -> RemotingCommand {
        let broken = Array("{\"counter\":".utf8)
        func request(_ code: Int32, checksum: String = "0") -> RemotingCommand {
            RemotingCommand(
                request: code,
                fields: [
                    "clusterName": "none", "brokerName": "nobody", "brokerId": "0", "brokerAddr": "10.6.0.1:1",
                    "topic": "topic-0", "bodyCrc32": checksum,
                ], body: broken)
        }
        return switch below(8) {
        case 0: request(RequestCode.registerBroker, checksum: pick(["0", "1"]))
        case 1:
            request(
                pick([
                    RequestCode.queryDataVersion, RequestCode.registerTopicInNameServer,
                    RequestCode.updateAndCreateTopic,
                ]))
        case 2, 3:
            RemotingCommand(
                request: pick([
                    RequestCode.registerBroker, RequestCode.unregisterBroker, RequestCode.brokerHeartbeat,
                    RequestCode.queryDataVersion, RequestCode.putKVConfig, RequestCode.getRouteInfoByTopic,
                ]))
        case 4:
            RemotingCommand(
                request: RequestCode.updateNameServerConfig, body: Array("enableTopicList=false\nkvConfigPath=x\n".utf8)
            )
        case 5: RemotingCommand(request: RequestCode.getGossipStatus)
        default: RemotingCommand(request: RequestCode.getNodeStatus, fields: ["sinceEvent": "\(Int32.max)"])
        }
    }
}
