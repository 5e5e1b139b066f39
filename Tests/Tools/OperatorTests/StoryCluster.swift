import Basics
import BrokerAgent
import ClusterView
import Doctor
import GossipCore
import NameServerCore
import NameServerNode
import NodeReport
import Platform
import ProblemCatalogue
import Remoting
import RemotingTransport
import RouteClient
import Simulator
import TopicCreation

/// The simulated cluster of a random story, with its applications, a dashboard, and an operator's host.
///
/// All groups have the topics `shared` and `keyed`, and the latter has an `orderTopicConf`. Each group also has a topic `only-NAME`.
final class StoryCluster {
    /// What a newly started producer achieves through one node.
    struct Sends {
        /// The groups in its route, those of them with a master, and those that also have the write bit.
        var listed: Set<String> = [], mastered: Set<String> = [], writable: Set<String> = []
        /// The groups that have stored a message.
        var stored: Set<String> = []
        /// The groups to which it has tried to send.
        var tried: Set<String> = []

        var fail: Bool { stored.isEmpty || stored != tried }
    }

    /// The master of each group, and its slave if it has one.
    private(set) var groups: [[StoryBroker]] = []
    var topicsInUse: [String] = []
    /// The nodes that applications ask.
    var asked: [SimulatedNode] = []

    /// Whether applications also ask at the port of `view`.
    var usesView = false
    /// Called every 5 s while time passes.
    var onLook: (() -> Void)?

    static let view = AddressView(name: "outside", port: 19_876, template: "{host}:{port}")

    /// Where `status` runs. A story can hide a node from it, and not from the applications.
    let screenHost: Host
    private let screenPlatform: SimulatedPlatform
    private var copies: [StoryBroker] = []
    private let script: ScriptedCluster
    private let platform: SimulatedPlatform
    private let applications: [RemotingConnection]
    private let dashboard: RemotingConnection?

    var applicationHost: Host { platform.host }
    var world: World { script.cluster.world }
    var mode: GossipMode { script.cluster.options.mode }
    var nodes: [SimulatedNode] { script.cluster.nodes }
    var running: [SimulatedNode] { nodes.filter(\.isUp) }
    var wallTime: WallTime { platform.wallTime }
    var masters: [StoryBroker] { groups.map { $0[0] } }

    init(_ random: inout SeededGenerator) {
        var options = ClusterOptions(seed: random.next())
        (options.nodes, options.brokers, options.clients) = (Int.random(in: 1...3, using: &random), 0, 0)
        options.mode = [.off, .observe, .protect, .protect, .replicate].randomElement(using: &random)!
        options.hasShadows = false
        options.adjustNode = { node, _ in
            node.properties.orderMessageEnable = true
            node.views = [Self.view]
            node.http = HTTPOptions(listen: Address(host: node.listen.host, port: 9_878))
        }
        script = ScriptedCluster(options)
        let cluster = script.cluster
        let platform = SimulatedPlatform(on: cluster.world.makeHost("operator", ip: "10.9.0.1"), seed: 1)
        self.platform = platform
        screenHost = cluster.world.makeHost("screen", ip: "10.9.0.2")
        screenPlatform = SimulatedPlatform(on: screenHost, seed: 2)
        applications = cluster.nodes.map { RemotingConnection(platform: platform, address: $0.address) }
        dashboard =
            Bool.random(using: &random)
            ? RemotingConnection(platform: platform, address: cluster.nodes[0].address) : nil
        groups = (1...Int.random(in: 1...4, using: &random)).map { group in
            let kind = Int.random(in: 0..<4, using: &random)
            return (0...(kind < 2 ? 0 : 1)).map {
                StoryBroker(group: group, id: $0, actsAsMaster: kind == 3, in: cluster)
            }
        }
        for broker in groups.joined() {
            broker.topics = Self.topics(of: broker)
            world.at(Int64.random(in: 0..<30_000_000_000, using: &random)) { [unowned broker] in broker.start() }
        }
        // With few topics in use, one outage seldom hides another.
        topicsInUse = Array(
            Set(masters.flatMap(\.topics)).sorted().shuffled(using: &random).prefix(
                Int.random(in: 1...2, using: &random)))
        world.run(for: .seconds(40))
        let order = masters.map { "\($0.identity.name):1" }.joined(separator: ";")
        administer(RequestCode.putKVConfig, ["namespace": "ORDER_TOPIC_CONFIG", "key": "keyed", "value": order])
    }

    static func topics(of broker: StoryBroker) -> Set<String> { ["shared", "keyed", "only-\(broker.identity.name)"] }

    /// A master on a new host that has the name of this one, and does not run yet.
    func copy(of master: StoryBroker) -> StoryBroker {
        let host = world.makeHost("copy-\(copies.count)", ip: "10.2.0.\(copies.count + 1)")
        copies.append(StoryBroker(copying: master, on: host))
        return copies[copies.count - 1]
    }

    /// Lets time pass without lookups. A look that waits for a node takes no extra time.
    func wait(seconds: Int) {
        let start = world.time
        for second in stride(from: Int64(5), through: Int64(seconds), by: 5) {
            world.run(for: .nanoseconds(max(0, start + second * 1_000_000_000 - world.time)))
            onLook?()
        }
    }

    /// Lets time pass, while the applications and the dashboard ask every 30 s.
    func pass(seconds: Int) {
        func lookUp(_ topics: [String], _ connection: RemotingConnection?) {
            for topic in topics {
                let request = RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
                connection?.call(request, timeout: .seconds(3)) { _ in }
            }
        }
        for _ in 0..<seconds / 30 {
            for node in asked { lookUp(topicsInUse, applications[node.index]) }
            dashboard?.call(.init(request: RequestCode.getAllTopicListFromNameServer), timeout: .seconds(3)) {
                [dashboard] in
                lookUp($0.decoded(TopicList.self)?.topicList ?? [], dashboard)
            }
            for node in asked where usesView {
                for topic in topicsInUse {
                    let request = RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
                    call(request, at: Address(host: node.host.ip, port: Self.view.port))
                }
            }
            wait(seconds: 30)
        }
    }

    /// Sends a request to all running nodes.
    func administer(_ code: Int32, _ fields: KeyValuePairs<String, String>) {
        for node in running { call(RemotingCommand(request: code, fields: fields), at: node.address) }
    }

    @discardableResult func call(_ request: RemotingCommand, at address: Address) -> CallResult {
        let connection = RemotingConnection(platform: platform, address: address)
        defer { connection.close() }
        return result { connection.call(request, timeout: .milliseconds(200), completion: $0) }
    }

    /// Fetches the route, and sends one message to each queue that a producer derives from it. That does not put the topic in use.
    func send(to topic: String, through node: SimulatedNode) -> Sends {
        guard let route = call(.init(inspectingRouteOf: topic), at: node.address).decoded(TopicRouteData.self) else {
            return Sends()
        }
        var sends = Sends(listed: Set(route.queueDatas.map(\.brokerName)))
        sends.mastered = Set(route.brokerDatas.filter { $0.brokerAddrs[0] != nil }.map(\.brokerName))
        sends.writable = sends.mastered.intersection(
            route.queueDatas.filter { $0.perm & PermissionBits.write != 0 }.map(\.brokerName))
        for queue in QueueDerivation.publishQueues(of: topic, in: route) {
            sends.tried.insert(queue.brokerName)
            let master = route.brokerDatas.first { $0.brokerName == queue.brokerName }?.brokerAddrs[0]
            guard let address = master.flatMap({ Address($0) }) else { continue }
            let request = BrokerRequests.send(
                OutgoingMessage(topic: topic, body: [1]), to: queue, producerGroup: "story", properties: "",
                wallTime: platform.wallTime)
            if (try? call(request, at: address).get().code) == ResponseCode.success {
                sends.stored.insert(queue.brokerName)
            }
        }
        return sends
    }

    /// What `hearsay doctor` finds for a producer that knows these nodes.
    func examine(_ topic: String, through nodes: [SimulatedNode], sends: Bool = false) -> DoctorReport {
        result {
            Examination(platform: platform, timeout: .milliseconds(200), sends: sends)
                .run(
                    ClientList(nodes.map { "\($0.address)" }.joined(separator: ";")), [.producer(of: [topic])],
                    completion: $0)
        }[0]
    }

    /// What `hearsay status` and the console show.
    func model() -> ClusterModel {
        withClient { client in ClusterModel(cluster: "", readings: result { NodeReader(client).read(completion: $0) }) }
    }

    /// The lines of `hearsay events`.
    func events(since start: WallTime) -> [EventGroup] {
        withClient { client in
            result { HistorySurvey(client, since: start, until: platform.wallTime).next(completion: $0) }.groups
        }
    }

    private func withClient<Value>(_ task: (ClusterClient) -> Value) -> Value {
        let client = ClusterClient(
            platform: screenPlatform, nodes: nodes.map { ($0.host.name, $0.address) }, timeout: .seconds(1))
        defer { client.close() }
        return task(client)
    }

    /// The groups whose master the node reports as lost.
    func lostMasters(at node: SimulatedNode) -> [String] {
        let client = ClusterClient(platform: platform, nodes: [(node.host.name, node.address)], timeout: .seconds(1))
        defer { client.close() }
        let model = ClusterModel(cluster: "", readings: result { NodeReader(client).read(completion: $0) })
        return model.lostRows.filter { $0.id == 0 }.map(\.name)
    }

    /// What `explain --topic` and `route` print about the topic at these nodes.
    func causes(of topic: String, at nodes: [SimulatedNode], nearest: String? = nil) -> [TopicCause] {
        let answers = nodes.map {
            NodeAnswer<TopicState>($0.host.name, call(TopicState.request(topic), at: $0.address))
        }
        let diagnosis = nearest == nil ? nil : Diagnosis(model().nodes.map(\.reading))
        return TopicCause.all(answers, nearest: nearest, diagnosis: diagnosis) { "\($0)" }
    }

    /// The column WRITABLE of `topics` and of the console.
    func writableQueues(of topic: String, at node: SimulatedNode) throws -> Int {
        let list = call(.init(request: RequestCode.getAllTopicListFromNameServer), at: node.address)
        var table = TopicTable(
            .init(text: topic, includesSystem: false),
            in: try .init(lists: [(node.host.name, list)], CallerReport([], system: SystemTopics(of: nil)), nil))
        table.take(table.nextRequests.map { call($0, at: node.address) })
        return table.topics.first?.writableQueues ?? 0
    }

    /// The value of `hearsay_unwritable_topics` on the node's page /metrics.
    func unwritableTopics(at node: SimulatedNode) -> Int? {
        let page: [UInt8] = result {
            _ = platform.connect(
                to: Address(host: node.host.ip, port: 9_878), timeout: .seconds(1), options: StreamOptions(),
                handler: Scrape($0))
        }
        let name = "hearsay_unwritable_topics ".utf8
        return page.split(separator: 10).first { $0.starts(with: name) }.flatMap {
            Int(String(decoding: $0.dropFirst(name.count), as: UTF8.self))
        }
    }

    private func result<Value>(of task: (@escaping (Value) -> Void) -> Void) -> Value {
        var value: Value?
        task { value = $0 }
        while value == nil { world.run(for: .milliseconds(1)) }
        return value!
    }
}

/// For `hearsay admin topic create`.
extension StoryCluster: ClusterAccess {
    var elapsed: Duration { .nanoseconds(world.time) }

    func sleep(_ duration: Duration) { world.run(for: duration) }

    func findNameServers() -> [(name: String, address: Address, isHearsay: Bool)] {
        nodes.map { ($0.host.name, $0.address, true) }
    }

    func askNameServers(_ requests: [RemotingCommand], at positions: [Int]) -> [[CallResult]] {
        positions.map { position in requests.map { call($0, at: nodes[position].address) } }
    }

    func dial<Value>(_ task: (Dialer, @escaping (Value) -> Void) -> Void) -> Value {
        result { task(Dialer(platform: platform, secured: nil, sign: nil, timeout: .seconds(3)), $0) }
    }
}

private final class Scrape: StreamHandler {
    private var page: [UInt8] = []
    private let completion: ([UInt8]) -> Void

    init(_ completion: @escaping ([UInt8]) -> Void) { self.completion = completion }

    func streamOpened(_ stream: any ByteStream) {
        Array("GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".utf8).withUnsafeBytes {
            stream.write($0)
        }
    }

    func stream(_ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter)
        -> Consumption
    {
        page += bytes
        return Consumption(consumed: bytes.count)
    }

    func streamClosed(_ stream: any ByteStream, reason: CloseReason) { completion(page) }
}
