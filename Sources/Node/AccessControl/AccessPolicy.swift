// Decides who may send what, at every port. The shell (NameServerNode/Access) asks it, answers for it, counts and writes down.
//
//   connection opens ──origin──▶ unconditional(for:) ──classes──▶ kept by the connection; their requests are not looked at again
//   any other request ──header, body, origin──▶ judge ──▶ allowed · refused
//   HTTP request ──origin──▶ judgeReader ──▶ allowed · refused

import Basics
import Remoting

/// The rules in force, and the accounts and hosts that they refer to.
package struct AccessPolicy: Sendable {
    /// Per class: networks, and whether an account is needed.
    package var rules: AccessRules
    /// Who may sign; nil without an accounts file. A file without accounts still requires a signature, and so admits nobody.
    package var accounts: Accounts?
    /// The addresses of the cluster's nodes.
    package var nodeHosts: [AddressBlock] = []
    /// The addresses of this host's interfaces.
    package var ownAddresses: [AddressBlock] = []
    /// How a refusal writes the setting of each class. Default: as in cluster.yaml.
    package var syntax: [RequestClass: AllowingLine.Syntax] = [:]
    /// The same for `AccessRules.clusters`.
    package var clusterSyntax = AllowingLine.Syntax.yaml

    /// What RocketMQ's producers, consumers and proxy send to a NameServer.
    private static let clientCodes = [RequestCode.getRouteInfoByTopic, RequestCode.getBrokerClusterInfo]

    /// A policy that knows no node's address yet.
    package init(rules: AccessRules = AccessRules(), accounts: Accounts? = nil) {
        (self.rules, self.accounts) = (rules, accounts)
    }

    /// The classes that need no look at single requests from there: never administration, each request of which is written
    /// down. The caller must still check the cluster of a registration, if `AccessRules.clusters` is set.
    package func unconditional(for origin: RequestOrigin) -> RequestClasses {
        var classes: RequestClasses = []
        for requestClass in [RequestClass.lookup, .register] where !rules[requestClass].needsAccount {
            if admits(requestClass, from: origin) { classes.insert(RequestClasses(requestClass)) }
        }
        return classes.intersection(origin.portClasses)
    }

    /// Whether the origin is in the networks of the class. Default networks never include a host that may not look up.
    package func admits(_ requestClass: RequestClass, from origin: RequestOrigin) -> Bool {
        let rule = rules[requestClass]
        guard rule.hasDefaultNetworks else { return rule.networks.contain(origin) }
        let isInside = rule.networks.contain(origin) || requestClass == .register && isInCluster(origin, or: .private)
        return isInside && rules.lookup.networks.contain(origin)
    }

    /// Whether the origin is this host or that of another node. Peers gossip from a sidecar's address, but so does every pod.
    package func isNodeHost(_ origin: RequestOrigin) -> Bool { !origin.isSidecar && isInCluster(origin, or: .loopback) }

    private func isInCluster(_ origin: RequestOrigin, or networks: Networks) -> Bool {
        Networks(networks.blocks + nodeHosts + ownAddresses).contain(origin)
    }

    /// Whether a request is served.
    ///
    /// Costs a signature only where an account is needed, or to tell who administers.
    ///
    /// - Parameter clusters: the RocketMQ clusters that a request of the class `register` speaks for.
    package func judge(
        _ header: borrowing CommandHeader, body: UnsafeRawBufferPointer, from origin: RequestOrigin,
        clusters: [String] = []
    ) -> AccessVerdict {
        // The cluster comes last, so that a host which may not register does not learn the listed names.
        let verdict = judgeSender(header, body: body, from: origin)
        guard case .allowed = verdict, let cluster = clusters.first(where: { !rules.admits(cluster: $0) }) else {
            return verdict
        }
        return refused(.register, .cluster, remark(cluster: cluster))
    }

    private func judgeSender(
        _ header: borrowing CommandHeader, body: UnsafeRawBufferPointer, from origin: RequestOrigin
    ) -> AccessVerdict {
        let requestClass = RequestClass(of: header.code)
        if origin.isClientsOnly, !Self.clientCodes.contains(header.code) {
            return refused(
                requestClass, .network,
                "this port is an address view that serves only producers and consumers: see views.clientsOnly")
        }
        guard origin.portClasses.contains(RequestClasses(requestClass)) else {
            return refused(
                requestClass, .network,
                "this port is an address view that does not allow \(requestClass) requests: see views.allow")
        }
        let key = header.field("AccessKey") ?? UnsafeRawBufferPointer(start: nil, count: 0)
        switch demand(on: header, of: requestClass, from: origin) {
        case .otherAddress(let remark): return refused(requestClass, .network, remark)
        case .nothing:
            guard requestClass == .administer, !key.isEmpty, accounts != nil else { return .allowed(accessKey: nil) }
            return .allowed(accessKey: signer(header, body, key)?.accessKey)
        case .account(let setting):
            guard key.isEmpty else { return judge(signer(header, body, key), for: requestClass, from: origin) }
            return refused(
                requestClass, .unsigned,
                "\(requestClass.noun) an account, and this request has no access key: see access.\(setting)")
        }
    }

    /// Whether an HTTP request may read the tables. It can show neither a signature nor a certificate.
    package func judgeReader(from origin: RequestOrigin, needsCertificate: Bool) -> AccessVerdict {
        guard admits(.lookup, from: origin) else { return refused(.lookup, .network, remark(.lookup, origin)) }
        let isLocal = origin.forwarding == .direct && Networks.local.contain(origin)
        guard !isLocal, rules.lookup.needsAccount || needsCertificate else { return .allowed(accessKey: nil) }
        let need = needsCertificate ? "a certificate (tls.clientCertificates)" : "an account (access.lookup.accounts)"
        return refused(
            .lookup, .unsigned,
            "lookups need \(need), so the console and /api answer only 127.0.0.1 and ::1, not \(origin). "
                + "Use an SSH tunnel or kubectl port-forward")
    }

    // MARK: Networks

    /// What a request needs in order to be served.
    private enum Demand {
        case nothing
        /// A signature, because of this key of the section `access`.
        case account(setting: String)
        case otherAddress(remark: String)
    }

    private func demand(
        on header: borrowing CommandHeader, of requestClass: RequestClass, from origin: RequestOrigin
    ) -> Demand {
        if admits(requestClass, from: origin) {
            return rules[requestClass].needsAccount ? .account(setting: "\(requestClass).accounts") : .nothing
        }
        guard requestClass == .administer, rules.sharesAdministration else {
            return .otherAddress(remark: remark(requestClass, origin))
        }
        if header.code == RequestCode.updateNameServerConfig {
            return .otherAddress(
                remark: "administration of settings is allowed from \(Networks(blocks(of: .administer))) only, "
                    + "not from \(origin): see access.administer.networks or serve --allow-admin")
        }
        let needsAccount = rules.register.needsAccount || accounts != nil
        let allowed = needsAccount ? Demand.account(setting: "accountsFile") : .nothing
        if Self.changesDrain(header) {
            if isNodeHost(origin), admits(.lookup, from: origin) { return allowed }
            guard needsAccount else { return .otherAddress(remark: remarkOnDrain(origin)) }
        }
        if admits(.register, from: origin) { return allowed }
        return .otherAddress(remark: remark(.register, origin, subject: RequestClass.administer.subject))
    }

    private static func changesDrain(_ header: borrowing CommandHeader) -> Bool {
        (header.code == RequestCode.putKVConfig || header.code == RequestCode.deleteKVConfig)
            && header.string("namespace") == DrainMark.namespace
    }

    // MARK: Accounts

    private func judge(_ account: Account?, for requestClass: RequestClass, from origin: RequestOrigin) -> AccessVerdict
    {
        guard let account else {
            return refused(
                requestClass, .signature, "the access key or the signature is wrong: see access.accountsFile")
        }
        guard account.classes.contains(RequestClasses(requestClass)) else {
            return refused(
                requestClass, .account, of: account,
                "the account is not permitted to send \(requestClass) requests: see its admin and classes in "
                    + "access.accountsFile")
        }
        guard account.networks.contain(origin) else {
            return refused(
                requestClass, .accountNetwork, of: account,
                "the account may be used from \(account.networks) only, not from \(origin): "
                    + "see its networks in access.accountsFile")
        }
        return .allowed(accessKey: account.accessKey)
    }

    /// The account that signed the request; nil for an unknown access key and for a wrong signature, after the same work.
    private func signer(
        _ header: borrowing CommandHeader, _ body: UnsafeRawBufferPointer, _ key: UnsafeRawBufferPointer
    ) -> Account? {
        let account = accounts?.account(key)
        let isRight = RequestSignature.verifies(header, body: body, with: account?.secretKey ?? Accounts.decoy)
        return isRight ? account : nil
    }

    private func refused(
        _ requestClass: RequestClass, _ reason: AccessRefusal.Reason, of account: Account? = nil, _ remark: String
    ) -> AccessVerdict {
        .refused(
            AccessRefusal(requestClass: requestClass, reason: reason, accessKey: account?.accessKey, remark: remark))
    }
}
