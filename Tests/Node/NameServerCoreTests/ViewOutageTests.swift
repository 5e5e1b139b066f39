import Basics
import FailureDetector
import NodeReport
import Remoting
import TestTraits
import Testing

@testable import NameServerCore

/// A topic in use through a view has an outage if only groups that the view omits take its sends.
@Suite struct ViewOutageTests {
    private let node = CoreNode(detector: .excludingAtOnce)
    private static let a = Registration().with { $0.topics = ["both", "only-a"].map { Registration.topic($0) } }
    private static let b = Registration().with {
        ($0.name, $0.address) = ("broker-b", "10.0.0.3:10921")
        $0.topics = ["both", "only-b"].map { Registration.topic($0) }
    }

    init() {
        node.register(Self.a)
        node.register(Self.b, from: 3)
        map(["broker-a:0"])
    }

    private func map(_ brokers: [String]) {
        let addresses = Dictionary(
            uniqueKeysWithValues: brokers.map { ($0, Address(host: "\($0.prefix(8)).mq", port: 1)) })
        node.core.change(views: [AddressView(name: "outside", port: 1, addresses: addresses, template: nil)])
    }

    private func ask(_ topics: [String], in view: ViewIndex = 0, lists: Bool = false) {
        node.caller.view = view
        node.caller.slot = node.core.addCaller(
            at: Address(host: "10.0.0.9", port: 1), language: 0, version: 515, view: view, now: node.now)
        if lists { node.core.noteListing(by: node.caller, now: node.now) }
        for topic in topics { _ = node.route(topic) }
        node.caller = Caller()
    }

    private func outages(after seconds: Int = 2) -> [String] {
        node.pass(.seconds(seconds))
        _ = node.core.watchTopics(now: node.now)
        while node.core.scanTopics(now: node.now, wallTime: node.wallTime) {}
        return node.core.viewOutages(now: node.now).map { "\($0.view) \($0.outage.topics) \($0.outage.brokers)" }
    }

    @Test func itLastsWhileTheViewOmitsTheMasterAndItsClientsAsk() {
        let outage = [#"outside ["only-b"] ["broker-b"]"#]
        ask(["only-b"], in: .mainPort)
        ask(["both", "only-a", "unknown"])
        #expect(outages() == [])
        ask(["only-b"])
        #expect(outages() == outage && outages(after: 10) == outage)
        #expect(node.core.viewReports(now: node.now).first?.outage?.sinceMillis == 10_000)
        map(["broker-a:0", "broker-b:0"])
        #expect(outages() == [])
        map(["broker-a:0"])
        #expect(outages() == outage)
        ask(["only-b"], in: .mainPort)
        #expect(outages(after: 110) == [])
    }

    enum Step { case stop, crash, exclude, wipe, makeReadOnly, drainByForce, drain, undrain }

    private func take(_ step: Step) {
        switch step {
        case .stop: node.unregister()
        case .crash: node.close(1)
        case .exclude: node.exclude(node.core.brokerID(of: Self.a.identity)!)
        case .wipe: _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        case .makeReadOnly:
            node.register(Self.a.with { ($0.topics, $0.version.counter) = ([Registration.topic("both", perm: 4)], 9) })
        case .drainByForce, .drain:
            node.setMark(DrainMark(since: node.wallTime, isForced: step == .drainByForce).value, of: "broker-a")
        case .undrain: _ = node.call(RequestCode.deleteKVConfig, ["namespace": DrainMark.namespace, "key": "broker-a"])
        }
    }

    /// A drain without force leaves the view its last writable broker.
    @Test(
        arguments: [
            ([.stop], true), ([.crash], true), ([.exclude], true), ([.drain], false), ([.drain, .stop], true),
            ([.wipe], false), ([.makeReadOnly], false), ([.drainByForce], false), ([.wipe, .stop], false),
            ([.drainByForce, .stop], false), ([.crash, .drainByForce], false),
            ([.drainByForce, .stop, .undrain], true),
        ] as [([Step], Bool)])
    func theViewLosesItsOnlyMaster(steps: [Step], isOutage: Bool) {
        ask(["both"])
        var found = outages()
        #expect(found == [])
        for step in steps {
            take(step)
            found = outages()
        }
        #expect(found == (isOutage ? [#"outside ["both"] ["broker-b"]"#] : []))
    }

    @Test(arguments: [[.drainByForce], [.drainByForce, .stop]] as [[Step]])
    func anOrderDoesNotCoverTheTopicsOfOtherGroups(steps: [Step]) {
        ask(["both", "only-b"])
        steps.forEach(take)
        #expect(outages() == [#"outside ["only-b"] ["broker-b"]"#])
    }

    @Test func anOrderDoesNotCoverAnotherMasterOfTheViewThatHasCrashed() {
        node.register(Self.b.with { ($0.name, $0.address) = ("broker-c", "10.0.0.4:10911") }, from: 4)
        map(["broker-a:0", "broker-c:0"])
        ask(["both"])
        node.close(4)
        take(.drainByForce)
        #expect(outages() == [#"outside ["both"] ["broker-b"]"#])
    }

    @Test(.slow) func aLargeViewIsCheckedInSeveralSteps() {
        let topics = (0..<2_000).map { "topic-\($0)" }
        for number in 10..<40 {
            let broker = Registration().with {
                ($0.name, $0.address) = ("inner-\(number)", "10.0.1.\(number):10911")
                $0.topics = topics.map { Registration.topic($0) }
            }
            node.register(broker, from: UInt64(number))
        }
        ask(topics)
        var (watch, steps) = (ViewWatch(), 1)
        while watch.step(node.core, now: node.now) { steps += 1 }
        #expect(steps > 30 * topics.count / TopicScan.stepSize + 1)
        #expect(watch.outage(in: "outside", now: node.now)?.count == topics.count)
    }

    @Test func aTopicThatIsReadOnlyEverywhereHasNone() {
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-b"])
        ask(["only-b"])
        #expect(outages() == [])
    }

    @Test func aMonitorIsNoApplication() {
        while node.core.scanTopics(now: node.now, wallTime: node.wallTime) {}
        ask(["only-b"], in: .mainPort)
        ask(["both", "only-a", "only-b"], lists: true)
        #expect(outages() == [] && outages(after: 20) == [])
    }
}
