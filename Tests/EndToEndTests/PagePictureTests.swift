// The picture of the overview in a real browser. PageSwitchTests and DemoTests check it during real faults.

import Foundation
import TestSupport
import TestTraits
import Testing

@Suite(
    .slow, .enabled(if: isBrowserWanted, "chromium is not installed: run 'scripts/install tests'"),
    .serialized,
    .ownThread)
struct PagePictureTests {
    /// Functions that make up a cluster and read its picture. `large` has 100 brokers for nine nodes.
    private static let helpers = """
        const { show } = await import('./page/picture.js');
        const range = (count) => [...Array(count).keys()];
        const nodes = (count, first = {}) => range(count).map((index) => ({
          name: `ns-${index + 1}`, up: true, mode: 'protect',
          peers: range(count).filter((peer) => peer !== index).map((peer) => ({ name: `ns-${peer + 1}`, up: true })), ...index ? {} : first }));
        const broker = (states, more) => ({ cluster: 'C', name: 'a', id: 0, states: states.split(' '), drainedAt: [], noSendsAt: [], sendsFailAt: [], ...more });
        const large = (state) => range(100).map((index) => broker(range(9).map((node) => state(index >> 1, node) || 'heard').join(' '),
          { name: `g${index >> 1}`, id: index % 2, cluster: index < 60 ? 'C' : 'D' }));
        const all = (selector) => [...document.querySelectorAll(`#picture ${selector}`)];
        const labels = () => all('.group').map((box) => box.getAttribute('aria-label'));
        """

    private let cluster: PageCluster
    private let node: NodeProcess
    private let browser: Browser
    private let page: BrowserPage

    init() throws {
        cluster = try PageCluster(groups: [], heartbeat: 15_000)
        node = try cluster.serve("ns-1")
        browser = try Browser()
        page = try BrowserPage(in: browser)
        try page.open(url: cluster.url(of: "ns-1"))
        try page.wait(for: 3, "#picture .node")
    }

    /// Runs a script that returns texts. It runs in one piece, so no round of the real node comes in between.
    private func run(_ script: String, on other: BrowserPage? = nil) throws -> [String] {
        try (other ?? page).evaluate("(async () => { \(Self.helpers) \(script) })()").elements.compactMap(\.text)
    }

    @Test func eachStateHasItsLabelAndItsLines() throws {
        let (three, covered) = ("nodes(3)", "heartbeats broken,gossip cover,gossip cover")
        let cases: [(nodes: String, brokers: String, label: String, unusualLines: String)] = [
            (three, "broker('heard listed heard')", "", ""),
            (three, "broker('late heard heard')", " · ▲ late at ns-1", "heartbeats late"),
            (three, "broker('missing heard heard')", " · ✕ missing at ns-1", "heartbeats broken"),
            (three, "broker('protected heard heard')", " · ◆ kept at ns-1", covered),
            (three, "broker('heard learned heard')", " · ◇ learned at ns-2", covered),
            (three, "broker('aside aside aside')", " · ⊘ excluded", "heartbeats broken"),
            (three, "broker('heard heard heard', { drainedAt: [0, 1, 2] })", " · ● drained", ""),
            (three, "broker('heard heard heard', { isTroubled: true })", " · ✕ see Problems", ""),
            (
                three, "broker('heard heard heard'), broker('lost lost lost', { id: 1 })", " + 1 slave · ✕ slave lost",
                "heartbeats broken"
            ),
            (
                three, "broker('lost lost lost'), broker('heard heard heard')", " · ✕ former master lost",
                "heartbeats broken"
            ),
            // A peer covers only if it is connected and receives the heartbeats.
            (
                "nodes(3, { peers: [{ name: 'ns-2', up: false }] })", "broker('protected heard late')",
                " · ◆ kept at ns-1 · ▲ late at ns-3", "heartbeats late,heartbeats broken,gossip broken"
            ),
            ("nodes(3, { up: false, peers: undefined })", "broker('unknown heard heard')", "", "heartbeats unknown"),
            (
                "nodes(3, { state: 'warming' })", "broker('missing heard heard')", " · ✕ missing at ns-1",
                "heartbeats unknown"
            ),
            // After a handover, a node is ready before the brokers have registered.
            (
                "nodes(3, { uptime: 5000 })", "broker('learned heard heard', { lateAfter: 37500 })",
                " · ◇ learned at ns-1", "heartbeats unknown,gossip cover,gossip cover"
            ),
            (
                "nodes(3, { uptime: 38000 })", "broker('learned heard heard', { lateAfter: 37500 })",
                " · ◇ learned at ns-1", covered
            ),
            ("nodes(1, { up: false })", "broker('gone')", "", "heartbeats unknown"),
        ]
        for (nodes, brokers, label, lines) in cases {
            let shown = try run(
                """
                show(\(nodes), [\(brokers)]);
                return [...labels(), all('.wire:not(.up)').map((wire) => wire.classList.value.replace('wire ', '')).join()];
                """)
            #expect(shown == ["a · master\(label)", lines], "\(nodes) \(brokers)")
        }
        #expect(browser.complaints == [])
    }

    @Test func aLargeClusterFoldsAndItsBoxesStayInPlace() throws {
        let faults = "(group, node) => group < 8 && node === 1 ? 'protected' : group === 40 && 'aside'"
        #expect(
            try run("show(nodes(9), large(\(faults))); return labels();") == [
                "g40 · D · master + 1 slave · ⊘ excluded", "8 groups · C · 16 brokers · ◆ kept at ns-2",
                "22 groups · C · 44 brokers · ✓ heartbeats on time",
                "19 groups · D · 38 brokers · ✓ heartbeats on time",
            ])
        // A worse fault begins, the first one ends, and the second one changes.
        let places = try run(
            """
            show(nodes(9), []);
            return [{}, { 5: 'late' }, { 5: 'late', 0: 'aside' }, { 0: 'aside' }, { 0: 'lost' }].map((faults) => {
              show(nodes(9), large((group) => faults[group]));
              return all('.group').map((box) => `${box.querySelector('.name').textContent}@${box.querySelector('rect').y.baseVal.value}`).join();
            });
            """)
        #expect(
            places == [
                "30 groups@32,20 groups@126", "29 groups@32,20 groups@126,g5@220",
                "28 groups@32,20 groups@126,g5@220,g0@314", "29 groups@32,20 groups@126,g0@314",
                "29 groups@32,20 groups@126,g0@314",
            ])
        let many = try run("show(nodes(9), large((group, node) => group >> node & 1 && 'missing')); return labels();")
        #expect(many.count == 10 && many.contains("41 more groups · 82 brokers · ▲ 40 need attention"), "\(many)")
        #expect(browser.complaints == [])
    }

    @Test func namesStayTextAndFitAPhone() throws {
        for (language, kept) in [("en", "◆ kept at 1 node"), ("zh-CN", "已保留")] {
            let phone = try BrowserPage(in: browser, width: 390)
            try phone.open(url: cluster.url(of: "ns-1") + "?lang=\(language)")
            try phone.wait(for: 3, "#picture .node")
            let shown = try run(
                """
                const traffic = await import('./page/traffic.js');
                const name = '<img src=x>' + 'long'.repeat(40);
                show(nodes(9, { name }), large((group, node) => !group && !node && 'protected')
                  .map((row) => ({ ...row, name: name + row.name, cluster: name + row.cluster })));
                traffic.take({ t: 0, nodes: [{ name, lookups: 1500 }] });
                const outside = (parts, frameOf) => [...parts].filter((part) => {
                  const [inner, outer] = [part, frameOf(part)].map((one) => one.getBoundingClientRect());
                  return inner.left < outer.left || inner.right > outer.right || inner.bottom > outer.bottom;
                });
                const faults = [...document.querySelectorAll('img'), ...outside(all('.box text'), (text) => text.parentNode.querySelector('rect')),
                  ...outside(all('> g'), (part) => part.closest('.frame')),
                  ...outside(document.querySelectorAll('#lookups li > *'), (part) => part.closest('figure'))];
                return [faults.map((part) => part.outerHTML).join(), `${document.documentElement.scrollWidth}`,
                  ...[all('.covered .name')[0], all('text.covered')[0], document.querySelector('#lookups li')].map((one) => one.textContent)];
                """, on: phone)
            try #require(shown.count == 5)
            #expect(shown.prefix(2) == ["", "390"])
            #expect(shown[2].contains(/^<img.*….*g0$/) && shown[3].contains(kept), "\(shown)")
            #expect(shown[4].contains(/^<img src=x>(long){40}1.5$/), "\(shown)")
        }
        #expect(browser.complaints == [])
    }

    @Test func keyboardAndMouseLeadToTheDetails() throws {
        let connection = try RawConnection(port: cluster.listenPort(of: "ns-1"))
        let ports = try (0..<7).map { _ in try PortReservation() }
        func register(_ index: Int, in cluster: String) throws {
            let registration = Registration {
                ($0.cluster, $0.broker, $0.address) = (cluster, "broker-\(index)", ports[index].address)
                ($0.topics, $0.heartbeatTimeoutMillis) = ([.a, .b], "3600000")
            }
            try connection.register(registration).expectOK()
        }
        let focused = "document.activeElement.querySelector('.name').textContent"
        let showsClusters = "document.querySelector('#rows .cluster').checkVisibility()"
        try register(1, in: "D")
        try page.wait(for: 1, "#picture .group")
        #expect(try page.evaluate(showsClusters) == .boolean(false))
        try page.evaluate("document.getElementById('picture').focus()")
        try page.press("Tab")
        // The focus stays while another box appears above it.
        try register(0, in: "C")
        try page.wait(for: 2, "#picture .group")
        #expect(try page.text(focused) == "broker-1")
        #expect(try page.text("getComputedStyle(document.activeElement).outlineStyle") == "solid")
        try page.wait(for: 3, "#picture .wire.chosen")
        #expect(try page.evaluate(showsClusters) == .boolean(true))
        try page.press("Enter")
        try page.wait(for: "broker-1:0", in: "#why[open] h2")
        try page.press("Escape")
        try page.press("Tab")
        try page.press("Enter")
        #expect(try page.texts(".card:focus .name") == ["ns-1"])

        for index in 2..<7 { try register(index, in: "D") }
        try page.wait(for: "6 groups", in: "#picture .folded")
        try page.click(on: "#picture .folded")
        try page.wait(for: 6, "#matrix.full .name")
        #expect(try Set(page.texts("#rows .cluster")) == ["D"])
        try page.click(on: "#chosen")
        try page.wait(for: 7, "#matrix.full .name")
        #expect(browser.complaints == [])
        withExtendedLifetime((connection, ports)) {}
    }
}
