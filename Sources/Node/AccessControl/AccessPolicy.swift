// Decides who may send what. The shell (NameServerNode/Access) asks it, answers for it, counts and writes down.
//
//   connection opens ──origin──▶ unconditional(for:) ──classes──▶ kept by the connection; their requests are not looked at again
//   any other request ──header, body, origin──▶ judge ──▶ allowed · refused

import Basics
import Remoting

/// The rules in force and the accounts that they speak of.
public struct AccessPolicy: Sendable {
    /// Per class: networks, and whether an account is needed.
    public var rules: AccessRules
    /// Who may sign.
    public var accounts: Accounts

    /// What RocketMQ's producers, consumers and proxy send to a NameServer.
    private static let clientCodes = [RequestCode.getRouteInfoByTopic, RequestCode.getBrokerClusterInfo]

    /// Puts the two together.
    public init(rules: AccessRules = AccessRules(), accounts: Accounts = Accounts()) {
        (self.rules, self.accounts) = (rules, accounts)
    }

    /// The classes that need no look at single requests from there: never administration, each request of which is written
    /// down.
    public func unconditional(for origin: RequestOrigin) -> RequestClasses {
        var classes: RequestClasses = []
        for requestClass in [RequestClass.lookup, .register] {
            let rule = rules[requestClass]
            if !rule.needsAccount, rule.networks.contain(origin) { classes.insert(RequestClasses(requestClass)) }
        }
        return classes.intersection(origin.portClasses)
    }

    /// Whether a request is served.
    ///
    /// Costs a signature only where an account is needed, or to tell who administers.
    public func judge(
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
        let (rule, isShared) = rule(for: header.code, of: requestClass, from: origin)
        guard rule.networks.contain(origin) else {
            let concernsSettings = rules.sharesAdministration && header.code == RequestCode.updateNameServerConfig
            return refused(
                requestClass, .network,
                requestClass.refusal(of: origin, outside: rule.networks, concernsSettings: concernsSettings))
        }
        let key = header.field("AccessKey") ?? UnsafeRawBufferPointer(start: nil, count: 0)
        guard rule.needsAccount else {
            guard requestClass == .administer, !key.isEmpty, accounts.count > 0 else { return .allowed(accessKey: nil) }
            return .allowed(accessKey: signer(header, body, key)?.accessKey)
        }
        if key.isEmpty {
            let key = isShared ? "accountsFile" : "\(requestClass).accounts"
            return refused(
                requestClass, .unsigned,
                "\(requestClass.noun) an account, and this request has no access key: see access.\(key)")
        }
        guard let account = signer(header, body, key) else {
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

    /// What counts for a request: the rule of its class, or for administration that is shared and not from a network of
    /// `administer`, that of registrations. Where there are accounts, one that administers must have signed it then.
    private func rule(
        for code: Int32, of requestClass: RequestClass, from origin: RequestOrigin
    ) -> (rule: AccessRules.Rule, isShared: Bool) {
        let own = rules[requestClass]
        guard requestClass == .administer, rules.sharesAdministration, code != RequestCode.updateNameServerConfig,
            !own.networks.contain(origin)
        else { return (own, false) }
        let needsAccount = rules.register.needsAccount || accounts.count > 0
        return (AccessRules.Rule(networks: rules.register.networks, needsAccount: needsAccount), true)
    }

    /// The account that signed the request; nil for an unknown access key and for a wrong signature, after the same work.
    private func signer(
        _ header: borrowing CommandHeader, _ body: UnsafeRawBufferPointer, _ key: UnsafeRawBufferPointer
    ) -> Account? {
        let account = accounts.account(key)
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

extension RequestClass {
    /// The beginning of "… an account".
    fileprivate var noun: String {
        switch self {
        case .lookup: "lookups need"
        case .register: "registrations need"
        case .administer: "administration needs"
        }
    }

    fileprivate func refusal(
        of origin: RequestOrigin, outside networks: Networks, concernsSettings: Bool
    ) -> String {
        let subject =
            switch self {
            case .lookup: "lookups are"
            case .register: "registrations are"
            case .administer: "administration \(concernsSettings ? "of settings " : "")is"
            }
        let option = self == .administer ? " or serve --allow-admin" : ""
        return "\(subject) allowed from \(networks) only, not from \(origin): see access.\(self).networks\(option)"
    }
}
