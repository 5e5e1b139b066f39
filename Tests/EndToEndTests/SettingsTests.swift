// RocketMQ's own files as people write and save them, read by a real `hearsay serve`.

import Glibc
import TestSupport
import TestTraits
import Testing

import struct Foundation.Data
import struct Foundation.URL

@Suite(.ownThread) struct SettingsTests {
    /// What `serve -p` prints and complains about; it opens no port.
    private func printed(
        _ file: [UInt8]?, in directory: TemporaryDirectory = TemporaryDirectory(),
        _ environment: [String: String] = [:],
        _ arguments: String...
    ) throws -> (status: NodeProcess.Ending, lines: [String], errors: String) {
        var words = ["serve", "-p"] + arguments
        if let file {
            try Data(file).write(to: URL(fileURLWithPath: directory.file("ns.properties")))
            words += ["-c", "ns.properties"]
        }
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: words, environment: environment, directory: directory)
        return (try process.waitForExit(), process.outputLines, process.errorText)
    }

    private static func utf16(_ text: String) -> [UInt8] {
        text.utf16.flatMap { [UInt8(truncatingIfNeeded: $0), UInt8($0 >> 8)] }
    }

    // MARK: What keeps somebody out

    /// Each would leave a port open that its writer wants closed.
    @Test(
        .slow,
        arguments: [
            ("tls.server.mode=enforced", "1: tls.server.mode='enforced' is not one of disabled, permissive, enforcing"),
            ("tls.server.mode=\"enforcing\"", "1: tls.server.mode='\"enforcing\"' is not one of"),
            ("a=b\ntls.server.mode=", "2: tls.server.mode='' is not one of"),
            (
                "tls.server.mod=enforcing",
                "1: 'tls.server.mod' is not a known TLS setting; did you mean tls.server.mode?"
            ),
            ("tls.server.Mode=enforcing", "did you mean tls.server.mode?"),
            ("tsl.server.mode=enforcing", "did you mean tls.server.mode?"),
            ("tlsServerMode=enforcing", "did you mean tls.server.mode?"),
            ("tls_server_mode=enforcing", "did you mean tls.server.mode?"),
            ("tls.hsm=on", "1: 'tls.hsm' is not a known TLS setting"),
            ("tls.server.need.client.auth=yes", "is not one of none, optional, require"),
            ("tls.server.authClient=1", "is not one of true, false"),
            ("tls.server.authClient=true", "1: tls.server.authClient also needs tls.server.trustCertPath"),
            ("tls.server.certPath=/a.pem", "1: tls.server.certPath also needs tls.server.keyPath"),
            ("tls.test.mode.enable=no", "is not one of true, false"),
            ("tls.protocols=TLSv1.4", "tls.protocols: 'TLSv1.4' is not one of"),
            ("tls.protocols=TLSv1,TLSv1.1", "tls.protocols: no usable protocol and cipher remain"),
            ("tls.ciphers=HIGH", "tls.ciphers: 'HIGH' is not a known cipher"),
            ("tls.config.file=missing", "1: tls.config.file: open missing: No such file or directory"),
            ("tls.config.file=/tmp", "tls.config.file: read /tmp: Is a directory"),
            ("tls.server.keyPassword=pa\\user", "ns.properties:1: \\u must be followed by four hexadecimal digits"),
            ("ssl.enabled=true", "1: 'ssl.enabled' is not a known TLS setting"),
            ("enableTls=true", "1: 'enableTls' is not a known TLS setting"),
            ("bindAddres=127.0.0.1", "1: 'bindAddres' is not a known setting; did you mean bindAddress?"),
            ("access.register.networks=10.0.0.0/8", "did you mean hearsay.access.register.networks?"),
            ("access.regster.networks=10.0.0.0/8", "did you mean hearsay.access.register.networks?"),
            ("HEARSAY_ACCESS_LOOKUP_NETWORKS=10.0.0.0/8", "did you mean hearsay.access.lookup.networks?"),
            ("hersay.gossip.allow=10.0.0.0/8", "did you mean hearsay.gossip.allow?"),
            ("bindIp=127.0.0.1", "did you mean bindAddress?"),
            ("listen=127.0.0.1", "did you mean bindAddress?"),
            ("bindAddress=127.0.0.1 # here only", "bindAddress '127.0.0.1 # here only' is not a valid host"),
            ("config.black.list=listenPort", "did you mean configBlackList?"),
            (
                "\nconfigBlackList=listnPort",
                "2: 'listnPort' in configBlackList is not a known setting; did you mean listenPort?"
            ),
        ])
    func whatIsNotUnderstoodEndsTheStart(text: String, fault: String) throws {
        let outcome = try printed(Array(text.utf8))
        #expect(outcome.status == .exit(2))
        #expect(outcome.errors.contains(fault), "\(outcome.errors)")
        #expect(outcome.errors.split(separator: "\n").count == 1)
    }

    @Test func aFileThatTheFileNamesIsReadAsStrictly() throws {
        let directory = TemporaryDirectory()
        try directory.write(
            "# \\u is no escape here\ntls.server.mode=enforcing\ntls.x=\\\\ue\\u00e\n", to: "tls.properties")
        let outcome = try printed(Array("tls.config.file=tls.properties".utf8), in: directory)
        #expect(outcome.status == .exit(2))
        #expect(
            outcome.errors.contains("tls.properties:3: \\u must be followed by four hexadecimal digits"),
            "\(outcome.errors)")
    }

    @Test func aFileThatIsNamedNamesNoOther() throws {
        let directory = TemporaryDirectory()
        try directory.write("tls.config.file=other.properties\n", to: "tls.properties")
        let outcome = try printed(Array("tls.config.file=tls.properties".utf8), in: directory)
        #expect(
            outcome.status == .exit(2) && outcome.errors.contains("is not supported inside a TLS configuration file"),
            "\(outcome.errors)")
    }

    /// The strictest word that stands anywhere counts.
    @Test func aJavaOptionIsNotPassedOver() throws {
        let directory = TemporaryDirectory()
        try directory.write("nodes: [{name: a, listen: '127.0.0.1:9876'}]\n", to: "cluster.yaml")
        for (option, key) in [("mode=enforcing", "tls.mode"), ("need.client.auth=require", "tls.clientCertificates")] {
            let outcome = try printed(
                nil, in: directory, ["JAVA_OPT_EXT": "-Dtls.server.\(option)"], "--config", "cluster.yaml", "--node",
                "a")
            #expect(outcome.status == .exit(2) && outcome.errors.contains("set \(key): "), "\(outcome.errors)")
        }
    }

    @Test(arguments: [
        ("JAVA_OPT_EXT", "-Xmx1g -Dtls.server.mode=enforced", "JAVA_OPT_EXT: tls.server.mode='enforced' is not one of"),
        ("JAVA_OPT", "-Dtls.sever.mode=enforcing", "JAVA_OPT: 'tls.sever.mode' is not a known TLS setting"),
        ("JAVA_TOOL_OPTIONS", "-Dtls.config.file=/missing", "JAVA_TOOL_OPTIONS: tls.config.file: open /missing"),
    ])
    func javaOptionsAreReadAsStrictly(variable: String, options: String, fault: String) throws {
        let outcome = try printed(nil, [variable: options])
        #expect(outcome.status == .exit(2))
        #expect(outcome.errors.contains(fault), "\(outcome.errors)")
    }

    /// In whatever place and form it stands, plain connections are closed.
    @Test(arguments: ["file", "marked", "utf16", "java"])
    func enforcingIsEnforced(place: String) throws {
        let directory = TemporaryDirectory()
        let text = "tls.server.mode=enforcing\n"
        let bytes = ["marked": Array("\u{FEFF}\(text)".utf8), "utf16": Self.utf16("\u{FEFF}\(text)")][place]
        try Data(bytes ?? Array(text.utf8)).write(to: URL(fileURLWithPath: directory.file("tls.properties")))
        try directory.write("tls.config.file=tls.properties\n", to: "ns.properties")
        let isJava = place == "java"
        let node = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: ["serve", "--listen", "127.0.0.1:0"] + (isJava ? [] : ["-c", "ns.properties"]),
            environment: isJava ? ["JAVA_OPT_EXT": "-Xms1g \"-Dtls.server.mode=enforcing\""] : [:], directory: directory
        )
        let port: UInt16 = try node.line { $0.split(separator: ":").last.flatMap { UInt16($0) } }
        let connection = try RawConnection(port: port)
        try connection.send(RawRequest(206).frame(opaque: 5))
        try connection.expectClose()
    }

    @Test func commandsUseTLSIfTheirFileEnforcesIt() throws {
        let (directory, port) = (TemporaryDirectory(), try PortReservation())
        try directory.write(
            "nodes: [{name: a, listen: '\(port.address)', dataDirectory: a}]\ntls: {mode: enforcing}\n",
            to: "cluster.yaml")
        let node = ClusterMember(
            name: "a", reservation: port,
            arguments: ["serve", "--config", directory.file("cluster.yaml"), "--node", "a"],
            greeting: "boot success")
        try node.start()
        for words in [["status", "--fail-on", "critical"], ["admin", "kv", "export"]] {
            let done = try Command(words, in: directory)
            #expect(done.status == .exit(0), "\(done)")
            #expect(try Command(words + ["-n", port.address], in: directory).status != .exit(0))
        }
        withExtendedLifetime(node) {}
    }

    @Test func aWrongSettingChangesNothingAtARunningNode() throws {
        let node = try NameServerProcess(["tls.server.mode": "disabled"])
        let file = node.directory.file("node.properties")
        let before = try #require(text(of: file))
        try node.directory.write(before + "waitSecondsForService=7\ntls.server.mode=enforcd\n", to: "node.properties")
        node.process.signal(SIGHUP)
        #expect(poll { node.process.errorText.contains("the configuration is invalid; nothing has changed") })
        #expect(node.process.errorText.contains("tls.server.mode='enforcd' is not one of"))
        #expect(try node.connect().call(319).bodyText.contains("waitSecondsForService=45\n"))
    }

    // MARK: What has no effect

    @Test(arguments: [
        (
            "listenPort=9877 \n", "listenPort=9876",
            "ns.properties:1: listenPort has no effect: listenPort=9877  is not a 32-bit integer (it has trailing whitespace); as in RocketMQ, listenPort=9876 is used"
        ),
        (
            "a=b\norderMessageEnable=true \n", "orderMessageEnable=false",
            "ns.properties:2: orderMessageEnable has no effect: orderMessageEnable=true  is neither"
        ),
        (
            "waitSecondsForService=20 # seconds", "waitSecondsForService=45",
            "ns.properties:1: waitSecondsForService has no effect: waitSecondsForService=20 # seconds is"
        ),
        (
            "supportActingMastr=true", "supportActingMaster=false",
            "ns.properties:1: supportActingMastr is not a known setting and is ignored; did you mean supportActingMaster?"
        ),
        (
            "brokerName=b\nmyid=0", "listenPort=9876",
            "ns.properties: brokerName, myid are not known settings and are ignored"
        ),
        ("enableControllerInNamesrv = true", "enableControllerInNamesrv=true", "Hearsay has no embedded controller"),
        (
            "\u{FEFF}listenPort=9877", "listenPort=9877",
            "ns.properties:1: listenPort=9877 is applied, although Apache's NameServer would ignore it"
        ),
        (
            "kvConfigPath=$HOME/kv.json", "listenPort=9876",
            "1: kvConfigPath=$HOME/kv.json is used literally, without expansion"
        ),
        (
            "listenPort=9878\nlistenPort=9877", "listenPort=9877",
            "ns.properties:2: listenPort is also set on line 1; the last value is used"
        ),
        ("order_message_enable=true", "orderMessageEnable=false", "did you mean orderMessageEnable?"),
        ("namesrv.orderMessageEnable=true", "orderMessageEnable=false", "did you mean orderMessageEnable?"),
        ("orderMesageEnabled=true", "orderMessageEnable=false", "did you mean orderMessageEnable?"),
        (
            "tls.server.mode=enforcing\ntls.test.mode.enable=false", "listenPort=9876",
            "hearsay: TLS connections are closed because there is no certificate"
        ),
        ("tls.enable=true", "listenPort=9876", "ns.properties:1: tls.enable has no effect: it applies only to clients"),
        (
            "tls.server.need.client.auth=require", "listenPort=9876",
            "ns.properties:1: clients without TLS are served without a certificate"
        ),
        (
            "tls.server.need.client.auth=require", "listenPort=9876",
            "ns.properties:1: any client certificate is accepted, as in RocketMQ"
        ),
    ])
    func whatHasNoEffectIsNamed(file: String, line: String, notice: String) throws {
        let outcome = try printed(Array(file.utf8))
        #expect(outcome.status == .exit(0))
        #expect(outcome.lines.contains(line), "\(outcome.lines)")
        #expect(outcome.errors.contains(notice), "\(outcome.errors)")
    }

    /// Request 318 stores what `-p` prints.
    @Test func anEmptyLineDoesNotReplaceAGuardInTheStoredFile() throws {
        #expect(
            try printed(Array("tls.protocols=TLSv1.3\ntls.protocols=".utf8)).lines.contains("tls.protocols=TLSv1.3"))
    }

    @Test func aFileInUTF16CountsAsAWhole() throws {
        let outcome = try printed(Self.utf16("\u{FEFF}# 端口\r\nlistenPort=9877\r\nproductEnvName=集\r\n"))
        #expect(outcome.lines.contains("listenPort=9877"), "\(outcome)")
        #expect(outcome.lines.contains("productEnvName=\\u96C6"), "\(outcome)")
    }

    @Test func aMarkedFileThatIsNotUTF8IsRefused() throws {
        let outcome = try printed(Array("\u{FEFF}listenPort=9877\n# ".utf8) + [0xB6, 0xCB])
        #expect(outcome.status == .exit(2) && outcome.errors.contains("save it as UTF-8"), "\(outcome)")
    }

    @Test func aFileWithoutFaultsIsReadWithoutAWord() throws {
        #expect(try printed(Array("listenPort = 9877\nbindAddress=127.0.0.1 \n".utf8)).errors == "")
    }

    @Test func eachFileHasItsOption() throws {
        let directory = TemporaryDirectory()
        try directory.write("nodes: [{name: a, listen: '127.0.0.1:9876'}]\n", to: "cluster.yaml")
        try directory.write("listenPort=9877\n", to: "own.properties")
        let swapped = [
            try printed(nil, in: directory, [:], "-c", "cluster.yaml"),
            try printed(nil, in: directory, [:], "--config", "own.properties", "--node", "a"),
        ]
        #expect(swapped.allSatisfy { $0.status == .exit(2) })
        #expect(swapped[0].errors.contains("--config cluster.yaml") && swapped[1].errors.contains("-c own.properties"))
    }

    @Test func checkSaysTheSame() throws {
        let directory = TemporaryDirectory()
        func check(_ text: String) throws -> (NodeProcess.Ending, String) {
            try directory.write(text, to: "ns.properties")
            let process = try NodeProcess(
                ProductsDirectory.executable("hearsay"), arguments: ["check", "ns.properties"], directory: directory)
            return (try process.waitForExit(), process.outputLines.joined(separator: "\n") + process.errorText)
        }
        let (status, output) = try check("listenPort=9877\nfoo=1\n")
        #expect(status == .exit(0) && output.hasPrefix("ns.properties: ok (listens at 0.0.0.0:9877)\n"), "\(output)")
        #expect(output.contains("ns.properties:2: foo is not a known setting"), "\(output)")
        #expect(try check("tls.server.mode=on").0 == .exit(2))
    }

    /// As Java, which never looks at HOME.
    @Test func withoutHOMEItIsTheAccountsHome() throws {
        let home = try #require(getpwuid(getuid())?.pointee.pw_dir)
        let outcome = try printed(nil, ["HOME": ""])
        #expect(outcome.lines.contains("kvConfigPath=\(String(cString: home))/namesrv/kvConfig.json"), "\(outcome)")
    }

    // MARK: What is stored

    /// The path was once written as it is, and read as another one.
    @Test(arguments: ["\\u96c6\\u7fa4/kv.json", "a\\\\b/kv.json", "a \\u0020b/kv.json"])
    func keysAreFoundAgainAfterSettingsWereStored(path: String) throws {
        let directory = TemporaryDirectory()
        let settings: KeyValuePairs = ["kvConfigPath": "\(directory.path)/\(path)"]
        do {
            let node = try NameServerProcess(settings, directory: directory)
            let connection = try node.connect()
            try connection.call(100, ["namespace": "N", "key": "k", "value": "v"]).expectOK()
            try connection.call(318, body: "waitSecondsForService=44\n").expectOK()
            #expect(try node.process.terminate() == .exit(0))
        }
        let file = directory.file("node.properties")
        let node = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["serve", "-c", file], directory: directory)
        let port: UInt16 = try node.line { $0.split(separator: ":").last.flatMap { UInt16($0) } }
        let connection = try RawConnection(port: port)
        #expect(try connection.call(101, ["namespace": "N", "key": "k"]).fields == ["value": "v"])
        #expect(try connection.call(319).bodyText.contains("waitSecondsForService=44\n"))
    }

    /// RocketMQ stores into the file of `-c`, whatever configStorePath says, and so finds it again.
    @Test func whatRequestsChangedOutlivesTheNode() throws {
        let directory = TemporaryDirectory()
        let file = try directory.write(
            "configStorePath=\(directory.path)/elsewhere/ns.properties\n", to: "ns.properties")
        func waitSeconds(_ change: String? = nil) throws -> (String?, String) {
            let node = try NodeProcess(
                ProductsDirectory.executable("hearsay"), arguments: ["serve", "-c", file, "--listen", "127.0.0.1:0"],
                directory: directory)
            let port: UInt16 = try node.line { $0.split(separator: ":").last.flatMap { UInt16($0) } }
            let connection = try RawConnection(port: port)
            if let change { try connection.call(318, body: change).expectOK() }
            let lines = try connection.call(319).bodyText.split(separator: "\n").map(String.init)
            #expect(try node.terminate() == .exit(0))
            return (lines.first { $0.hasPrefix("waitSecondsForService=") }, node.errorText)
        }
        #expect(try waitSeconds("waitSecondsForService=44").0 == "waitSecondsForService=44")
        #expect(try waitSeconds().0 == "waitSecondsForService=44")
        // An operator who edits his file afterwards has the last word, and is told what it costs.
        pause(.milliseconds(20))
        try directory.write((text(of: file) ?? "") + "listenPort=9876\n", to: "ns.properties")
        let edited = try waitSeconds()
        #expect(edited.0 == "waitSecondsForService=45")
        #expect(edited.1.contains("are not applied: waitSecondsForService=44"), "\(edited.1)")
    }

    @Test func passwordsAreNotTold() throws {
        let node = try NameServerProcess([
            "tls.test.mode.enable": "true", "tls.server.keyPassword": "tell-nobody", "my": "1",
        ])
        let answer = try node.connect().call(319).bodyText
        #expect(answer.contains("my=1\n") && !answer.contains("tell-nobody"))
    }
}
