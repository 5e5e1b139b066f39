import Basics
import ClusterView
import Testing
import TopicCreation

/// `--broker`, and what a plan lists or refuses.
@Suite struct ChoiceTests {
    private let site = Site()
    private let a: Broker, b: Broker

    init() throws { (a, b) = (try site.add("a"), try site.add("b")) }

    private func run(
        on brokers: [String] = [], groups: [String] = [], _ options: (inout TopicRequest) -> Void = { _ in }
    ) throws
        -> TopicCreation.Outcome
    {
        var request = TopicRequest(names: ["T"], groups: groups, brokers: brokers)
        options(&request)
        return try TopicCreation(request, access: site) { _ in }.run()
    }

    @Test func onlyChosenMastersGetTheTopicAndAllGetTheGroup() throws {
        let plan = [
            PlannedChange(.createGroup, "billing", at: ["a", "b"]), PlannedChange(.createTopic, "T", at: ["b"]),
        ]
        let dry = try run(on: ["b"], groups: ["billing"]) { $0.isDryRun = true }
        #expect(dry.plan == plan && !dry.changed && !site.hasWrites)
        let real = try run(on: ["b"], groups: ["billing"])
        #expect(
            real.plan == plan && real.changed && real.complete == ["T"] && [a.codes, b.codes] == [[200], [200, 17]])
        let again = try run(on: ["b"], groups: ["billing"])
        #expect(again.plan.isEmpty && !again.changed && again.complete == ["T"])
    }

    @Test func theBrokerChoosesTheCluster() throws {
        let other = try site.add("x", cluster: "D")
        #expect(try run(on: ["x"]).complete == ["T"] && other.topic != nil && a.topic == nil)
        #expect(throws: TopicRequest.Mistake.self) { try run(on: ["x"]) { $0.cluster = "C" } }
    }

    @Test func anUnknownBrokerIsAMistakeUnlessItIsAwaited() throws {
        #expect(throws: TopicRequest.Mistake.self) { try run(on: ["c"]) }
        let late = try site.add("c")
        late.isRegistered = false
        site.at(second: 5) { late.isRegistered = true }
        #expect(try run(on: ["c"]) { $0.wait = .seconds(20) }.complete == ["T"] && late.topic != nil && a.topic == nil)
    }

    @Test(arguments: [true, false]) func aMasterThatWasNotChosenStillProtectsItsTopic(isLost: Bool) throws {
        a.put()
        a.use()
        if isLost { (b.staleTopic, a.isRegistered) = (a.topic, false) }
        let chosen = try site.add("c")
        #expect(try run(on: ["c"]).plan.isEmpty && chosen.topic == nil)
    }

    @Test func anUnorderedGroupStopsOnlyTheFirstRunOfAFIFOTopic() throws {
        for broker in [a, b] { broker.putGroup(#""consumeMessageOrderly":false"#) }
        let refused = try run(groups: ["billing", "new"]) { $0.type = .fifo }
        #expect(refused.problems.joined().contains("not ordered on a and b") && refused.plan.isEmpty && !site.hasWrites)
        #expect(try run(groups: ["billing"]) { ($0.type, $0.isForced) = (.fifo, true) }.complete == ["T"])
        #expect(
            try site.create(groups: ["billing"]) { $0.type = .fifo } == "" && site.output.contains("warning: group"))
    }
}
