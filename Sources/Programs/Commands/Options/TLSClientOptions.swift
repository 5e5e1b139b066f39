import Arguments

/// Whether and how a command's connections speak TLS, with NameServers and brokers alike, as RocketMQ's `tls.enable`.
struct TLSClientOptions: ParsableArguments {
    @Flag(help: "Use TLS for connections to NameServers and brokers.") var tls = false
    @Option(
        help: """
            PEM file with the trusted CAs. A server's certificate must also have its host name or IP address. Default: \
            verify only the nodes of a cluster.yaml, by its certificate and authority.
            """, completion: .file)
    var tlsAuthority: String?
    @Flag(help: "Sign requests also for TLS servers that are not verified, and do not verify by a cluster.yaml.")
    var tlsInsecure = false
    @Option(help: "PEM file with the client certificate; needs --tls-key.", completion: .file) var tlsCertificate:
        String?
    @Option(help: "PEM file with the client certificate's private key.", completion: .file) var tlsKey: String?

    func validate() throws {
        guard (tlsCertificate == nil) == (tlsKey == nil) else {
            throw ValidationError("--tls-certificate and --tls-key must be used together")
        }
    }
}
