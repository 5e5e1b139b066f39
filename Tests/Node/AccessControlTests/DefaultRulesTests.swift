import AccessControl
import Basics
import Remoting
import TestSupport
import Testing

/// Who may do what if the operator has set no rule, or only some.
@Suite struct DefaultRulesTests {
    private static let requests: [(name: String, request: RawRequest)] = [
        ("look", RawRequest(105)), ("register", RawRequest(103)), ("write", RawRequest(100, ["namespace": "N"])),
        ("drain", RawRequest(100, ["namespace": "HEARSAY_DRAIN"])),
        ("undrain", RawRequest(102, ["namespace": "HEARSAY_DRAIN"])), ("set", RawRequest(318)),
    ]

    private static func networks(_ blocks: String...) -> Networks { Networks(blocks.compactMap { AddressBlock($0) }) }

    /// The other nodes are at 10.0.0.2 and 198.51.100.2, and this host also has 198.51.100.1.
    private func policy(accounts: Accounts? = nil, _ change: (inout AccessRules) -> Void = { _ in }) -> AccessPolicy {
        var policy = AccessPolicy(accounts: accounts)
        change(&policy.rules)
        policy.nodeHosts = Self.networks("10.0.0.2/32", "198.51.100.2/32").blocks
        policy.ownAddresses = Self.networks("198.51.100.1/32").blocks
        return policy
    }

    /// `HOST`, or `HOST via PROXY`.
    private func origin(_ text: String) -> RequestOrigin {
        let hosts = text.split(separator: " via ").map { Address(host: String($0), port: 1) }
        return RequestOrigin(peer: hosts[hosts.count - 1], forwarding: hosts.count == 1 ? .direct : .proxied(hosts[0]))
    }

    private func remark(_ policy: AccessPolicy, _ request: RawRequest, from host: String) throws -> String? {
        let verdict = try judged(request) { policy.judge($0, body: $1, from: origin(host)) }
        return if case .refused(let refusal) = verdict { refusal.remark } else { nil }
    }

    private func allowed(_ policy: AccessPolicy, _ host: String) throws -> String {
        try Self.requests.filter { try remark(policy, $0.request, from: host) == nil }.map(\.name).joined(
            separator: " ")
    }

    @Test(arguments: [
        ("look register write drain undrain set", ["127.0.0.1", "::1"]),
        (
            "look register write drain undrain",
            ["127.9.9.9", "10.0.0.2", "::ffff:10.0.0.2", "198.51.100.1", "198.51.100.2", "10.0.0.2 via 127.0.0.1"]
        ),
        (
            "look register write",
            [
                "10.255.255.255", "172.16.0.0", "172.31.255.255", "192.168.1.1", "100.64.0.0", "100.127.255.255",
                "169.254.1.1", "fc00::1", "fdff::1", "fe80::1%eth0", "::ffff:10.0.0.3", "10.0.0.3 via 127.0.0.1",
                "127.0.0.1 via 10.0.0.3", "10.0.0.3 via 198.51.100.2", "127.0.0.6", "10.0.0.2 via 127.0.0.6",
                "240.0.0.1", "198.19.255.255",
            ]
        ),
        (
            "look",
            [
                "9.255.255.255", "11.0.0.0", "172.15.255.255", "172.32.0.0", "100.63.255.255", "100.128.0.0",
                "198.20.0.0", "239.255.255.255", "198.51.100.3", "2001:db8::1", "fec0::1", "::ffff:203.0.113.9",
                "203.0.113.9 via 127.0.0.1",
                "10.0.0.2 via 203.0.113.9",
            ]
        ),
    ])
    func withoutRules(expected: String, hosts: [String]) throws {
        for host in hosts {
            #expect(try allowed(policy(), host) == expected, "\(host)")
            let isUnconditional = policy().unconditional(for: origin(host)).contains(RequestClasses(.register))
            #expect(isUnconditional == expected.contains("register"), "\(host)")
        }
    }

    @Test(arguments: [
        ("10.0.0.2", "look register write drain undrain"), ("10.0.0.3", "look register write"), ("10.0.1.3", ""),
        ("203.0.113.9", "look"), ("198.51.100.2", ""), ("127.0.0.1", ""),
    ])
    func whoMayNotReadMayNotWrite(host: String, expected: String) throws {
        let policy = policy { $0.lookup.networks = Self.networks("10.0.0.0/24", "203.0.113.0/24") }
        #expect(try allowed(policy, host) == expected)
    }

    @Test func accountsOfLookupsAreNotInherited() throws {
        #expect(try allowed(policy { $0.lookup.needsAccount = true }, "10.0.0.3").hasPrefix("register"))
    }

    @Test func aListOfBrokersReplacesTheDefaultAndAllowsNoDrain() throws {
        let policy = policy { $0.register.networks = Self.networks("203.0.113.0/24") }
        #expect(try allowed(policy, "203.0.113.9") == "look register write")
        #expect(try allowed(policy, "10.0.0.3") == "look")
        #expect(try allowed(policy, "10.0.0.2") == "look drain undrain")
    }

    @Test func aRuleForAdministrationDecidesOnDrains() throws {
        let block = Self.networks("10.0.0.3/32")
        let all = "look register write drain undrain set"
        #expect(try allowed(policy { $0.administer.networks = block }, "10.0.0.3") == all)
        #expect(try allowed(policy { $0.administer.networks = block }, "10.0.0.2") == "look register")
        #expect(try allowed(policy { $0.allowAdministration(from: block.blocks) }, "10.0.0.3") == all)
        #expect(try allowed(policy { $0.allowAdministration(from: block.blocks) }, "10.0.0.2").contains("drain"))
    }

    @Test func anAdminAccountMayDrainFromAPrivateAddress() throws {
        let secret = SecretKey("12345678")
        let policy = policy(accounts: Accounts([Account(accessKey: "ops", secretKey: secret, classes: .all)]))
        var command = RemotingCommand(request: 100, fields: ["namespace": "HEARSAY_DRAIN"])
        RequestSignature.sign(&command, accessKey: "ops", secretKey: secret)
        var request = RawRequest(100)
        request.fields = command.fields?.map { (name: $0.name, value: $0.value) }
        #expect(try remark(policy, request, from: "10.0.0.3") == nil)
        #expect(try remark(policy, request, from: "203.0.113.9") != nil)
    }

    @Test(arguments: ["127.0.0.6", "::6"]) func aSidecarIsNoNodeAlthoughPeersGossipFromIt(host: String) throws {
        var policy = policy()
        policy.nodeHosts += [try #require(AddressBlock(host: host))]
        #expect(try allowed(policy, host) == "look register write")
        #expect(try remark(policy, Self.requests[3].request, from: host)?.contains("administer.networks") == false)
    }

    /// A rootless container gets every connection from its own address.
    @Test func theHostsOwnAddressMatchesLoopbackOnlyInAList() throws {
        var (own, command) = (origin("198.51.100.1"), origin("127.0.0.1"))
        (own.isOwnHost, own.dialled, command.dialled) = (true, own.peer, own.peer)
        #expect(!policy().admits(.administer, from: own) && policy().admits(.administer, from: command))
        for listed in ["127.0.0.1/32", "198.51.100.0/24"] {
            let policy = policy { $0.administer.networks = Self.networks(listed) }
            #expect(policy.admits(.administer, from: own) && policy.admits(.administer, from: command))
        }
    }

    @Test(arguments: [
        (["127.0.0.1", "203.0.113.9", "fe80::1%eth0"], true), (["2001:db8::1", "::1"], true),
        (["127.0.0.1", "::1"], false),
        (["203.0.113.9", "172.17.0.1"], false), (["240.0.0.7"], false),
    ])
    func aHostWithOnlyPublicAddressesGetsANotice(addresses: [String], hasNotice: Bool) {
        #expect((AccessRules().notice(forHostWith: addresses) != nil) == hasNotice)
        #expect(AccessRules.open.notice(forHostWith: addresses) == nil)
    }

    @Test(arguments: ["10.0.0.2", "10.0.0.3", "127.0.0.6", "127.9.9.9", "198.51.100.1"])
    func aFileWithoutAccountsAdmitsNoOtherHost(host: String) throws {
        #expect(try allowed(policy(accounts: Accounts()), host) == "look register")
    }

    @Test(arguments: [
        (
            AllowingLine.Syntax.yaml,
            #"access.register.networks: [127.0.0.0/8, "::1/128", 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, "#
                + #"100.64.0.0/10, 169.254.0.0/16, 198.18.0.0/15, 240.0.0.0/4, "fc00::/7", "fe80::/10", "#
                + #"198.51.100.2/32, "2001:db8::9/128"]"#
        ),
        (.properties, "fe80::/10,198.51.100.2/32,2001:db8::9/128"),
    ])
    func theLineKeepsAllThatWasAllowed(syntax: AllowingLine.Syntax, end: String) throws {
        var policy = policy()
        policy.syntax[.register] = syntax
        for code: Int32 in [103, 904, 216] {
            #expect(try remark(policy, RawRequest(code), from: "2001:db8::9")?.hasSuffix(end) == true)
        }
    }

    @Test func theLineAllowsNoMoreThanTheLookupsDid() throws {
        let policy = policy { $0.lookup.networks = Self.networks("10.0.0.0/24", "203.0.113.0/24") }
        #expect(
            try remark(policy, RawRequest(103), from: "203.0.113.9 via 10.7.7.7")?
                .hasSuffix(": access.register.networks: [10.0.0.0/24, 10.7.7.7/32, 203.0.113.9/32]") == true)
    }
}
