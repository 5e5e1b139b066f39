// What the page's stream costs and needs, without a browser.

import Glibc
import TestSupport
import TestTraits
import Testing

@Suite(.slow, .ownThread) struct PageStreamTests {
    private func serve(_ arguments: [String], listen: String = "127.0.0.1:0", in directory: TemporaryDirectory) throws
        -> (NodeProcess, UInt16)
    {
        let node = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: ["serve", "--listen", listen, "--http", "127.0.0.1:0"] + arguments, directory: directory)
        let port = try node.line { line -> UInt16? in
            guard line.hasPrefix("http://127.0.0.1:") else { return nil }
            return UInt16(line.dropFirst("http://127.0.0.1:".count).prefix { $0.isNumber })
        }
        return (node, port)
    }

    private func watch(_ port: UInt16) throws -> (stream: RawConnection, round: JSONMeaning) {
        let stream = try RawConnection(port: port)
        try stream.send("GET /page/stream HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n")
        _ = try stream.receive(through: "event: round\ndata: ")
        return (stream, try JSONMeaning(try stream.receive(through: "\n")))
    }

    private func requests(_ port: UInt16) throws -> Int64 {
        let status = try JSONMeaning(RawConnection.get("/api/status", port: port).text)
        return status["counters"]?["requests"]?.integer ?? -1
    }

    /// A node without a cluster.yaml shows itself; it is asked while somebody watches, and not after.
    @Test func nobodyIsAskedForNobody() throws {
        let (node, port) = try serve([], in: TemporaryDirectory())
        #expect(try requests(port) == 0)
        let page = try RawConnection.get("/", port: port)
        #expect(page.text.contains(#"<script type="module" src="page/page.js">"#))
        #expect(page.fields["content-security-policy"]?.hasPrefix("default-src 'none'; script-src 'self'") == true)
        var watched: (stream: RawConnection, round: JSONMeaning)? = try watch(port)
        #expect(watched?.round["nodes"]?.elements.map { $0["up"] } == [.boolean(true)])
        #expect(watched?.round["nodes"]?.elements.first?["name"]?.text == "namesrv")
        #expect(try poll(every: .milliseconds(100)) { try requests(port) > 3 })
        #expect(try RawConnection.get("/page/explain?broker=b", port: port).status == 200)
        watched = nil
        // Longer than a round apart.
        var before: Int64 = -1
        let isQuiet = try poll(within: .seconds(20), every: .milliseconds(1_300)) {
            let now = try requests(port)
            defer { before = now }
            return now == before
        }
        #expect(isQuiet)
        #expect(try RawConnection.get("/page/explain?broker=b", port: port).status == 409)
        #expect(try node.terminate() == .exit(0))
    }

    /// Under a name that the operator has not given, a node answers only what is no secret.
    @Test func namesMustBeGiven() throws {
        let (node, port) = try serve(["--http-host", "Monitor.example"], in: TemporaryDirectory())
        for (host, path, status) in [
            ("monitor.example:\(port)", "/api/status", 200), ("127.0.0.1:\(port)", "/api/status", 200),
            ("evil.example", "/", 421), ("evil.example", "/page/stream", 421),
            ("evil.example", "/api/status", 421),
            // Prometheus, load balancers and RocketMQ's clients have names of their own.
            ("host1.corp.example", "/metrics", 200),
            ("evil.example", "/livez", 200), ("jmenv.tbsite.net:8080", "/rocketmq/nsaddr", 200),
        ] {
            let connection = try RawConnection(port: port)
            try connection.send("GET \(path) HTTP/1.1\r\nHost: \(host)\r\n\r\n")
            #expect(try connection.receiveHTTP().status == status, "\(host) \(path)")
        }
        #expect(try node.terminate() == .exit(0))
    }

    /// Where plain connections are closed, the page speaks TLS with the nodes.
    @Test func worksWhereOnlyTLSIsSpoken() throws {
        let directory = TemporaryDirectory()
        let file = try directory.write(
            "listenPort=0\nbindAddress=127.0.0.1\nkvConfigPath=\(directory.file("kv.json"))\ntls.server.mode=enforcing\n",
            to: "node.properties")
        let (node, port) = try serve(["-c", file], in: directory)
        // A round gives a node one second, and the first handshake also generates the test certificate.
        let isUp = try poll(within: .seconds(60), every: .milliseconds(100)) {
            try watch(port).round["nodes"]?.elements.map { $0["up"] } == [.boolean(true)]
        }
        #expect(isUp)
        #expect(try node.terminate() == .exit(0))
    }

    @Test func followsAReloadToTLS() throws {
        let (directory, listen) = (TemporaryDirectory(), try PortReservation())
        let nodes = "nodes: [{name: ns-1, listen: '\(listen.address)', dataDirectory: data}]\n"
        try directory.write(nodes, to: "cluster.yaml")
        let (node, port) = try serve(
            ["--config", "cluster.yaml", "--node", "ns-1"], listen: listen.address, in: directory)
        try directory.write(nodes + "tls: {mode: enforcing}\n", to: "cluster.yaml")
        node.signal(SIGHUP)
        try #require(
            poll(within: .seconds(60), every: .milliseconds(20)) { node.errorText.contains("configuration reloaded") })
        let isUp = try poll(within: .seconds(60), every: .milliseconds(100)) {
            try watch(port).round["nodes"]?.elements.map { $0["up"] } == [.boolean(true)]
        }
        #expect(isUp)
        #expect(try node.terminate() == .exit(0))
    }

    @Test func thePageSignsItsRequestsAndReadsNoKeyValues() throws {
        let (directory, listen) = (TemporaryDirectory(), try PortReservation())
        try directory.write(
            "accounts: [{accessKey: page, secretKey: 12345678, classes: [lookup]}]\n", to: "accounts.yaml")
        try directory.write("12345678", to: "page.secret")
        try directory.write(
            """
            nodes: [{name: ns-1, listen: '\(listen.address)', dataDirectory: data}]
            access: {accountsFile: accounts.yaml, lookup: {accounts: true}}

            """, to: "cluster.yaml")
        let (node, port) = try serve(
            ["--config", "cluster.yaml", "--node", "ns-1", "--access-key", "page", "--secret-key-file", "page.secret"],
            listen: listen.address, in: directory)
        try RawConnection(port: node.listenPort).call(100, ["namespace": "N", "key": "k", "value": "hidden"]).expectOK()
        #expect(try RawConnection.get("/page/topics", port: port).status == 200)
        #expect(try RawConnection.get("/page/key-values", port: port).status == 404)
        #expect(try node.terminate() == .exit(0))
    }

    /// A broker's topics are found among those of its cluster, and a cut list says how many topics were not checked.
    @Test func aBrokersTopicsAreBounded() throws {
        let (node, port) = try serve([], in: TemporaryDirectory())
        let held = try RawConnection(port: node.listenPort)
        try held.register(Registration { $0.topics = (100..<350).map { RegisteredTopic("a\($0)") } }).expectOK()
        let other = Registration { ($0.broker, $0.address, $0.topics) = ("broker-b", "10.0.0.2:10911", [.a, .b]) }
        try held.register(other).expectOK()
        func scan(_ query: String) throws -> (names: [String], unchecked: Int64?) {
            let path = "/page/broker-topics?cluster=C&node=namesrv&\(query)"
            let answer = try JSONMeaning(RawConnection.get(path, port: port).text)
            return (answer["topics"]?.elements.compactMap { $0["name"]?.text } ?? [], answer["unchecked"]?.integer)
        }
        #expect(try scan("broker=broker-a") == ((100..<300).map { "a\($0)" }, 50))
        #expect(try scan("broker=broker-a&search=A349") == (["a349"], 0))
        #expect(try scan("broker=broker-b") == (["A", "B"], 0))
        // The page's own lookups do not make it a client.
        #expect(try JSONMeaning(RawConnection.get("/page/client-list", port: port).text)["count"]?.integer == 0)
        #expect(try node.terminate() == .exit(0))
    }

    /// A link to a topic asks for its route before the page has sent any other request.
    @Test(arguments: ["A", "none"]) func aLinkToATopicIsNoClient(topic: String) throws {
        let (node, port) = try serve([], in: TemporaryDirectory())
        let broker = try RawConnection(port: node.listenPort)
        try broker.register().expectOK()
        #expect(try RawConnection.get("/page/route?topic=\(topic)", port: port).status == 200)
        #expect(try JSONMeaning(RawConnection.get("/page/client-list", port: port).text)["count"]?.integer == 0)
        #expect(try node.terminate() == .exit(0))
    }

    /// What is asked for is answered or refused, whatever it is.
    @Test(arguments: [
        ("/page/topics?search=A", 200), ("/page/topics", 200), ("/page/route?topic=none", 200), ("/page/route", 400),
        ("/page/route?topic=", 400), ("/page/route?topic=A&view=", 400), ("/page/route?topic=A&view=x", 200),
        ("/page/route?topic=\(String(repeating: "t", count: 1_025))", 400),
        ("/page/explain", 400), ("/page/explain?broker=a", 409), ("/page/nothing", 404), ("/page", 404),
        ("/page/page.js", 200), ("/page/words.js/x", 404), ("/page/page.css", 200),
        ("/page/en.js", 200), ("/page/client-list", 200), ("/page/events", 400),
        ("/page/events?seconds=59", 400), ("/page/events?seconds=60", 200), ("/page/broker-topics?broker=a", 400),
        ("/page/broker-topics?broker=a&cluster=C&node=other", 400),
        ("/page/broker-topics?broker=a&cluster=none&node=namesrv", 200),
    ])
    func questionsAreAnswered(path: String, status: Int) throws {
        let (node, port) = try serve([], in: TemporaryDirectory())
        let connection = try RawConnection(port: node.listenPort)
        try connection.register()
        let answer = try RawConnection.get(path, port: port)
        #expect(answer.status == status, "\(answer.text)")
        if path.hasPrefix("/page/topics?") {
            #expect(answer.text.hasPrefix(#"{"node":"namesrv","count":1,"page":1,"pageSize":200,"topics":["A"],"#))
        }
        if path.hasSuffix("=none") { #expect(answer.text.contains(#""code":17"#)) }
    }
}

extension NodeProcess {
    /// Where it serves brokers and clients, by its greeting.
    fileprivate var listenPort: UInt16 {
        let greeting = "The Name Server boot success. serializeType=JSON, address 127.0.0.1:"
        return (try? line { $0.hasPrefix(greeting) ? UInt16($0.dropFirst(greeting.count)) : nil }) ?? 0
    }
}
