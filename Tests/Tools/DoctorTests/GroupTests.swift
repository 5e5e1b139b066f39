import Basics
import Remoting
import Simulator
import Testing

@testable import Doctor

/// Brokers replay the captures, in which the group `shopN` reads the topic `OrdersN`.
@Suite struct GroupTests {
    /// A change of the captured answers to one request.
    enum Edit: Sendable {
        case replace(Int32, String, String)
        case body(Int32, String)
        case silence(Int32, clientSuffix: String = "")
        /// The account has only the right `Sub`.
        case subscriber(ids: [String], consumed: Int)

        func apply(_ request: RemotingCommand, _ answer: inout RemotingCommand?) {
            func respond(_ body: String) { answer = .response(to: request, code: 0, body: Array(body.utf8)) }
            switch (self, request.code) {
            case (.replace(request.code, let old, let new), _):
                respond(String(decoding: answer?.body ?? [], as: UTF8.self).replacing(old, with: new))
            case (.body(request.code, let body), _): respond(body)
            case (.silence(request.code, let suffix), _) where (request["clientId"] ?? "").hasSuffix(suffix):
                answer = nil
            case (.subscriber(let ids, _), 38):
                respond(#"{"consumerIdList":\#(ids)}"#)
                if ids.isEmpty { answer = .response(to: request, code: 1, remark: "no consumer for this group, shop") }
            case (.subscriber, 30): answer = .response(to: request, code: 0, fields: ["offset": "10"])
            case (.subscriber(_, let consumed), 14):
                answer = .response(to: request, code: 0, fields: ["offset": "\(consumed)"])
            case (.subscriber, _):
                answer = .response(
                    to: request, code: 16, remark: "User:c has no permission to access Group:shop from x")
            default: break
            }
        }
    }

    struct Case: Sendable, CustomTestStringConvertible {
        var version = "5.5.1"
        var group: Int
        var edits: [Edit] = []
        /// The seconds from the start in which the edits apply.
        var during: Range<Int64> = 0..<40
        var route: @Sendable (inout TopicRouteData) -> Void = { _ in }
        var fails: [Step.Kind] = []
        var prints: String

        var testDescription: String { "\(version) shop\(group) \(during): \(prints)" }
    }

    private static let healthy = "no fault found\n"

    private static let captured: [Case] = [
        .init(group: 1, prints: healthy), .init(group: 21, prints: "not checked  listeners"),
        .init(version: "4.9.7", group: 20, prints: healthy),
        .init(group: 2, fails: [.progress], prints: "no member is online"),
        .init(group: 3, fails: [.group, .progress], prints: "does not exist on broker-a"),
        .init(version: "4.9.7", group: 4, fails: [.group, .progress], prints: "autoCreateSubscriptionGroup"),
        .init(group: 5, fails: [.group, .progress], prints: "consumeEnable=false"),
        .init(
            version: "4.9.7", group: 6, route: { $0.queueDatas[0].perm = 2 }, fails: [.topic], prints: "not readable"),
        .init(group: 7, fails: [.members, .progress], prints: "same client id"),
        .init(version: "4.9.7", group: 8, fails: [.subscriptions], prints: "differ in topics"),
        .init(group: 9, fails: [.subscriptions], prints: "subscribes to Orders9 (B)"),
        .init(group: 12, fails: [.progress], prints: "broker-a queue 0; a message has waited for 140 s"),
        .init(version: "4.9.7", group: 15, prints: "not checked  progress"),
        .init(
            version: "4.9.7", group: 16, fails: [.members, .queues],
            prints: "no owner reads broker-b queue 0 and broker-b queue 1; two or more owners read broker-a queue 1"),
        .init(version: "4.9.7", group: 17, fails: [.subscriptions], prints: "no member subscribes to Orders17"),
        .init(version: "4.9.7", group: 22, prints: "only for push consumers"),
    ]

    private static let failing = Edit.replace(307, #"FailedTPS":0.0"#, #"FailedTPS":0.4"#)
    private static let advanced = Edit.replace(208, #"consumerOffset":0"#, #"consumerOffset":5"#)
    private static let oneQueue = Edit.replace(307, #""queueId":1"#, #""queueId":0"#)
    private static let noBroadcasting = Edit.replace(201, #"BroadcastEnable":true"#, #"BroadcastEnable":false"#)
    private static let tagA = Edit.body(321, Capture.all.first { $0.request == 321 }?.body ?? "")

    private static let faults: [Case] = [
        .init(group: 1, edits: [failing], fails: [.listeners], prints: "fails for every message"),
        .init(group: 1, edits: [oneQueue], fails: [.queues], prints: "no owner reads broker-a queue 1"),
        .init(
            group: 1, edits: [.replace(307, #"droped":false"#, #"droped":true"#)], fails: [.queues], prints: "no owner"),
        .init(version: "4.9.7", group: 15, edits: [noBroadcasting], fails: [.group], prints: "consumeBroadcastEnable"),
        .init(group: 1, route: { $0.queueDatas[0].writeQueueNums = 3 }, fails: [.topic], prints: "3 write, 2 read"),
        .init(group: 12, edits: [.silence(307, clientSuffix: "408")], fails: [.progress], prints: "blocked"),
        .init(group: 1, edits: [.subscriber(ids: ["x", "x"], consumed: 3)], fails: [.members], prints: "0    7  ?"),
        .init(group: 12, edits: [.replace(303, "140537", "120001")], fails: [.progress], prints: "waited for 120 s"),
        .init(group: 12, edits: [.silence(208)], during: 5..<20, fails: [.progress], prints: "blocked"),
        .init(group: 12, edits: [.silence(307)], fails: [.progress], prints: "take thread dumps"),
        .init(
            group: 12, edits: [.replace(208, #"Offset":10"#, #"Offset":20"#)], during: 5..<40, fails: [.progress],
            prints: "blocked"),
        .init(group: 7, edits: [failing], during: 5..<40, fails: [.members, .progress], prints: "only one sample"),
    ]

    private static let noFaults: [Case] = [
        .init(group: 1, edits: [oneQueue, failing], during: 0..<5, prints: healthy),
        .init(
            group: 1, edits: [.replace(208, #"brokerOffset":10"#, #"brokerOffset":90010"#)], prints: "90000  10.90.1.2@"
        ),
        .init(
            group: 1, edits: [failing, .replace(307, #"OKTPS":0.0"#, #"OKTPS":9.0"#), noBroadcasting], prints: healthy),
        .init(group: 1, edits: [.silence(307, clientSuffix: "959")], prints: "owners of 1 queue are not known"),
        .init(group: 1, edits: [.replace(307, "statusTable", "other")], prints: "not checked  listeners"),
        .init(group: 1, edits: [.subscriber(ids: [], consumed: 3)], prints: "nobody may be running"),
        .init(group: 1, edits: [.silence(201), .silence(303)], prints: "its settings on broker-a are not known"),
        .init(
            group: 1, edits: [oneQueue, .replace(307, #"PopTable":{}"#, #"PopTable":{"q":{}}"#)], prints: "not known"),
        .init(group: 1, route: { $0.queueDatas[0].perm = 4 }, prints: healthy),
        .init(group: 1, edits: [.replace(28, "0.10", "0.99")], prints: healthy),
        .init(group: 1, edits: [tagA, .replace(307, "*", "Z")], prints: "none of 8 recent messages"),
        .init(
            group: 9, edits: [tagA, .replace(307, #":"A""#, #":"A||B""#), .replace(307, #":"B""#, #":"B || A""#)],
            prints: "(A || B)\n"),
        .init(group: 12, edits: [advanced], during: 29..<40, prints: healthy),
        .init(group: 12, edits: [.replace(303, "140537", "120000")], prints: healthy),
        .init(group: 12, edits: [.silence(303)], prints: "not checked  progress"),
        .init(group: 12, edits: [.silence(208)], during: 5..<40, prints: "not checked  progress"),
        .init(group: 2, edits: [advanced], during: 5..<40, prints: "nobody may be running"),
        .init(
            group: 1, edits: [.subscriber(ids: ["x", "y"], consumed: 3)], prints: "lacks the right Get on Group:shop"),
        .init(group: 1, edits: [.subscriber(ids: ["x", "x"], consumed: 0)], prints: "unless they use broadcasting"),
    ]

    private static let badAnswers: [Case] =
        [201, 203, 307].flatMap { code in
            ["", "{}", #"{"a":"\"#, String(repeating: "{", count: 1_000)].map {
                Case(group: 1, edits: [.body(code, $0)], prints: "its answer cannot be read")
            }
        } + [
            .init(
                group: 1, edits: [.replace(208, #"merOffset":10"#, #"merOffset":\#(Int64.min)"#)], prints: "?  10.90"),
            .init(
                group: 1, edits: [.replace(203, "@", String(repeating: "x", count: 2_000))], prints: "cannot be read"),
            .init(group: 1, edits: [.replace(307, "*", #"\u001b[31m\n"#)], prints: "(\u{FFFD}[31m..."),
        ]

    @Test(arguments: [captured, faults, noFaults, badAnswers].flatMap { $0 }) func verdict(_ test: Case) throws {
        let (site, group, topic) = (Site(), "shop\(test.group)", "Orders\(test.group)")
        let captures = Capture.all.filter { $0.version == test.version }
        let ports = Set(captures.filter { $0.fields["consumerGroup"] == group }.map(\.broker)).sorted().map { name in
            let port = Port(.broker(), routes: [:])
            port.name = name
            port.rewrite = { [unowned world = site.world, start = site.world.time] request, answer in
                let capture = captures.first {
                    $0.broker == name && $0.request == request.code && $0.fields.allSatisfy { request[$0] == $1 }
                }
                if let capture { answer = capture.answer(to: request) }
                guard test.during.contains((world.time - start) / 1_000_000_000) else { return }
                for edit in test.edits { edit.apply(request, &answer) }
            }
            return port
        }
        try site.addNameServer(topic, on: ports.map { ($0.name, try site.open($0)) }, change: test.route)
        let report = try site.examine(group, reading: topic)
        #expect(report.failures == test.fails && report.text.contains(test.prints), "\(report.text)")
        #expect(report.clientFails == !test.fails.isEmpty)
        let hasOffsets = captures.contains { $0.request == 208 && $0.fields["consumerGroup"] == group }
        if test.edits.isEmpty { #expect(report.isComplete == hasOffsets, "\(report.text)") }
        #expect(
            Set(ports.flatMap(\.requests).map(\.code)).isSubset(of: [
                14, 28, 30, 38, 201, 202, 203, 208, 303, 307, 321, 351,
            ])
        )
    }

    /// One of two masters refuses these requests with this code. Nil stands for no answer.
    @Test(
        arguments: [
            ([], 16, true), ([28, 201, 303], 16, true), ([203, 208], 16, true), ([208, 14], 16, false),
            ([208], 2, false),
            ([208], 3, false), ([208], nil, false), ([202, 208, 14, 30], 16, false),
        ] as [([Int32], Int32?, Bool)])
    func aCheckIsCompleteOnlyWithTheOffsets(requests: [Int32], code: Int32?, isComplete: Bool) throws {
        let site = Site()
        let ports = ["a", "b"].map { name in
            let port = Port(.broker(), routes: [:])
            port.name = name
            port.rewrite = { request, answer in
                Edit.body(208, #"{"offsetTable":{}}"#).apply(request, &answer)
                if [14, 30].contains(request.code) {
                    answer = .response(to: request, code: 0, fields: ["offset": "0"])
                }
                guard name == "b", requests.contains(request.code) else { return }
                let remark = code == 16 ? "User:c has no permission to access Group:g from x" : "no"
                answer = code.map { .response(to: request, code: $0, remark: remark) }
            }
            return port
        }
        try site.addNameServer("Orders", on: ports.map { ($0.name, try site.open($0)) })
        let report = try site.examine("g", reading: "Orders")
        #expect(report.isOK && report.isComplete == isComplete, "\(report.text)")
        #expect(report.text.hasSuffix("the offsets of g on b could not be read") != isComplete, "\(report.text)")
    }

    @Test func aCheckWithoutTheRouteIsIncomplete() throws {
        let (site, server) = (Site(), Port(.oldNameServer, routes: [:]))
        server.rewrite = { request, answer in
            guard request["topic"] == "Orders" else { return }
            answer = .response(to: request, code: 16, remark: "User:c has no permission to access Topic:Orders from x")
        }
        site.nameServers = [try site.open(server)]
        let reports = try site.examine([.producer(of: ["Orders"]), .group("g", reading: "Orders")])
        #expect(reports.allSatisfy { !$0.isComplete && !$0.clientFails }, "\(reports.map(\.text))")
        #expect(RunSummary(reports).lines(colour: false).last?.hasPrefix("Verdict: unknown") == true)
    }

    /// A request occupies a thread of the broker for 10 s, even if its connection has closed.
    @Test(arguments: [5, 3_000], [nil, Int32(307)]) func silentMembersOccupyFourThreads(count: Int, closesAfter: Int32?)
        throws
    {
        let (site, port) = (Site(), Port(.always(0, ""), routes: [:]))
        var (arrivals, mostOpen) = ([Int64](), 0)
        port.closesAfter = closesAfter
        let members = (0..<count).map { #"{"clientId":"m\#($0)"}"# }.joined(separator: ",")
        port.rewrite = { [unowned world = site.world] request, answer in
            if request.code == 307 { arrivals.append(world.time) }
            mostOpen = max(mostOpen, arrivals.count { world.time - $0 <= 10_000_000_000 })
            for edit in [Edit.body(203, #"{"connectionSet":[\#(members)]}"#), .silence(307)] {
                edit.apply(request, &answer)
            }
        }
        try site.addNameServer("Orders", on: [("a", site.open(port))])
        for group in ["billing", "shipping"] {
            let report = try site.examine(group, reading: "Orders")
            #expect(report.isOK && report.text.count < 2_000 && site.seconds < 25, "\(report.text)")
        }
        #expect(mostOpen == 4 && arrivals.count == 2 * min(count, 8))
        #expect(try site.examine("my group", reading: "Orders").text.contains("illegal characters"))
    }

    @Test(arguments: [
        (false, "2", "is disabled"), (true, "2", "only some of its groups"), (true, "1", "does not exist"),
    ])
    func aPartialListOfGroupsProvesNothing(isSigned: Bool, total: String, text: String) throws {
        let (site, port) = (Site(), Port(.always(0, ""), routes: [:]))
        if isSigned { site.sign = { $0["AccessKey"] = "c" } }
        port.rewrite = { request, answer in
            guard request.code == 201 else { return }
            #expect(
                request["groupSeq"] == "0"
                    || !String(decoding: request.encoded(as: .json), as: UTF8.self).contains("extFields"))
            let rest = request["groupSeq"] == nil ? #","billing":{"consumeEnable":false}"# : ""
            let body = #"{"subscriptionGroupTable":{"a":{}\#(rest)}}"#
            answer = .response(to: request, code: 0, fields: ["totalGroupNum": total], body: Array(body.utf8))
        }
        try site.addNameServer("Orders", on: [("a", site.open(port))])
        let report = try site.examine("billing", reading: "Orders")
        #expect(report.text.contains(text) && report.isOK == text.hasPrefix("only"), "\(report.text)")
    }

    @Test func aCppMemberWithoutQueuesSendsInvalidJSON() {
        let bodies = Capture.all.filter { $0.situation == "member without a queue, C++" }.map {
            LooseJSON(Array($0.body.utf8))
        }
        #expect(bodies.map { MemberSample($0, topic: "One3270", group: "")?.queues?.count } == [1, 0, 0])
    }

    @Test(arguments: [
        ("wrong secret", "signature"), ("unknown account", "is unknown"), ("disabled", "is disabled"),
        ("no credentials", "--access-key"), ("may publish", "lacks the right"), ("may subscribe", "Get on Group:shop"),
    ])
    func refusalsOfBothVersions(account: String, text: String) {
        let refusals = Capture.all.filter { $0.situation == "account: \(account)" && $0.code != 0 }.map {
            Denial($0.answer())
        }
        #expect(
            !refusals.isEmpty
                && refusals.allSatisfy { $0?.text.contains(text) == true && $0?.text.contains("refuses") == false })
    }
}
