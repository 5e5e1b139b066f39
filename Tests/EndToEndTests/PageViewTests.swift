// The page's views in a real browser: navigation, clients, key-values, grouped cards, phones and languages.

import Foundation
import TestSupport
import TestTraits
import Testing

@Suite(
    .slow, .enabled(if: isBrowserWanted, "chromium is not installed: run 'scripts/install tests'"),
    .serialized,
    .ownThread)
struct PageViewTests {
    private static let views = ["overview", "brokers", "topics", "clients", "key-values", "events"]
    private static let markup = "<img src=x onerror=document.title='owned'>"

    private let cluster: PageCluster
    private let browser: Browser

    init() throws {
        cluster = try PageCluster(groups: [], heartbeat: 15_000)
        browser = try Browser()
    }

    private func open(_ address: String = "", width: Int = 1400) throws -> BrowserPage {
        let page = try BrowserPage(in: browser, width: width)
        try page.open(url: cluster.url(of: "ns-1") + address)
        try page.wait(for: 3, ".card")
        return page
    }

    private func serveAll() throws -> [NodeProcess] { try PageCluster.nodeNames.map { try cluster.serve($0) } }

    private func connect(to node: String) throws -> RawConnection {
        try RawConnection(port: cluster.listenPort(of: node))
    }

    /// Registers `broker-0`, `broker-1`, …. They stay registered while the connections are open.
    private func register(
        _ count: Int, at nodes: [String] = PageCluster.nodeNames, topics: [RegisteredTopic] = [.a, .b]
    ) throws -> [RawConnection] {
        try nodes.map { node in
            let connection = try connect(to: node)
            for index in 0..<count {
                let registration = Registration {
                    ($0.broker, $0.address) = ("broker-\(index)", "10.0.0.\(index):10911")
                    $0.topics = topics
                }
                try connection.register(registration).expectOK()
            }
            // A node refuses lookups until it has met its peers.
            let path = "/api/topics/\(topics[0].name)"
            try #require(try poll { try RawConnection.get(path, port: cluster.httpPort(of: node)).status == 200 })
            return connection
        }
    }

    private func visibleTitles(_ page: BrowserPage) throws -> [String] {
        try page.evaluate(
            "[...document.querySelectorAll('main h2')].filter((one) => one.checkVisibility()).map((one) => one.textContent)"
        ).elements.compactMap(\.text)
    }

    private func expectNoMarkup(_ page: BrowserPage) throws {
        #expect(try page.evaluate("document.querySelectorAll('img').length").integer == 0)
        #expect(try page.text("document.title")?.contains("owned") == false)
        #expect(browser.complaints == [])
    }

    @Test func theURLAndTheKeyboardSelectAView() throws {
        let nodes = try serveAll()
        let held = try register(1)
        let page = try open("#clients")
        #expect(try visibleTitles(page) == ["Clients"])
        try page.evaluate("document.querySelector('nav [aria-current]').focus()")
        try page.press("Tab")
        try page.press("Enter")
        try page.wait(for: "Key-values", in: "nav [aria-current]")
        #expect(try visibleTitles(page) == ["Key-values"])
        try page.evaluate("history.back()")
        try page.wait(for: "Clients", in: "nav [aria-current]")

        // From a topic to its broker, and from the broker to another one of its topics.
        try page.evaluate("location.hash = '#topic=A'")
        try page.wait(for: "broker-0", in: "#route a")
        try page.click(on: "#route a")
        try page.wait(for: 2, "#broker-topics tbody tr")
        #expect(try page.texts("#broker-topics tbody tr") == ["A88RW-", "B44RW-"])
        try page.click(on: "#broker-topics a[href='#topic=B']")
        try page.wait(
            until: "!document.getElementById('why').open && document.querySelector('#route h3').textContent === 'B'")

        try page.evaluate("location.hash = '#unknown=%E0%A4%A'")
        try page.wait(for: "Overview", in: "nav [aria-current]")
        #expect(browser.complaints == [])
        withExtendedLifetime((nodes, held)) {}
    }

    @Test func nodesShowTheirVersions() throws {
        let nodes = try serveAll()
        let page = try open()
        let version = try #require(try cluster.ask("status")["nodes"]?.elements.first?["software"]?.text)
        try page.wait(
            until:
                "[...document.querySelectorAll('.card .hint')].every((one) => one.textContent.includes('\(version)'))")
        #expect(try page.texts("#versions") == [""])
        let notice = try page.text(
            """
            import('./page/nodes.js').then((nodes) => {
              nodes.show(['1', '2', '1'].map((software, index) => ({ name: 'abc'[index], software, up: true, differs: [], peers: [] })));
              return document.getElementById('versions').textContent;
            })
            """)
        #expect(notice == "The nodes run different versions. 1: a and c; 2: b")
        #expect(browser.complaints == [])
        withExtendedLifetime(nodes) {}
    }

    /// A node without peers and brokers waits for at most 7/3 heartbeat intervals, which are 35 s here.
    @Test func aWarmingNodeShowsTheTimeLeft() throws {
        let page = try BrowserPage(in: browser)
        let node = try cluster.serve("ns-1")
        try page.open(url: cluster.url(of: "ns-1"))
        func secondsLeft() throws -> Double? {
            try page.texts(".card .note").first?.firstMatch(of: /at most ([\d.]+) s left/).flatMap { Double($0.1) }
        }
        try page.wait(for: "at most", in: ".card .note")
        let first = try #require(try secondsLeft())
        #expect(first > 0 && first <= 35)
        #expect(try page.texts(".card .badge").first == "warming up")
        #expect(try poll(within: .seconds(60)) { try (secondsLeft() ?? first) < first })
        withExtendedLifetime(node) {}
    }

    @Test func clientsAreListedWithTheirGroupsAndTopics() throws {
        let nodes = try serveAll()
        let consumed = ["A", Self.markup, "%RETRY%billing", "%RETRY%\(Self.markup)"]
        let many = (100..<130).map { "t\($0)" }
        let held = try register(1, topics: (consumed + many).map { RegisteredTopic($0) })
        let (consumer, older) = (try connect(to: "ns-2"), try connect(to: "ns-3"))
        for topic in consumed { try consumer.route(topic).expectOK() }
        for topic in many { try older.route(topic, version: 401).expectOK() }
        let page = try open("#clients")
        try page.wait(for: 2, "#client-list tbody tr")
        #expect(try page.texts("#client-list tbody th") == ["127.0.0.1", "127.0.0.1"])
        #expect(try page.texts("#client-list tbody tr:first-child a").count == 20)
        #expect(try page.texts("#client-list tbody tr:first-child .hint") == ["and 10 more"])

        try page.search("BILLING", in: "client")
        try page.wait(for: 1, "#client-list tbody tr")
        #expect(try page.texts("#client-list [data-title='Consumer groups'] li") == [Self.markup, "billing"])
        #expect(try page.texts("#client-list a") == [Self.markup, "A"])
        try page.click(on: "#client-list a[href='#topic=A']")
        try page.wait(for: "billing", in: "#route-clients tbody tr")
        try expectNoMarkup(page)
        withExtendedLifetime((nodes, held, consumer, older)) {}
    }

    @Test func topicsShowQueuesClientsAndCauses() throws {
        let nodes = try serveAll()
        let held = try register(2)
        let client = try connect(to: "ns-2")
        try client.route("A").expectOK()
        // A node that has just started may still refuse an unknown topic.
        for node in held { try #require(try poll(within: .seconds(60)) { try node.route("typo").code == 17 }) }
        for node in held {
            try node.call(100, ["namespace": "HEARSAY_DRAIN", "key": "broker-1", "value": "1"]).expectOK()
        }
        let page = try open("#topics")
        try page.wait(for: 3, "#topic-list tbody tr")
        #expect(try page.texts("#topic-list [data-title='Writable queues']") == ["0", "8", "4"])
        try page.wait(for: "no broker has registered this topic", in: "#topic-list td")
        try page.click(on: "#topic-list a[href='#topic=B']")
        try page.wait(for: "broker-1 is drained", in: "#route p")

        // Neither the console nor the first run of the command has become a client of B.
        for _ in 1...2 {
            let rows = try #require(try cluster.ask("topics")["topics"]).elements
            #expect(rows.map { $0["clients"]?.integer ?? 0 } == [1, 0, 1])
            #expect(rows.map { $0["writableQueues"]?.integer } == [8, 4, 0])
        }
        try page.go(to: "brokers")
        try page.wait(for: "1 drained", in: "#counts")
        #expect(try page.texts("#rows .tag") == ["drained", ""])
        #expect(browser.complaints == [])
        withExtendedLifetime((nodes, held, client)) {}
    }

    @Test func aBrokerThatTwoNodesLackCountsOnce() throws {
        let nodes = try serveAll()
        let held = try register(1, at: ["ns-2", "ns-3"]) + register(2, at: ["ns-1"])
        try open("#brokers").wait(for: "✕ 1 missing", in: "#counts")
        withExtendedLifetime((nodes, held)) {}
    }

    @Test func eventsAreChineseSentences() throws {
        let nodes = try serveAll()
        let held = try register(1)
        try held[0].call(100, ["namespace": "HEARSAY_DRAIN", "key": "broker-0", "value": "1 force"]).expectOK()
        try held[0].call(102, ["namespace": "HEARSAY_DRAIN", "key": "broker-0"]).expectOK()
        let page = try open("?lang=zh-CN#events")
        for text in ["broker-0:0（10.0.0.0:10911）已注册，共 2 个 Topic", "ns-1：broker-0 已强制摘流", "ns-1：broker-0 已解除摘流"] {
            try page.wait(for: text, in: "#event-list .what")
        }
        #expect(try page.texts("#event-list .what[lang=en]") == [])
        // An older node, a newer node, and a missing value.
        for parameters in ["undefined", "{ sentence: 'new' }", "{ sentence: 'expired' }"] {
            let line = "{ kind: 'expired', headline: 'English', count: 1, nodes: [], parameters: \(parameters) }"
            #expect(
                try page.text("import('./page/sentences.js').then(({ event }) => event(\(line)).headline)") == "English"
            )
        }
        #expect(browser.complaints == [])
        withExtendedLifetime((nodes, held)) {}
    }

    @Test func keyValuesHaveACommandAndNoValue() throws {
        let nodes = try serveAll()
        try connect(to: "ns-1").call(100, ["namespace": "N", "key": "k", "value": "a-secret"]).expectOK()
        let page = try open("#key-values")
        #expect(try page.texts("[data-views=key-values] code") == ["hearsay admin kv export"])
        #expect(try page.evaluate("document.body.textContent.includes('a-secret')") == .boolean(false))
        withExtendedLifetime(nodes) {}
    }

    @Test func sixtyBrokersAreOneCardAndOneEvent() throws {
        let nodes = try serveAll()
        let held = try register(61, at: ["ns-1", "ns-3"]) + register(1, at: ["ns-2"])
        let page = try open()
        try page.wait(for: 60, "#differences .warning details li")
        let cards = try page.texts("#differences .warning .what")
        #expect(cards.count == 1 && cards[0].contains("ns-2") && cards[0].contains("60 brokers"), "\(cards)")
        let isListed = "document.querySelector('#differences details li').checkVisibility()"
        #expect(try page.evaluate(isListed) == .boolean(false))
        try page.click(on: "#differences summary")
        // The list stays open while the card is updated.
        try page.wait(until: "document.querySelector('#differences .what').textContent !== \(quoted(cards[0]))")
        #expect(try page.evaluate(isListed) == .boolean(true))

        try page.go(to: "events")
        try page.search("brokers registered", in: "event")
        try page.wait(for: "brokers registered", in: "#event-list .what")
        #expect(try page.texts("#event-list .what").count == 1)
        #expect(browser.complaints == [])
        withExtendedLifetime((nodes, held)) {}
    }

    @Test(arguments: ["en", "zh-CN"]) func everyViewFitsAPhone(language: String) throws {
        let nodes = try serveAll()
        let long = String(repeating: "long", count: 30)
        let held = try register(2, topics: [.a, RegisteredTopic(long)])
        let client = try connect(to: "ns-1")
        for topic in ["A", long] { _ = try client.route(topic) }
        let page = try open("?lang=\(language)", width: 360)
        let content = [
            "#rows button", "#rows button", "#topic-list a", "#client-list td", "[data-views=key-values] code",
            "#event-list time",
        ]
        for (view, selector) in zip(Self.views + ["topic=A"], content + ["#route-clients td"]) {
            try page.evaluate("location.hash = '#\(view)'")
            try page.wait(until: "document.querySelector('\(selector)')?.checkVisibility() === true")
            #expect(try page.evaluate("document.documentElement.scrollWidth").integer ?? .max <= 360, "\(view)")
        }
        // Each node's name in the broker dialog stays on one line.
        try page.evaluate("location.hash = '#broker=broker-0%3A0'")
        try page.wait(for: 2, "#broker-topics tbody tr")
        let heights = try page.evaluate(
            "[...document.querySelectorAll('#why-body tbody th div')].map((one) => one.offsetHeight)"
        ).elements.compactMap(\.integer)
        #expect(heights.count == 3 && heights.allSatisfy { $0 < 30 }, "\(heights)")
        try page.wait(until: "document.getElementById('why').scrollWidth <= document.getElementById('why').clientWidth")
        #expect(browser.complaints == [])
        withExtendedLifetime((nodes, held, client)) {}
    }

    @Test func theLanguageFollowsTheBrowserUntilItIsSwitched() throws {
        let nodes = try serveAll()
        let held = try register(3, at: ["ns-1", "ns-3"]) + register(1, at: ["ns-2"])
        let page = try open("#events")
        // Loads the module again, as a browser with these preferences would.
        func chosen(for languages: [String]) throws -> String? {
            try page.evaluate(
                "Object.defineProperty(navigator, 'languages', { value: \(languages), configurable: true }); 0")
            return try page.text("import('./page/language.js?\(UUID())').then((module) => module.language)")
        }
        #expect(try chosen(for: ["zh-CN", "en"]) == "zh-CN" && chosen(for: ["de", "zh"]) == "zh-CN")
        #expect(try chosen(for: ["en-GB", "zh"]) == "en" && chosen(for: ["de"]) == "en")

        try page.click(on: "#language")
        let isSwitched = poll(within: .seconds(60)) { (try? page.texts("nav [aria-current]")) == ["事件"] }
        #expect(isSwitched)
        try page.wait(for: "2 个 Broker 已注册", in: "#event-list .what")
        try page.wait(for: "节点已启动，版本为 hearsay", in: "#event-list .what")

        let later = try open()
        #expect(try later.text("document.documentElement.lang") == "zh-CN")
        try later.wait(for: "2 个 Broker", in: "#differences .warning .what")
        #expect(try later.texts("#differences .warning").allSatisfy { !$0.contains("heartbeats") })
        let unknown = "{ kind: 'new', headline: 'English', advice: 'advice', count: 1, nodes: [], there: [] }"
        for part in ["problem", "difference"] {
            #expect(
                try later.text("import('./page/kinds.js').then((kinds) => kinds.\(part)(\(unknown)).headline)")
                    == "English")
        }
        #expect(browser.complaints == [])
        withExtendedLifetime((nodes, held)) {}
    }
}
