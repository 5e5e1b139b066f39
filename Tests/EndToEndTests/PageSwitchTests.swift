// The page of `hearsay run` in a real browser: what it shows, beside what the nodes say, while its own switches break
// things.

import Foundation
import Glibc
import TestSupport
import TestTraits
import Testing

let isBrowserWanted = Browser.executable != nil || ProcessInfo.processInfo.environment["CI"] != nil

@Suite(
    .slow, .enabled(if: isBrowserWanted, "chromium is not installed: run 'scripts/install tests'"),
    .serialized,
    .ownThread)
struct PageSwitchTests {
    private static let allCells = 12

    /// What the page and the nodes say of the same, at a moment when they agree: each is asked at its own time.
    private func expectAgreement(
        _ page: BrowserPage, _ cluster: PageCluster, where isWanted: ([String: String]) -> Bool
    ) throws {
        var (shown, told): ([String: String], [String: String]) = ([:], [:])
        let agree = try poll(within: .seconds(60), every: .milliseconds(50)) {
            told = try cluster.sights()
            shown = try page.sights()
            return shown == told && isWanted(told)
        }
        #expect(agree, "page \(shown)\nnodes \(told)")
    }

    /// A cluster whose page shows that every node heard every broker.
    private func started() throws -> (PageCluster, NodeProcess, Browser, BrowserPage) {
        let cluster = try PageCluster()
        let run = try cluster.run()
        let browser = try Browser()
        let page = try BrowserPage(in: browser)
        try page.open(url: "http://\(cluster.page.address)/")
        try page.waitUntilAll(Self.allCells, are: "heard")
        return (cluster, run, browser, page)
    }

    /// Waits for exactly these texts, in sorted order. On a busy host, one round of the page may show a node as not responding.
    private func expectShown(_ page: BrowserPage, _ selector: String, _ texts: [String]) throws {
        var shown: [String] = []
        try poll(within: .seconds(60), every: .milliseconds(50)) {
            shown = try page.texts(selector).sorted()
            return shown == texts
        }
        #expect(shown == texts, "\(selector)")
    }

    private func toggle(_ from: String, _ to: String) -> String { "button.toggle[title^='\(from) → \(to):']" }

    @Test func aCutLinkIsShownAndHeals() throws {
        let (cluster, run, browser, page) = try started()
        try expectAgreement(page, cluster) { Set($0.values) == ["heard"] }
        try page.wait(until: "document.getElementById('verdict').classList.contains('good')")
        try expectShown(page, "#verdict-text", ["All 3 nodes agree on 4 brokers"])
        try expectShown(page, "#differences .warning, #findings li", [])

        // The link from a broker to a node.
        let cell = "#rows button[aria-label^='broker-a:0 at ns-1:']"
        let begun = ContinuousClock.now
        try page.click(on: toggle("broker-a:0", "ns-1"))
        try page.wait(until: "document.querySelector(\"\(cell)\").classList.contains('cut')")
        let cutShown = ContinuousClock.now - begun
        try page.wait(
            until: "!['on time'].includes(document.querySelector(\"\(cell)\").ariaLabel.split(': ')[1].split(',')[0])")
        let lateShown = ContinuousClock.now - begun
        try page.wait(
            until: "document.querySelector('#differences .warning .what')?.textContent.includes('broker-a:0')")
        let differenceShown = ContinuousClock.now - begun
        print(
            "page: a cut link is marked after \(cutShown.text), the silence after \(lateShown.text), the difference with advice "
                + "after \(differenceShown.text) (heartbeat 0.5 s, late after 1.25 s)")
        // Whoever looks at the events later sees that it was no accident, here and on the terminal.
        let note = "fault injection: cut the link broker-a:0 → ns-1"
        try page.go(to: "events")
        try page.wait(for: note, in: "#event-list .what")
        try page.go(to: "overview")
        try run.line { $0.hasSuffix(note) ? () : nil }
        // The nodes keep it, since two peers hear it; and hearsay diff says the same as the page.
        try expectAgreement(page, cluster) {
            $0["broker-a:0 at ns-1"] == "protected" && $0.values.count { $0 == "heard" } == Self.allCells - 1
        }
        let difference = try cluster.ask("diff", "--topics", "none", "--settle", "50ms")["differences"]?.elements.first
        #expect(difference?["subject"]?.text == "broker-a:0" && difference?["kind"]?.text == "late")
        let headline = "ns-1 receives no heartbeats from broker-a:0 (read-only there)"
        try expectShown(page, "#differences .warning .what span:first-child", ["▲ \(headline)"])
        try expectShown(page, "#verdict-text", [headline])
        try expectShown(page, ".card.differs .name", ["ns-1"])
        try expectShown(
            page, "#rows .tag:not(:empty)", ["avoided at ns-1", "avoided at ns-1"])
        try page.wait(
            for: "broker-a is kept in the routes of ns-1 by gossip", in: "#kept li")
        try expectShown(page, "#picture .label", ["gossip: broker-a is alive", "✕ link cut"])
        try expectShown(page, "#picture text.covered", ["◆ master kept at ns-1"])

        // And why, by the keyboard.
        try page.evaluate("document.querySelector(\"\(cell)\").focus()")
        try page.press("Enter")
        try page.wait(until: "document.querySelectorAll('#why-body tbody tr').length === 3")
        let why = try page.texts("#why-body tbody tr")
        #expect(why[0].hasPrefix("ns-1yeskept: no heartbeat here for ") && why[1].hasPrefix("ns-2yesfirst-hand: "))
        try page.press("Escape")
        try page.wait(until: "!document.getElementById('why').open")
        #expect(try page.text("document.activeElement.ariaLabel")?.hasPrefix("broker-a:0 at ns-1:") == true)

        try page.click(on: "#heal")
        try page.waitUntilAll(Self.allCells, are: "heard")
        try page.wait(until: "document.querySelector('#differences .healed .what')?.textContent.includes('broker-a:0')")
        try expectAgreement(page, cluster) { Set($0.values) == ["heard"] }
        try page.wait(until: "document.getElementById('verdict').classList.contains('good')")
        #expect(browser.complaints == [])
        #expect(try run.terminate() == .exit(0))
    }

    @Test func aCutBetweenNodesEndsTheirSession() throws {
        let (cluster, run, browser, page) = try started()
        try page.wait(until: "document.querySelectorAll('.peers .good').length === 6")
        let begun = ContinuousClock.now
        try page.click(on: toggle("ns-2", "ns-3"))
        try page.wait(
            until:
                "document.querySelectorAll('.peers li').length === 6 && [...document.querySelectorAll('.peers li')].filter((one) => one.textContent.includes('✂')).length === 2"
        )
        print("page: a cut link between nodes is marked after \((ContinuousClock.now - begun).text)")
        try page.wait(until: "[...document.querySelectorAll('.peers .down')].length === 2")
        print(
            "page: a cut link between nodes is shown by both after \((ContinuousClock.now - begun).text) (period 0.25 s)"
        )
        #expect(try page.texts(".peers .down").sorted() == ["✂✕ ns-2: not connected", "✂✕ ns-3: not connected"])
        let peers = try cluster.ask("status")["nodes"]?.elements.flatMap { $0["peers"]?.elements ?? [] } ?? []
        #expect(peers.count { $0["isConnected"] == .boolean(false) } == 2)
        // No broker suffers.
        try expectAgreement(page, cluster) { Set($0.values) == ["heard"] }
        try page.click(on: toggle("ns-2", "ns-3"))
        try page.wait(until: "document.querySelectorAll('.peers .good').length === 6")
        #expect(browser.complaints == [])
        #expect(try run.terminate() == .exit(0))
    }

    @Test func processesArePausedKilledAndStarted() throws {
        let (cluster, run, browser, page) = try started()
        func act(_ what: String, _ name: String) throws {
            let button = "button.act[aria-label='\(what) \(name)']"
            try page.wait(until: "document.querySelector(\"\(button)\") !== null")
            try page.click(on: button)
        }

        let begun = ContinuousClock.now
        try act("Kill", "ns-3")
        try page.wait(until: "document.querySelector('.card.down .name')?.textContent === 'ns-3'")
        print("page: a killed node is shown after \((ContinuousClock.now - begun).text)")
        try expectAgreement(page, cluster) {
            $0["broker-a:0 at ns-3"] == "unknown" && $0["broker-a:0 at ns-1"] == "heard"
        }
        #expect(
            try page.text("document.getElementById('verdict-text').textContent")?
                .hasPrefix("ns-3 does not answer") == true)
        try act("Start", "ns-3")
        try page.waitUntilAll(Self.allCells, are: "heard")
        try expectAgreement(page, cluster) { Set($0.values) == ["heard"] }

        try act("Pause", "broker-b:0")
        try page.wait(until: "document.querySelector('#board-rows .state.paused') !== null")
        try page.wait(
            until: "document.querySelector(\"#rows button[aria-label^='broker-b:0 at ns-2: on time']\") === null")
        try act("Resume", "broker-b:0")
        try page.waitUntilAll(Self.allCells, are: "heard")

        // A dead broker leaves every table, and is shown as having left.
        try act("Kill", "broker-b:1")
        try page.wait(until: "document.querySelectorAll('#rows tr.ghost').length === 1")
        #expect(try cluster.sights().keys.contains { $0.hasPrefix("broker-b:1") } == false)
        try act("Start", "broker-b:1")
        try page.waitUntilAll(Self.allCells, are: "heard")
        #expect(browser.complaints == [])
        // Whoever kills on purpose has not failed.
        #expect(try run.terminate() == .exit(0))
    }

    @Test func theSwitchesStayInPlace() throws {
        let (_, run, browser, page) = try started()
        let before = try page.placesOfSwitches()
        try page.act("Kill ns-2", "Pause broker-b:0", "Cut the link from broker-a:0 to ns-1")
        try page.wait(for: "ns-2 does not answer", in: "#problems")
        try page.wait(for: 1, "#board-rows .state.paused")
        try page.evaluate("document.getElementById('switch-answer').textContent = 'A failure'")
        #expect(try page.placesOfSwitches() == before)
        #expect(browser.complaints == [])
        #expect(try run.terminate() == .exit(0))
        try page.wait(for: 1, "body.lost")
        #expect(try page.placesOfSwitches() == before)
    }

    @Test func aFailureIsShownUntilSomethingChanges() throws {
        let (cluster, run, browser, page) = try started()
        let isCleared = "document.getElementById('switch-answer').textContent === ''"
        // The button asks for what is done already, as the second click of a double click does.
        try page.evaluate("((one) => { one.deed = 'restart'; one.click(); })(\(BrowserPage.button("Kill ns-3")))")
        try page.wait(for: "The action failed: ns-3 runs", in: "#switch-answer")
        try page.act("Kill ns-2")
        try page.wait(until: isCleared)

        #expect(try run.terminate() == .exit(0))
        try page.act("Kill ns-1")
        try page.wait(for: "The action failed", in: "#switch-answer")
        let again = try cluster.run()
        try page.wait(until: isCleared)
        #expect(try again.terminate() == .exit(0))
        withExtendedLifetime(browser) {}
    }

    /// Without the page's token and origin nothing is switched, and no node has switches.
    @Test func nobodyElseSwitches() throws {
        let cluster = try PageCluster(groups: [])
        let run = try cluster.run()
        func post(_ path: String, port: UInt16, _ fields: String = "", host: String = "127.0.0.1") throws -> Int {
            let connection = try RawConnection(port: port)
            try connection.send("POST \(path) HTTP/1.1\r\nHost: \(host)\r\nContent-Length: 0\r\n\(fields)\r\n")
            return try connection.receiveHTTP().status
        }
        let stream = try RawConnection(port: cluster.page.port)
        try stream.send("GET /page/stream HTTP/1.1\r\nHost: localhost\r\n\r\n")
        let greeting = try stream.receive(through: "\"token\":\"") + (try stream.receive(through: "\""))
        let token = String(greeting.suffix(33).dropLast())
        let path = "/page/switch?do=kill&process=ns-1"
        #expect(try post(path, port: cluster.page.port) == 403)
        #expect(try post(path, port: cluster.page.port, "X-Hearsay-Token: \(token)x\r\n") == 403)
        #expect(
            try post(path, port: cluster.page.port, "X-Hearsay-Token: \(token)\r\nOrigin: http://evil.example\r\n")
                == 403)
        #expect(try post(path, port: cluster.page.port, "X-Hearsay-Token: \(token)\r\n", host: "evil.example") == 421)
        let wrong = "/page/switch?do=kill&process=ns-9"
        #expect(try post(wrong, port: cluster.page.port, "X-Hearsay-Token: \(token)\r\n") == 400)
        for node in PageCluster.nodeNames {
            let up = poll(within: .seconds(20)) { (try? post(path, port: cluster.httpPort(of: node))) == 405 }
            #expect(up, "\(node)")
        }
        #expect(try post(path, port: cluster.page.port, "X-Hearsay-Token: \(token)\r\n") == 204)
        // What is dead cannot be killed.
        #expect(try poll { try post(path, port: cluster.page.port, "X-Hearsay-Token: \(token)\r\n") == 409 })
        #expect(try run.terminate() == .exit(0))
    }
}

extension BrowserPage {
    fileprivate static func button(_ label: String) -> String { "document.querySelector(`[aria-label='\(label)']`)" }

    /// Presses the switches with these labels, each as soon as it exists.
    func act(_ labels: String...) throws {
        for label in labels {
            try wait(until: "\(Self.button(label)) !== null")
            try evaluate("\(Self.button(label)).click()")
        }
    }

    /// Where each switch is on the page, in a phone, a tablet and a wide window. The page must not scroll sideways in any.
    func placesOfSwitches() throws -> [String] {
        try [360, 800, 1400].map { width in
            try resize(width: width, height: 900)
            // The picture follows the window in the next frame.
            try evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
            #expect(try evaluate("document.documentElement.scrollWidth <= innerWidth") == .boolean(true), "\(width)")
            return try text(
                """
                [...document.querySelectorAll('#switches button:not([hidden])')].map((one) => one.getBoundingClientRect())
                  .map(({ x, y, width }) => [x, y + scrollY, width].map(Math.round)).join(' ')
                """) ?? ""
        }
    }
}

extension Duration {
    /// `0.31 s`.
    var text: String {
        let hundredths = Int(self / .milliseconds(10))
        return "\(hundredths / 100).\(hundredths % 100 < 10 ? "0" : "")\(hundredths % 100) s"
    }
}
