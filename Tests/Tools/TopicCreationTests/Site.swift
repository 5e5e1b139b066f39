import Basics
import BrokerAgent
import ClusterView
import Doctor
import Platform
import Remoting
import RemotingTransport
import Simulator
import TopicCreation

/// A stand-in broker whose answers a test can change.
final class Broker: RemotingServerHandler {
    var core: BrokerCore
    /// How the NameServers list it; nil leaves it out of request 106.
    var listing: BrokerData?
    /// Answers by request code, in place of the core's.
    var fixed: [Int32: (code: Int32, text: String)] = [:]
    var isHung = false
    /// The topic that routes still list on it, although it no longer has it.
    var staleTopic: TopicConfig?
    /// Whether routes lack its write permission.
    var isDrained = false
    /// False leaves it out of all answers of the NameServers.
    var isRegistered = true
    /// How often it has received each request code.
    private(set) var counts: [Int32: Int] = [:]
    var delayOfWrites = Duration.zero
    /// The `totalGroupNum` of its fixed answers.
    var groupCount = 0
    /// Changes each answer, after `fixed`.
    var rewrite: (_ request: RemotingCommand, _ answer: inout RemotingCommand) -> Void = { _, _ in }
    private(set) var writes: [(second: Int64, request: RemotingCommand)] = []
    private let world: World
    private var server: RemotingServer?

    init(_ identity: BrokerIdentity, _ platform: SimulatedPlatform, _ world: World) throws {
        (core, self.world) = (BrokerCore(identity: identity, now: .zero, wallTime: platform.wallTime), world)
        listing = BrokerData(
            cluster: identity.cluster, brokerName: identity.name, brokerAddrs: [0: "\(identity.address)"])
        server = try RemotingServer(platform: platform, address: identity.address, handler: self)
    }

    var topic: TopicConfig? { core.topics["T"] }
    var perms: [String] { writes.compactMap { $0.request["perm"] } }
    var codes: [Int32] { writes.map(\.request.code) }

    /// Creates or replaces the topic T.
    func put(read: Int = 2, write: Int = 2, perm: Int = 6, _ attributes: String = "", order: Bool = false) {
        let fields: KeyValuePairs = [
            "topic": "T", "readQueueNums": "\(read)", "writeQueueNums": "\(write)", "perm": "\(perm)",
            "attributes": attributes, "order": "\(order)",
        ]
        handle(RemotingCommand(request: 17, fields: fields))
    }

    /// Stores a message in queue 1 of T, and an offset of this group.
    func use(by group: String = "billing") {
        let send: KeyValuePairs = ["a": "P", "b": "T", "c": "TBW102", "d": "2", "e": "1", "f": "0", "g": "1", "h": "0"]
        handle(RemotingCommand(request: 310, fields: send, body: [1]))
        commit(group)
    }

    func commit(_ group: String, topic: String = "T") {
        handle(
            RemotingCommand(
                request: 15, fields: ["consumerGroup": group, "topic": topic, "queueId": "1", "commitOffset": "1"]))
    }

    /// Creates or replaces the group billing.
    func putGroup(_ members: String) {
        handle(RemotingCommand(request: 200, body: Array(#"{"groupName":"billing",\#(members)}"#.utf8)))
    }

    func setting(_ key: String, of group: String = "billing") -> String? {
        let table = LooseJSON(handle(RemotingCommand(request: 201, fields: ["hearsayInspects": "true"]))?.body)
        return table["subscriptionGroupTable"][group][key].text
    }

    /// The heartbeat of a member of billing. Without a topic, it uses `assign()`.
    func join(_ id: String = "m1", topic: String? = "T", model: String = "CLUSTERING") {
        let body = """
            {"clientID":"\(id)","consumerDataSet":[{"groupName":"billing","messageModel":"\(model)",
            "consumeType":"CONSUME_ACTIVELY","subscriptionDataSet":[\(topic.map { #"{"topic":"\#($0)"}"# } ?? "")]}]}
            """
        handle(RemotingCommand(request: 34, body: Array(body.utf8)))
    }

    @discardableResult func handle(_ request: RemotingCommand) -> RemotingCommand? {
        var directives: [BrokerCore.Directive] = []
        let address = core.identity.address
        core.handle(
            request, from: 1, at: address, now: .zero, wallTime: WallTime(milliseconds: 1), directives: &directives)
        for case .send(_, let answer) in directives { return answer }
        return nil
    }

    func received(_ request: RemotingCommand, from peer: RemotingPeer) {
        counts[request.code, default: 0] += 1
        if [15, 17, 18, 200, 401].contains(request.code) { writes.append((world.time / 1_000_000_000, request)) }
        let given = fixed[request.code].map {
            RemotingCommand.response(
                to: request, code: $0, remark: $1, fields: ["totalGroupNum": "\(groupCount)"], body: Array($1.utf8))
        }
        guard !isHung, var answer = given ?? handle(request) else { return }
        rewrite(request, &answer)
        world.at(world.time + (request.code == 17 ? delayOfWrites.wholeNanoseconds : 0)) { [answer] in peer.send(answer)
        }
    }

    func closed(_ peer: RemotingPeer) {}
}

/// Brokers in virtual time, and two NameServers that always know their topics.
final class Site: ClusterAccess {
    struct Interruption: Error {}

    private(set) var brokers: [Broker] = []
    /// Answers of the second NameServer by request code, in place of the true ones.
    var fixed: [Int32: CallResult] = [:]
    /// The brokers that routes omit.
    var unrouted: Set<String> = []
    /// Masks the permissions in routes, as a drain does.
    var routePerm: Int32 = 7
    /// The run ends when the brokers have been asked this many more times.
    var dialsLeft = Int.max
    private(set) var output = ""
    private let world = World(seed: 1)
    private lazy var client = SimulatedPlatform(on: world.makeHost("client", ip: "10.0.1.1"), seed: 1)

    deinit { world.tearDown() }

    @discardableResult func add(_ name: String, cluster: String = "C", release: BrokerRelease = .v5) throws -> Broker {
        let ip = "10.0.0.\(brokers.count + 1)"
        var identity = BrokerIdentity(
            cluster: cluster, name: name, brokerID: 0, address: Address(host: ip, port: 10_911))
        identity.release = release
        let broker = try Broker(identity, SimulatedPlatform(on: world.makeHost(ip, ip: ip), seed: 1), world)
        brokers.append(broker)
        return broker
    }

    func at(second: Int64, _ task: @escaping () -> Void) { world.at(second * 1_000_000_000, task) }

    /// Runs the command, and returns its problems.
    func create(_ names: [String] = ["T"], groups: [String] = [], _ options: (inout TopicRequest) -> Void = { _ in })
        throws -> String
    {
        var request = TopicRequest(names: names, groups: groups)
        options(&request)
        return try TopicCreation(request, access: self) { self.output += $0 + "\n" }.run().problems.joined(
            separator: "\n")
    }

    func spread(force: Bool = false) throws -> String {
        try create { ($0.cluster, $0.spreads, $0.isForced) = ("C", true, force) }
    }

    var hasWrites: Bool { brokers.contains { !$0.writes.isEmpty } }
    var elapsed: Duration { .nanoseconds(world.time) }

    func sleep(_ duration: Duration) { world.run(for: duration) }
    func findNameServers() -> [(name: String, address: Address, isHearsay: Bool)] {
        [1, 2].map { ("ns-\($0)", Address(host: "10.0.2.\($0)", port: 9_876), $0 == 2) }
    }

    func askNameServers(_ requests: [RemotingCommand], at positions: [Int]) -> [[CallResult]] {
        positions.map { position in requests.map { (position == 1 ? fixed[$0.code] : nil) ?? answer($0) } }
    }

    func dial<Value>(_ task: (Dialer, @escaping (Value) -> Void) -> Void) throws -> Value {
        if dialsLeft == 0 { throw Interruption() }
        dialsLeft -= 1
        var value: Value?
        task(Dialer(platform: client, secured: nil, sign: nil, timeout: .seconds(3))) { value = $0 }
        while value == nil, world.step() {}
        return value!
    }

    static func answer(_ code: Int32, _ body: [UInt8] = []) -> CallResult {
        .success(.response(to: RemotingCommand(request: 0), code: code, body: body))
    }

    private func answer(_ request: RemotingCommand) -> CallResult {
        var (info, route) = (ClusterInfo(), TopicRouteData())
        for broker in brokers where broker.isRegistered {
            let (name, identity) = (broker.core.identity.name, broker.core.identity)
            info.brokerAddrTable[name] = broker.listing
            if unrouted.contains(name) { continue }
            guard let topic = broker.core.topics[request["topic"] ?? ""] ?? broker.staleTopic else { continue }
            route.brokerDatas.append(
                BrokerData(cluster: identity.cluster, brokerName: name, brokerAddrs: [0: "\(identity.address)"]))
            route.queueDatas.append(
                QueueData(
                    brokerName: name, readQueueNums: topic.readQueueNums, writeQueueNums: topic.writeQueueNums,
                    perm: topic.perm & routePerm & (broker.isDrained ? 4 : 7)))
        }
        switch request.code {
        case 106: return Self.answer(0, info.encoded())
        case 105: return Self.answer(route.queueDatas.isEmpty ? 17 : 0, route.encoded())
        default: return Self.answer(22)
        }
    }
}
