import Basics
import ClusterView
import Platform
import Remoting
import Simulator
import Testing

@testable import Doctor

/// Each situation has the result that real Java producers had in it.
@Suite struct SituationTests {
    struct Situation: Sendable, CustomTestStringConvertible {
        /// A and B stand for the first two servers. Nil lists all.
        var list: String?
        var servers: [Port.Kind] = [.nameServer, .oldNameServer]
        var brokers: [Port.Kind] = [.broker()]
        var topics = ["Orders"]
        var creates = false
        var change: @Sendable (inout TopicRouteData) -> Void = { _ in }
        var sends: SendForecast
        /// A part of the first failed step, and of a step that was not checked.
        var cause: String?
        var unchecked: String?

        var testDescription: String { "\(list ?? "") \(servers) \(brokers.prefix(4)) \(topics) \(cause ?? "")" }
    }

    private static let lists: [Situation] = [
        .init(list: "A;B", sends: .allSucceed), .init(list: "http://A;B", sends: .allSucceed),
        .init(list: "A,B", sends: .allFail, cause: "semicolons"), .init(list: "A；B", sends: .allFail, cause: "ASCII"),
        .init(list: "A B", sends: .allFail, cause: "space"), .init(list: " A", sends: .allFail, cause: "space"),
        .init(list: "A\r", sends: .allFail, cause: "line break"), .init(list: "A; B", sends: .someFail, cause: "space"),
        .init(list: "A;", sends: .allSucceed, cause: "stops the Go client"),
        .init(list: "", sends: .allFail, cause: "empty"),
        .init(list: "10.0.0.1", sends: .allFail, cause: "no port"),
        .init(list: "\"A\"", sends: .allFail, cause: "quotation"),
        .init(list: "http://A/", sends: .allFail, cause: "slash"),
        .init(list: "https://A", sends: .allFail, cause: "slash"),
        .init(list: "http://A;http://B", servers: [.nameServer, .refusing], sends: .allFail, cause: "slash"),
        .init(list: "nowhere:9876", sends: .allFail, cause: "does not resolve"),
        .init(list: "x:99999", sends: .allFail, cause: "not host:port"),
    ]

    private static let servers: [Situation] =
        ([
            (.refusing, "refused"), (.silent, "silent"), (.hung, "does not answer"), (.broker(), "port of a broker"),
            (.acl, "port of a broker"), (.authentication, "port of a broker"), (.grpc, "gRPC"), (.http, "console"),
            (.enforcedTLS, "TLS"), (.denying, "access rule"), (.notReady, "not ready"), (.emptyNameServer, "no route"),
        ] as [(Port.Kind, String)]).flatMap {
            [
                Situation(servers: [$0], sends: .allFail, cause: $1),
                Situation(servers: [$0, .nameServer], sends: .someFail, cause: $1),
            ]
        }

    private static let topics: [Situation] = [
        .init(topics: ["Ordres"], sends: .allFail, cause: "did you mean 'Orders'"),
        .init(topics: ["Ordres"], creates: true, sends: .ifCreated, cause: "automatically"),
        .init(servers: [.proxy], topics: ["Ordres"], creates: true, sends: .allFail, cause: "no route"),
        .init(topics: ["my.topic"], creates: true, sends: .allFail, cause: "illegal characters"),
        .init(change: { $0.queueDatas[0].perm = 4 }, sends: .allFail, cause: "read-only"),
        .init(brokers: [.broker(), .broker()], change: { $0.queueDatas[0].perm = 4 }, sends: .allSucceed),
        .init(change: { $0.brokerDatas[0].brokerAddrs = [1: "172.17.0.1:10911"] }, sends: .allFail, cause: "no master"),
        .init(change: { $0.orderTopicConf = "b0:4;gone:4" }, sends: .someFail, cause: "gone has no master"),
        .init(topics: [], sends: .allSucceed), .init(brokers: [], topics: [], sends: .allFail, cause: "no broker"),
        .init(servers: [.clientsOnly], sends: .allSucceed),
        .init(servers: [.clientsOnly], topics: [], sends: .unknown, unchecked: "name a topic"),
    ]

    private static let brokers: [Situation] = [
        .init(brokers: [.refusing], sends: .allFail, cause: "container"),
        .init(brokers: [.hung], sends: .allFail, cause: "does not answer"),
        .init(change: { $0.brokerDatas[0].brokerAddrs[0] = "127.0.0.1:10911" }, sends: .allFail, cause: "loopback"),
        .init(brokers: [.broker(), .refusing], sends: .allSucceed, cause: "refused"),
        .init(brokers: [.broker(), .silent], sends: .someTimeOut, cause: "silent"),
        .init(brokers: [.broker(), .hung], topics: [], sends: .someTimeOut, cause: "does not answer"),
        .init(brokers: [.enforcedTLS], sends: .allFail, cause: "TLS"),
        .init(brokers: [.nameServer], sends: .allFail, cause: "NameServer"),
        .init(brokers: [.broker(disk: "0.93")], sends: .allFail, cause: "93% full"),
        .init(brokers: [.broker(disk: "0.87")], sends: .unknown, unchecked: "87% full"),
        .init(brokers: [.broker(disk: nil), .broker(disk: "NaN")], sends: .allSucceed, unchecked: "disk"),
        .init(brokers: [.acl, .authentication], sends: .unknown, unchecked: "credentials"),
        .init(servers: [.proxy], brokers: [.proxy], sends: .unknown, unchecked: "proxy"),
        .init(
            servers: [.nameServer, .silent], brokers: Array(repeating: .silent, count: 100), sends: .allFail,
            cause: "silent"),
    ]

    @Test(arguments: lists + servers + topics + brokers) func situation(_ situation: Situation) throws {
        let world = World(seed: 1)
        defer { world.tearDown() }
        let servers = situation.servers.indices.map { Address(host: "10.0.0.\($0 + 1)", port: 9_876) }
        let brokers = situation.brokers.indices.map { Address(host: "172.17.0.\($0 + 1)", port: 10_911) }
        var route = TopicRouteData()
        for (index, address) in brokers.enumerated() {
            route.brokerDatas.append(BrokerData(cluster: "C", brokerName: "b\(index)", brokerAddrs: [0: "\(address)"]))
            route.queueDatas.append(QueueData(brokerName: "b\(index)", readQueueNums: 4, writeQueueNums: 4, perm: 6))
        }
        var routes = situation.creates ? ["TBW102": route] : [:]
        situation.change(&route)
        routes["Orders"] = route
        let ports = try zip(situation.servers + situation.brokers, servers + brokers).map {
            ($0, try open($0, at: $1, routes, in: world))
        }

        let list = situation.list?.replacing("A", with: "10.0.0.1:9876").replacing("B", with: "10.0.0.2:9876")
        var found: DoctorReport?
        Examination(platform: client(in: world), timeout: .seconds(3))
            .run(ClientList(list ?? servers.map(\.description).joined(separator: ";")), topics: situation.topics) {
                found = $0
            }
        world.run(for: .seconds(7))
        let report = try #require(found)
        let text = Comment(rawValue: report.lines(colour: false).joined(separator: "\n"))
        #expect(report.producers.map(\.sends) == [situation.sends] && report.isOK == (situation.cause == nil), text)
        if let cause = situation.cause {
            #expect(report.steps.first { $0.result == .failed }?.text.contains(cause) == true, text)
        }
        if let part = situation.unchecked {
            #expect(report.steps.contains { $0.result == .notChecked && $0.text.contains(part) }, text)
        }
        for (kind, port) in ports {
            #expect(
                port.requests.prefix(1).allSatisfy(isHarmless)
                    && (port.requests.count == 1 || ![.hung, .acl].contains(kind)))
            #expect(
                port.requests.allSatisfy {
                    [28, 46, 106, 206, 29_008].contains($0.code) || $0["hearsayInspects"] != nil
                })
        }
    }

    @Test func statusSendsOneHarmlessRequestToASilentPort() throws {
        let world = World(seed: 1)
        defer { world.tearDown() }
        let address = Address(host: "10.0.0.1", port: 10_912)
        let port = try open(.hung, at: address, [:], in: world)
        let reader = NodeReader(ClusterClient(platform: client(in: world), nodes: [("wrong", address)]))
        reader.read { _ in }
        world.run(for: .seconds(10))
        #expect(port.requests.map(isHarmless) == [true])
    }

    /// A broker's replication port reads the last aligned 8 bytes as an offset that a slave has acknowledged.
    private func isHarmless(_ request: RemotingCommand) -> Bool { request.body == [UInt8](repeating: 0xFF, count: 16) }

    private func client(in world: World) -> SimulatedPlatform {
        SimulatedPlatform(on: world.makeHost("client", ip: "127.0.0.1"), seed: 1)
    }

    private func open(_ kind: Port.Kind, at address: Address, _ routes: [String: TopicRouteData], in world: World)
        throws -> Port
    {
        let (host, port) = (world.makeHost(address.host, ip: address.host), Port(kind, routes: routes))
        if kind == .silent {
            host.powerOff()
        } else if kind != .refusing {
            _ = try SimulatedPlatform(on: host, seed: 1).listen(at: address, options: StreamOptions(), handler: port)
        }
        return port
    }
}
