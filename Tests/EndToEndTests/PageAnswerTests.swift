import Foundation
import TestSupport
import TestTraits
import Testing

/// Whether the console says what clients get, in both languages.
@Suite(
    .slow, .enabled(if: isBrowserWanted, "chromium is not installed: run 'scripts/install tests'"), .serialized,
    .ownThread)
struct PageAnswerTests {
    private let session: PageSession

    init() throws { session = try PageSession() }

    private func use(_ topics: String...) throws {
        for node in PageCluster.nodeNames {
            let client = try session.connect(to: node)
            for topic in topics { try client.route(topic).expectOK() }
        }
    }

    @Test(arguments: [
        ("en", "1 of 2 topics in use take sends; broker-c is drained$"), ("zh-CN", "中有 1 个可以写入；Broker 组 broker-c 已摘流$"),
    ])
    func theBannerHasNoCheckMarkWhileSendsFail(language: String, text: String) throws {
        try session.register("broker-a", host: 1, topics: ["orders", "idle"])
        try session.register("broker-c", host: 3, topics: ["payments", "orders"])
        try use("orders", "payments")
        let page = try session.open("?lang=\(language)")
        try page.expect("#verdict.good", toMatch: "✓.*2.*2")
        try session.setDrain(of: "broker-c", true)
        try page.expect("#verdict.wait", toMatch: text)
        #expect(try page.text("document.title + verdict.textContent")?.contains("✓") == false)
    }

    @Test(arguments: [("en", "Topics in use that it had:", "removed"), ("zh-CN", "使用中的 Topic", "连接")])
    func aLostBrokersPageBeginsWithItsTopicsInUse(language: String, heading: String, reason: String) throws {
        try session.register("broker-a", host: 1, topics: ["z-orders", "idle"])
        let links = try session.register(
            "broker-b", host: 2, topics: (0..<2_503).map { "idle-\($0)" } + ["z-orders", "z-own"])
        try use("z-orders", "z-own")
        for link in links { link.close() }
        let page = try session.open("?lang=\(language)#broker=broker-b:0")
        try page.expect("#why-in-use", toMatch: "\(heading).*z-orders.*z-own")
        #expect(try page.texts("#broker-topic-list tbody th").prefix(2) == ["z-orders", "z-own"])
        try page.expect("#why-replicas tbody td:last-child p", toMatch: reason)
    }

    @Test(arguments: ["en", "zh-CN"]) func listsCanBePagedToTheirEnd(language: String) throws {
        try session.register("broker-a", host: 1, topics: (100..<550).map { "t\($0)" })
        let page = try session.open("?lang=\(language)#topics")
        try page.expect("#topic-list .pager", toMatch: "1.*200.*450")
        try page.click(on: "#topic-list a[rel=last]")
        try page.expect("#topic-list tbody tr:last-child th", toMatch: "t549")
        #expect(try page.text("location.hash") == "#topics&page=3")
        let again = try session.open("#topics&page=2")
        try again.expect("#topic-list tbody th", toMatch: "t300")
        try again.search("t54", in: "topic")
        try again.expect("location.hash === '#topics&search=t54'")
        try session.open("#topics&page=99").expect("#topic-list tbody th", toMatch: "t500")
    }

    @Test func theURLKeepsThePlaceAmongBrokersAndClients() throws {
        let link = try session.connect()
        for index in 100..<550 {
            let registration = Registration { ($0.broker, $0.address) = ("b\(index)", "127.0.0.1:\(index)") }
            try link.register(registration).expectOK()
        }
        let page = try session.open("#brokers&page=2")
        try page.expect("#rows", toMatch: "b300")
        try page.click(on: "#broker-pager a[rel=last]")
        try page.expect("#rows", toMatch: "b500")
        try page.evaluate("matrix.scrollTop = 0")
        try page.expect("location.hash === '#brokers'")

        for version in 1...250 {
            var lookup = RawRequest(105, ["topic": "A"])
            lookup.version = Int32(version)
            _ = try session.connect().call(lookup)
        }
        try session.open("#clients&page=2").wait(for: 50, "#client-list tbody tr")
    }

    @Test(arguments: ["en", "zh-CN"]) func longNamesStayDistinctOnAPhone(language: String) throws {
        let links = try (1...3).flatMap {
            try session.register(
                "prod-eu-central-orders-rack0\($0)-broker-primary", host: $0, topics: ["orders", "idle"])
        }
        try session.register("broker-z", host: 9, topics: ["orders", "idle"])
        for link in links { link.close() }
        let page = try session.open("?lang=\(language)", width: 375)
        for rack in ["rack01", "rack02", "rack03"] { try page.wait(for: rack, in: "#picture .group text.name") }
    }
}

/// The dialog of an excluded broker, which needs real probes.
@Suite(.slow, .enabled(if: isBrowserWanted, "chromium is not installed: run 'scripts/install tests'"), .ownThread)
struct PageExclusionTests {
    @Test func theDialogNamesTheRoutesThatStillListIt() throws {
        var plan = GossipCluster.Plan(modes: ["protect"], ownTopics: ["broker-b": "payments"])
        (plan.rhythm.expiry, plan.gossip, plan.answersHTTP) = (120_000, ["unreachableAfter: 5s"], true)
        let (cluster, browser) = (try GossipCluster.started(plan), try Browser())
        try cluster.wait("an answered probe") {
            try Command(["status", "--json", "--config", cluster.file]).output.contains(#""probe":"probed""#)
        }
        try cluster.broker("broker-b:0").pause()
        for (language, text) in [("en", "partly.*still in the routes of payments"), ("zh-CN", "部分.*仍在 payments 的路由中")] {
            let page = try BrowserPage(in: browser)
            try page.open(url: "http://\(cluster.http(cluster.nodes[0]))/?lang=\(language)#broker=broker-b:0")
            try page.expect("#why-replicas tbody", toMatch: text)
            try page.expect("#broker-topic-list", toMatch: "payments")
        }
    }
}
