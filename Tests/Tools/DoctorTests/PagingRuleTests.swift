import Basics
import Remoting
import Simulator
import Testing

@testable import Doctor

/// One broker during one run.
private struct Broker: Sendable {
    enum State { case running, refusing, silent, unlisted, unready }
    enum Hole { case towards, from }

    var state = State.running
    /// Nil is an answer that comes too late.
    var disk: Double? = 0.2
    var isWritable = true
    var hole: Hole?
    var queues = 2
    /// The requests that ACL 2.0 refuses.
    var denied: Set<Int32> = []
    /// The code of its answer to a message; nil is silence.
    var sendCode: Int32? = 0
    var isAdminBusy = false, wantsAccount = false

    func answer(_ request: RemotingCommand, as name: String) -> RemotingCommand? {
        let topic = request["topic"] ?? ""
        var answer: RemotingCommand? = .response(to: request, code: 3)
        if wantsAccount {
            answer = .response(to: request, code: 16, remark: "username cannot be null.")
        } else if denied.contains(request.code) {
            let resource = request.code == 28 ? "Cluster:C" : "Topic:\(topic)"
            answer = .response(to: request, code: 16, remark: "User:p has no permission to access \(resource) from x")
        } else if request.code == 10 {
            answer = sendCode.map { .response(to: request, code: $0, remark: "the broker's reason") }
        } else if isAdminBusy {
            answer = nil
        } else if request.code == 28 {
            let table = disk.map {
                KVTable(table: ["commitLogDiskRatio": "\($0)", "more": String(repeating: "0", count: 2_000)])
            }
            answer = table.map { .response(to: request, code: 0, body: $0.encoded(.standard)) }
        } else if request.code == 202, let count = ["Orders": queues, "SELF_TEST_TOPIC": 1][topic] {
            let rows = (0..<count).map {
                #"{"brokerName":"\#(name)","queueId":\#($0),"topic":"\#(topic)"}:{"maxOffset":0}"#
            }
            answer = .response(
                to: request, code: 0, body: Array(#"{"offsetTable":{\#(rows.joined(separator: ","))}}"#.utf8))
        } else if request.code == 202 {
            answer = .response(to: request, code: 17, remark: "topic[\(topic)] not exist")
        }
        let exposed = hole == .towards ? request : hole == .from ? answer : nil
        return exposed?.encoded().count ?? 0 > 1_400 ? nil : answer
    }
}

/// The cluster during one run. Orders is on master a, which has a slave, and on master b.
private struct Run: Sendable {
    var a = Broker(), b = Broker(), slave = Broker()
    var servers: [Broker.State] = [.running, .running]
    /// Whether b is read-only at the second NameServer.
    var isCut = false
    var sends = false

    var thrice: [Run] { [self, self, self] }

    /// Checks a producer and a group, and replaces the file of the metrics. Addresses are the same in each run.
    func examine(_ file: inout String) throws -> [DoctorReport] {
        let site = Site()
        func open(_ port: Port, _ state: Broker.State) throws -> Address {
            state == .refusing
                ? site.newHost().address : try site.open(state == .silent ? Port(.hung, routes: [:]) : port)
        }
        var ports: [Port] = []
        let addresses = try [("a", a), ("b", b), ("a", slave)].map { name, broker in
            let port = Port(.broker(), routes: [:])
            port.rewrite = { $1 = broker.answer($0, as: name) }
            ports.append(port)
            return try open(port, broker.state)
        }
        for (index, state) in servers.enumerated() {
            var route = Site.route(on: [("a", addresses[0])] + (b.state == .unlisted ? [] : [("b", addresses[1])]))
            route.brokerDatas[0].brokerAddrs[1] = "\(addresses[2])"
            if a.state == .unlisted { route.brokerDatas[0].brokerAddrs[0] = nil }
            if !a.isWritable { route.queueDatas[0].perm = 4 }
            if !b.isWritable || isCut && index == 1 { route.queueDatas[1].perm = 4 }
            let port = Port(state == .unready ? .notReady : .oldNameServer, routes: ["Orders": route])
            site.nameServers.append(try open(port, state))
        }
        var metrics = DoctorMetrics(after: Array(file.utf8))
        (site.fullDisks, site.unready, site.sends) = (metrics.fullDisks, metrics.unready, sends)
        let reports = try site.examine([.producer(of: ["Orders"]), .group("g", reading: "Orders")])
        // Each writable master gets one message in its own topic, and a second one if it ignores that.
        let topics = ports.map { $0.requests.filter { $0.code == 10 }.map { $0["topic"] } }
        let expected = [("a", a), ("b", b)].map { name, broker in
            [String?](repeating: name, count: !sends || !broker.isWritable ? 0 : broker.sendCode == nil ? 2 : 1)
        }
        #expect(topics == expected + [[]])
        for report in reports { metrics.add(report, at: WallTime(milliseconds: 0)) }
        file = metrics.text
        return reports
    }
}

/// When a producer's check pages: at a count of 3.
@Suite struct PagingRuleTests {
    private struct Row: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var runs: [Run]
        /// The producer's count after each run.
        var counts: [Int]
        /// These three are about the last run.
        var groupFails: Bool, isUnanswered: Bool, prints: String?

        init(
            _ name: String, _ runs: [Run], _ counts: [Int], groupFails: Bool = false, isUnanswered: Bool = false,
            prints: String? = nil
        ) {
            (testDescription, self.runs, self.counts) = (name, runs, counts)
            (self.groupFails, self.isUnanswered, self.prints) = (groupFails, isUnanswered, prints)
        }
    }

    private static let full = Broker(disk: 0.95), nearlyFull = Broker(disk: 0.87)
    private static let refusing = Broker(state: .refusing), silent = Broker(state: .silent),
        gone = Broker(state: .unlisted)

    private static func disks(_ shares: Double?...) -> [Run] { shares.map { Run(a: Broker(disk: $0)) } }

    /// The situations in which Java producers were watched with brokers 4.9.7 and 5.5.1.
    private static let measured: [Row] = [
        Row("healthy", [Run()], [0]),
        Row("both disks rise to 87%", [Run(), Run(a: nearlyFull, b: nearlyFull)], [0, 0]),
        Row(
            "a is drained, stopped and started",
            [Broker.State.running, .refusing, .unlisted, .running].map { Run(a: Broker(state: $0, isWritable: false)) },
            [0, 0, 0, 0]),
        Row("one NameServer refuses", [Run(servers: [.refusing, .running])], [0]),
        Row("one NameServer is silent", [Run(servers: [.silent, .running])], [0]),
        Row("the slave is killed, and b is cut from one node", [Run(slave: refusing, isCut: true)], [0]),
        Row("b is full, and then drained", [Run(b: full), Run(b: Broker(disk: 0.95, isWritable: false))], [1, 0]),
        Row(
            "MTU hole from a", [Run(a: Broker(hole: .from))], [0], groupFails: true, isUnanswered: true,
            prints: "answers of 4 kB"),
        Row("a is killed", [Run(a: refusing), Run(a: gone)], [1, 0]),
        Row("b is killed", [Run(b: refusing), Run(b: gone)], [1, 0]),
        Row("b falls silent", [Run(b: silent), Run(b: silent), Run(b: gone)], [1, 2, 0]),
        Row("a is full", Run(a: full).thrice, [1, 2, 3], prints: "95% full, so it refuses sends"),
        Row("b is full", Run(b: full).thrice, [1, 2, 3]),
        Row("a is full, and reports too late", disks(0.95, nil, nil), [1, 2, 3], prints: "counts as full"),
        Row("a is back at 87%", disks(0.95, 0.87, 0.87), [1, 2, 3], prints: "87% full; the disk was above 90%"),
        Row("a's own limit of 80% is not seen", disks(0.82), [0]),
        Row("b refuses this host", Run(b: refusing).thrice, [1, 2, 3], groupFails: true),
        Row(
            "MTU hole towards b", Run(b: Broker(hole: .towards)).thrice, [1, 2, 3], groupFails: true,
            prints: "requests of 4 kB"),
    ]

    private static let derived: [Row] = [
        Row("the limits of a disk", disks(0.90, 0.91, 0.86, 0.85, 0.90), [0, 1, 2, 0, 0]),
        Row("a disk that was never full reports too late", disks(0.87, nil), [0, 0], isUnanswered: true),
        Row(
            "a mark outlasts runs that do not reach the broker",
            [Run(b: full), Run(servers: [.refusing]), Run(b: silent), Run(b: gone), Run(b: nearlyFull)],
            [1, 2, 3, 0, 1]),
        Row("a slave's disk is not its master's", [Run(slave: full), Run(a: nearlyFull, slave: full)], [0, 0]),
        Row("no master is writable", [Run(a: gone, b: Broker(isWritable: false))], [1]),
        Row("b is full, and writable at one node", [Run(b: full, isCut: true)], [1]),
        Row("MTU hole towards the slave", [Run(slave: Broker(hole: .towards))], [0], prints: "MTU"),
        Row(
            "a large greeting is lost", [Run(a: Broker(hole: .from, queues: 32))], [0], groupFails: true,
            isUnanswered: true, prints: "MTU"),
        Row(
            "no right on the cluster", [Run(a: Broker(denied: [28]))], [0], isUnanswered: true,
            prints: "Get on Cluster:C"),
        Row("only the right to send", [Run(a: Broker(denied: [28, 202]))], [0], isUnanswered: true),
        Row(
            "a full disk without a right on the topic", [Run(a: Broker(disk: 0.95, denied: [202]))], [1],
            prints: "95% full"),
        Row(
            "MTU hole without rights", [Run(a: Broker(hole: .towards, denied: [28, 202]))], [1], groupFails: true,
            prints: "MTU"),
    ]

    private static func sending(_ brokers: Broker...) -> [Run] { brokers.map { Run(a: $0, sends: true) } }

    private static let withSend: [Row] = [
        Row("a stores the message", sending(Broker()), [0], prints: "it has stored a message"),
        Row("a's own limit is above 95%", sending(full), [0], prints: "free its disk before"),
        Row("a's own limit is 80%", sending(Broker(disk: 0.82, sendCode: 14)), [1], prints: "14: the broker's reason"),
        Row("a recovers at 87%", sending(Broker(disk: 0.95, sendCode: 14), nearlyFull), [1, 0]),
        Row("a's disk is slow", sending(Broker(sendCode: 10)), [1], prints: "takes too long"),
        Row("a has no slave", sending(Broker(sendCode: 11)), [1], prints: "no slave that is in sync"),
        Row("a's slave hangs", sending(Broker(sendCode: 12)), [1], prints: "no slave has copied it"),
        Row("a ignores the message", sending(Broker(sendCode: nil)), [1], prints: "does not answer a message"),
        Row(
            "a's admin threads are busy", sending(Broker(isAdminBusy: true)), [0], groupFails: true,
            prints: "it stores a message, but"),
        Row("a demands an account", sending(Broker(wantsAccount: true)), [1], prints: "--access-key"),
        Row(
            "no right on a's own topic", sending(Broker(denied: [10])), [0], isUnanswered: true,
            prints: "Pub on Topic:a"),
        Row("a full disk without that right", sending(Broker(disk: 0.95, denied: [10])), [1], prints: "95% full"),
        Row("a is drained", sending(Broker(isWritable: false, sendCode: 14)), [0]),
        Row("MTU hole towards a", sending(Broker(hole: .towards)), [1], groupFails: true, prints: "MTU"),
    ]

    private static let unready: [Row] = [
        Row(
            "a NameServer stays unready", Run(servers: [.running, .unready]).thrice, [0, 0, 3], groupFails: true,
            prints: "in 3 runs in a row"),
        Row(
            "a rolling restart",
            [
                [.unready, .running], [.unready, .running], [.running, .unready], [.running, .unready],
                [.unready, .running],
            ]
            .map { Run(servers: $0) }, [0, 0, 0, 0, 0]),
    ]

    @Test(arguments: measured + derived + withSend + unready) private func counts(_ row: Row) throws {
        var (file, reports) = ("", [DoctorReport]())
        for (run, count) in zip(row.runs, row.counts) {
            reports = try run.examine(&file)
            #expect(file.contains("check=\"Orders\"} \(count)\n"), "\(reports[0].text)")
        }
        let text = RunSummary(reports).lines(colour: false).joined(separator: "\n")
        #expect(
            reports[1].clientFails == row.groupFails && reports.allSatisfy { !$0.clientFails || !$0.isOK }, "\(text)")
        #expect(file.contains(#"check="Orders",step="broker"} 1"#) == row.isUnanswered, "\(text)")
        if let part = row.prints { #expect(text.contains(part), "\(text)") }
    }

    /// The broker answers only the first request, or all but that one.
    @Test(arguments: [true, false]) func aPauseIsNotBlamedOnTheMTU(answersFirst: Bool) throws {
        let (site, port) = (Site(), Port(.broker(), routes: [:]))
        port.name = "a"
        port.rewrite = { [unowned port] _, answer in if (port.requests.count == 1) != answersFirst { answer = nil } }
        try site.addNameServer("Orders", on: [("a", site.open(port))])
        let report = try site.examine(.producer(of: ["Orders"]))
        #expect(!report.text.contains("MTU") && report.clientFails == !answersFirst, "\(report.text)")
        #expect(port.requests.count { $0.encoded().count > 4_000 } == 2)
    }
}
