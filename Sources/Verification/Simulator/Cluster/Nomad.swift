// The checks of gossip follow brokers that stay who they are. A nomad does all that those must not: it takes names, ids and addresses
// from a small stock that it shares with the others, so that addresses are used again, roles move and two claim one place. What nodes make
// of that is for the oracle to judge, which knows brokers only by what they send.

import Basics
import BrokerAgent
import Platform
import Remoting
import RemotingTransport

/// Who a nomad is for a while.
package struct Guise: Hashable, Sendable, CustomStringConvertible {
    var name: String
    var id: Int
    var address: String
    var cluster: String
    var zone: String?
    /// Nil is a broker of 4.9.
    var actingMaster: Bool?
    /// Its controller's term.
    var stateVersion: Int64
    /// Nil = the node's.
    var timeoutSeconds: Int?

    /// For schedules.
    package var description: String {
        "\(name):\(id) at \(address) in \(cluster) \(zone ?? "without zone"), \(actingMaster.map { $0 ? "acting" : "5.x" } ?? "4.9"), term \(stateVersion)"
            + (timeoutSeconds.map { ", timeout \($0) s" } ?? "")
    }
}

/// What a nomad does.
package enum NomadAct: Hashable, Sendable {
    /// Registers as this from now on, over the connections that it has.
    case become(Guise)
    /// Ends; who does not say goodbye is killed.
    case leave(saysGoodbye: Bool)
    /// Sets topics by their numbers; the variant decides queues, permission and flags.
    case set(topics: Range<Int>, variant: Int32)
    /// Deletes topics.
    case drop(topics: Range<Int>)
    /// Speaks only to the nodes whose bit is set; connections stay open.
    case reach(nodes: UInt64)
    /// From now on so many masters register over its connections, too; the first ones, those `apart`, each at one node only.
    case bring(crowd: Int, apart: Int)
}

/// A broker that changes who it is, and registers in the less usual ways.
final class Nomad: SimulatedMachine {
    private(set) var guise: Guise?
    private let index: Int
    private let nameServers: [Address]
    private let options: ClusterOptions
    private var connections: [RemotingConnection] = []
    private var timer: (any PlatformTimer)?
    private var reach = UInt64.max
    private var crowd = (count: 0, apart: 0)
    /// Variants by the topics' numbers.
    private var topics: [Int: Int32] = [0: 0, 1: 0, 2: 0]
    private var version = DataVersion.zero
    /// The bodies of its table as it is.
    private var table: [[UInt8]] = []

    /// Topics of one piece of a split registration.
    private static let pieceSize = 20

    /// Those whose names are as long as RocketMQ allows.
    static let longTopics = 1_000..<1_520

    /// Those of every member of a crowd, and of nobody else.
    static let crowdTopics = ["crowded-0", "crowded-1"]

    /// The first ones are those that all brokers have.
    static func topic(_ number: Int) -> String {
        number < 2
            ? "topic-\(number)"
            : "roaming-\(number)" + String(repeating: "x", count: longTopics.contains(number) ? 115 : 0)
    }

    init(_ index: Int, on host: Host, nameServers: [Address], options: ClusterOptions, seed: UInt64) {
        (self.index, self.nameServers, self.options) = (index, nameServers, options)
        super.init(on: host, seed: seed)
    }

    override func launch(on platform: SimulatedPlatform, seed: UInt64) {
        connections = nameServers.map { address in
            let connection = RemotingConnection(platform: platform, address: address)
            connection.onRequest = { [unowned connection] request in
                if let refusal = BrokerRelease.v5.refusal(of: request) { connection.answer(refusal) }
            }
            return connection
        }
        timer = platform.makeTimer { [unowned self] in beat() }
    }

    override func forget() { (guise, connections, timer) = (nil, [], nil) }

    func perform(_ act: NomadAct) {
        switch act {
        case .become(let new):
            start()
            guise = new
            change()
            beat()
        case .leave(let saysGoodbye):
            if saysGoodbye {
                send(RequestCode.unregisterBroker)
                sendForCrowd(RequestCode.unregisterBroker)
            }
            kill()
        case .set(let numbers, let variant):
            for number in numbers { topics[number] = variant }
            change()
            register(body(Array(numbers)))
        case .drop(let numbers):
            for number in numbers { topics[number] = nil }
            change()
        case .reach(let nodes): reach = nodes
        case .bring(let count, let apart):
            crowd = (count, apart)
            sendForCrowd(RequestCode.registerBroker)
        }
    }

    private func change() {
        // Two changes may come within a millisecond, and a reinstalled broker counts up to where it was.
        let kept = version == .zero ? nil : random.below(8)
        version = DataVersion(
            counter: (version.counter ?? 0) + (kept == 0 ? 0 : 1),
            timestamp: kept == 1 ? version.timestamp : host.wallTime.milliseconds,
            stateVersion: guise?.stateVersion ?? 0)
        let all = topics.keys.sorted()
        let size = options.has(.split, index) ? Self.pieceSize : max(1, all.count)
        table = stride(from: 0, to: max(1, all.count), by: size).map { body(Array(all[$0...].prefix(size))) }
    }

    private func beat() {
        timer?.start(at: host.now + options.heartbeat)
        switch options.traits.contains(.lightHeartbeats) ? random.below(4) : 2 {
        case 0: send(RequestCode.brokerHeartbeat)
        case 1: send(RequestCode.queryDataVersion, version.encoded())
        default: table.forEach(register)
        }
        sendForCrowd(RequestCode.registerBroker)
    }

    // MARK: Requests

    private var release: Int32 { (guise?.actingMaster == nil ? BrokerRelease.v4 : .v5).remotingVersion }

    private func body(_ numbers: [Int]) -> [UInt8] {
        let configs = numbers.map { number in
            let variant = topics[number] ?? 0
            var config = TopicConfig(
                topicName: Self.topic(number), readQueueNums: 4 + variant % 3, writeQueueNums: 4 + variant % 7,
                perm: [6, 6, 4, 7, 2][Int(variant % 5)])
            config.topicSysFlag = variant % 4
            return config
        }
        let isRare = options.has(.staticTopics, index)
        var mapping = TopicQueueMappingInfo()
        (mapping.topic, mapping.bname, mapping.epoch) = (Self.topic(2), guise?.name, Int64(topics[2] ?? 0))
        return RegistrationBody.encode(
            topics: configs, dataVersion: version,
            filterServers: isRare && guise?.stateVersion == 0 ? ["\(host.ip):8000"] : [],
            compressed: options.has(.compressed, index), version: release,
            mappingInfos: isRare && numbers.contains(2) ? [TopicQueueMapping(topic: Self.topic(2), info: mapping)] : [])
    }

    private func register(_ body: [UInt8]) { send(RequestCode.registerBroker, body) }

    private func sendForCrowd(_ code: Int32) {
        guard var member = guise, crowd.count > 0 else { return }
        let body = RegistrationBody.encode(
            topics: Self.crowdTopics.map { TopicConfig($0, readQueues: 4, writeQueues: 4) },
            dataVersion: DataVersion(counter: 1, timestamp: 1, stateVersion: 0), filterServers: [], compressed: false,
            version: release, mappingInfos: [])
        (member.id, member.cluster) = (0, DailyLife.clusters[0])
        for number in 0..<crowd.count {
            (member.name, member.address) = ("crowd-\(number)", "10.7.\(number / 250).\(number % 250 + 1):10911")
            var request = request(code, code == RequestCode.registerBroker ? body : [], as: member)
            request["compressed"] = nil
            send(request, to: number < crowd.apart ? 1 << (number % min(connections.count, 64)) : .max)
        }
    }

    private func send(_ code: Int32, _ body: [UInt8] = []) {
        if let guise { send(request(code, body, as: guise), to: .max) }
    }

    private func request(_ code: Int32, _ body: [UInt8], as guise: Guise) -> RemotingCommand {
        var request = RemotingCommand(
            request: code,
            fields: [
                "clusterName": guise.cluster, "brokerName": guise.name, "brokerId": "\(guise.id)",
                "brokerAddr": guise.address,
            ], body: body)
        request.version = release
        if code == RequestCode.registerBroker {
            request["haServerAddr"] = "\(host.ip):10912"
            request["compressed"] = "\(options.has(.compressed, index))"
            request["enableActingMaster"] = guise.actingMaster?.description
            request["__ZONE_NAME"] = guise.zone
            request["heartbeatTimeoutMillis"] = guise.timeoutSeconds.map { "\($0 * 1_000)" }
        }
        return request
    }

    private func send(_ request: RemotingCommand, to nodes: UInt64) {
        for (node, connection) in connections.enumerated() where (reach & nodes) >> UInt64(node % 64) & 1 == 1 {
            connection.call(request, timeout: .seconds(24)) { _ in }
        }
    }
}
