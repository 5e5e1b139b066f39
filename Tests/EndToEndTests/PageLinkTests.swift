// The console's URLs, and where the focus goes: a link shows what a click shows.

import Foundation
import TestSupport
import TestTraits
import Testing

@Suite(
    .slow, .enabled(if: isBrowserWanted, "chromium is not installed: run 'scripts/install tests'"),
    .serialized,
    .ownThread)
struct PageLinkTests {
    private let session: PageSession

    init() throws { session = try PageSession() }

    /// No console is open, so the server's first request to each node goes over a new connection.
    @Test(arguments: [("en", "no broker has registered"), ("zh-CN", "注册")])
    func aLinkToATopicWithoutARouteShowsTheReason(language: String, reason: String) throws {
        try session.register("broker-a", host: 1, topics: ["A", "B"])
        try session.askInVain(for: "typo")
        let page = try session.open("?lang=\(language)#topic=typo")
        try page.expect("#route .bad", toMatch: ".")
        let causes = try page.texts("#route .bad")
        #expect(causes.count == 1 && causes[0].contains(reason) && !causes[0].contains("\u{FFFD}"), "\(causes)")

        let answer = try RawConnection.get("/page/route?topic=typo", port: session.cluster.httpPort(of: "ns-2")).text
        let states = try JSONMeaning(answer)["nodes"]?.elements.map { $0["cause"]?["state"]?.text }
        #expect(states == ["neverRegistered", "neverRegistered", "neverRegistered"])
    }

    @Test func backReturnsToWhatWasShown() throws {
        try session.register("broker-a", host: 1, topics: ["A", "B"])
        let page = try session.open("")
        let isOpen = "document.getElementById('why').open"
        try page.wait(for: 3, "#rows button")
        try page.click(on: "#rows button")
        try page.expect(isOpen)
        try page.evaluate("history.back()")
        try page.expect("location.protocol === 'http:' && !\(isOpen)")
        try page.expect("nav [aria-current]", toMatch: "Overview")

        try page.click(on: "#rows button")
        try page.wait(for: 2, "#broker-topics tbody a")
        try page.click(on: "#broker-topics a[href='#topic=B']")
        try page.expect("#route h3:focus", toMatch: "^B$")
        try page.evaluate("history.back()")
        try page.expect(isOpen)
        try page.press("Escape")
        try page.expect("location.hash === '#overview' && !\(isOpen)")
        try page.expect("nav [aria-current]", toMatch: "Overview")
        #expect(session.browser.complaints == [])
    }

    @Test func aPastedURLHasTheFiltersAndTheDialog() throws {
        try session.register("broker-a", host: 1, topics: ["A", "%RETRY%billing", "%RETRY%a&b=c", "%DLQ%billing"])
        let page = try session.open("#topic=%RETRY%billing")
        try page.expect("#route h3", toMatch: "^%RETRY%billing$")
        try page.click(on: "#system")
        try page.search("retry%a&", in: "topic")
        try page.expect("#topic-count", toMatch: "^1 topic,")
        try page.expect("#route a", toMatch: "broker-a")
        try page.click(on: "#route a")
        try page.wait(for: 4, "#broker-topics tbody a")
        try page.search("dlq", in: "broker-topic")
        try page.wait(for: 1, "#broker-topics tbody a")

        let other = try session.open(try #require(try page.text("location.hash")))
        try other.expect("#why[open] #broker-topics tbody", toMatch: "^%DLQ%billing[^%]*$")
        try other.expect("#topic-list tbody", toMatch: "^%RETRY%a&b=c[^%]*$")
        try other.expect("#route h3", toMatch: "^%RETRY%billing$")
        #expect(try other.text("document.getElementById('topic').value") == "retry%a&")
        #expect(session.browser.complaints == [])
    }

    @Test func aReplicaIsIdentifiedByItsAddress() throws {
        try session.register("broker-b", host: 1, topics: ["A", "B"], at: ["ns-2", "ns-3"])
        try session.register("broker-b", host: 2, topics: ["A", "B"], at: ["ns-1"])
        let page = try session.open("#brokers")
        try page.wait(for: 6, "#rows button")
        for (host, answers) in [(1, ["no", "yes", "yes"]), (2, ["yes", "no", "no"])] {
            try page.click(on: "#rows tr:has(th[title$='10.0.0.\(host):10911']) .missing")
            try page.expect("#why[open] #why-body .chosen", toMatch: ".")
            #expect(try page.texts("#why-body .serves") == answers)
            let reason = try page.texts("#why-body .chosen").first ?? ""
            #expect(reason.contains("has broker-b:0 at 10.0.0.\(3 - host):10911; 10.0.0.\(host):10911 is not"))
            try page.press("Escape")
        }
        // A link without an address shows both.
        try page.evaluate("location.hash = '#broker=broker-b%3A0'")
        try page.expect("document.querySelectorAll('#why-body table').length === 2")
    }

    @Test func theFocusMovesToARouteAndBack() throws {
        try session.register("broker-a", host: 1, topics: (100..<300).map { "t\($0)" })
        let page = try session.open("#topics")
        try page.wait(for: 200, "#topic-list a")
        try page.evaluate("document.querySelectorAll('#topic-list a')[149].focus()")
        try page.press("Enter")
        try page.expect("#route a", toMatch: "broker-a")
        try page.press("Tab")
        #expect(try page.text("document.activeElement.textContent") == "broker-a")
        try page.press("Tab", shift: true)
        try page.press("Enter")
        try page.expect("#topic-list a:focus", toMatch: "^t249$")

        // It stays with its topic when the rows move.
        try session.connect().route("t299").expectOK()
        try page.expect("#topic-list a", toMatch: "^t299$")
        #expect(try page.texts("#topic-list a:focus") == ["t249"])
    }

    @Test func aPhoneShowsTheFocusedCellAndWholeNames() throws {
        for (index, region) in ["east", "west"].enumerated() {
            try session.register(
                "payments-production-\(region)-rocketmq-broker-group-01", host: index + 1, topics: ["A", "B"],
                in: "payments-production-cluster-\(region)")
        }
        // In the narrower window, the nodes' columns need scrolling.
        for width in [360, 280] {
            let page = try session.open("#brokers", width: width)
            try page.wait(for: 6, "#rows button")
            try page.evaluate("document.querySelector('#rows button').focus({ preventScroll: true })")
            for key in ["ArrowDown", "End", "ArrowUp", "Home"] {
                try page.press(key)
                try page.expect(
                    """
                    (() => { const { left, right, top, bottom } = document.activeElement.getBoundingClientRect();
                    return [left + 4, right - 4].every((x) => document.activeElement.contains(document.elementFromPoint(x, (top + bottom) / 2))); })()
                    """)
            }
            try page.expect(
                """
                [...document.querySelectorAll('#rows th *')].every((one) => one.scrollWidth <= one.clientWidth && one.scrollHeight <= one.clientHeight + 2)
                """)
            #expect(try page.evaluate("document.documentElement.scrollWidth").integer ?? .max <= Int64(width))
        }
    }
}
