import BrokerAgent
import Remoting
import RemotingTransport
import Testing
import TopicCreation

/// The command in the start-up script of an application.
@Suite struct StartTests {
    private let site = Site()
    private let a: Broker, b: Broker

    init() throws { (a, b) = (try site.add("a"), try site.add("b")) }

    @Test(arguments: ["ns-2", "not ready", "no master", "brokerIP1", "only --spread", "FIFO"])
    func withNothingToWriteAnOutageIsAWarning(warning: String) throws {
        a.put(warning == "FIFO" ? "+message.type=FIFO" : "")
        a.use()
        b.commit("billing")
        if !["only --spread", "FIFO"].contains(warning) { b.put() }
        switch warning {
        case "ns-2": site.fixed[106] = .failure(.timeout)
        case "not ready": site.fixed[105] = .success(.response(to: .init(request: 105), code: 1, remark: warning))
        case "no master": b.listing?.brokerAddrs = [1: "10.0.0.2:10911"]
        case "brokerIP1": b.isHung = true
        default: break
        }
        #expect(try site.create(groups: ["billing"]) { $0.wait = .seconds(60) } == "" && site.elapsed < .seconds(5))
        #expect(site.output.split(separator: "\n").contains { $0.hasPrefix("warning: T") && $0.contains(warning) })
        let hasBoth = !site.fixed.isEmpty
        #expect(site.output.hasSuffix(hasBoth ? "2 masters and 1 NameServer\n" : "1 master and 2 NameServers\n"))
        #expect(try site.create { $0.masters = 2 }.isEmpty == hasBoth)
        site.routePerm = 4
        #expect(try site.create() != "" && !site.hasWrites)
    }

    @Test func aNameServerThatDeniesTheTopicIsNoOutage() throws {
        for broker in [a, b] { broker.put() }
        site.fixed[105] = Site.answer(17)
        #expect(try site.create().contains("the route lacks"))
    }

    @Test(arguments: [("brokerLeft", "x", false), ("deleted", "x", true)])
    func theTopicOfAStoppedBrokerIsNotReplaced(state: String, broker: String, creates: Bool) throws {
        site.fixed[29_008] = Site.answer(
            0, Array(#"{"uptimeMillis":1,"state":"\#(state)","broker":"\#(broker)"}"#.utf8))
        let problems = try site.create(groups: ["billing"])
        #expect(creates ? problems == "" : problems.hasSuffix("hearsay admin topic delete T -n 10.0.2.2:9876"))
        #expect(site.hasWrites == creates)
    }

    @Test(arguments: [("10.0.0.2:10911", true), ("10.0.0.9:10911", false)])
    func aBrokerWhoseAddressIsTakenIsGone(address: String, creates: Bool) throws {
        site.fixed[29_008] = Site.answer(
            0, Array(#"{"uptimeMillis":1,"state":"brokerLeft","broker":"x","address":"\#(address)"}"#.utf8))
        #expect(try site.create().isEmpty == creates && site.hasWrites == creates)
    }

    private func addSlave(setting: String = "enableControllerMode=true") throws -> Broker {
        let slave = try site.add("a")
        slave.isRegistered = false
        a.listing?.brokerAddrs[Int64(site.brokers.count)] = "\(slave.core.identity.address)"
        a.fixed[26] = (0, "\(setting)\n")
        return slave
    }

    @Test(arguments: ["enableControllerMode=true", "enableDLegerCommitLog=true", "enableControllerMode=false"])
    func withElectionsItWaitsForEverySlave(setting: String) throws {
        let (slaves, elects) = (try (0..<2).map { _ in try addSlave(setting: setting) }, setting.hasSuffix("true"))
        site.at(second: 5) { slaves[0].put() }
        site.at(second: 8) { slaves[1].put(perm: 4) }
        site.at(second: 12) { slaves[1].put() }
        #expect(try site.create() == "" && site.elapsed.components.seconds == (elects ? 12 : 0))
        site.at(second: 20) { for slave in slaves { slave.commit("billing") } }
        #expect(try site.create(groups: ["billing"]) == "" && (site.elapsed >= .seconds(20)) == elects)
        #expect(slaves.allSatisfy { $0.writes.isEmpty })
    }

    @Test(arguments: [true, false]) func aFaultySlaveFailsOnlyTheRunThatWrites(isHung: Bool) throws {
        try addSlave().isHung = isHung
        #expect(try site.create().contains("its slave at 10.0.0.3:10911"))
        #expect(try site.create() == "" && site.output.contains("warning: T: a: "))
        a.fixed[26] = (16, "no")
        #expect(try site.create(["U"]) == "" && site.output.contains("not checked: whether it has a controller"))
    }

    @Test(arguments: [TopicRequest.MessageType.fifo, .normal]) func aGroupIsCreatedOnce(type: TopicRequest.MessageType)
        throws
    {
        try site.add("c", release: .v4)
        #expect(try site.create(groups: ["billing"]) { $0.isDryRun = true } == "" && !site.hasWrites)
        #expect(try site.create { $0.type = type } == "" && site.output.contains("--group") == (type == .fifo))
        for _ in 1...2 { #expect(try site.create(groups: ["billing", "audit\r"]) == "") }
        #expect(site.brokers.allSatisfy { $0.codes == [17, 200, 200] } && !site.output.contains("warning"))
        #expect(b.setting("consumeMessageOrderly", of: "audit") == "\(type == .fifo)")
    }

    @Test func aGroupIsCopiedFromTheTopicsMasterAndNeverChanged() throws {
        let c = try site.add("c")
        b.put("+message.type=FIFO")
        b.use()
        b.putGroup(#""retryMaxTimes":100,"consumeMessageOrderly":true"#)
        a.putGroup(#""retryMaxTimes":16"#)
        #expect(try site.create(groups: ["billing"]) == "" && site.brokers.map(\.codes) == [[], [], [200]])
        #expect(c.setting("retryMaxTimes") == "100" && site.output.contains("it is not ordered on a,"))
    }

    @Test(arguments: ["does not answer", "all consumer groups", "not created before T"])
    func noGroupIsCreatedFromAGuess(reason: String) throws {
        a.put()
        b.isHung = reason == "does not answer"
        if reason == "all consumer groups" { b.fixed[201] = (16, "no") }
        let problems = try site.create(["T", "U"], groups: ["billing"]) { $0.queues = reason.hasSuffix("T") ? 3 : nil }
        #expect(problems.contains(reason) && !site.hasWrites, "\(problems)")
        #expect(throws: TopicRequest.Mistake.self) { try site.create(groups: ["a b"]) }
    }
}
