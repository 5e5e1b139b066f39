// The console's views while the cluster changes: they follow it, and say when they cannot.

import Foundation
import Glibc
import TestSupport
import TestTraits
import Testing

@Suite(
    .slow, .enabled(if: isBrowserWanted, "chromium is not installed: run 'scripts/install tests'"),
    .serialized,
    .ownThread)
struct PageLiveTests {
    private let session: PageSession

    init() throws { session = try PageSession() }

    @Test func theTrafficChartsSayThatTheirHistoryIsMissing() throws {
        let page = try session.open("#overview")
        try page.evaluate(
            """
            window.realFetch = fetch;
            window.fetch = (url, ...rest) => `${url}`.includes("history") ? Promise.reject(new TypeError()) : realFetch(url, ...rest);
            location.hash = "#overview&span=3600";
            """)
        try page.expect("#traffic-status", toMatch: ".")
        try page.evaluate("void (window.fetch = realFetch)")
        try page.expect("#traffic-status", toMatch: "^$")
    }

    @Test func openViewsFollowTheNodes() throws {
        try session.register("broker-a", host: 1, topics: ["A", "B"])
        let master = try session.register("broker-b", host: 2, topics: ["payments", "refunds"])
        let page = try session.open("#topic=payments")
        let row = "#topic-list tr:has(a[href='#topic=payments']) [data-title='Writable queues']"
        try page.expect("#route code", toMatch: "RW-")
        try page.expect(row, toMatch: "^8$")
        try page.evaluate("document.querySelector('#route a').focus()")
        try session.setDrain(of: "broker-b", true)
        try page.expect("#route code", toMatch: "R--")
        try page.expect(row, toMatch: "^0$")

        // The link has kept the focus.
        try page.press("Enter")
        try page.expect("#broker-topics code", toMatch: "R--")
        try session.setDrain(of: "broker-b", false)
        try page.expect("#broker-topics code", toMatch: "RW-")
        for connection in master { connection.close() }
        try page.expect("#broker-topic-count", toMatch: "in no route")
        try page.expect("#route", toMatch: "the last broker of this topic, broker-b, left")
        #expect(try page.texts("#broker-topics code, #route code") == [])
        try page.press("Escape")

        try page.go(to: "clients")
        try page.expect("#client-count", toMatch: "^0 clients")
        try session.connect().route("A").expectOK()
        try page.expect("#client-count", toMatch: "^1 client")
        #expect(session.browser.complaints == [])

        // The console's hundreds of lookups are no traffic.
        let metrics = try RawConnection.get("/metrics", port: session.cluster.httpPort(of: "ns-1")).text
        #expect(metrics.contains("\nrocketmq_namesrv_route_request_total 1\n"))
    }

    /// The page opens its stream again after 13 s of silence.
    @Test func theAgeCountsFromTheLastData() throws {
        try session.register("broker-a", host: 1, topics: ["A", "B"])
        let page = try session.open("#topic=A")
        try page.expect("#route code", toMatch: "RW-")
        session.nodes[0].signal(SIGSTOP)
        defer { session.nodes[0].signal(SIGCONT) }
        try page.expect("#link", toMatch: "^No data for (1[6-9]|[2-9][0-9]) s")
        try page.expect("#route", toMatch: "not updated for")
        session.nodes[0].signal(SIGCONT)
        try page.expect("!document.getElementById('route').textContent.includes('not updated')")
    }

    @Test func aViewSaysThatItLoadsOrHasFailed() throws {
        try session.register("broker-a", host: 1, topics: ["A", "B"])
        let page = try session.open("#topic=A")
        try page.expect("#route code", toMatch: "RW-")
        session.nodes[2].signal(SIGSTOP)
        defer { session.nodes[2].signal(SIGCONT) }
        let shown = try page.text(
            """
            new Promise((done) => {
              addEventListener("hashchange", () => done(document.getElementById("route").innerText.split(/\\s+/).join(" ")));
              location.hash = "#topic=B";
            })
            """)
        #expect(shown == "B Loading…")
        session.nodes[2].signal(SIGCONT)

        session.nodes[0].signal(SIGKILL)
        _ = try session.nodes[0].waitForExit()
        try page.go(to: "clients")
        try page.expect("#client-count", toMatch: "^The request failed")
        session.nodes[0] = try session.cluster.serve("ns-1")
        try page.expect("#client-count", toMatch: "^0 clients")
    }

    @Test func whatIsBrokenLeadsTheTopics() throws {
        try session.register("broker-a", host: 1, topics: (1_000..<3_500).map { "a\($0)" } + ["used"])
        let topics = (1_000..<3_500).map { "b\($0)" } + ["payments"]
        let master = try session.register("broker-b", host: 2, topics: topics)
        try session.register("broker-b", id: 1, host: 3, topics: topics)
        let client = try session.connect()
        for topic in ["used", "payments"] { try client.route(topic).expectOK() }
        try session.askInVain(for: "typo")
        let page = try session.open("#topics")
        func expectFirst(_ names: String) throws {
            try page.expect(
                "[...document.querySelectorAll('#topic-list table a')].slice(0, 3).map((one) => one.text).join() === '\(names)'"
            )
        }
        try expectFirst("typo,payments,used")
        for connection in master { connection.close() }
        try expectFirst("payments,typo,b1000")
    }

    @Test func problemsLinkToTheirTopicsAndBrokers() throws {
        let topics = (100..<350).map { "t\($0)" }
        let master = try session.register("broker-b", host: 2, topics: topics)
        try session.register("broker-b", id: 1, host: 3, topics: topics)
        let client = try session.connect()
        for topic in topics { try client.route(topic).expectOK() }
        let page = try session.open("")
        try page.expect("#in-use", toMatch: "250 of 250 healthy")
        for connection in master { connection.close() }
        try page.expect("#findings .critical a[href='#topic=t100']", toMatch: "^t100$")
        try page.expect("#findings .critical a[href='#topics']", toMatch: "the others")
        try page.click(on: "#findings .critical a[href*='broker=broker-b']")
        try page.expect("#why[open] h2", toMatch: "^broker-b")
        #expect(session.browser.complaints == [])
    }

    @Test(arguments: ["drain", "wipe"]) func aTopicWithoutAWritableQueueIsNotHealthy(order: String) throws {
        try session.register("broker-a", host: 1, topics: ["A", "shared"])
        try session.register("broker-b", host: 2, topics: ["idle", "payments", "shared"])
        let client = try session.connect()
        for topic in ["A", "payments", "shared"] { try client.route(topic).expectOK() }
        let page = try session.open("")
        try page.expect("#in-use", toMatch: "3 of 3 healthy")
        if order == "drain" {
            try session.setDrain(of: "broker-b", true)
        } else {
            try session.connect().call(205, ["brokerName": "broker-b"]).expectOK()
        }
        try page.expect("#in-use", toMatch: "2 of 3 healthy")
        try page.click(on: "#in-use a")
        try page.expect("#topic-list tbody th", toMatch: "^payments not healthy$")
        try page.evaluate("history.back()")
        if order == "drain" {
            try session.setDrain(of: "broker-b", false)
        } else {
            try session.connect().call(327, ["brokerName": "broker-b"]).expectOK()
        }
        try page.expect("#in-use", toMatch: "3 of 3 healthy")
    }

    @Test func aListOfTopicsHasItsOwnHeadingAndAWarningItsColour() throws {
        try session.register("broker-a", host: 1, topics: ["A", "B"])
        try session.register("broker-b", host: 2, topics: ["A", "B"])
        try session.setDrain(of: "broker-b", true)
        try session.connect().route("A").expectOK()
        let page = try session.open("?lang=zh-CN#clients")
        try page.expect("#client-list thead", toMatch: "查询的 Topic")
        try page.click(on: "#client-list a")
        try page.expect("#route p.odd", toMatch: "broker-b")
        try page.expect(
            "getComputedStyle(document.querySelector('#route p.odd')).color !== getComputedStyle(document.body).color")
    }

    @Test func aCountIsThatOfTheWhole() throws {
        try session.register("broker-a", host: 1, topics: (1_000..<3_511).map { "a\($0)" })
        let page = try session.open("#broker=broker-a%3A0")
        try page.expect("#broker-topic-count", toMatch: "^2,511 topics of this broker.*showing the first 200")
        try page.search("a35", in: "broker-topic")
        try page.expect("#broker-topic-count", toMatch: "^11 topics of this broker")
    }
}
