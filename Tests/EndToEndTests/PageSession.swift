// Three nodes, a browser, and what the tests of the console's views do with them.

import Foundation
import TestSupport
import Testing

/// A running `PageCluster`. Its brokers stay registered until the test closes their connections.
final class PageSession {
    let cluster: PageCluster
    let browser: Browser
    var nodes: [NodeProcess]
    private var held: [RawConnection] = []

    init() throws {
        let cluster = try PageCluster(groups: [], heartbeat: 15_000)
        (self.cluster, browser) = (cluster, try Browser())
        nodes = try PageCluster.nodeNames.map { try cluster.serve($0) }
    }

    func connect(to node: String = "ns-1") throws -> RawConnection {
        let connection = try RawConnection(port: cluster.listenPort(of: node))
        held.append(connection)
        return connection
    }

    /// Registers a broker on host 10.0.0.`host`, and waits until the nodes serve it.
    @discardableResult
    func register(
        _ name: String, id: Int = 0, host: Int, topics: [String], in label: String = "C",
        at nodes: [String] = PageCluster.nodeNames
    ) throws -> [RawConnection] {
        let registration = Registration {
            ($0.cluster, $0.broker, $0.id, $0.address) = (label, name, "\(id)", "10.0.0.\(host):10911")
            ($0.topics, $0.heartbeatTimeoutMillis) = (topics.map { RegisteredTopic($0) }, "3600000")
        }
        return try nodes.map { node in
            let connection = try connect(to: node)
            try connection.register(registration).expectOK()
            let path = "/api/topics/\(topics[0])"
            try #require(try poll { try RawConnection.get(path, port: cluster.httpPort(of: node)).status == 200 })
            return connection
        }
    }

    /// Looks up a topic that does not exist, until each node has stopped refusing that as one that has just started.
    func askInVain(for topic: String) throws {
        for node in PageCluster.nodeNames {
            let client = try connect(to: node)
            try #require(try poll(within: .seconds(60)) { try client.route(topic).code == 17 })
        }
    }

    /// Forces a drain at all nodes, or lifts it.
    func setDrain(of group: String, _ isOn: Bool) throws {
        for node in PageCluster.nodeNames {
            try connect(to: node).call(
                isOn ? 100 : 102, ["namespace": "HEARSAY_DRAIN", "key": group, "value": "1 force"]
            ).expectOK()
        }
    }

    func open(_ address: String, width: Int = 1400) throws -> BrowserPage {
        let page = try BrowserPage(in: browser, width: width)
        try page.open(url: cluster.url(of: "ns-1") + address)
        try page.wait(for: 3, ".card")
        return page
    }
}

extension BrowserPage {
    /// Waits until the first element that a selector finds has a text that matches. A failure quotes the text.
    func expect(_ selector: String, toMatch pattern: String, sourceLocation: SourceLocation = #_sourceLocation) throws {
        let (regex, expression) = (try Regex(pattern), "document.querySelector(`\(selector)`)?.textContent")
        var found: String?
        let matches = try poll(within: .seconds(45), every: .milliseconds(100)) {
            found = try text(expression)
            return found?.contains(regex) == true
        }
        try #require(matches, "\(selector) has \(found?.prefix(300) ?? "no element")", sourceLocation: sourceLocation)
    }

    /// Waits until a JavaScript expression is true.
    func expect(_ expression: String, sourceLocation: SourceLocation = #_sourceLocation) throws {
        let isSo = try poll(within: .seconds(45), every: .milliseconds(100)) {
            try evaluate(expression) == .boolean(true)
        }
        try #require(isSo, "\(expression)", sourceLocation: sourceLocation)
    }
}
