// TLS on the remoting port (protocol.md 5.6), asked for by Python's ssl module.

import TestSupport
import Testing

import class Foundation.FileManager
import struct Foundation.URL

@Suite(.needs(.python)) struct TLSTests {
    private let listTopics = RawRequest(206)

    /// What one connection with TLS is answered; nil = it was closed.
    private func answer(
        of node: NameServerProcess, prefix: String = "", _ arguments: String..., opaque: Int32 = 7
    ) throws -> RawFrame? {
        let script = URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/tls_client.py"
        let request = listTopics.frame(opaque: opaque)
        let client = try NodeProcess(
            OptionalTool.python.path(),
            arguments: [script, "\(node.port)", "--prefix", hex(Array(prefix.utf8))] + arguments
                + [hex(request)])
        #expect(try client.waitForExit(within: RawConnection.patience) == .exit(0), "\(client.errorText)")
        let line = try #require(client.outputLines.first)
        return line == "closed" ? nil : RawFrame(bytes(hex: line))
    }

    private func hex(_ bytes: [UInt8]) -> String {
        bytes.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
    }

    private func bytes(hex text: String) -> [UInt8] {
        let digits = text.compactMap(\.hexDigitValue)
        return stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
    }

    private func isPlainAnswered(_ node: NameServerProcess) throws -> Bool {
        let connection = try node.connect()
        try connection.send(listTopics.frame(opaque: 5))
        return (try? connection.receiveFrame())?.opaque == 5
    }

    /// The six cells of protocol.md 5.6, with the certificate of the test mode.
    @Test(
        .ownThread,
        arguments: [("disabled", true, false), ("permissive", true, true), ("enforcing", false, true)])
    func item026_tlsModes(mode: String, plain: Bool, secured: Bool) throws {
        let node = try NameServerProcess(["tls.server.mode": mode])
        #expect(try isPlainAnswered(node) == plain)
        #expect(try answer(of: node)?.opaque == (secured ? 7 : nil))
        #expect(try isPlainAnswered(node) == plain)
    }

    /// Without a word about TLS it is permissive. RocketMQ is so for a word that it does not know, too; ours does not start.
    @Test(.ownThread) func permissiveByDefault() throws {
        let node = try NameServerProcess()
        #expect(try isPlainAnswered(node))
        #expect(try answer(of: node, "--version", "1.2")?.opaque == 7)
    }

    /// Whoever writes `enforcing` means it, with a blank behind it and in capitals, too.
    @Test(.ownThread, arguments: ["enforcing ", " ENFORCING", "Enforcing\\t"])
    func enforcesHoweverItIsWritten(mode: String) throws {
        let node = try NameServerProcess(["tls.server.mode": mode])
        #expect(try !isPlainAnswered(node))
        #expect(try answer(of: node)?.opaque == 7)
    }

    @Test(
        .ownThread,
        arguments: [
            (["tls.protocols": "TLSv1.3"], "1.2", false), (["tls.protocols": "TLSv1.2, TLSv1.3"], "1.2", true),
            // Of TLS 1.3 alone, so there is nothing left for 1.2.
            (["tls.ciphers": "TLS_AES_256_GCM_SHA384"], "1.2", false),
            (
                ["tls.ciphers": "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"], "1.2",
                true
            ),
        ] as [(KeyValuePairs<String, String>, String, Bool)])
    func agreesOnWhatItIsTold(properties: KeyValuePairs<String, String>, version: String, isServed: Bool) throws {
        #expect(try answer(of: try NameServerProcess(properties), "--version", version)?.opaque == (isServed ? 7 : nil))
    }

    @Test(.ownThread, arguments: [false, true]) func clusterYAMLCanTurnOldCiphersOff(isRestricted: Bool) throws {
        let suites = "TLS_AES_256_GCM_SHA384, TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
        let node = try NameServerProcess(sections: isRestricted ? "tls.ciphers: [\(suites)]" : "")
        #expect(try answer(of: node, "--version", "1.3")?.opaque == 7)
        #expect(try answer(of: node, "--version", "1.2", "--ciphers", "AESGCM")?.opaque == 7)
        let old = try answer(of: node, "--version", "1.2", "--ciphers", "ECDHE-ECDSA-AES128-SHA")
        #expect(old?.opaque == (isRestricted ? nil : 7))
        #expect(!node.process.errorText.contains("no effect"), "\(node.process.errorText)")
    }

    /// On a busy host an RSA key takes longer than clients wait.
    @Test(.ownThread) func anRSAKeyIsMadeOnlyForAClientThatNeedsIt() throws {
        let node = try NameServerProcess()
        func rsaKeys() -> Int { node.process.errorText.ranges(of: "RSA test certificate").count }
        for version in ["1.3", "1.2"] { #expect(try answer(of: node, "--version", version)?.opaque == 7) }
        #expect(try answer(of: node, "--dribble")?.opaque == 7)
        #expect(rsaKeys() == 0)
        for ciphers in ["aRSA", "aECDSA", "aRSA"] {
            #expect(try answer(of: node, "--version", "1.2", "--ciphers", ciphers)?.opaque == 7, "\(ciphers)")
        }
        #expect(poll { rsaKeys() == 1 }, "\(node.process.errorText)")
    }

    @Test(.ownThread) func noClientWaitsForAnRSAKeyThatAllOfThemNeed() throws {
        let node = try NameServerProcess(["tls.ciphers": "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"])
        #expect(try answer(of: node, "--version", "1.2")?.opaque == 7)
        #expect(try node.process.terminate() == .exit(0))
        #expect(!node.process.errorText.contains("added an RSA test certificate"))
    }

    @Test(.ownThread) func aClientThatLeavesDuringTheHandshakeIsNotLoggedAsRefused() throws {
        let node = try NameServerProcess()
        let connection = try node.connect()
        try connection.send([0x16, 3, 1])
        connection.closeWriting()
        try connection.expectClose()
        #expect(try node.process.terminate() == .exit(0))
        #expect(!node.process.errorText.contains("connectionRefused"), "\(node.process.errorText)")
    }

    /// Neither files nor the test mode: there is nothing to shake hands with.
    @Test(.ownThread) func withoutACertificateItIsClosed() throws {
        let node = try NameServerProcess(["tls.test.mode.enable": "false"])
        #expect(try answer(of: node) == nil)
        #expect(try isPlainAnswered(node))
    }

    @Test(.ownThread, arguments: ["PROXY TCP4 1.2.3.4 5.6.7.8 1111 2222\r\n", ""], [[], ["--dribble"]])
    func item027_proxyHeaderThenTLS(prefix: String, how: [String]) throws {
        let node = try NameServerProcess()
        let answered =
            how.isEmpty ? try answer(of: node, prefix: prefix) : try answer(of: node, prefix: prefix, how[0])
        #expect(answered?.opaque == 7)
        #expect(answered?.code == 0)
    }
}
