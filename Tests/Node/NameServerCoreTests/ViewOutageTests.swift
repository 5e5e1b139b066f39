import Basics
import FailureDetector
import NodeReport
import Remoting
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

    enum Loss: CaseIterable { case unregistered, excluded, wiped, drainedByForce, drained }

    /// A drain without force leaves the view its last writable broker.
    @Test(arguments: Loss.allCases) func theViewLosesItsOnlyMaster(_ loss: Loss) {
        ask(["both", "only-a"])
        #expect(outages() == [])
        switch loss {
        case .unregistered: node.unregister()
        case .excluded: node.exclude(node.core.brokerID(of: Self.a.identity)!)
        case .wiped: _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        case .drainedByForce, .drained:
            node.setMark(DrainMark(since: node.wallTime, isForced: loss == .drainedByForce).value, of: "broker-a")
        }
        #expect(outages() == (loss == .drained ? [] : [#"outside ["both"] ["broker-b"]"#]))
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
