import Basics
import Remoting
import Simulator
import Testing

@testable import Doctor

/// A master "a" of RocketMQ 5, whose groups read the two queues of Orders.
private final class Master {
    struct Queue {
        var consumed: Int64 = 100
        /// The first offset in the owner's cache.
        var cached: Int64?
        var fetched: Int64? = 1_000
    }

    struct Group: Sendable {
        /// The queues of each member. One without queues is silent.
        var members: [String: [Int64]] = ["m": [0, 1]]
        var style = ConsumeStyle.push
        var attributes = "{}"
        /// Each queue ends at 1,000, and its next message is 600 s old.
        var queue: @Sendable (_ id: Int64, _ second: Int64) -> Queue = { _, _ in Queue() }
    }

    let port = Port(.broker(), routes: [:])
    private let groups: [String: Group]
    /// When each silent member was asked.
    private(set) var silences: [Int64] = []

    init(_ groups: [String: Group], at site: Site) {
        (self.groups, port.name) = (groups, "a")
        port.rewrite = { [unowned self, unowned world = site.world, start = site.world.time] request, answer in
            let second = (world.time - start) / 1_000_000_000
            guard let body = body(for: request, second) else { return }
            answer = body.isEmpty ? nil : .response(to: request, code: 0, body: Array(body.utf8))
            if body.isEmpty { silences.append(second) }
        }
    }

    private func body(for request: RemotingCommand, _ second: Int64) -> String? {
        let group = groups[request["consumerGroup"] ?? ""] ?? Group()
        func joined<Item>(_ items: some Sequence<Item>, _ text: (Item) -> String) -> String {
            items.map(text).joined(separator: ",")
        }
        func key(_ id: Int64) -> String { #"{"brokerName":"a","queueId":\#(id),"topic":"Orders"}"# }
        func table(_ ids: [Int64], _ fields: (Queue) -> String) -> String {
            joined(ids) { "\(key($0)):{\(fields(group.queue($0, second)))}" }
        }
        switch request.code {
        case 201:
            let entries = joined(groups) { #""\#($0.key)":{"attributes":\#($0.value.attributes)}"# }
            return #"{"subscriptionGroupTable":{\#(entries)}}"#
        case 203:
            let ids = joined(group.members.keys) { #"{"clientId":"\#($0)"}"# }
            return #"{"connectionSet":[\#(ids)],"consumeType":"\#(ids.isEmpty ? "" : group.style.rawValue)"}"#
        case 208:
            let offsets = table([0, 1]) {
                #""brokerOffset":1000,"consumerOffset":\#($0.consumed),"pullOffset":\#($0.fetched?.description ?? "null")"#
            }
            return #"{"offsetTable":{\#(offsets)}}"#
        case 303:
            let spans = joined([Int64(0), 1]) { #"{"messageQueue":\#(key($0)),"delayTime":600000}"# }
            return #"{"consumeTimeSpanSet":[\#(spans)]}"#
        case 307:
            let caches = table(group.members[request["clientId"] ?? ""] ?? []) {
                #""cachedMsgCount":\#($0.cached == nil ? 0 : 9),"cachedMsgMinOffset":\#($0.cached ?? 0)"#
            }
            let style = #""properties":{"PROP_CONSUME_TYPE":"\#(group.style.rawValue)"}"#
            return caches.isEmpty ? "" : #"{\#(style),"subscriptionSet":[{"topic":"Orders"}],"mqTable":{\#(caches)}}"#
        default: return nil
        }
    }
}

/// The verdict, the metrics, and runs of many lines.
@Suite struct PagerTests {
    private typealias Group = Master.Group
    private let site = Site()

    private static let pair: [String: [Int64]] = ["m": [0], "n": [1]]
    private static let oneMoves: @Sendable (Int64, Int64) -> Master.Queue = { .init(consumed: 100 + $0 * $1) }
    private static let prefetches = Group(style: .pull) { .init(cached: 100, fetched: 200 + $1) }
    private static let idle = Group { _, _ in .init(consumed: 1_000) }
    private static let groups: [String: (Group, Step.Outcome)] = [
        "turns": (Group(queue: oneMoves), .ok),
        "one-hangs": (Group(members: pair, queue: oneMoves), .failed),
        "one-is-frozen": (Group(members: ["m": [], "n": [1]], queue: oneMoves), .failed),
        "unknown-owners": (Group(members: ["m": [], "n": []], queue: oneMoves), .notChecked),
        "rare-commits": (Group(style: .pull), .ok),
        "cache-moves": (Group(style: .pull) { .init(cached: 100 + $1 / 29) }, .ok),
        "only-prefetches": (prefetches, .failed),
        "dead-puller": (Group(members: ["m": []], style: .pull) { _, _ in .init(fetched: 100) }, .failed),
        "silent-puller": (Group(members: ["m": []], style: .pull), .notChecked),
        "puller-of-4": (Group(style: .pull) { _, _ in .init(fetched: nil) }, .notChecked),
        "proxy-at-the-end": (Group(members: [:]), .notChecked),
        "proxy-fetches": (Group(members: [:]) { .init(fetched: 200 + $1 / 20) }, .notChecked),
        "gone": (Group(members: [:]) { _, _ in .init(fetched: 100) }, .failed),
        "lite": (Group(attributes: #"{"lite.bind.topic":"Orders"}"#), .notChecked),
    ]

    @Test(arguments: groups.keys.sorted()) func oldMessages(name: String) throws {
        let (group, outcome) = try #require(Self.groups[name])
        let master = Master([name: group], at: site)
        defer { withExtendedLifetime(master) {} }
        try site.addNameServer("Orders", on: [("a", site.open(master.port))])
        let report = try site.examine(name, reading: "Orders")
        #expect(report.steps.last?.result == outcome && (outcome != .failed || site.seconds == 30), "\(report.text)")
        let labels = #"topic="Orders",group="\#(name)""#
        let expected = """
            hearsay_doctor_client_failures{\(labels),check="Orders \(name)"} \(outcome == .failed ? 1 : 0)
            hearsay_doctor_lag_messages{\(labels)} 1800
            hearsay_doctor_oldest_message_age_seconds{\(labels)} 600
            hearsay_doctor_step
            """
        #expect(report.metrics.hasPrefix(expected), "\(report.metrics)")
    }

    /// Silent members come first in the alphabet, and must not keep the others from being asked.
    @Test(arguments: [false, true]) func aLongRunSharesItsRequestsAndWaits(serversHang: Bool) throws {
        var groups = ["y-stuck": Group(), "z-stuck": Self.prefetches]
        for number in 0..<18 {
            groups["g\(number)"] = Self.idle
            groups["g\(number)"]?.members = number < 9 ? ["frozen": []] : ["app@\(number)@0@k3x9": []]
        }
        let (master, topics) = (Master(groups, at: site), (0..<100).map { "T\($0)" })
        let (first, hung) = (("a", try site.open(master.port)), Port(.hung, routes: [:]))
        var routes = ["Orders": Site.route(on: [first])]
        let route = Site.route(on: serversHang ? [first, ("b", try site.open(hung))] : [first])
        for topic in topics { routes[topic] = route }
        site.nameServers = try [.oldNameServer, serversHang ? .hung : .nameServer].map {
            try site.open(Port($0, routes: routes))
        }
        let questions =
            topics.map { Question.producer(of: [$0]) }
            + groups.keys.sorted().map { Question.group($0, reading: "Orders") }
        let reports = try site.examine(questions, within: 45)
        #expect(reports.map(\.clientFails) == questions.map { $0.group?.hasSuffix("stuck") ?? serversHang })
        let requests = master.port.requests
        // The second request 201 belongs to the last sample of the pull group. Three requests 202 test large packets.
        #expect([28, 201, 202].map { code in requests.count { $0.code == code } } == [1, 2, 101 + 3])
        #expect(hung.requests.count == (serversHang ? 3 : 0) && requests.count { $0["clientId"] == "frozen" } == 1)
        #expect(
            master.silences.allSatisfy { start in master.silences.count(where: (start...start + 10).contains) <= 4 })
    }

    /// The second NameServer, the second master, its permission, and whether the producer and the group fail.
    private static let paths: [(Port.Kind, Port.Kind, Int32, [Bool])] = [
        (.hung, .broker(), 6, [false, false]), (.notReady, .broker(), 6, [false, false]),
        (.emptyNameServer, .broker(), 6, [true, true]), (.denying, .broker(), 6, [true, true]),
        (.nameServer, .hung, 6, [true, true]), (.nameServer, .hung, 4, [false, false]),
        (.nameServer, .broker(disk: "0.95"), 6, [true, false]), (.nameServer, .broker(), 2, [false, true]),
        (.nameServer, .acl, 6, [false, false]),
    ]

    @Test(arguments: paths) func verdict(server: Port.Kind, broker: Port.Kind, permission: Int32, fail: [Bool]) throws {
        let (master, other) = (Master(["g": Self.idle], at: site), Port(broker, routes: [:]))
        defer { withExtendedLifetime(master) {} }
        other.name = "b"
        var route = try Site.route(on: [("a", site.open(master.port)), ("b", site.open(other))])
        route.queueDatas[1].perm = permission
        site.nameServers = try [.nameServer, server].map { try site.open(Port($0, routes: ["Orders": route])) }
        let reports = try site.examine([.producer(of: ["Orders"]), .group("g", reading: "Orders")])
        #expect(reports.map(\.clientFails) == fail, "\(reports.map(\.text))")
        #expect(reports[0].metrics.contains("unanswered") == (broker == .acl))
    }

    @Test func eachProxyMayGiveItsOwnAddress() throws {
        site.nameServers = try (1...2).map {
            let route = Site.route(on: [("a", Address(host: "10.0.0.\($0)", port: 9_876))])
            return try site.open(Port(.proxy, routes: ["Orders": route]))
        }
        for report in try site.examine([.producer(of: ["Orders"]), .group("g", reading: "Orders")]) {
            #expect(report.isOK && !report.clientFails && !report.metrics.contains("unanswered"), "\(report.text)")
        }
    }

    /// With ACL 2.0, the right `Get` on a topic and a group does not allow the requests 28 and 201.
    @Test func aDeniedOrMissingTopicConcernsOnlyItsLine() throws {
        let master = Master(["g": Group(members: [:], queue: Self.idle.queue)], at: site)
        defer { withExtendedLifetime(master) {} }
        master.port.rewrite = { [usual = master.port.rewrite] request, answer in
            usual(request, &answer)
            if request["topic"] == "Missing" { answer = .response(to: request, code: 17) }
            if request["topic"] == "Denied" || [28, 201].contains(request.code) {
                answer = .response(to: request, code: 16, remark: "User:c has no permission to access X from y")
            }
        }
        let (route, topics) = (Site.route(on: [("a", try site.open(master.port))]), ["Denied", "Missing", "Orders"])
        site.nameServers = [try site.open(Port(.nameServer, routes: topics.reduce(into: [:]) { $0[$1] = route }))]
        let reports = try site.examine(topics.map { .group("g", reading: $0) })
        #expect(reports.map(\.clientFails) == [false, true, false] && reports[2].steps.last?.result == .ok)
        #expect(reports.map { $0.metrics.contains("unanswered") } == [true, false, false])
    }
}

extension DoctorReport {
    /// Of a first run, without the comments.
    fileprivate var metrics: String {
        var metrics = DoctorMetrics(after: [])
        metrics.add(self, at: WallTime(milliseconds: 0))
        return metrics.text.split(separator: "\n").filter { !$0.hasPrefix("#") }.joined(separator: "\n")
    }
}
