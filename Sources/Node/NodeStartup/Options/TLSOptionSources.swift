import ClusterConfiguration
import LocalSystem
import NameServerNode
import Platform
import SecureTransport

// Where the TLS of the remoting port comes from: the section `tls` of a cluster.yaml, or RocketMQ's own tls.* keys.

extension RemotingTLSOptions {
    /// The section `tls` of a cluster.yaml.
    init(_ configured: TLSConfiguration) throws {
        self.init()
        mode = Mode(rawValue: configured.mode.rawValue) ?? mode
        isForTesting = configured.testMode
        clientCertificates = .init(rawValue: configured.clientCertificates.rawValue) ?? clientCertificates
        authority = configured.authority
        ciphers = try CipherChoice(protocols: configured.protocols, ciphers: configured.ciphers)
        files = try configured.files.map {
            Files(
                certificate: $0.certificate, privateKey: $0.privateKey,
                password: try $0.passwordFile.map { try firstLine(of: $0) })
        }
    }

    /// RocketMQ's own keys (protocol.md 5.6).
    ///
    /// - Throws: what is not understood, or names a file that cannot be read.
    init(_ properties: TLSProperties) throws {
        self.init()
        mode = try properties.word(.mode) ?? mode
        let testMode: Truth? = try properties.word(.testMode)
        isForTesting = testMode.map { $0 == .true } ?? isForTesting
        clientCertificates = try properties.word(.clientCertificates) ?? clientCertificates
        if try properties.word(.checksClients) == Truth.true {
            authority = properties.text(.authority)
            if authority == nil { throw properties.missing(.authority, besides: .checksClients) }
        }
        do {
            ciphers = try CipherChoice(protocols: properties.list(.protocols), ciphers: properties.list(.ciphers))
        } catch {
            let place = TLSProperties.Key(rawValue: error.subject).flatMap { properties[$0]?.place }
            throw ConfigurationFailure("\(place ?? "TLS"): \(error)")
        }
        // RocketMQ's test mode does not look at the files.
        if testMode == .true { return }
        switch (properties.text(.certificate), properties.text(.privateKey)) {
        case (nil, nil): break
        case (_?, nil): throw properties.missing(.privateKey, besides: .certificate)
        case (nil, _?): throw properties.missing(.certificate, besides: .privateKey)
        case (let certificate?, let privateKey?):
            let password = properties[.password]?.value ?? ""
            files = Files(
                certificate: certificate, privateKey: privateKey, password: password.isEmpty ? nil : password)
        }
    }

    /// The file is what counts of a cluster.yaml; a Java option that asks for more must not be passed over.
    func checkAgainst(_ properties: TLSProperties, file: String) throws {
        func check<Word: TLSProperties.Word>(_ key: TLSProperties.Key, _ strictest: Word, _ own: Word, _ ownKey: String)
            throws
        {
            guard own != strictest, try properties.word(key) == strictest else { return }
            throw ConfigurationFailure(
                "\(properties[key]?.place ?? ""): \(key.rawValue)=\(strictest.rawValue), but \(file) has "
                    + "\(own.rawValue): set \(ownKey): \(strictest.rawValue) there, or remove the option")
        }
        try check(.mode, .enforcing, mode, "tls.mode")
        try check(.clientCertificates, .require, clientCertificates, "tls.clientCertificates")
        let checksClients = try properties.word(.checksClients) == Truth.true
        let unmet: [(key: TLSProperties.Key, isUnmet: Bool, advice: String)] = [
            (.checksClients, checksClients && authority == nil, "set tls.authority there"),
            (.certificate, files == nil, "set tls.certificate and tls.privateKey there"),
            (.protocols, true, "move it to tls.protocols there"), (.ciphers, true, "move it to tls.ciphers there"),
        ]
        for (key, isUnmet, advice) in unmet where isUnmet && properties.text(key) != nil {
            throw ConfigurationFailure(
                "\(properties[key]?.place ?? ""): \(key.rawValue) has no effect together with \(file): "
                    + "\(advice), or remove the option"
            )
        }
    }

    /// Why one of RocketMQ's keys changes nothing in these options; nil if it has an effect.
    func reasonForNoEffect(of key: TLSProperties.Key, _ properties: TLSProperties) -> String? {
        switch key {
        case .mode, .file: return nil
        case _ where !key.isServers:
            return "it applies only to clients"
                + (mode == .enforcing ? "" : "; this node also accepts plaintext unless tls.server.mode is enforcing")
        case _ where mode == .disabled: return "tls.server.mode is disabled"
        case .certificate, .privateKey, .password:
            guard files == nil else { return nil }
            guard let test = properties[.testMode], isForTesting else { return "tls.server.keyPath is not set" }
            return "\(test.place): tls.test.mode.enable=true selects a self-signed certificate, as in RocketMQ"
        case .checksClients, .authority:
            if clientCertificates == .none {
                return "clients are not asked for certificates; set tls.server.need.client.auth to optional or require"
            }
            return key == .authority && authority == nil ? "tls.server.authClient is not true" : nil
        default: return nil
        }
    }

    /// What is understood, and may not be what was meant.
    func notices(_ properties: TLSProperties) -> [String] {
        var notices: [String] = []
        if files == nil, !isForTesting, mode != .disabled {
            notices.append(
                "TLS connections are closed because there is no certificate: set tls.server.certPath and "
                    + "tls.server.keyPath"
                    + (mode == .enforcing ? "; plaintext connections are also closed, so no client can connect" : ""))
        }
        if let setting = properties[.clientCertificates], authority == nil, clientCertificates != .none {
            notices.append(
                "\(setting.place): any client certificate is accepted, as in RocketMQ: to verify them, set "
                    + "tls.server.authClient=true and tls.server.trustCertPath")
        }
        if let setting = properties[.clientCertificates], clientCertificates == .require, mode != .enforcing {
            notices.append(
                "\(setting.place): clients without TLS are served without a certificate; set tls.server.mode=enforcing")
        }
        return notices
    }
}

private enum Truth: String, CaseIterable { case `true`, `false` }

extension TLSProperties {
    fileprivate func missing(_ key: Key, besides other: Key) -> ConfigurationFailure {
        ConfigurationFailure("\(self[other]?.place ?? "tls"): \(other.rawValue) also needs \(key.rawValue)")
    }
}

private func firstLine(of path: String) throws -> String {
    do {
        return try readFirstLine(path)
    } catch {
        throw ConfigurationFailure(error)
    }
}
