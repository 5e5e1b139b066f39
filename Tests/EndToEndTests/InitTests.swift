// `hearsay init`, and the controller.conf that it and `check` write.

import Glibc
import TestSupport
import TestTraits
import Testing

@Suite(.ownThread) struct InitTests {
    private let directory = TemporaryDirectory()

    private func run(_ words: String...) throws -> Command { try Command(words, in: directory) }

    @Test func writesAFileAndAKeyForHosts() throws {
        let made = try run("init", "host1", "host2:9886;10.0.0.3", "--directory", "new/etc")
        #expect(made.lines.contains("     hearsay serve --config new/etc/cluster.yaml --node host2-9886"), "\(made)")
        #expect(made.lines.contains("     http://host1:9876;http://host2:9886;http://10.0.0.3:9876"), "\(made)")
        let checked = try run("check", "new/etc/cluster.yaml", "--node", "host1")
        #expect(checked.status == .exit(0) && checked.setting("gossip.mode")?.last == "protect", "\(checked)")
        let key = directory.file("new/etc/gossip.key")
        var status = stat()
        #expect(stat(key, &status) == 0 && status.st_mode & 0o077 == 0)

        let digits = text(of: key)
        #expect(try run("init", "host1", "--directory", "new/etc").status == .exit(2))
        #expect(try run("init", "host1", "--directory", "new/etc", "--force").status == .exit(0))
        #expect(text(of: key) == digits && digits?.count == 65)
    }

    @Test(arguments: ["help", "hosts.txt", "old.yaml", "missing.conf", "conf/namesrv"])
    func neitherHelpNorAFileBecomesAHost(_ word: String) throws {
        try directory.write("host2\nhost3\n", to: "hosts.txt")
        try directory.write("nodes: []\n", to: "old.yaml")
        let made = try run("init", "host1", word)
        #expect(
            made.status == .exit(2) && made.errors.contains(word) && text(of: directory.file("cluster.yaml")) == nil,
            "\(made)")
    }

    /// An old setting, and `probes.drainAfter` before and after the comment sign is removed.
    @Test(arguments: [
        ("", "null", "5s"), ("hearsay.probes.advertisedNetworks=127.0.0.0/8", "null", "5s"),
        ("hearsay.probes.drainAfter=9s", "9s", "9s"), ("hearsay.probes.enabled=false", "null", "null"),
    ])
    func fastFailoverIsAComment(old: String, before: String, after: String) throws {
        try directory.write("orderMessageEnable=true\n\(old)\n", to: "namesrv.conf")
        #expect(try run("init", "127.0.0.1", "-c", "namesrv.conf").status == .exit(0))
        #expect(try run("check").setting("probes.drainAfter")?.last == before)
        let written = try #require(text(of: directory.file("cluster.yaml")))
        try directory.write(written.replacing(/# (?=.*drainAfter)/, with: ""), to: "cluster.yaml")
        #expect(try run("check").setting("probes.drainAfter")?.last == after)
    }

    @Test func oneHostWithItsOldFile() throws {
        try directory.write("listenPort=9876\norderMessageEnable=true\n", to: "namesrv.conf")
        let made = try run("init", "LOCALHOST", "namesrv.conf")
        #expect(
            made.status == .exit(0) && !made.output.contains("every host") && !made.output.contains("all nodes"),
            "\(made)")
        #expect(made.output.contains("port 9876") && made.output.contains("10911") && !made.output.contains("9877"))
        let checked = try run("check", "--node", "LOCALHOST")
        #expect(checked.setting("nameserver.orderMessageEnable")?.last == "true", "\(checked)")
    }

    @Test func theKeyValuesOfAPlainNodeStayInUse() throws {
        mkdir(directory.file("namesrv"), 0o755)
        try directory.write(#"{"configTable":{}}"#, to: "namesrv/kvConfig.json")
        #expect(try run("init", "127.0.0.1", "127.0.0.2").status == .exit(0))
        #expect(try run("check").setting("nodes.dataDirectory")?.last == directory.file("namesrv"))
    }

    @Test func theNodeHasTheOldSettingsAndKeyValues() throws {
        let (ports, http) = (try PortReservation.pair(), try PortReservation())
        mkdir(directory.file("it's: old"), 0o755)
        try directory.write(#"{"configTable":{"n":{"k":"v"}}}"#, to: "it's: old/kvConfig.json")
        try directory.write(
            "listenPort=\(ports.listen.port)\nkvConfigPath=it's: old/kvConfig.json\norderMessageEnable=true\n"
                + "scanNotActiveBrokerInterval=5000\nserverSocketBacklog=7\nnamesrvAddr=127.0.0.1\n", to: "n.properties"
        )
        let made = try Command(
            ["init", "-c", "n.properties"], variables: ["HEARSAY_NODES_HTTP": http.address], in: directory)
        #expect(made.lines.contains("not converted: serverSocketBacklog"), "\(made)")
        let node = ClusterMember(
            name: "a", reservation: ports.listen,
            arguments: [
                "serve", "--config", directory.file("cluster.yaml"), "--node", "127.0.0.1-\(ports.listen.port)",
            ],
            greeting: "boot success")
        try node.start()
        let settings = try node.connect().call(319).bodyText
        #expect(settings.contains("orderMessageEnable=true") && settings.contains("scanNotActiveBrokerInterval=5000"))
        #expect(try node.connect().call(219, ["namespace": "n"]).bodyText.contains(#""k":"v""#))
        var name = [CChar](repeating: 0, count: 256)
        gethostname(&name, name.count - 1)
        let host = String(decoding: name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
        for (name, status) in [(host, 200), (host + ".other.example", 421)] {
            let connection = try RawConnection(port: http.port)
            try connection.send(Array("GET /api HTTP/1.1\r\nHost: \(name)\r\n\r\n".utf8))
            #expect(try connection.receiveHTTP().status == status)
        }
        withExtendedLifetime((ports, http)) {}
    }

    @Test(
        .slow,
        arguments: [
            ("", [:], "nodes.http", "0.0.0.0:9878"), ("bindAddress=10.0.0.1", [:], "nodes.http", "192.0.2.1:9878"),
            ("controllerDLegerPeers=n0-host1:9878", [:], "nodes.http", "0.0.0.0:9887"),
            ("hearsay.views=[{name: a, port: 9878, default: 'a:{port}'}]", [:], "nodes.http", "0.0.0.0:9887"),
            ("bindAddress=127.0.0.1", [:], "nodes.http", "127.0.0.1:9878"),
            ("hearsay.nodes.http=0.0.0.0:8080", [:], "nodes.http", "0.0.0.0:8080"),
            ("tls.server.need.client.auth=require", [:], "nodes.http", "127.0.0.1:9878"),
            ("tls.server.need.client.auth=require", [:], "tls.clientCertificates", "optional"),
            ("tls.server.need.client.auth=require", [:], "tls.mode", "permissive"),
            (
                "tls.server.need.client.auth=require\ntls.server.mode=enforcing", [:], "tls.clientCertificates",
                "optional"
            ),
            ("", ["HEARSAY_ACCESS_LOOKUP_NETWORKS": "10.0.0.0/8"], "nodes.http", "127.0.0.1:9878"),
            ("", ["HEARSAY_ACCESS_REGISTER_NETWORKS": ""], "access.register.networks", "[]"),
            ("hearsay.nodes.dataDirectory=/volume", [:], "nodes.dataDirectory", "/volume"),
            ("kvConfigPath=/a/kvConfig.json", ["HEARSAY_NODES_DATA_DIRECTORY": "/b"], "nodes.dataDirectory", "/b"),
            ("hearsay.nodes.gossipMode=observe", [:], "gossip.mode", "observe"),
            ("tls.protocols=TLSv1.2, TLSv1.3", [:], "tls.protocols", "[TLSv1.2, TLSv1.3]"),
        ] as [(String, [String: String], String, String)])
    func theEffectiveSettingsAreConverted(properties: String, variables: [String: String], key: String, value: String)
        throws
    {
        try directory.write(properties, to: "n.properties")
        let made = try Command(
            ["init", "192.0.2.1", "192.0.2.2", "-c", "n.properties"], variables: variables, in: directory)
        #expect(try run("check", "--node", "192.0.2.1").setting(key)?.last == value, "\(made)")
    }

    @Test(arguments: [
        ("", ["init"], "name the hosts"), ("", ["init", "host1:x"], "is not a valid address"),
        ("scanNotActiveBrokerInterval=1", ["init", "host1", "-c", "n.properties"], "timings.scan"),
    ]) func nothingIsWrittenForAMistake(properties: String, words: [String], message: String) throws {
        try directory.write(properties, to: "n.properties")
        let made = try Command(words, variables: ["NAMESRV_ADDR": ""], in: directory)
        #expect(made.status == .exit(2) && made.errors.contains(message), "\(made)")
        #expect(text(of: directory.file("cluster.yaml")) == nil && text(of: directory.file("gossip.key")) == nil)
    }

    @Test(arguments: [["check", "n.properties"], ["init", "host1", "-c", "n.properties"]])
    func theEmbeddedControllerGetsAFileOfItsOwn(words: [String]) throws {
        let head = "# Ours\r\nlistenPort=9876\nbindAddress=0.0.0.0\nenableControllerInNamesrv=true\n"
        let tail = "controllerDLegerPeers=n0-host1:9877\ncontrollerDLegerSelfId=n0\ncontrollerStorePath=/data"
        let controller = head + tail
        try directory.write(head + "configStorePath=a\r\n configStorePath : b\\\n  c\n" + tail, to: "n.properties")
        chmod(directory.file("n.properties"), 0o600)
        let made = try Command(words, in: directory)
        #expect(made.status == .exit(0) && made.output.contains("bin/mqcontroller\" -c /"), "\(made)")
        #expect(text(of: directory.file("controller.conf")) == controller)
        var status = stat()
        #expect(stat(directory.file("controller.conf"), &status) == 0 && status.st_mode & 0o077 == 0)
        if words[0] == "init" { #expect(try run("check").setting("nodes.gossip")?.last == "host1:9886") }

        // The first step of the migration adds these lines.
        try directory.write(controller + "\n# Hearsay\nhearsay.gossip.mode=off\n", to: "n.properties")
        #expect(try run("check", "n.properties").output.contains("controller.conf is up to date"))
        try directory.write(controller + "2", to: "n.properties")
        #expect(try run("check", "n.properties").output.contains("exists with different content"))

        try directory.write("edited", to: "controller.conf")
        #expect(try run("check", "n.properties").output.contains("exists with different content"))
        #expect(text(of: directory.file("controller.conf")) == "edited")
    }
}
