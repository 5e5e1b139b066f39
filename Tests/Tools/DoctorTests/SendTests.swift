import Basics
import Remoting
import RemotingTransport
import Simulator
import Testing

@testable import Doctor

/// What `--send` reports about the only master of Orders. PagingRuleTests has the cases with two masters.
@Suite struct SendTests {
    private let site = Site()

    init() { site.sends = true }

    /// Answers every message with this code.
    @discardableResult private func open(
        _ kind: Port.Kind = .broker(), name: String = "a", code: Int32 = 0, behind server: Port.Kind = .oldNameServer,
        change: (inout TopicRouteData) -> Void = { _ in }
    ) throws -> Port {
        let port = Port(kind, routes: [:])
        port.name = name
        port.rewrite = { request, answer in
            guard request.code == 10, request["bname"] == name else { return }
            answer = .response(to: request, code: code, remark: "its words")
        }
        var route = Site.route(on: [(name, try site.open(port))])
        change(&route)
        site.nameServers = [try site.open(Port(server, routes: ["Orders": route]))]
        return port
    }

    private func examine() throws -> DoctorReport { try site.examine(.producer(of: ["Orders"])) }

    /// An answer to a message, after so many milliseconds.
    private typealias Reply = (delay: Int64, code: Int32, remark: String)

    /// Gives these replies to its messages, one after the other.
    private final class ScriptedMaster: RemotingServerHandler {
        let world: World
        var replies: [Reply]

        init(_ world: World, _ replies: [Reply]) { (self.world, self.replies) = (world, replies) }

        func received(_ request: RemotingCommand, from peer: RemotingPeer) {
            guard request.code == 10 else { return peer.send(.response(to: request, code: 0)) }
            let reply: Reply = replies.isEmpty ? (0, 1, "one message too many") : replies.removeFirst()
            world.at(world.time + reply.delay * 1_000_000) {
                peer.send(.response(to: request, code: reply.code, remark: reply.remark))
            }
        }

        func closed(_ peer: RemotingPeer) {}
    }

    private func examine(replying replies: [Reply]) throws -> DoctorReport {
        let ((platform, address), master) = (site.newHost(), ScriptedMaster(site.world, replies))
        let server = try RemotingServer(platform: platform, address: address, handler: master)
        try site.addNameServer("Orders", on: [("a", address)])
        let report = try examine()
        withExtendedLifetime(server) {}
        #expect(master.replies.isEmpty && report.text.contains("second message") == (replies.count == 2))
        return report
    }

    @Test(
        arguments: [
            ([900], nil), ([1_100, 2_900], nil), ([3_150, 0], nil), ([7_000, 0], nil),
            ([1_700, 3_150], "only after 3.2 s"),
            ([3_150, 3_150], "only after 3.2 s"), ([7_000, 7_000], "does not answer a message"),
        ] as [([Int64], String?)])
    func afterASlowMessageTheSecondMustBeConfirmedInTime(delays: [Int64], text: String?) throws {
        let report = try examine(replying: delays.map { ($0, 0, "") })
        #expect(report.clientFails == (text != nil) && report.text.contains(text ?? "has stored"), "\(report.text)")
        #expect(report.text.contains("Orders: a send failed\n") == (text != nil))
    }

    @Test(
        arguments: [(2, "[REJECTREQUEST]system busy"), (1, "[PC_SYNCHRONIZED]broker busy")] as [(Int32, String)],
        [false, true])
    func afterABusyAnswerTheSecondMessageDecides(busy: (code: Int32, remark: String), staysBusy: Bool) throws {
        let refusal: Reply = (0, busy.code, busy.remark)
        let report = try examine(replying: [refusal, staysBusy ? refusal : (0, 0, "")])
        #expect(report.clientFails == staysBusy && report.text.contains("too busy for the first"), "\(report.text)")
    }

    @Test(arguments: [(500, false), (900, false), (5_000, true)] as [(Int64, Bool)])
    func onlyALongStallIsCritical(milliseconds: Int64, fails: Bool) throws {
        var start: Int64?
        try open().rewrite = { [unowned world = site.world] request, answer in
            guard request.code == 10 else { return }
            start = start ?? world.time
            let isBusy = world.time - (start ?? 0) < milliseconds * 1_000_000
            answer = .response(to: request, code: isBusy ? 2 : 0, remark: "")
        }
        #expect(try examine().clientFails == fails)
    }

    @Test func anotherRefusalGetsNoSecondMessage() throws {
        #expect(try examine(replying: [(0, 14, "the disk is full")]).clientFails)
    }

    @Test(arguments: ["mq-1.example.com", "Orders", "%RETRY%a"], [Int32(0), 14])
    func aMasterWhoseNameIsNoTopicGetsItInItsClustersTopic(name: String, code: Int32) throws {
        let port = try open(name: name, code: code)
        let report = try examine()
        #expect(report.clientFails == (code != 0) && report.hasSent, "\(report.text)")
        #expect(port.requests.filter { $0.code == 10 }.map { $0["topic"] } == ["C"])
    }

    @Test(
        arguments: [
            (1, "0.21", nil), (2, "0.87", nil), (14, "0.21", nil), (14, "0.95", "free its disk"),
            (11, "0.21", "its slave"),
        ] as [(Int32, String, String?)])
    func oneRefusalIsOneFailedSendAndOnlyAKnownCauseHasAFix(code: Int32, disk: String, fix: String?) throws {
        try open(.broker(disk: disk), code: code)
        let report = try examine()
        #expect(report.clientFails && report.text.contains("Orders: a send failed\n"), "\(report.text)")
        #expect(report.producers.map(\.sends) == [.someFail])
        #expect(fix.map(report.text.contains) ?? (report.text.contains("its words") && !report.text.contains("Fix")))
    }

    @Test(arguments: [("mq-1.example.com", 0), ("Orders", 0), ("a", 17), ("a", 3)] as [(String, Int32)])
    func aSendThatWasNotMadeIsUnanswered(name: String, code: Int32) throws {
        try open(name: name, code: code) { $0.brokerDatas[0].cluster = name }
        let report = try examine()
        #expect(
            report.isOK && report.steps.last?.isUnanswered == true && !report.text.contains("--send"), "\(report.text)")
    }

    @Test func withoutAKnownMasterTheSendIsUnanswered() throws {
        try open(behind: .proxy)
        #expect(try site.examine(.producer(of: [])).steps.contains(where: \.isUnanswered))
    }

    @Test(arguments: [Int32(0), 14]) func aProxyForwardsTheMessage(code: Int32) throws {
        try open(.proxy, code: code, behind: .proxy)
        let report = try examine()
        #expect(report.clientFails == (code != 0) && report.steps.last?.result != .notChecked, "\(report.text)")
    }

    @Test func aBrokersOwnProxyIsNotToldToSetItsAddress() throws {
        try open(.grpc, behind: .proxy)
        let text = try examine().text
        #expect(text.contains("own proxy") && !text.contains("remotingAccessAddr"), "\(text)")
    }

    @Test func aFullMasterWithoutSendsIsNotToldToUseSend() throws {
        try open(.broker(disk: "0.95")) { $0.queueDatas[0].perm = 4 }
        let text = try examine().text
        #expect(text.contains("95% full") && text.contains("brokerPermission") && !text.contains("--send"), "\(text)")
    }
}
