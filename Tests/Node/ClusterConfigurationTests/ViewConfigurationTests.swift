import Basics
import TestSupport
import Testing

@testable import ClusterConfiguration

@Suite struct ViewConfigurationTests {
    private func parse(_ views: String) throws(ConfigurationErrors) -> ClusterConfiguration {
        let nodes = "nodes: [{name: a, listen: '127.0.0.1:9876'}, {name: b, listen: '127.0.0.1:9886'}]\n"
        return try ClusterConfiguration.parse(bytes: Array((nodes + "views: " + views).utf8), fileName: "c.yaml")
    }

    @Test func aVariableMeansTheSameAsTheFile() throws {
        let text =
            #"[{name: out, portOffset: 10000, addresses: {"a:0": "x:1"}, default: "h:{port}", allow: [register]}]"#
        let cluster = try parse(text)
        var expected = AddressView(
            name: "out", port: 19_886, addresses: ["a:0": Address(host: "x", port: 1)], template: "h:{port}")
        expected.allowsRegistration = true
        #expect(cluster.views.map { $0.view(at: cluster.nodes[1]) } == [expected])
        var overrides = SettingOverrides()
        try overrides.add(environment: ["HEARSAY_VIEWS": text])
        let settings = try NodeSettings(
            nodes: [("b", cluster.nodes[1].listen)], source: nil, node: "b", overrides: overrides)
        #expect(settings.cluster.views == cluster.views && settings.sources["views"] == "HEARSAY_VIEWS")
    }

    @Test(arguments: [
        ("", true), (", allow: []", true), (", clientsOnly: true", true), (", clientsOnly: false", false),
        (", allow: [lookup]", false), (", allow: [register]", false), (", allow: [administer]", false),
    ]) func aViewServesOnlyClientsByDefault(more: String, clientsOnly: Bool) throws {
        let views = "[{name: v, portOffset: 5, default: 'h:{port}'\(more)}]"
        // A variable or a property gives the list as a text.
        for text in [views, "\"\(views)\""] { #expect(try parse(text).views.map(\.clientsOnly) == [clientsOnly]) }
    }

    /// `margin` is what precedes each line of the example in its file.
    @Test(arguments: [("docs/routing.md", "  "), ("deploy/kubernetes/chart/values.yaml", "  # ")])
    func theRecipeSurvivesANewAddressAndAnElection(file: String, margin: String) throws {
        let lines = try #require(text(of: Repository.path(file))).split(separator: "\n")
        let example = lines.drop { $0 != "\(margin)views:" }.prefix { $0.hasPrefix(margin) }
        let views = example.map { $0.dropFirst(margin.count) }.joined(separator: "\n")
        let cluster = try ClusterConfiguration.parse(
            bytes: Array("nodes: [{name: a, listen: '127.0.0.1:9876'}]\n\(views)".utf8), fileName: file)
        let view = try #require(cluster.views.first).view(at: cluster.nodes[0])
        for host in ["10.0.0.1", "10.0.0.2"] {
            #expect(view.outerAddress(name: "broker-a", id: 0, advertised: "\(host):10911")?.port == 30_911)
        }
        for id: Int64 in [2, 0] {
            #expect(
                view.outerAddress(name: "broker-b", id: id, advertised: "broker-b-1.broker-b.mq.svc:10911")?.port
                    == 30_941)
        }
    }

    @Test(arguments: [
        ("{name: v, default: 'h:{port}'}", "give either port"),
        ("{name: v, port: 1, portOffset: 1, default: 'h:{port}'}", "give either port"),
        ("{name: v, port: 19876, default: 'h:{port}'}", "nodes of one host need portOffset"),
        ("{name: v, portOffset: 10, default: 'h:{port}'}", "127.0.0.1:9886 of node 'a'"),
        ("{name: v, portOffset: 60000, default: 'h:{port}'}", "out of range"),
        ("{name: v, portOffset: 5}", "the view has no brokers"),
        ("{name: v, portOffset: 5, default: 'h'}", "does not expand to a valid host:port"),
        ("{name: v, portOffset: 5, default: '{nome}:1'}", "does not expand to a valid host:port"),
        ("{name: v, portOffset: 5, default: 'h:{port'}", "does not expand to a valid host:port"),
        ("{name: v, portOffset: 5, addresses: {broker-a: 'h:1'}}", "neither name:id"),
        ("{name: v, portOffset: 5, addresses: {'a:0': h}}", "is not a valid address"),
        ("{name: v, portOffset: 5, addresses: {'a:0': '0.0.0.0:1'}}", "is a wildcard address"),
        ("{name: v, portOffset: 5, addresses: {'a:0': 'h:1', 'b:0': 'h:1'}}", "same outer address"),
        ("{name: v, portOffset: 5, addresses: {'a:0': 'h:3', 'b:0': 'h:1'}}", "VIP"),
        ("{name: v, portOffset: 5, default: 'h:{port}', allow: [write]}", "is not one of"),
        ("{name: v, portOffset: 5, default: 'h:{port}'}, {name: v, portOffset: 6, default: 'h:{port}'}", "view name"),
    ]) func mistakesAreNamedWithTheirLine(views: String, message: String) {
        for text in ["[\(views)]", "\"[\(views)]\""] {
            let errors = #expect(throws: ConfigurationErrors.self) { try parse(text) }?.errors ?? []
            #expect(errors.count == 1 && errors[0].line == 2 && errors[0].message.contains(message), "\(errors)")
        }
    }
}
