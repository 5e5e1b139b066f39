import Testing

@testable import ClusterConfiguration

private let node = "nodes: [{name: a, listen: 'h:1'}]\n"

/// cluster.yaml takes a setting as the manual and the programs print it.
@Suite struct DottedKeyTests {
    private func parse(_ text: String) throws -> ClusterConfiguration {
        try ClusterConfiguration.parse(bytes: Array((node + text).utf8), fileName: "c.yaml")
    }

    @Test(arguments: [
        ("probes.enabled: false", "probes: {enabled: false}"),
        ("log.format: json\nlog.level: debug", "log: {format: json, level: debug}"),
        ("log.format: json\nlog: {level: debug}", "log: {format: json, level: debug}"),
        ("log: {log.format: json}", "log: {format: json}"),
        ("log:\nlog.format: json", "log: {format: json}"),
        ("access.lookup.networks: [10.0.0.0/8]", "access: {lookup: {networks: [10.0.0.0/8]}}"),
        ("access: {lookup.networks: [10.0.0.0/8]}", "access: {lookup: {networks: [10.0.0.0/8]}}"),
        ("access.lookup: {networks: [10.0.0.0/8]}", "access: {lookup: {networks: [10.0.0.0/8]}}"),
        ("nameserver.orderMessageEnable: true", "nameserver: {orderMessageEnable: true}"),
    ]) func bothFormsMeanTheSame(dotted: String, nested: String) throws {
        #expect(try ConfigurationChange.between(parse(dotted), parse(nested), node: "a") == [])
        #expect(try ConfigurationChange.between(parse(dotted), parse(""), node: "a") != [])
    }

    @Test func aNodesEntryTakesTheFullName() { #expect(faults("nodes: [{name: a, nodes.listen: 'h:1'}]") == []) }

    @Test func theAddressesOfAViewKeepTheirDots() throws {
        let views = try parse("views: [{name: v, port: 2, addresses: {'10.0.0.1:10911': 'mq.example:1'}}]").views
        #expect("\(views)".contains("10.0.0.1:10911"))
    }

    @Test(arguments: [
        WrongFile(
            "both forms", node + "log:\n  format: json\nlog.format: text\n",
            "c.yaml:4: log.format is given twice, first on line 3"),
        WrongFile(
            "both forms, the dotted one first", node + "log.format: text\nlog:\n  format: json\n",
            "c.yaml:4: log.format is given twice, first on line 2"),
        WrongFile(
            "both forms of a rule", node + "access: {lookup: {accounts: false}}\naccess.lookup.accounts: false\n",
            "c.yaml:3: access.lookup.accounts is given twice, first on line 2"),
        WrongFile(
            "misspelt", node + "log.leevl: info\n", "c.yaml:2: unknown key 'leevl' in log; did you mean 'level'?"),
        WrongFile(
            "as in a properties file", node + "log.format=json\n\n# later\nhttp: {}\n",
            "c.yaml:2: not valid YAML: write key: value, with a colon and a space"),
        WrongFile(
            "a key of each node", node + "nodes.bind: 0.0.0.0\n",
            "c.yaml:2: 'nodes.bind': 'nodes' on line 1 is a list; write 'bind' into each of its entries that needs it"),
    ])
    func isExplained(_ file: WrongFile) { #expect(faults(file.text) == file.messages) }
}
