// The rights of a recorder's clients. 127.0.0.1 is the host of the node and the recorder; other addresses stand for other hosts.

import TestSupport
import TestTraits
import Testing

@Suite struct RecorderAccessTests {
    private static let rules = "access: {administer: {networks: [127.0.0.1/32, 127.0.0.5/32]}}\n"
    private static let put = RawRequest(100, ["namespace": "N", "key": "k", "value": "v"])
    private static let local = Array("PROXY TCP4 127.0.0.1 127.0.0.1 4000 9876\r\n".utf8)
    private static let distant = Array("PROXY TCP4 192.0.2.1 127.0.0.1 4000 9876\r\n".utf8)
    private static let binaryLocal =
        Array("\r\n\r\n\0\r\nQUIT\n".utf8) + [0x21, 0x11, 0, 12, 127, 0, 0, 1, 127, 0, 0, 1, 15, 160, 38, 148]

    /// Closes a connection that begins with a PROXY header, as Apache's NameServer does before 5.1.4, and forwards the others.
    private static let oldServer = """
        import select, socket, sys, threading
        def serve(client):
            with client:
                if client.recv(1, socket.MSG_PEEK) in (b"P", b""): return
                with socket.create_connection(("127.0.0.1", int(sys.argv[1]))) as node:
                    while True:
                        side = select.select([client, node], [], [])[0][0]
                        if not (data := side.recv(65536)): return
                        (node if side is client else client).sendall(data)
        listener = socket.create_server(("127.0.0.1", 0))
        print(listener.getsockname()[1], flush=True)
        while True: threading.Thread(target=serve, args=listener.accept()[:1], daemon=True).start()
        """

    private func startOldServer(before node: NameServerProcess) throws -> (process: NodeProcess, port: UInt16) {
        let process = try NodeProcess("/usr/bin/env", arguments: ["python3", "-c", Self.oldServer, "\(node.port)"])
        return (process, try process.line { UInt16($0) })
    }

    @Test(
        arguments: [
            ("127.0.0.1", [], 0), ("127.0.0.5", [], 0), ("127.0.0.77", [], 16), ("127.0.0.77", local, 16),
            ("127.0.0.77", binaryLocal, 16), ("127.0.0.5", distant, 16), ("127.0.0.1", distant, 16),
        ] as [(String, [UInt8], Int64)])
    func aClientHasOnlyItsOwnRights(source: String, header: [UInt8], code: Int64) throws {
        let node = try NameServerProcess(sections: Self.rules)
        let recorder = try RecorderProcess(to: node.port)
        // Only the first connection waits for the probe.
        for _ in 0..<2 {
            let client = try RawConnection(port: recorder.port, from: source)
            for byte in header { try client.send([byte]) }
            #expect(try client.call(Self.put).code == code)
            #expect(try client.call(106).code == 0)
        }
        withExtendedLifetime((node, recorder)) {}
    }

    @Test func aSecondHeaderDoesNotReachTheNode() throws {
        let node = try NameServerProcess(sections: Self.rules)
        let recorder = try RecorderProcess(to: node.port)
        let client = try RawConnection(port: recorder.port, from: "127.0.0.77")
        try client.send(Self.distant + Self.local + Self.put.frame(opaque: 1))
        try client.expectClose()
        #expect(try node.connect().call(101, ["namespace": "N", "key": "k"]).code == 22)
        withExtendedLifetime(recorder) {}
    }

    @Test func aClientThatClosesDuringTheProbeLosesNothing() throws {
        let node = try NameServerProcess(sections: Self.rules)
        let recorder = try RecorderProcess(to: node.port)
        let client = try RawConnection(port: recorder.port, from: "127.0.0.5")
        try client.send(Self.put.frame(opaque: 1))
        client.close()
        #expect(try poll { try node.connect().call(101, ["namespace": "N", "key": "k"]).code == 0 })
        withExtendedLifetime(recorder) {}
    }

    /// The command connects from 127.0.0.1, which is not the address of this recorder.
    @Test(.slow, arguments: [("permissive", false), ("permissive", true), ("enforcing", true)], [false, true])
    func everyServerIsReached(tls: (mode: String, isUsed: Bool), isOld: Bool) throws {
        let node = try NameServerProcess(sections: "tls: {mode: \(tls.mode)}\n")
        let old = isOld ? try startOldServer(before: node) : nil
        let recorder = try RecorderProcess(to: old?.port ?? node.port, host: "127.0.0.2")
        if tls.mode == "enforcing" {
            // A node that closes a plain connection does not count as one that refuses the header.
            let plain = try RawConnection(host: "127.0.0.2", port: recorder.port)
            try plain.send(Self.put.frame(opaque: 1))
            try plain.expectClose()
        }
        let command = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: ["admin", "kv", "put", "N", "k", "v", "-n", "127.0.0.2:\(recorder.port)", "--timeout", "20s"]
                + (tls.isUsed ? ["--tls"] : []))
        #expect(try command.waitForExit() == .exit(0), "\(command.errorText)")
        #expect(poll { node.process.errorText.contains("PUT_KV_CONFIG") })
        #expect(node.process.errorText.contains("source=127.0.0.1:") != isOld, "\(node.process.errorText)")
        withExtendedLifetime((old, recorder)) {}
    }

    @Test(.slow) func aNodeThatReplacesAnOldServerGetsTheHeader() throws {
        let first = try NameServerProcess()
        let old = try startOldServer(before: first)
        let recorder = try RecorderProcess(to: old.port)
        let clients = try (0..<2).map { _ in try RawConnection(port: recorder.port, from: "127.0.0.77") }
        for client in clients { #expect(try client.call(106).code == 0) }
        _ = try old.process.terminate()
        for client in clients { try client.expectClose() }

        let directory = TemporaryDirectory()
        try directory.write("nodes: [{name: a, listen: '127.0.0.1:\(old.port)'}]\n" + Self.rules, to: "c.yaml")
        let node = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["serve", "--config", "c.yaml", "--node", "a"],
            directory: directory)
        _ = try node.line { $0.contains("boot success") ? true : nil }
        #expect(try RawConnection(port: recorder.port, from: "127.0.0.77").call(Self.put).code == 16)
        withExtendedLifetime((first, node, recorder)) {}
    }
}
