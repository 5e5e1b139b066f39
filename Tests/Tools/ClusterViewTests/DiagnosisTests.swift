import FoundationEssentials
import ProblemCatalogue
import RemotingTransport
import Testing

@testable import ClusterView
@testable import NodeReport

/// One fault gives one cause, and the lists of earlier releases keep their entries.
@Suite struct DiagnosisTests {
    private static let fine = broker("a", 0, age: 400), slave = broker("a", 1, age: 400)
    private static let late = broker("a", 0, age: 80_000)

    private static func node(
        _ number: Int, _ brokers: [NodeStatus.Broker], uptime: Int64 = 3_600_000, events: [NodeEvent] = [],
        gossip json: String? = nil, outage: Problem? = nil, _ change: (inout NodeStatus) -> Void = { _ in }
    ) -> NodeReading {
        var reading = ours(number, brokers, uptime: uptime, events: events, gossip: json)
        guard var status = reading.status else { return reading }
        let outages = outage.map { [TopicReport.Outage($0, broker: "a", topics: ["T"], count: 1, sinceMillis: 5)] }
        status.topics = TopicReport(inUse: [], inUseCount: 0, outages: outages, deleted: [:], digests: [])
        change(&status)
        status.openFindings = FindingList(
            items: (status.topics?.outages ?? []).map(\.finding) + (status.brokenOrders ?? []).map(\.finding))
        reading.status = status
        return reading
    }

    private static func lost(silence: Int64?) -> (inout NodeStatus) -> Void {
        {
            $0.lost = [
                .init(cluster: "C", name: "a", id: 0, address: fine.address, sinceMillis: 7_000, silenceMillis: silence)
            ]
        }
    }

    private static func peers(_ connected: [Int: Bool], more: String = "") -> String {
        let peers = connected.sorted { $0.key < $1.key }.map {
            #"{"name":"ns-\#($0)","connected":\#($1),"\#($1 ? "lastExchangeMillis" : "downMillis")":\#($1 ? 300 : 60_000)}"#
        }
        return #"{"mode":"protect","peers":[\#(peers.joined(separator: ","))]\#(more)}"#
    }

    private static func evidence(age: Int) -> String {
        #","brokers":[{"name":"a","id":0,"address":"\#(fine.address)","source":"late","evidence":[{"peer":"ns-2","ageMillis":\#(age)}]}]"#
    }

    private static func with<Value>(_ value: Value, _ change: (inout Value) -> Void) -> Value {
        var value = value
        change(&value)
        return value
    }

    private static let copy = broker("a", 0, age: 100, cluster: "Other", address: "copy:1")
    private static func contest(_ status: inout NodeStatus) {
        status.contested = [.init(name: "a", id: 0, sinceMillis: 9, addresses: [fine.address, copy.address])]
    }

    private static let elected = broker("a", 0, age: 400, address: "h:2")
    private static func replaced(_ status: inout NodeStatus) {
        status.lost = [
            .init(cluster: "C", name: "a", id: 0, address: fine.address, sinceMillis: 50_000, isReplaced: true)
        ]
    }

    private static func order(_ status: inout NodeStatus) {
        status.brokenOrders = [.init(topic: "T", missing: ["a"])]
    }

    /// The readings, and each cause as `level state parts <- kinds of its effects`.
    private static let cases: [(String, [NodeReading], [String])] = [
        ("all is well", [node(1, [fine]), node(2, [fine]), apache(3, [("a", 0, fine.address, "C")])], []),
        (
            "one witness outweighs a node's probes",
            [node(1, [late], outage: .unreachableTopics), node(2, [fine]), node(3, [fine])],
            ["warning cut link a:0 ns-1 <- topicOutage"]
        ),
        (
            "half of the nodes report an outage", [node(1, [late], outage: .unreachableTopics), node(2, [fine])],
            ["critical cut link a:0 ns-1 <- topicOutage"]
        ),
        (
            "two nodes are cut from the master, and clients ask one of them",
            [node(1, [late], outage: .unreachableTopics), node(2, [late]), node(3, [fine])],
            ["critical cut link a:0 ns-1, link a:0 ns-2 <- topicOutage"]
        ),
        (
            "a node routes to the address that the master has left",
            [node(1, [late], outage: .unreachableTopics), node(2, [elected]), node(3, [elected])],
            ["critical cut link a:0 ns-1 <- topicOutage, duplicateID"]
        ),
        (
            "an election after a crash", [node(1, [elected], replaced), node(2, [elected], replaced)],
            ["warning gone broker a:0 127.0.0.1:10911 <- "]
        ),
        (
            "the former master has returned as a slave",
            [node(1, [elected, broker("a", 2, age: 400, address: fine.address)], replaced)], []
        ),
        ("a master has moved", [node(1, [late, elected]), node(2, [elected], lost(silence: nil))], []),
        (
            "an election during a partition",
            [
                node(1, [elected], gossip: peers([2: true, 3: false]), replaced),
                node(2, [elected], gossip: peers([1: true, 3: false]), replaced),
                node(3, [fine], gossip: peers([1: false, 2: false])),
            ],
            [
                "critical partition link a:0 ns-3, peers ns-1 ns-3, peers ns-2 ns-3 <- duplicateID, nodeMisfit"
            ]
        ),
        (
            "a migration", [node(1, [fine], gossip: peers([2: false])), apache(2, [("a", 0, fine.address, "C")])], []
        ),
        (
            "a broker omits a node of a migration", [node(1, [fine], gossip: peers([2: false])), apache(2, [])],
            ["warning cut link a:0 ns-2 <- "]
        ),
        (
            "a node that gossips does not hang",
            [node(1, [fine], gossip: peers([2: true])), with(silent(2)) { $0.isHung = true }],
            ["warning unseenFromHere operator ns-2 <- "]
        ),
        (
            "a silence while a node hangs", [node(1, [late]), with(silent(2)) { $0.isHung = true }],
            ["warning outOfSight broker a:0 <- ", "warning hung node ns-2 <- "]
        ),
        (
            "the node has not missed a heartbeat yet",
            [
                node(1, [with(fine) { $0.connected = false }], outage: .unreachableTopics), node(2, [fine]),
                node(3, [fine]),
            ],
            ["notice undecided  <- topicOutage"]
        ),
        (
            "a node without peers and heartbeats",
            [
                node(1, [], gossip: peers([2: false, 3: false]), outage: .lostTopics, lost(silence: 120_000)),
                node(2, [fine], gossip: peers([1: false, 3: true])),
                node(3, [fine], gossip: peers([1: false, 2: true])),
            ], ["critical isolated link a:0 ns-1, peers ns-1 ns-2, peers ns-1 ns-3 <- topicOutage, missing, nodeMisfit"]
        ),
        (
            "a crash", [node(1, [slave], outage: .topicOutage, lost(silence: nil)), node(2, [slave]), silent(3)],
            ["critical gone broker a:0 <- topicOutage", "warning unreachable node ns-3 <- "]
        ),
        (
            "a silence while a node is unreachable",
            [node(1, [slave], outage: .topicOutage, lost(silence: 120_000)), node(2, [slave]), silent(3)],
            ["critical outOfSight broker a:0 <- topicOutage, masterless", "warning unreachable node ns-3 <- "]
        ),
        (
            "a silence while a node is down",
            [node(1, [late]), node(2, [late]), with(silent(3)) { $0.isPortClosed = true }],
            ["warning silent broker a:0 <- ", "warning down node ns-3 <- "]
        ),
        (
            "a node that only the operator cannot reach",
            [node(1, [fine], gossip: peers([2: true])), node(3, [fine]), silent(2)],
            ["warning unseenFromHere operator ns-2 <- "]
        ),
        (
            "a copied name explains the group's other symptoms",
            [node(1, [fine, slave, copy], outage: .unregisteredTopics, contest)],
            ["critical contested name a:0 <- topicOutage"]
        ),
        (
            "a cut link to one of two masters", [node(1, [fine, copy], contest), node(2, [copy])],
            ["critical contested name a:0 <- content", "warning cut link a:0 ns-2 <- "]
        ),
        (
            "a copy has unregistered, and the name is in no route until the next registration",
            [node(1, [fine], events: [with(event(1, "unregistered", "a", ago: 300)) { $0.address = "copy:1" }], order)],
            ["notice undecided  <- orderedTopic"]
        ),
        (
            "a copy has crashed",
            [
                node(1, [fine]) {
                    order(&$0)
                    $0.lost = [.init(cluster: "Other", name: "a", id: 0, address: "copy:1", sinceMillis: 300)]
                }
            ], ["notice undecided  <- orderedTopic"]
        ),
        (
            "the master has registered since its copy left",
            [
                node(
                    1, [fine], events: [with(event(1, "unregistered", "a", ago: 500)) { $0.address = "copy:1" }],
                    outage: .unregisteredTopics)
            ], ["critical lacksTopics store a:0 <- "]
        ),
        ("a lost store", [node(1, [fine], outage: .unregisteredTopics)], ["critical lacksTopics store a:0 <- "]),
        (
            "a shutdown that one node has missed",
            [node(1, [], events: [event(1, "unregistered", "a", ago: 900)]), node(2, [broker("a", 0, age: 9_000)])],
            ["warning stopped broker a:0 <- missing"]
        ),
        ("a node has just started", [node(1, [fine]), node(2, [], uptime: 9_000)], ["warning awaited  <- "]),
        (
            "light heartbeats do not register a broker",
            [
                node(1, [broker("a", 0, age: 400, registrationAge: 25_000, timeout: 10_000)]),
                node(2, [], uptime: 20_000),
            ],
            ["warning awaited  <- "]
        ),
        // A broker may register once a minute.
        (
            "a new broker is late",
            [
                node(
                    1, [with(late) { ($0.ageMillis, $0.lateAfterMillis) = (50_000, 37_500) }],
                    events: [event(1, "registered", "a", ago: 50_000)])
            ],
            []
        ),
        (
            "a known broker is late", [node(1, [with(late) { ($0.ageMillis, $0.lateAfterMillis) = (50_000, 37_500) }])],
            ["warning silent broker a:0 <- "]
        ),
        // One node is asked.
        (
            "its peer receives the broker",
            [node(1, [late], gossip: peers([2: true], more: evidence(age: 900)), outage: .unreachableTopics)],
            ["critical cut link a:0 ns-1 <- topicOutage"]
        ),
        (
            "its peer does not", [node(1, [late], gossip: peers([2: true], more: evidence(age: 80_000)))],
            ["warning silent broker a:0 <- "]
        ),
        ("it has lost its peer", [node(1, [late], gossip: peers([2: false]))], ["warning outOfSight broker a:0 <- "]),
        (
            "it does not gossip", [node(1, [late], gossip: #"{"mode":"off","nodeList":["h:1","h:2"]}"#)],
            ["warning outOfSight broker a:0 <- "]
        ),
        // Apache's NameServer lists a dead broker until its timeout.
        ("its list proves nothing yet", [node(1, [late]), apache(2, [("a", 0, fine.address, "C")])], []),
        (
            "its list outlasts the timeout",
            [node(1, [], lost(silence: 130_000)), apache(2, [("a", 0, fine.address, "C")])],
            ["warning cut link a:0 ns-1 <- "]
        ),
        (
            "a node has missed an election",
            [
                node(1, [broker("a", 0, age: 400, address: "h:2")]),
                node(2, [late, broker("a", 1, age: 80_000, address: "h:2")]),
            ],
            ["critical cut link a:0 ns-2 <- duplicateID"]
        ),
        (
            "a slave acts as master",
            [
                node(1, [slave]) {
                    lost(silence: nil)(&$0)
                    $0.masterless = [.init(cluster: "C", name: "a", why: "acting")]
                }
            ],
            ["warning gone broker a:0 <- actingMaster"]
        ),
    ]

    @Test(arguments: cases.indices) func causes(_ index: Int) {
        let (name, readings, expected) = Self.cases[index]
        for readings in [readings, readings.reversed()] {
            let found = ClusterStatus(cluster: "", readings).causes.map {
                "\($0.line.level) \($0.state) \($0.parts.joined(separator: ", ")) <- "
                    + $0.line.effects.map(\.kind).joined(separator: ", ")
            }
            #expect(found == expected, "\(name)")
        }
    }

    /// Scripts look for `topicOutage` and the other kinds in these lists.
    @Test func theListsOfEarlierReleasesKeepTheirMembers() throws {
        let readings = [
            Self.node(1, [Self.slave, broker("b", 0, age: 400)], outage: .topicOutage, Self.lost(silence: nil)),
            Self.node(2, [Self.slave, broker("b", 0, age: 80_000)]) {
                $0.warnings = [.init(reason: "storage", text: "full")]
            },
        ]
        let json = try JSONEncoder().encode(ClusterStatus(cluster: "", readings))
        let lists = try JSONDecoder().decode([String: Value].self, from: json).mapValues(\.objects)
        func rows(_ list: String) -> [String] {
            (lists[list] ?? []).map { entry in
                ["kind", "level", "subject", "explainedBy"].map { entry[$0]?.text ?? "-" }.joined(separator: " ")
            }
        }
        func members(_ list: String) -> Set<String> { Set((lists[list] ?? []).flatMap(\.keys)) }
        let problems = [
            "topicOutage critical a 0", "masterless warning a 0", "lostBroker warning a:0 0", "storage warning ns-2 -",
        ]
        #expect(rows("findings") == problems && rows("problemGroups") == problems)
        #expect(rows("differenceGroups") == ["late warning b:0 1"])
        let common: Set = ["kind", "level", "subject", "sinceMillis", "advice", "members", "explainedBy"]
        #expect(members("findings") == common.union(["severity", "text", "cluster"]))
        #expect(members("problemGroups") == common.union(["severity", "headline", "cluster"]))
        #expect(members("differenceGroups") == common.union(["cause", "here", "there", "headline"]))
        #expect(
            members("causes") == [
                "state", "parts", "level", "headline", "advice", "sinceMillis", "effects", "lastAddresses",
            ])
        #expect(lists["findings"]?[0]["advice"]?.text == lists["causes"]?[0]["advice"]?.text)
    }

    @Test func aCutOffNodeThatStillRoutesToTheMasterIsNotCritical() {
        let status = ClusterStatus(
            cluster: "",
            [
                Self.node(1, [Self.late], outage: .unreachableTopics), Self.node(2, [Self.fine]),
                Self.node(3, [Self.fine]),
            ])
        #expect(status.conclusion(failingOn: .critical).exitStatus == 0 && status.strictConclusion.exitStatus == 1)
        #expect(status.findings.allSatisfy { $0.advice.hasPrefix("check that the broker's namesrvAddr lists") })
    }

    @Test(arguments: [
        (["a"], "the master of a runs but does not answer ns-1, which therefore reports an outage (T)"),
        (["a", "b"], "2 masters run but do not answer ns-1, which therefore reports an outage (T)"),
    ])
    func aCutOffNodesOutageIsNotShownAsFailedSends(groups: [String], headline: String) {
        let cutOff = Self.node(1, groups.map { broker($0, 0, age: 80_000) }) { status in
            status.obstacles = groups.map { GroupObstacle($0, .masterFailed) }
            status.topics?.outages = groups.map {
                TopicReport.Outage(.unreachableTopics, broker: $0, topics: ["T"], count: 1, sinceMillis: 5)
            }
        }
        let peers = [2, 3].map { Self.node($0, groups.map { broker($0, 0, age: 400) }) }
        let model = ClusterModel(cluster: "", readings: [cutOff] + peers)
        let outages = Verdict(model).attribution.problemGroups.filter { $0.kind == .topicOutage }
        #expect(outages.map(\.headline) == [headline] && outages.map(\.level) == [.warning])
        #expect(model.nodes[0].groupsWithFailingSends == [] && model.nodes[0].obstacles == [])
        let half = ClusterModel(cluster: "", readings: [cutOff, peers[0]]).nodes[0]
        #expect(half.groupsWithFailingSends == groups && half.obstacles.map(\.broker) == groups)
    }

    @Test(arguments: [(400, "it has writable queues at a running master, but the node"), (80_000, "its sends fail")])
    func routeSaysThatSendsFailOnlyIfNoNodeHearsTheMaster(ageAtPeer: Int64, start: String) throws {
        let json = #"""
            {"topic":"T","state":"notWritable","uptimeMillis":1,"obstacles":["no answer"],
            "obstacleKinds":[{"broker":"a","kind":"masterFailed"}]}
            """#
        var answer = NodeAnswer<TopicState>("ns-1", .failure(.timeout))
        answer.content = try JSONDecoder().decode(TopicState.self, from: Data(json.utf8))
        let diagnosis = Diagnosis(
            [Self.node(1, [Self.late])] + [2, 3].map { Self.node($0, [broker("a", 0, age: ageAtPeer)]) })
        let text = try #require(TopicCause.all([answer], nearest: nil, diagnosis: diagnosis) { _ in "" }.first).text
        #expect(text.hasPrefix(start), "\(text)")
    }

    @Test func theAdviceForExcludedBrokersHasNoEmptyClause() {
        let excluded = Self.with(Self.late) { $0.aside = "machineSilent" }
        let found = ClusterComparison.differences([
            Self.node(1, [Self.fine]), Self.node(2, [excluded]), Self.node(3, [excluded]),
        ])
        #expect(
            found.map(\.advice) == [
                "check that the broker's namesrvAddr lists 10.0.1.2:9876 and 10.0.1.3:9876, then the network from 127.0.0.1 to ns-2 and ns-3, then their logs"
            ]
        )
    }

    /// The node that has excluded the master still serves it for its own topics, which the other node denies.
    @Test(arguments: [(Int64?.none, true), (15_001, true), (15_000, false)])
    func lackingAnExcludedMasterIsADifferenceUnlessItWasJustRemoved(removedAgo: Int64?, differs: Bool) {
        let excluding = Self.node(1, [Self.with(Self.late) { $0.aside = "machineSilent" }]) {
            $0.obstacles = [GroupObstacle("a", .excluded)]
        }
        let lacking = Self.node(2, []) {
            $0.lost = removedAgo.map {
                [.init(cluster: "C", name: "a", id: 0, address: Self.late.address, sinceMillis: $0)]
            }
        }
        let found = ClusterComparison.differences([excluding, lacking])
        #expect(found.map { "\($0.kind) \($0.subject) \($0.there)" } == (differs ? [#"missing a:0 ["ns-2"]"#] : []))
        #expect(found.allSatisfy { $0.cause == .brokerSilent })
    }

    @Test func explainNamesTheFormerMasterAndNotTheElectedSlave() {
        let asSlave = Self.with(event(1, "registered", "a", 2, ago: 90_000)) { $0.address = Self.elected.address }
        let explanation = BrokerExplanation("a", [Self.node(1, [Self.elected], events: [asSlave], Self.replaced)])
        let lines = explanation.lines(colour: false)
        #expect(explanation.replicas.map(\.id) == [0])
        #expect(lines.contains { $0.contains("the former a:0 at 127.0.0.1:10911 has not returned") }, "\(lines)")
    }

    @Test func topicsThatNodesDoNotListAreCountedOnce() {
        var findings = ["T", "U"].map { NodeStatus.BrokenOrder(topic: $0, missing: ["x"]).finding }
        findings[0].unlisted = 40
        let readings = [1, 2].map { number in
            var reading = Self.node(number, [Self.fine])
            reading.status?.openFindings = FindingList(items: findings)
            return reading
        }
        #expect(
            ProblemGroup.all(ClusterModel(cluster: "", readings: readings).findings).map(\.headline)
                == ["42 ordered topics list broker groups that are not in their routes"])
    }

    @Test func routeNamesTheCauseThatANodeCannotSee() throws {
        let json = #"{"topic":"T","state":"brokerLeft","broker":"a","uptimeMillis":1}"#
        var answer = NodeAnswer<TopicState>("ns-1", .failure(.timeout))
        answer.content = try JSONDecoder().decode(TopicState.self, from: Data(json.utf8))
        let diagnosis = Diagnosis([Self.node(1, [], Self.lost(silence: 120_000)), Self.node(2, [Self.fine])])
        #expect(
            TopicCause.all([answer], nearest: nil, diagnosis: diagnosis) { _ in "" }.map(\.text)
                == ["its last broker, a, left; cause: ns-1 receives no heartbeats from a:0"])
    }
}

/// A JSON value, as far as it is a text, an integer or a list of objects.
private struct Value: Decodable {
    var text: String?
    var objects: [[String: Value]]

    init(from decoder: any Decoder) {
        text = (try? String(from: decoder)) ?? (try? Int(from: decoder))?.description
        objects = (try? [[String: Value]](from: decoder)) ?? []
    }
}
