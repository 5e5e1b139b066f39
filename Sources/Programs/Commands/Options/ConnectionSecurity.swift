import Arguments
import Basics
import ClusterConfiguration
import LocalSystem
import Platform
import RemotingTransport
import SecureTransport
import TerminalText

/// Decides for every command whether it uses TLS, whom it trusts, and who gets signed requests.
///
/// A NameServer must pass verification if anything is trusted. A broker that does not pass still gets unsigned requests,
/// because brokers make a self-signed certificate by default.
struct ConnectionSecurity {
    let sign: RequestSigner?
    let usesTLS: Bool
    private var ofNameServers = ClientCredentials()
    private var ofBrokers = ClientCredentials()

    var verifiesNameServers: Bool {
        ofNameServers.authority != nil || ofNameServers.nodeCertificate != nil || ofNameServers.nodeAuthority != nil
    }

    /// Ends with exit status 2 if requests would be signed for NameServers that cannot be verified.
    ///
    /// - Parameter file: the cluster.yaml that names the NameServers, if one does.
    init(_ options: TLSClientOptions, _ signing: SigningOptions, file: ClusterConfiguration? = nil) throws {
        (sign, usesTLS) = (try signing.signer(), options.tls || file?.tls.mode == .enforcing)
        guard usesTLS else {
            if options.tlsAuthority == nil, options.tlsCertificate == nil, !options.tlsInsecure { return }
            throw failUsage("--tls-authority, --tls-insecure, --tls-certificate and --tls-key need --tls")
        }
        var given = ClientCredentials()
        given.signsUnverified = options.tlsInsecure
        do {
            if let path = options.tlsAuthority { given.authority = try Self.read(path) }
            if let certificate = options.tlsCertificate, let key = options.tlsKey {
                given.identity = (try Self.read(certificate), try Self.read(key), nil)
            }
        } catch {
            throw failUsage(error)
        }
        (ofNameServers, ofBrokers) = (given, given)
        ofBrokers.acceptsUnverified = true
        // Without `files`, the nodes make their own certificates, which no authority has issued.
        if !options.tlsInsecure, let files = file?.tls.files {
            ofNameServers.nodeCertificate = Self.readIfPossible(files.certificate)
            ofNameServers.nodeAuthority = file?.tls.authority.flatMap(Self.readIfPossible)
        }
        guard sign == nil || verifiesNameServers || options.tlsInsecure else {
            throw failUsage(
                "requests are signed only for a verified TLS server, which cannot misuse the signature: give the "
                    + "NameServers' CA with --tls-authority FILE, or use a cluster.yaml with a readable tls.certificate. "
                    + "To sign for any server, add --tls-insecure")
        }
    }

    /// The platform for connections to NameServers.
    ///
    /// - Parameter hostNames: the name of each address that the command has resolved itself.
    func nameServers(over base: any Platform, hostNames: [Address: String] = [:]) throws -> any Platform {
        guard usesTLS else { return base }
        let platform = try Self.secure(base, with: ofNameServers)
        platform.hostNames = hostNames
        return platform
    }

    /// The platform for connections to brokers.
    func brokers(over base: any Platform) throws -> any Platform {
        usesTLS ? try Self.secure(base, with: ofBrokers) : base
    }

    /// The platform for a client that connects to these NameServers, and to brokers.
    ///
    /// - Parameter serves: whether ports opened on it take TLS connections, too, with the certificate or one that is made.
    func platform(over base: any Platform, nameServers addresses: [Address], serves: Bool = false) throws
        -> any Platform
    {
        guard usesTLS else { return base }
        return SplitPlatform(
            try Self.secure(base, with: ofBrokers, serves: serves), except: addresses,
            through: try nameServers(over: base))
    }

    private static func secure(_ base: any Platform, with client: ClientCredentials, serves: Bool = false) throws
        -> SecuredPlatform
    {
        let shown = client.identity.map {
            ServerCredentials.Identity.files(certificate: $0.certificate, privateKey: $0.privateKey, password: nil)
        }
        // Without a certificate, a broker is in RocketMQ's test mode: it asks clients for one, and trusts none.
        var server = ServerCredentials(identity: shown ?? .generated)
        if shown == nil { (server.clientCertificates, server.trustsNobody) = (.optional, true) }
        do {
            return SecuredPlatform(
                base, client: try TLSContext(client: client), renewedFrom: client,
                server: serves ? try TLSContext(server: server) : nil)
        } catch {
            throw failUsage(error)
        }
    }

    private static func read(_ path: String) throws(PlatformError) -> CredentialFile {
        CredentialFile(name: path, bytes: try readFile(path, limit: CredentialFile.byteLimit))
    }

    /// A copy of the cluster.yaml on another host, or another user, may lack the nodes' files.
    private static func readIfPossible(_ path: String) -> CredentialFile? {
        do {
            return try read(path)
        } catch {
            printError(printable("hearsay: a file of the cluster.yaml is not used to verify the nodes: \(error)"))
            return nil
        }
    }
}

/// Connects to some addresses through another platform.
private final class SplitPlatform: ForwardingPlatform {
    let base: any Platform
    private let addresses: Set<Address>
    private let other: any Platform

    init(_ base: any Platform, except addresses: [Address], through other: any Platform) {
        (self.base, self.addresses, self.other) = (base, Set(addresses), other)
    }

    func connect(to address: Address, timeout: Duration, options: StreamOptions, handler: any StreamHandler)
        -> any ByteStream
    {
        (addresses.contains(address) ? other : base).connect(
            to: address, timeout: timeout, options: options, handler: handler)
    }
}
