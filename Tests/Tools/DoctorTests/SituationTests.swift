import Basics
import ClusterView
import Platform
import Remoting
import RemotingTransport
import RouteClient
import Simulator
import Testing

@testable import Doctor

/// The forecasts follow what real Java producers did in such situations.
@Suite struct SituationTests {
    struct Situation: Sendable, CustomTestStringConvertible {
        /// A and B stand for the first two servers. Nil lists all.
        var list: String?
        var servers: [Port.Kind] = [.nameServer, .oldNameServer]
        var brokers: [Port.Kind] = [.broker()]
        var topics = ["Orders"]
        var creates = false
        var isSigned = false
        var change: @Sendable (inout TopicRouteData) -> Void = { _ in }
        var sends: SendForecast
        /// A part of the first failed step, and of a step that was not checked.
        var cause: String?
        var unchecked: String?
        /// A part of the printed report.
        var prints: String?

        var testDescription: String { "\(list ?? "") \(servers) \(brokers.prefix(4)) \(topics) \(cause ?? "")" }
    }

    private static let lists: [Situation] = [
        .init(list: "A;B", sends: .allSucceed), .init(list: "http://A;B", sends: .allSucceed),
        .init(list: "A,B", sends: .allFail, cause: "semicolons"), .init(list: "A；B", sends: .allFail, cause: "ASCII"),
        .init(list: "A B", sends: .allFail, cause: "space"), .init(list: " A", sends: .allFail, cause: "space"),
        .init(list: "A\r", sends: .allFail, cause: "line break"), .init(list: "A; B", sends: .someFail, cause: "space"),
        .init(list: "A;", sends: .allSucceed, prints: "stops the Go client"),
        .init(list: "A;;B", sends: .someFail, cause: "empty entry"),
        .init(
            list: "http://A;http://B", sends: .allSucceed, prints: "only what follows the last slash: '10.0.0.2:9876'"),
        .init(list: "A;http://B", sends: .someFail, cause: "slash"),
        .init(list: "ns1:9876", sends: .allFail, cause: "resolve", prints: "Go client starts only with http://"),
        .init(list: "ns1,ns2", sends: .allFail, cause: "no port", prints: "http://ns1:9876;http://ns2:9876 for Go"),
        .init(list: "", sends: .allFail, cause: "empty"),
        .init(list: "10.0.0.1", sends: .allFail, cause: "no port"),
        .init(list: "\"A\"", sends: .allFail, cause: "quotation"),
        .init(list: "http://A/", sends: .allFail, cause: "slash"),
        .init(list: "https://A", sends: .allFail, cause: "slash"),
        .init(list: "http://A;http://B", servers: [.nameServer, .refusing], sends: .allFail, cause: "refused"),
        .init(list: "nowhere:9876", sends: .allFail, cause: "does not resolve"),
        .init(list: "x:99999", sends: .allFail, cause: "not host:port"),
    ]

    private static let cutOff = Port.Kind.always(1, "name server not ready: this node has lost all brokers")

    private static let servers: [Situation] =
        ([
            (.refusing, "refused"), (.silent, "silent"), (.hung, "does not answer"), (.broker(), "port of a broker"),
            (.acl, "port of a broker"), (.authentication, "port of a broker"), (.grpc, "right for a gRPC client"),
            (.http, "console"),
            (.enforcedTLS, "TLS"), (.denying, "access rule"), (.notReady, "not ready"), (.emptyNameServer, "no broker"),
            (.oldBroker, "port of a broker"), (cutOff, "this node has lost all brokers"),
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
        .init(
            servers: [cutOff], sends: .allFail, cause: "lost all", unchecked: "lost all",
            prints: "namesrvAddr lists this node, then the network"),
        .init(servers: [.always(1, "ns-1 has lost all brokers")], topics: [], sends: .allFail, cause: "lost all"),
        .init(servers: [.clientsOnly], sends: .allSucceed, prints: "does not report its problems"),
        .init(servers: [.clientsOnly], topics: [], sends: .unknown, unchecked: "name a topic"),
    ]

    private static let brokers: [Situation] = [
        .init(brokers: [.refusing], sends: .allFail, cause: "container"),
        .init(brokers: [.hung], sends: .allFail, cause: "does not answer"),
        .init(change: { $0.brokerDatas[0].brokerAddrs[0] = "127.0.0.1:10911" }, sends: .allFail, cause: "loopback"),
        .init(brokers: [.broker(), .refusing], sends: .someFail, cause: "refused"),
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

    private static let urls: [Situation] =
        ([
            (.page("HTTP/1.1 200 OK\r\n\r\n10.0.0.2:9876\n"), nil), (.page("HTTP/1.1 404 No\r\n\r\n"), "status 404"),
            (.page("HTTP/1.1 200 OK\r\n\r\nIt works"), "no port"), (.page("HTTP/1.1 200 OK\r\n\r\n"), "empty"),
            (.page(String(repeating: "x", count: 20_000)), "exceeds"), (.page("SSH-2.0"), "not an HTTP port"),
            (.refusing, "refused"), (.hung, "does not answer"),
        ] as [(Port.Kind, String?)]).map {
            Situation(
                list: "http://A/rocketmq/nsaddr", servers: [$0, .nameServer], sends: $1 == nil ? .allSucceed : .allFail,
                cause: $1)
        }

    private static let shareAddress: @Sendable (inout TopicRouteData) -> Void = {
        $0.brokerDatas[1].brokerAddrs = $0.brokerDatas[0].brokerAddrs
    }

    private static let identities: [Situation] = [
        .init(brokers: [.oldBroker], sends: .allSucceed, prints: "Orders: no fault found\nNo message was sent"),
        .init(
            brokers: [.otherBroker(hasTopic: false)], sends: .allFail,
            cause: "another broker answers at this address: other"),
        .init(brokers: [.otherBroker(hasTopic: true)], sends: .unknown, cause: "another broker"),
        .init(brokers: [.otherBroker(hasTopic: false)], topics: [], sends: .unknown, cause: "another broker"),
        .init(brokers: [.always(17, "")], sends: .allFail, cause: "does not have Orders"),
        .init(
            brokers: [.broker(), .always(17, "")],
            change: {
                $0.brokerDatas[0].brokerAddrs[1] = $0.brokerDatas.removeLast().brokerAddrs[0]
                $0.queueDatas.removeLast()
            }, sends: .allSucceed, unchecked: "which broker"),
        .init(
            brokers: [.always(0, ""), .always(2, "busy"), .always(3, "")], sends: .allSucceed, unchecked: "which broker"
        ),
        .init(brokers: [.oldNameServer], sends: .allFail, cause: "NameServer"),
        .init(brokers: [.clientsOnly], sends: .allFail, cause: "NameServer"),
        .init(brokers: [.always(0, ""), .refusing], change: shareAddress, sends: .unknown, cause: "advertised by b1"),
        .init(servers: [.proxy], brokers: [.proxy, .refusing], change: shareAddress, sends: .unknown),
        .init(
            servers: [.proxy], brokers: [.refusing], creates: true, sends: .allFail, cause: "refused",
            prints: "remotingAccessAddr"),
        .init(
            servers: [.refusing, .nameServer], brokers: [.refusing], sends: .allFail, cause: "refused",
            prints: "all sends fail\nFailed: NameServer 10.0.0.1:9876\nFailed: broker b0:0 at 172.17.0.1:10911"),
    ]

    private static let lacksRight = Port.Kind.always(
        16, "User:p has no permission to access Topic:Orders from 10.0.0.9.")

    private static let accounts: [Situation] = [
        .init(
            isSigned: true, sends: .unknown,
            prints: "are unchecked. --send tries one"),
        .init(brokers: [.always(16, "check signature failed.")], isSigned: true, sends: .allFail, cause: "rejects"),
        .init(brokers: [lacksRight], isSigned: true, sends: .unknown, unchecked: "Get on Topic:Orders"),
        .init(servers: [lacksRight], isSigned: true, sends: .unknown, unchecked: "Get on Topic:Orders"),
        .init(brokers: [.always(16, "\u{1B}[32mnew")], isSigned: true, sends: .unknown, prints: "\u{FFFD}[32mnew"),
    ]

    @Test(arguments: [
        ("fd00::1:10911", "[fd00::1]:10911"), ("[::1]:1", "[::1]:1"), ("0:0:0:0:0:0:0:1:9", "[0:0:0:0:0:0:0:1]:9"),
        ("::1", nil), ("a:b:1", nil),
    ])
    func javaNeedsNoBrackets(text: String, address: String?) {
        #expect(Address(asInJava: text[...])?.description == address)
    }

    @Test(arguments: [lists, urls, servers, topics, brokers, identities, accounts].flatMap { $0 })
    func situation(_ situation: Situation) throws {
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
        for (index, port) in ports.dropFirst(servers.count).enumerated() { port.1.name = "b\(index)" }

        let list = situation.list?.replacing("A", with: "10.0.0.1:9876").replacing("B", with: "10.0.0.2:9876")
        var found: DoctorReport?
        let sign: RequestSigner = { $0["AccessKey"] = "p" }
        Examination(platform: client(in: world), sign: situation.isSigned ? sign : nil, timeout: .seconds(3))
            .run(
                ClientList(list ?? servers.map(\.description).joined(separator: ";")), [.producer(of: situation.topics)]
            ) {
                found = $0.first
            }
        world.run(for: .seconds(7))
        let report = try #require(found)
        let text = Comment(rawValue: report.lines(colour: false).joined(separator: "\n"))
        #expect(report.producers.map(\.sends) == [situation.sends] && report.isOK == (situation.cause == nil), text)
        if [.allSucceed, .allFail].contains(situation.sends) {
            #expect(report.clientFails == (situation.sends == .allFail), text)
        }
        if let cause = situation.cause {
            #expect(report.steps.first { $0.result == .failed }?.text.contains(cause) == true, text)
        }
        if let part = situation.unchecked {
            #expect(report.steps.contains { $0.result == .notChecked && $0.text.contains(part) }, text)
        }
        if let part = situation.prints { #expect(text.rawValue.contains(part), text) }
        for step in report.steps where step.result == .failed {
            #expect(text.rawValue.contains("\(step.text)\n             Fix: \(step.fix ?? "?")\n"), text)
        }
        for (kind, port) in ports {
            #expect(port.requests.prefix(kind == .hung ? .max : 1).allSatisfy(isHarmless))
            #expect(kind != .acl || port.requests.count == 1)
            #expect(
                port.requests.allSatisfy {
                    [28, 46, 106, 202, 206, 351, 29_001, 29_008].contains($0.code) || $0["hearsayInspects"] != nil
                })
        }
    }

    @Test func brokersShareTheAddressOfAProxyThatAnswersOnlyLookups() throws {
        let (site, port) = (Site(), Port(Self.lacksRight, routes: [:]))
        let proxy = try site.open(port)
        let body = Site.route(on: [("a", proxy), ("b", proxy)]).encoded(.standard)
        port.rewrite = { if $0.code == 105, $0["topic"] == "Orders" { $1 = .response(to: $0, code: 0, body: body) } }
        site.nameServers = [proxy]
        let report = try site.examine("billing", reading: "Orders")
        #expect(report.isOK && report.text.contains("read from a and b"), "\(report.text)")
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
