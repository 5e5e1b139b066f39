import Basics
import COpenSSL
import Platform
import TestSupport
import Testing

@testable import SecureTransport

@Suite struct GeneratedIdentityTests {
    /// What a client offers, in OpenSSL's notation.
    private struct Offer {
        var version = TLS1_2_VERSION
        var ciphers = "DEFAULT"
        var groups = "X25519:P-256"
        var signatures = "ECDSA+SHA256:RSA-PSS+SHA256"

        func context() throws -> TLSContext {
            let client = try TLSContext(client: ClientCredentials())
            #expect(hearsay_ssl_set_versions(client.raw, version, version) == 1)
            #expect(SSL_CTX_set_cipher_list(client.raw, ciphers) == 1)
            #expect(hearsay_ssl_set_groups(client.raw, groups) == 1)
            var list = Array(signatures.utf8CString)
            #expect(SSL_CTX_ctrl(client.raw, SSL_CTRL_SET_SIGALGS_LIST, 0, &list) == 1)
            return client
        }
    }

    /// The hello arrives in pieces of a few bytes. `step` runs between them.
    private func connects(_ offer: Offer, to server: TLSContext, step: (MemoryPlatform) -> Void = { _ in }) throws
        -> Bool
    {
        let platform = MemoryPlatform(seed: 1, pieceLimit: 50)
        defer { platform.stop() }
        let (address, caller) = (Address(host: "far", port: 1), TestHandler())
        _ = try platform.listen(
            at: address, options: .init(),
            handler: SecureListener(on: platform, context: server, handler: TestAcceptor { _ in TestHandler() }))
        let stream = SecureStream.connect(
            on: platform, to: address, timeout: .seconds(1), context: try offer.context(), secure: .patient,
            handler: caller)
        platform.run { step(platform) }
        stream.close()
        platform.run()
        return caller.opened == 1
    }

    @Test func oneRSAKeyIsMadeForTheClientsThatCannotUseECDSA() throws {
        let server = try TLSContext(server: ServerCredentials(identity: .generated))
        var keys = 0
        server.onFallbackKey = { keys += 1 }
        let withECDSA = [
            Offer(), Offer(ciphers: "aRSA:aECDSA"), Offer(version: TLS1_3_VERSION, ciphers: "aRSA", groups: "X25519"),
        ]
        for offer in withECDSA { #expect(try connects(offer, to: server) && keys == 0, "\(offer)") }
        let withoutECDSA = [
            Offer(ciphers: "aRSA"), Offer(ciphers: "kRSA"), Offer(groups: "P-384"), Offer(signatures: "RSA+SHA256"),
            // The server does not have this ECDSA cipher.
            Offer(ciphers: "ECDHE-ECDSA-AES128-CCM:aRSA"),
            Offer(version: TLS1_3_VERSION, signatures: "ECDSA+SHA384:RSA-PSS+SHA256"),
        ]
        for offer in withoutECDSA + withECDSA { #expect(try connects(offer, to: server) && keys == 1, "\(offer)") }
    }

    @Test func theTimeForTheKeyDoesNotCountAgainstTheClient() throws {
        let server = try TLSContext(server: ServerCredentials(identity: .generated))
        let isOpen = try connects(Offer(ciphers: "aRSA"), to: server) { platform in
            // Until the key is there, the clock moves on and no timer runs, as in a blocked loop.
            if server.hasFallbackKey { return platform.advance(by: .zero) }
            if platform.runningTimers == 2 { platform.now = .zero + .seconds(10) }
        }
        #expect(isOpen)
    }

    private static let rsa = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"

    @Test(
        arguments: [
            (nil, nil, false), (["TLSv1.2"], nil, false), (nil, [rsa], true),
            (nil, [rsa, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"], false),
            (nil, [rsa, "TLS_AES_128_GCM_SHA256"], false), (["TLSv1.2"], [rsa, "TLS_AES_128_GCM_SHA256"], true),
        ] as [([String]?, [String]?, Bool)])
    func whichSettingsNeedRSA(protocols: [String]?, ciphers: [String]?, needsRSA: Bool) throws {
        #expect(try CipherChoice(protocols: protocols, ciphers: ciphers).needsRSA == needsRSA)
    }
}
