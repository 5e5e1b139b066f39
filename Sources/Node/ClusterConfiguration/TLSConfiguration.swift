import SecureTransport

/// TLS on the port of brokers and clients.
package struct TLSConfiguration: Hashable, Sendable {
    /// What is served; RocketMQ's `tls.server.mode`.
    package enum Mode: String, CaseIterable, Hashable, Sendable {
        /// TLS connections are closed.
        case disabled
        /// Plain and TLS connections.
        case permissive
        /// TLS connections only.
        case enforcing
    }

    /// Whether clients show a certificate; RocketMQ's `tls.server.need.client.auth`.
    package enum ClientCertificates: String, CaseIterable, Hashable, Sendable {
        case none, optional, require
    }

    /// Paths of PEM files that belong together.
    package struct Files: Hashable, Sendable {
        /// The certificate and those that lead to its authority.
        package var certificate: String
        /// Its key.
        package var privateKey: String
        /// A file whose first line is the key's password; nil = the key has none.
        package var passwordFile: String?
    }

    /// Default `permissive`, as RocketMQ's; `enforcing` if client certificates are required.
    package var mode = Mode.permissive
    /// Nil: see `testMode`.
    package var files: Files?
    /// Whether a certificate is made up when none is named, as RocketMQ does. Default true.
    package var testMode = true
    /// Default `none`. A file with `require` is valid only with the mode `enforcing` and an authority.
    package var clientCertificates = ClientCertificates.none
    /// A PEM file with the authorities of the clients' certificates; nil takes any certificate.
    package var authority: String?
    /// The allowed versions, such as `TLSv1.3`; nil for 1.2 and 1.3.
    package var protocols: [String]?
    /// The allowed cipher suites, by their standard names; nil for OpenSSL's choice.
    package var ciphers: [String]?

    /// The defaults above.
    package init() {}

    enum Key: String, SectionKey {
        case mode, certificate, privateKey, passwordFile, testMode, clientCertificates, authority, protocols, ciphers
        static let section = "tls"
    }
}

extension TLSConfiguration {
    /// `files` turns paths of the file into paths to open.
    init(_ reader: MappingReader<Key>, files paths: RelativePaths) {
        self.init()
        testMode = reader.boolean(.testMode, default: testMode)
        clientCertificates = reader.choice(.clientCertificates, default: clientCertificates)
        mode = reader.choice(.mode, default: clientCertificates == .require ? .enforcing : mode)
        authority = reader.optionalPath(.authority).map(paths.resolved)
        let certificate = reader.optionalPath(.certificate).map(paths.resolved)
        let privateKey = reader.optionalPath(.privateKey).map(paths.resolved)
        let passwordFile = reader.optionalPath(.passwordFile).map(paths.resolved)
        if let certificate, let privateKey {
            files = Files(certificate: certificate, privateKey: privateKey, passwordFile: passwordFile)
        }
        for (given, missing) in [(Key.certificate, Key.privateKey), (.privateKey, .certificate)]
        where reader.isGiven(given) && !reader.isGiven(missing) {
            reader.report(given, "also needs \(missing.rawValue)")
        }
        if passwordFile != nil, !reader.isGiven(.privateKey) {
            reader.report(.passwordFile, "also needs certificate and privateKey")
        }
        if reader.isLeftBlank(.authority), clientCertificates != .none {
            reader.report(.authority, "is empty, so any client certificate would be accepted: name the CA's file")
        } else if !reader.isGiven(.authority), clientCertificates == .require {
            reader.report(.clientCertificates, "require also needs tls.authority, the file of the clients' CA")
        } else if authority == nil, clientCertificates == .optional {
            reader.remark(.clientCertificates, "accepts any certificate, because tls.authority is not set")
        }
        if clientCertificates == .require, mode != .enforcing {
            reader.report(
                .mode,
                "\(mode.rawValue) serves clients without a certificate, but tls.clientCertificates is require: set "
                    + "tls.mode to enforcing, or tls.clientCertificates to optional")
        }
        if authority != nil, clientCertificates == .none {
            reader.report(.authority, "has no effect with clientCertificates: none; write optional or require")
        }
        readCipherChoice(reader)
    }

    /// More names than OpenSSL knows.
    private static let nameLimit = 512

    private mutating func readCipherChoice(_ reader: MappingReader<Key>) {
        func names(_ key: Key) -> [String]? {
            let names = reader.values(key, limit: Self.nameLimit) { (text) throws(ValueFault) in
                guard text.utf8.count <= 80, text.utf8.allSatisfy({ (33...126).contains($0) }), !text.contains(",")
                else {
                    throw ValueFault("is not one name; write a list without quotes, as in [A, B]")
                }
                return text
            }
            if reader.isEmptyList(key) { reader.report(key, "is empty; remove the key to allow the defaults") }
            return names.isEmpty ? nil : names
        }
        (protocols, ciphers) = (names(.protocols), names(.ciphers))
        do {
            _ = try CipherChoice(protocols: protocols, ciphers: ciphers)
        } catch {
            reader.report(error.subject == "tls.protocols" ? .protocols : .ciphers, error.reason)
        }
    }
}
