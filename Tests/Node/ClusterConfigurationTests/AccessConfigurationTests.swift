import AccessControl
import Basics
import TestSupport
import Testing

@testable import ClusterConfiguration

private let node = "nodes: [{name: a, listen: '10.0.0.1:1'}]\n"

@Suite struct AccessConfigurationTests {
    private func parse(_ text: String) throws -> ClusterConfiguration {
        try ClusterConfiguration.parse(bytes: Array(text.utf8), fileName: "etc/c.yaml")
    }

    @Test func everythingGiven() throws {
        let access = try parse(
            node + """
                access:
                  lookup: {networks: [10.0.0.0/8, fd00::/8], accounts: true}
                  register: {networks: []}
                  administer: {accounts: true}
                  accountsFile: accounts.yaml
                  auditLog: /var/log/audit.log
                """
        ).access
        let ten = try #require(AddressBlock("10.0.0.0/8"))
        let local = try #require(AddressBlock("fd00::/8"))
        #expect(access.rules.lookup == .init(networks: Networks([ten, local]), needsAccount: true))
        // Nobody, and not everybody.
        #expect(access.rules.register == .init(networks: Networks([]), needsAccount: false))
        #expect(access.rules.administer.networks == .local && access.rules.administer.needsAccount)
        #expect(access.accountsFile == "etc/accounts.yaml")
        #expect(access.auditLog == "/var/log/audit.log")
    }

    @Test(arguments: ["", "access: {}\n", "access: {lookup: {}, administer: {}, accountsFile: null}\n"])
    func nothingGiven(text: String) throws { #expect(try parse(node + text).access == AccessConfiguration()) }

    /// What a file says of administration is what it means; without a word it follows registrations.
    @Test(arguments: [
        ("", true), ("access: {administer: {}}\n", true), ("access: {administer: {accounts: false}}\n", false),
        ("access: {administer: {networks: [127.0.0.1, '::1/128']}}\n", false),
        ("access: {administer: {networks: []}}\n", false),
    ])
    func administration(text: String, follows: Bool) throws {
        let rules = try parse(node + text).access.rules
        #expect(rules.sharesAdministration == follows)
        #expect(rules.administer.networks.blocks == (text.contains("networks: []") ? [] : Networks.local.blocks))
    }

    @Test(
        arguments: [
            ("{}", nil), ("{clusters: [Shop, '1', 支付]}", ["1", "Shop", "支付"]), ("{clusters: []}", []),
            ("{clusters: }", []),
        ] as [(String, [String]?)])
    func clusters(text: String, names: [String]?) throws {
        let rules = try parse(node + "access: {register: \(text)}\n").access.rules
        #expect(rules.clusters == names && rules.register == AccessRules().register)
    }

    @Test(arguments: [
        WrongFile(
            "one cluster", node + "access: {register: {clusters: Shop}}\n",
            "c.yaml:2: access.register.clusters: must be a list (- …), not 'Shop'"),
        WrongFile(
            "no names", node + "access: {register: {clusters: ['Shop, Pay', '*']}}\n",
            "c.yaml:2: access.register.clusters: '*' is a pattern; list each name, or remove the key to allow all clusters",
            "c.yaml:2: access.register.clusters: 'Shop, Pay' is not one name; list each brokerClusterName by itself, as in [Shop, Payments]"
        ),
        WrongFile(
            "clusters elsewhere", node + "access: {lookup: {clusters: [a]}, register: {cluster: [a]}}\n",
            "c.yaml:2: unknown key 'cluster' in access.register; did you mean 'clusters'?",
            "c.yaml:2: unknown key 'clusters' in access.lookup; known: networks, accounts"),
        WrongFile(
            "accounts without a file", node + "access:\n  lookup: {accounts: true}\n",
            "c.yaml:3: access.lookup.accounts: true needs access.accountsFile, which lists the accounts"),
        WrongFile(
            "no network", node + "access: {administer: {networks: [10.0.0.1/8]}}\n",
            "c.yaml:2: access.administer.networks: '10.0.0.1/8' is not a valid network; write address/prefix with no bits "
                + "set beyond the prefix, as in 10.0.0.0/8, fd00::/8 or 10.0.0.5/32"),
        WrongFile(
            "misspelt", node + "access: {admin: {}, register: {network: []}}\n",
            "c.yaml:2: unknown key 'admin' in access; did you mean 'administer'?",
            "c.yaml:2: unknown key 'network' in access.register; did you mean 'networks'?"),
    ])
    func isExplained(_ file: WrongFile) { #expect(faults(file.text) == file.messages) }

    /// What `hearsay check` says of a cluster that more than this machine reaches.
    @Test(
        arguments: [
            ("access: {register: {networks: [10.0.0.0/8]}}\n", []),
            ("\n", []),
            (
                "access: {register: {clusters: [shop]}}\nbrokers: [{group: g, cluster: Shop, replicas: [{id: 0, listen: '10.0.0.2:1'}]}]\n",
                [
                    "etc/c.yaml:2: access.register.clusters does not list Shop, so this file's brokers of that cluster cannot register"
                ]
            ),
            (
                "access: {register: {networks: [0.0.0.0/0, '::/0']}}\n",
                [
                    "etc/c.yaml:2: access.register is open to everybody without accounts, and node a listens on 10.0.0.1:1: "
                        + "anyone who can reach it can register and unregister brokers, and change topics, key-values and write "
                        + "permissions"
                ]
            ),
            (
                "access:\n  register: {networks: [10.0.0.0/8]}\n  administer: {networks: [127.0.0.0/8, '::1/128']}\n",
                [
                    "etc/c.yaml:4: access.administer allows administration only from this host, and node a listens on 10.0.0.1:1: "
                        + "mqadmin and dashboards on other hosts get code 16, and a topic that deleteTopic removed from the brokers stays in "
                        + "the routes. Without access.administer, topics, key-values and write permissions can be changed from wherever "
                        + "brokers may register"
                ]
            ),
            (
                "access:\n  register: {networks: [10.0.0.0/8]}\n  administer: {networks: [10.0.0.0/8]}\n",
                [
                    "etc/c.yaml:4: access.administer is open to 10.0.0.0/8 without accounts, and node a listens on 10.0.0.1:1: "
                        + "anyone in these networks can wipe permissions, delete topics and change settings"
                ]
            ),
            (
                "access: {accountsFile: a, register: {accounts: true}, administer: {networks: [10.0.0.0/8], accounts: true}}\n",
                [
                    "etc/c.yaml:2: access.register.accounts rejects brokers of RocketMQ 4.9 and older, which never sign "
                        + "registrations: allow them by network instead (access.register.networks)"
                ]
            ),
        ] as [(String, [String])])
    func notices(text: String, lines: [String]) throws {
        #expect(try exposures(node + text) == lines)
    }

    private func exposures(_ text: String) throws -> [String] {
        let directory = TemporaryDirectory()
        let file = try directory.write(text, to: "c.yaml")
        return try NodeSettings(file: file, node: "a", overrides: SettingOverrides()).exposures(file: file)
            .map { "etc" + $0.dropFirst(directory.path.count) }
    }

    @Test func nothingToSayOfOneMachine() throws {
        let here = "nodes: [{name: a, listen: '127.0.0.1:1'}, {name: b, listen: 'localhost:2'}]\n"
        #expect(try exposures(here + "access: {administer: {networks: [10.0.0.0/8]}}\n") == [])
    }
}

@Suite struct AccountsFileTests {
    private func faults(_ text: String) -> [String] {
        do {
            _ = try AccountsFile.parse(bytes: Array(text.utf8), fileName: "a.yaml")
            return []
        } catch {
            return error.errors.map(\.description)
        }
    }

    private func parse(_ text: String) throws -> Accounts {
        try AccountsFile.parse(bytes: Array(text.utf8), fileName: "a.yaml")
    }

    /// As RocketMQ ships it (distribution/conf/plain_acl.yml): brokers and nodes can share a file.
    @Test func plainACLOfRocketMQ() throws {
        let accounts = try parse(
            """
            globalWhiteRemoteAddresses:
              - 10.10.103.*
              - 192.168.0.*

            accounts:
              - accessKey: RocketMQ
                secretKey: 12345678
                whiteRemoteAddress:
                admin: false
                defaultTopicPerm: DENY
                defaultGroupPerm: SUB
                topicPerms:
                  - topicA=DENY
                  - topicB=PUB|SUB
                groupPerms:
                  - groupA=DENY

              - accessKey: rocketmq2
                secretKey: 12345678
                whiteRemoteAddress: 192.168.1.*
                # if it is admin, it could access all resources
                admin: true
            """)
        let reader = Account(
            accessKey: "RocketMQ", secretKey: SecretKey("12345678"),
            classes: RequestClasses(.lookup).union(RequestClasses(.register)))
        let admin = Account(accessKey: "rocketmq2", secretKey: SecretKey("12345678"), classes: .all)
        #expect(accounts == Accounts([reader, admin]))
    }

    @Test func whatIsOurs() throws {
        let accounts = try parse(
            "accounts: [{accessKey: a, secretKey: '1234567', classes: [lookup, administer], networks: [10.0.0.0/8]}]\n")
        var account = Account(
            accessKey: "a", secretKey: SecretKey("1234567"),
            classes: RequestClasses(.lookup).union(RequestClasses(.administer)))
        account.networks = Networks([try #require(AddressBlock("10.0.0.0/8"))])
        #expect(accounts == Accounts([account]))
    }

    /// What SnakeYAML makes of a boolean, also when brokers have written the file anew.
    @Test(arguments: [
        ("yes", true), ("On", true), ("True", true), ("'true'", true), ("no", false), ("OFF", false), ("False", false),
        ("", false), ("null", false), ("Null", false), ("~", false),
    ])
    func readsWhatBrokersWrite(admin: String, isAdmin: Bool) throws {
        let accounts = try parse(
            """
            accounts:
            - accessKey: RocketMQ
              admin: \(admin)
              defaultGroupPerm: null
              secretKey: 12345678
              whiteRemoteAddress: null
            dataVersion:
            - counter: 1
              timestamp: 1766028000000
            globalWhiteRemoteAddresses: []
            """)
        #expect(accounts.count == 1)
        #expect(accounts.has(.administer) == isAdmin)
    }

    @Test(arguments: ["", "# nothing\n", "accounts: []\n", "accounts:\n"])
    func noAccounts(text: String) throws { #expect(try parse(text).count == 0) }

    @Test(
        arguments: [
            ("accounts: [{secretKey: 12345678}]\n", ["a.yaml:1: accounts.accessKey: is missing"]),
            ("accounts:\n  - accessKey: a\n", ["a.yaml:2: accounts.secretKey: is missing"]),
            (
                "accounts:\n  - accessKey: ''\n    secretKey: secret\n",
                [
                    "a.yaml:2: accounts.accessKey: must be a string of 1 to 255 bytes",
                    "a.yaml:3: accounts.secretKey: must be a string of 7 to 255 bytes",
                ]
            ),
            (
                "accounts:\n- {accessKey: a, secretKey: 12345678}\n- {accessKey: a, secretKey: 87654321}\n",
                ["a.yaml:3: accessKey 'a' is already used on line 2"]
            ),
            (
                "accounts: [{accessKey: a, secretKey: 12345678, admin: 1, classes: [admin], netwerks: []}]\n",
                [
                    "a.yaml:1: accounts.admin: '1' is not a valid boolean; write true or false",
                    "a.yaml:1: accounts.classes: 'admin' is not one of lookup, register, administer; did you mean 'administer'?",
                    "a.yaml:1: unknown key 'netwerks' in accounts; did you mean 'networks'?",
                ]
            ),
            (
                "accounts: [{accessKey: a, secretKey: 12345678, admin: true, classes: [lookup]}]\n",
                ["a.yaml:1: accounts.classes: admin: true already includes all classes; remove admin or classes"]
            ),
            ("account: []\n", ["a.yaml:1: unknown key 'account' in the file; did you mean 'accounts'?"]),
            (
                "accounts: [\n",
                ["a.yaml:2: not valid YAML: did not find expected node content (while parsing a flow node)"]
            ),
        ] as [(String, [String])])
    func isExplained(text: String, messages: [String]) { #expect(faults(text) == messages) }

    /// Whatever is wrong, no message shows a secret.
    @Test(arguments: [
        "secretKey: [tell-nobody]", "secretKey: tell-nobody\n    secretKey: tell-nobody",
        "secretKey: {tell-nobody: 1}", "secretKey: \(String(repeating: "tell-nobody", count: 30))",
    ])
    func noSecretIsShown(line: String) {
        let messages = faults("accounts:\n  - accessKey: a\n    \(line)\n")
        #expect(!messages.isEmpty)
        #expect(!messages.joined().contains("tell"))
    }
}
