import Testing

@testable import ClusterConfiguration

private let node = "nodes: [{name: a, listen: 'h:1'}]\n"

@Suite struct TLSConfigurationTests {
    @Test func everythingGiven() throws {
        let text =
            node
            + "tls: {mode: enforcing, certificate: a.pem, privateKey: /k/a.key, passwordFile: p, testMode: false, "
            + "clientCertificates: require, authority: ca.pem}\n"
        let tls = try ClusterConfiguration.parse(bytes: Array(text.utf8), fileName: "etc/c.yaml").tls
        var expected = TLSConfiguration()
        expected.mode = .enforcing
        expected.files = .init(certificate: "etc/a.pem", privateKey: "/k/a.key", passwordFile: "etc/p")
        expected.testMode = false
        expected.clientCertificates = .require
        expected.authority = "etc/ca.pem"
        #expect(tls == expected)
    }

    @Test(arguments: [
        WrongFile(
            "half a pair", node + "tls: {certificate: a.pem}\n",
            "c.yaml:2: tls.certificate: also needs privateKey"),
        WrongFile(
            "a password for nothing", node + "tls: {passwordFile: p}\n",
            "c.yaml:2: tls.passwordFile: also needs certificate and privateKey"),
        WrongFile(
            "an authority for nobody", node + "tls: {authority: ca.pem}\n",
            "c.yaml:2: tls.authority: has no effect with clientCertificates: none; write optional or require"),
        WrongFile(
            "an authority from an unset variable", node + "tls:\n  clientCertificates: require\n  authority:\n",
            "c.yaml:4: tls.authority: is empty, so any client certificate would be accepted: name the CA's file"),
        WrongFile(
            "OpenSSL's name of a suite", node + "tls: {ciphers: [ECDHE-RSA-AES128-GCM-SHA256]}\n",
            "c.yaml:2: tls.ciphers: 'ECDHE-RSA-AES128-GCM-SHA256' is not a known cipher; use names such as "
                + "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"),
        WrongFile(
            "no suite", node + "tls: {ciphers: []}\n",
            "c.yaml:2: tls.ciphers: is empty; remove the key to allow the defaults"),
        WrongFile(
            "no version in common", node + "tls:\n  protocols: [TLSv1.2]\n  ciphers: [TLS_AES_256_GCM_SHA384]\n",
            "c.yaml:4: tls.ciphers: no usable protocol and cipher remain; TLSv1.2 and TLSv1.3 are supported, each with its "
                + "own ciphers"),
        WrongFile(
            "misspelt", node + "tls: {mode: enforce, clientCertificate: none}\n",
            "c.yaml:2: tls.mode: 'enforce' is not one of disabled, permissive, enforcing; did you mean 'enforcing'?",
            "c.yaml:2: unknown key 'clientCertificate' in tls; did you mean 'clientCertificates'?"),
    ])
    func isExplained(_ file: WrongFile) {
        #expect(faults(file.text) == file.messages)
    }

    @Test(arguments: [("require", TLSConfiguration.Mode.enforcing), ("optional", .permissive)])
    func requiredCertificatesEnforceTLS(demand: String, mode: TLSConfiguration.Mode) throws {
        let text = node + "tls: {clientCertificates: \(demand), authority: ca.pem}\n"
        let cluster = try ClusterConfiguration.parse(bytes: Array(text.utf8), fileName: "c.yaml")
        #expect(cluster.tls.mode == mode && cluster.notices.isEmpty)
    }

    @Test(arguments: ["permissive", "disabled"]) func requiredCertificatesAllowNoOtherMode(mode: String) {
        let messages = faults(node + "tls: {mode: \(mode), clientCertificates: require, authority: ca.pem}\n")
        #expect(messages.count == 1 && messages[0].hasPrefix("c.yaml:2: tls.mode: \(mode) serves clients without"))
    }

    @Test(arguments: ["", ", mode: enforcing", ", authority: null"])
    func requiredCertificatesNeedAnAuthority(more: String) {
        #expect(
            faults(node + "tls: {clientCertificates: require\(more)}\n") == [
                "c.yaml:2: tls.clientCertificates: require also needs tls.authority, the file of the clients' CA"
            ])
    }

    private static let key = String(repeating: "5a0f", count: 16)

    @Test(arguments: ["[\(key)]", "[\(key), \(key)]", key]) func aPastedKeyIsNotPrinted(value: String) {
        let messages = faults(node + "gossip: {mode: protect, preSharedKeys: \(value)}\n")
        #expect(!messages.isEmpty && !messages.contains { $0.contains("5a0f") }, "\(messages)")
    }
}
