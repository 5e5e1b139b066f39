import Basics
import ClusterConfiguration
import GossipCore
import LocalSystem
import NameServerNode
import Platform
import SecureTransport
import TerminalText

// The gossip of one node, from the cluster.yaml: peers, key, rhythm.

extension GossipOptions {
    /// What the file says of the node's gossip; nil for mode off. A key or certificate that cannot be used is named with the
    /// reason.
    init?(_ setup: NodeSetup, _ cluster: ClusterConfiguration, node: NodeConfiguration) throws {
        let configured = setup.gossip
        guard configured.mode != .off else { return nil }
        let credentials = try Self.credentials(configured.security)
        let keys = try Self.hashKeys(credentials, label: configured.label).map { bytes in
            guard let hash = KeyedHash(key: bytes) else {
                throw ConfigurationFailure("no key for gossip could be derived")
            }
            return GossipKey(hash: hash, salt: fingerprint(of: bytes))
        }
        self = setup.gossipOptions(
            listen: node.gossip, peers: cluster.gossipPeers(of: node.name).map { ($0.name, $0.gossip) }, keys: keys,
            seed: SystemRandomNumberGenerator().drawn())
        if let credentials { security = try Self.security(credentials) }
        switch credentials {
        case .certificates(let files): certificates = files
        case .preSharedKeys(let keys): keyring = keys
        case nil: break
        }
    }

    /// Credentials as read, or nil for plaintext.
    private static func credentials(_ security: GossipConfiguration.Security) throws -> Credentials? {
        switch security {
        case .plaintext: return nil
        case .preSharedKeys(let paths):
            let files = try paths.map { try credential($0, isKey: true) }
            return .preSharedKeys(try usable { () throws(SecureTransportError) in try Keyring(files: files) })
        case .certificates(let paths):
            return .certificates(
                Certificates(
                    certificate: try credential(paths.certificate), privateKey: try credential(paths.privateKey),
                    authority: try credential(paths.authority)))
        }
    }

    private static func credential(_ path: String, isKey: Bool = false) throws -> CredentialFile {
        if path == GossipConfiguration.keyVariable {
            let name = String(path.dropFirst())
            let keys = namesListed(in: unquoted(environment(name) ?? ""))
            if keys.isEmpty {
                throw ConfigurationFailure("gossip.preSharedKeys names the variable \(name), which is not set")
            }
            return CredentialFile(name: name, bytes: Array(keys.joined(separator: "\n").utf8))
        }
        do {
            let limit = CredentialFile.byteLimit
            let bytes = try isKey ? Array(readText(path, limit: limit).utf8) : readFile(path, limit: limit)
            return CredentialFile(name: path, bytes: bytes)
        } catch {
            throw ConfigurationFailure(error)
        }
    }

    private static func usable<Value>(_ make: () throws(SecureTransportError) -> Value) throws -> Value {
        do {
            return try make()
        } catch {
            throw ConfigurationFailure(error)
        }
    }

    /// What the nodes hash with: from the secret that they share, or where they share none (certificates, loopback) from what
    /// they all have.
    private static func hashKeys(_ credentials: Credentials?, label: String) -> [[UInt8]] {
        switch credentials {
        case .preSharedKeys(let keyring): keyring.all.map { $0.deriveHashKey(label: label) }
        case .certificates(let certificates): [deriveHashKey(from: certificates.authority.bytes, label: label)]
        case nil: [deriveHashKey(from: Array(label.utf8), label: label)]
        }
    }

    private static func security(_ credentials: Credentials) throws -> Security {
        .tls(
            server: try usable { () throws(SecureTransportError) in
                try TLSContext(side: .server, credentials: credentials)
            },
            client: try usable { () throws(SecureTransportError) in
                try TLSContext(side: .client, credentials: credentials)
            })
    }
}

extension SystemRandomNumberGenerator {
    fileprivate func drawn() -> UInt64 {
        var generator = self
        return generator.next()
    }
}
