import Basics
import Platform
import Remoting
import RemotingTransport
import Simulator
import Testing

@testable import Doctor

/// NameServers with fixed routes, and hosts for brokers and consumers, in virtual time.
final class Site {
    let world = World(seed: 1)
    var nameServers: [Address] = []
    var sign: RequestSigner?
    var fullDisks = FullDisks(), unready = UnreadyServers()
    var sends = false
    /// Of the last examination: its whole seconds, and what it has announced.
    private(set) var seconds = 0, notices: [String] = []
    private var hosts = 0

    deinit { world.tearDown() }

    func newHost() -> (platform: SimulatedPlatform, address: Address) {
        hosts += 1
        let ip = "10.0.0.\(hosts)"
        return (SimulatedPlatform(on: world.makeHost(ip, ip: ip), seed: 1), Address(host: ip, port: 9_876))
    }

    func open(_ port: Port) throws -> Address {
        let (platform, address) = newHost()
        _ = try platform.listen(at: address, options: StreamOptions(), handler: port)
        return address
    }

    /// Each master has two queues.
    static func route(on masters: [(String, Address)]) -> TopicRouteData {
        var route = TopicRouteData()
        for (name, address) in masters {
            route.brokerDatas.append(BrokerData(cluster: "C", brokerName: name, brokerAddrs: [0: "\(address)"]))
            route.queueDatas.append(QueueData(brokerName: name, readQueueNums: 2, writeQueueNums: 2, perm: 6))
        }
        return route
    }

    func addNameServer(
        _ topic: String, on masters: [(String, Address)], change: (inout TopicRouteData) -> Void = { _ in }
    ) throws {
        var route = Self.route(on: masters)
        change(&route)
        nameServers.append(try open(Port(.oldNameServer, routes: [topic: route])))
    }

    func examine(_ group: String, reading topic: String) throws -> DoctorReport {
        try examine(.group(group, reading: topic))
    }

    func examine(_ question: Question) throws -> DoctorReport { try examine([question])[0] }

    /// Fails unless the reports are there within so many seconds.
    func examine(_ questions: [Question], within limit: Int = 40) throws -> [DoctorReport] {
        var reports: [DoctorReport]?
        let list = ClientList(nameServers.map(\.description).joined(separator: ";"))
        notices = []
        Examination(platform: newHost().platform, sign: sign, timeout: .seconds(3), sends: sends)
            .run(
                list, questions, fullDisks: fullDisks, unready: unready, onWait: { self.notices.append($0) },
                completion: { reports = $0 }
            )
        for second in 0..<limit where reports == nil {
            seconds = second
            world.run(for: .seconds(1))
        }
        return try #require(reports)
    }
}

extension DoctorReport {
    var text: String { lines(colour: false).joined(separator: "\n") }
    var failures: [Step.Kind] { steps.filter { $0.result == .failed }.map(\.kind) }
}
