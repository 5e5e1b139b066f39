import NodeReport
import ProblemCatalogue
import Testing

@testable import ClusterView

/// One cause is one line in the history, and a partition ends only when heartbeats arrive again.
@Suite struct EventGroupTests {
    private typealias Recorded = (node: Int, event: NodeEvent)

    private func event(
        _ second: Int64, at node: Int, _ kind: String, _ broker: String = "a", cause: String? = nil, peer: Int? = nil,
        text: String? = nil
    ) -> Recorded {
        let event = NodeEvent(
            wallMillis: second * 1_000, kind: EventKind(rawValue: kind), broker: broker, id: 0,
            text: text ?? "\(broker) \(kind) at \(node)", cause: cause.map(EventCause.init(rawValue:)),
            subject: peer.map { "ns-\($0)" })
        return (node, event)
    }

    private func history(_ events: [Recorded]) -> ClusterHistory {
        ClusterHistory((1...3).map { node in ("ns-\(node)", events.filter { $0.node == node }.map(\.event)) })
    }

    private func lines(_ events: [Recorded]) -> [String] {
        history(events).groups.map { "\($0.wallMillis / 1_000) \($0.nodes.joined(separator: ",")) \($0.headline)" }
    }

    @Test func aLineOfSeveralNodesDoesNotSayThisNode() {
        let events = [(0, 1), (0, 2), (100, 3)].map { event($0, at: $1, "state", text: "this node is ready") }
        #expect(lines(events) == ["0 ns-1,ns-2 each node is ready", "100 ns-3 this node is ready"])
    }

    /// What the nodes record when the heartbeats of a broker stop reaching ns-2.
    private func cut(_ broker: String, at second: Int64) -> [Recorded] {
        [1, 3].flatMap { peer in
            [
                event(second, at: 2, "diverged", broker, cause: "lateHere", peer: peer),
                event(second + 5, at: peer, "diverged", broker, cause: "lateThere", peer: 2),
            ]
        } + [event(second + 38, at: 2, "problemBegan", broker, cause: "silentBroker")]
    }

    @Test func sixtyBrokersAreCutOffAndReturn() {
        let events = (0..<60).flatMap { number -> [Recorded] in
            let (name, phase) = ("b\(number + 10)", Int64(number / 2))
            return cut(name, at: 100 + phase) + [
                event(183 + phase, at: 2, "held", name), event(300 + phase, at: 2, "released", name),
                event(301 + phase, at: 2, "healed", name, cause: "lateHere", peer: 1, text: "\(name) again"),
                event(301 + phase, at: 2, "problemEnded", name, cause: "silentBroker"),
                event(302 + phase, at: 1, "healed", name, cause: "lateThere", peer: 2, text: "\(name) again"),
            ]
        }
        #expect(
            lines(events) == [
                "100 ns-2 ns-2 receives no heartbeats from 60 brokers",
                "300 ns-2 ns-2 receives heartbeats from 60 brokers again",
            ])
        let groups = history(events).groups
        #expect(
            EventText(nodes: []) { _ in "T" }.lines(groups)[0]
                == "T  ns-2  ns-2 receives no heartbeats from 60 brokers "
                + "(b10:0, b11:0, b12:0 and 57 more): silent here, but not at other nodes")
        #expect(groups.map(\.phase) == [.began, .ended] && groups[0].members == (10..<70).map { "b\($0):0" })
    }

    @Test func aRemovalDoesNotEndThePartition() {
        let events =
            cut("a", at: 100) + [
                event(183, at: 2, "expired"), event(184, at: 2, "problemClosed", cause: "silentBroker"),
                event(184, at: 2, "problemBegan", cause: "lostBroker"),
                event(189, at: 2, "diverged", cause: "missingHere", peer: 1),
                event(189, at: 1, "diverged", cause: "missingThere", peer: 2), event(900, at: 2, "registered"),
                event(901, at: 2, "problemEnded", cause: "lostBroker"),
            ]
        #expect(
            lines(events) == [
                "100 ns-2 ns-2 receives no heartbeats from a:0", "183 ns-2 a expired at 2",
                "900 ns-2 ns-2 receives heartbeats from a:0 again",
            ])
    }

    @Test(arguments: [true, false]) func aGroupIsMasterlessUnlessOneNodeIsCutOffFromTheMaster(_ isCut: Bool) {
        var masterless = [
            event(184, at: 2, "problemBegan", cause: "masterless"),
            event(190, at: 2, "problemClosed", cause: "masterless"),
        ]
        for index in masterless.indices { masterless[index].event.id = nil }
        let groups = history((isCut ? cut("a", at: 100) : []) + masterless).groups
        #expect(groups.map(\.kind) == (isCut ? ["heartbeatsStopped"] : ["problemBegan", "problemClosed"]))
    }

    /// The texts are those of commit 542e848, whose events have neither a cause nor parameters.
    @Test func storedEventsWithoutParametersAreShownAsRecorded() {
        let label = "a:0 at 10.0.0.1:10911"
        let events = [
            event(100, at: 2, "diverged", text: "\(label) has been silent here for 38000 ms"),
            event(
                105, at: 1, "diverged", text: "\(label) has fallen silent at ns-2, while this node heard it 9 ms ago"),
            event(183, at: 2, "expired"),
            event(189, at: 1, "diverged", text: "ns-2 lacks \(label), which is registered here. Check"),
            event(900, at: 2, "registered"),
            event(901, at: 2, "healed", text: "\(label): missingHere with ns-1 is over after 711000 ms"),
        ]
        #expect(history(events).groups.map(\.headline) == events.map(\.event.text))
    }

    @Test(arguments: [("learnedRegistered", 0), ("learnedExpired", 1)])
    func aLearnedBrokerThatRegistersHasNotLeft(sentence: String, count: Int) {
        var dropped = event(1, at: 1, "learnedDropped")
        dropped.event.parameters = ["sentence": sentence]
        #expect(lines([dropped]).count == count)
    }

    private func outage(
        at node: Int, _ broker: String, _ topics: String, _ problem: Problem = .topicOutage, number: Int = 1,
        ends: Bool = false
    ) -> Recorded {
        let statement = Statement(problem, broker, [.number: "\(number)", .topics: topics])
        let event = NodeEvent(
            wallMillis: 1_000, kind: ends ? .problemEnded : .problemBegan, broker: broker,
            text: ends ? "over" : statement.sentence, cause: EventCause(.topicOutage), parameters: statement.parameters)
        return (node, event)
    }

    @Test(arguments: [false, true]) func eachNodeKeepsItsOwnTopics(ends: Bool) {
        let events = [(1, "Search"), (2, "Search"), (3, "Ledger")].map { outage(at: $0, "d", $1, ends: ends) }
        #expect(
            history(events).groups.map { "\($0.nodes.joined(separator: ",")) \($0.parameters?["topics"] ?? "")" }
                == ["ns-1,ns-2 Search", "ns-3 Ledger"])
    }

    @Test func aLineOfSeveralGroupsKeepsTheirTopics() {
        let events = [
            outage(at: 1, "a", "A, B, C, +2", number: 5), outage(at: 1, "b", "D", .unreachableTopics),
            outage(at: 1, "c", "E", .unregisteredTopics), outage(at: 1, "d", "F", .unregisteredTopics),
        ]
        #expect(
            lines(events) == [
                "1 ns-1 6 topics cannot be written (A, B, C, D and 2 more): 2 broker groups have no working master for them",
                "1 ns-1 2 topics cannot be written (E and F): the masters of 2 broker groups run without them",
            ])
    }

    private func located(_ recorded: Recorded, _ address: String) -> Recorded {
        var recorded = recorded
        recorded.event.parameters = ["address": address, "silentMillis": "\(recorded.node)"]
        return recorded
    }

    @Test func addressesStayWithTheirNodesAndBrokers() {
        let events =
            [(1, "h:1"), (2, "h:1"), (3, "h:2")].map { located(event(1, at: $0, "expired"), $1) }
            + [1, 2].map { located(event(2, at: $0, "expired", "b"), "h:3") }
        #expect(
            EventText(nodes: []) { _ in "T" }.lines(history(events).groups) == [
                "T  ns-1,ns-2  2 brokers were removed: no heartbeat within the timeout (a:0 at h:1, b:0 at h:3)",
                "T  ns-3  a expired at 3",
            ])
    }

    @Test(arguments: [("h:1", "heartbeatsResumed"), ("h:2", "registered")])
    func aReturnAtAnotherAddressIsARegistration(address: String, kind: String) {
        let events = [located(event(183, at: 2, "expired"), "h:1"), located(event(900, at: 2, "registered"), address)]
        #expect(history(cut("a", at: 100) + events).groups.last?.kind.rawValue == kind)
    }

    @Test func onlyBrokersWithTheSameNodesShareALine() {
        let events =
            ["a", "b"].flatMap { name in (1...3).map { event(Int64(10 + $0), at: $0, "expired", name) } }
            + [event(14, at: 2, "expired", "c"), event(500, at: 2, "expired", "d")]
        #expect(
            lines(events) == [
                "11 ns-1,ns-2,ns-3 2 brokers were removed: no heartbeat within the timeout", "14 ns-2 c expired at 2",
                "500 ns-2 d expired at 2",
            ])
    }

    @Test(arguments: [0, 300, 5_000] as [Int64]) func onlySimultaneousRestartsShareLines(gap: Int64) {
        let kinds = ["stopped", "started", "registered"]
        let events = (1...3).flatMap { node in
            kinds.enumerated().map { step, kind -> Recorded in
                let time = Int64(node) * gap + Int64(step * 50 + node)
                return (
                    node,
                    .init(wallMillis: time, kind: EventKind(rawValue: kind), broker: step == 2 ? "a" : nil, text: kind)
                )
            }
        }
        let nodes = gap == 0 ? ["ns-1,ns-2,ns-3"] : ["ns-1", "ns-2", "ns-3"]
        #expect(
            history(events).groups.map { "\($0.nodes.joined(separator: ",")) \($0.kind)" }
                == nodes.flatMap { node in kinds.map { "\(node) \($0)" } })
    }

    @Test func theOrderOfOneBrokersEventsStays() {
        let kinds = ["registered", "connectionClosed", "registered", "connectionClosed"]
        let events = kinds.enumerated().map { event(Int64($0 + 1), at: 1, $1) }
        #expect(history(events).groups.map(\.kind.rawValue) == kinds)
    }

    /// Each story has the kind and the broker of one event a second, and then the members of each line.
    @Test(arguments: [
        ("unregistered a, registered a, unregistered b, registered b", "a a b b"),
        ("connectionClosed a, registered a, connectionClosed b, registered b", "a a b b"),
        ("closing a, reregistered a, closing b, reregistered b", "a a b b"),
        ("putAside a, broughtBack a, putAside b", "a a b"),
        ("unregistered a, registered c, unregistered b", "a c b"),
        ("registered a, expired c, registered b", "a c b"),
        ("unregistered a, keyValueChanged c, unregistered b", "a c b"),
        ("unregistered a, unregistered b, registered a, registered b", "ab ab"),
        ("expired a, connectionClosed c, expired b", "ab c"),
        ("registered a, state c, registered b", "ab c"),
        ("registered a, configured c, registered b", "ab c"),
        ("expired a, peerUp c, expired b", "ab c"),
    ])
    func brokersThatLeaveInTurnShareNoLine(story: String, members: String) {
        let events = story.split(separator: ", ").enumerated().flatMap { second, step in
            let words = step.split(separator: " ").map(String.init)
            return (1...3).map { event(Int64(second), at: $0, words[0], words[1], text: String(step)) }
        }
        let lines = history(events).groups.map { $0.members.map { $0.prefix(1) }.joined() }
        #expect(lines.joined(separator: " ") == members)
    }

    @Test func aNodeIsSelectedWithWhatItsPeersSayAboutIt() {
        var history = history(cut("a", at: 100) + [event(1, at: 1, "registered"), event(2, at: 2, "registered", "b")])
        history.keep(node: "ns-2")
        #expect(history.events.map(\.wallMillis) == [2_000, 100_000, 100_000, 105_000, 105_000, 138_000])
    }
}
