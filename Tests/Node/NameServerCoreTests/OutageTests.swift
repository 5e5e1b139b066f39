import Basics
import NodeReport
import Remoting
import TestTraits
import Testing

@testable import NameServerCore

/// What RandomStoryTests does not draw: limits, clusters, monitors, and a node without a memory.
@Suite struct OutageTests {
    private let node = CoreNode()

    init() {
        node.caller.slot = node.core.addCaller(
            at: Address(host: "10.0.0.9", port: 1), language: 0, version: 515, view: .mainPort, now: node.now)
    }

    /// Polls the topics every 5 s, and returns the topics of the outages at the end.
    @discardableResult private func poll(_ topics: [String], for seconds: Int = 5, lists: Bool = false) -> [String] {
        for _ in 0..<seconds / 5 {
            if lists { node.core.noteListing(by: node.caller, now: node.now) }
            for topic in topics { _ = node.route(topic) }
            node.pass(.seconds(5))
            node.core.expireImageTopics(now: node.now, &node.directives)
            while node.core.scanTopics(now: node.now, wallTime: node.wallTime) {}
            _ = node.core.watchTopics(now: node.now)
        }
        return node.core.topicOutages(now: node.now, wallTime: node.wallTime).flatMap(\.topics)
    }

    @Test(.slow) func idleTopicsAndUnknownNamesGiveWay() {
        let idle = (0..<TopicMemory.idleLimit + 10).map { Registration.topic("idle-\($0)") }
        node.register(Registration().with { $0.topics = idle + $0.topics })
        poll([])
        // A pass over so many topics would need more steps.
        _ = node.route("B")
        let needsMoreSteps = node.core.scanTopics(now: node.now, wallTime: node.wallTime)
        #expect(!needsMoreSteps)
        #expect(node.core.topicMemory.count == TopicMemory.idleLimit + 1)
        node.core.callers.limits.missingTopics = 2
        node.unregister()
        #expect(poll(["%RETRY%x", "%RETRY%y", "B"], for: 130) == ["B"])
    }

    @Test(arguments: [("C", []), ("", []), ("other", ["A"])])
    func aDeletionCoversOnlyItsCluster(cluster: String, outages: [String]) {
        node.register()
        poll(["A"])
        node.unregister()
        #expect(poll(["A"]) == ["A"])
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "A", "clusterName": cluster])
        #expect(poll(["A"], for: 60) == outages)
    }

    @Test func aWipeCountsEvenIfTheBrokerLeavesBeforeTheNextScan() {
        node.register()
        poll(["A"])
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        node.unregister()
        #expect(poll(["A"], for: 60) == [])
    }

    /// Registers the topics with these numbers.
    private func register(_ topics: Range<Int>, version: Int64, permission: Int32 = 6, isMarked: Bool = false) {
        node.register(
            Registration().with {
                $0.topics = topics.map { Registration.topic("T\($0)", perm: permission) }
                if isMarked { $0.topics.append(Registration.topic("SELF_TEST_TOPIC")) }
                $0.version = DataVersion(counter: version, timestamp: version)
            })
    }

    @Test(arguments: [1, 11, 12, 21], [false, true])
    func aDroppedTopicIsAnOutageHoweverManyGoWithIt(dropped: Int, versionKeepsChanging: Bool) {
        register(0..<23, version: 1)
        poll(["T0"], for: 30)
        register(dropped..<23, version: 2)
        #expect(poll(["T0", "T22"], for: 30) == [])
        register(dropped..<23, version: versionKeepsChanging ? 3 : 2)
        #expect(poll(["T0", "T22"], for: versionKeepsChanging ? 15 : 10) == ["T0"])
        register(0..<23, version: 4)
        #expect(poll(["T0"]) == [])
    }

    @Test(arguments: [2, 5, 22], [false, true])
    func onlyTheMarkEndsARound(batch: Int, versionKeepsChanging: Bool) {
        register(0..<23, version: 1, isMarked: true)
        for version: Int64 in 2...4 {
            register(1..<1 + batch, version: versionKeepsChanging ? version : 2)
            #expect(poll(["T0"], for: 20) == [])
        }
        register(1..<23, version: 5, isMarked: true)
        register(1..<23, version: versionKeepsChanging ? 6 : 5, isMarked: true)
        #expect(poll(["T0", "T22"], for: 15) == ["T0"])
    }

    @Test(arguments: 0..<3) func theMarkMayBeInAnyPiece(marked: Int) {
        for round in 0..<6 {
            for (index, piece) in [(round < 3 ? 0 : 1)..<8, 8..<16, 16..<23].enumerated() {
                register(piece, version: Int64(3 * round + index), isMarked: index == marked)
                #expect(Set(poll(["T0", "T1", "T8", "T22"], for: 10)).isSubset(of: round < 3 ? [] : ["T0"]))
            }
        }
        #expect(poll(["T0"]) == ["T0"])
    }

    @Test func aBrokerThatStopsMarkingKeepsNoDeletedNames() {
        register(0..<5, version: 0, isMarked: true)
        for first in 1...50 {
            register(first..<first + 5, version: Int64(first))
            _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "T\(first - 1)"])
        }
        let names = node.core.registry.tables.names.topics.count
        #expect(names == 6)
    }

    @Test func unequalPiecesDropNoTopic() {
        for round: Int64 in 0..<5 {
            register(0..<20, version: 2 * round)
            #expect(poll(["T0", "T22"], for: 15) == [])
            register(20..<23, version: 2 * round + 1)
            #expect(poll(["T0", "T22"], for: 15) == [])
        }
    }

    @Test func silenceAfterAnIncrementDropsNoTopic() {
        register(0..<5, version: 1)
        poll(["T0"])
        register(5..<6, version: 2)
        register(6..<7, version: 2)
        register(5..<6, version: 2)
        #expect(poll(["T0"], for: 110) == [])
    }

    @Test(arguments: [false, true], [(4, []), (6, ["T0"])] as [(Int32, [String])])
    func anOrderEndsWhenAWritableMasterReturns(isWipe: Bool, returned: (permission: Int32, outages: [String])) {
        register(0..<3, version: 1)
        poll(["T0"])
        if isWipe {
            _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        } else {
            register(0..<3, version: 2, permission: 4)
        }
        poll(["T0"])
        node.unregister()
        #expect(poll(["T0"], for: 60) == [])
        register(1..<3, version: 1, permission: returned.permission)
        #expect(poll(["T0"]) == returned.outages)
    }

    @Test(arguments: [false, true]) func aGrantEndsTheWipeOfAMasterThatHasLeft(hasSlave: Bool) {
        node.register()
        if hasSlave { node.register(.slave(), from: 2) }
        poll(["A"])
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        node.unregister()
        #expect(poll(["A"]) == [])
        _ = node.call(RequestCode.addWritePermOfBroker, ["brokerName": "broker-a"])
        #expect(poll(["A"]) == ["A"] && node.core.wipedBrokers == [])
    }

    @Test func aWipeLastsWhileItCoversATopic() {
        register(0..<2, version: 1)
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        for topic in 1..<9 { register(topic..<topic + 1, version: Int64(topic + 1)) }
        #expect(node.core.wipedBrokers == ["broker-a"])
        register(0..<1, version: 10, permission: 4)
        #expect(node.core.wipedBrokers == [])
    }

    @Test(arguments: [(["A"], "orderedOutage"), (["A", "B"], "topicOutage")])
    func anOrderedTopicHasItsOwnAdvice(topics: [String], problem: String) {
        _ = node.call(RequestCode.updateNameServerConfig, body: "orderMessageEnable=true")
        _ = node.call(RequestCode.putKVConfig, ["namespace": "ORDER_TOPIC_CONFIG", "key": "A", "value": "broker-a:4"])
        node.register()
        node.register(.slave(), from: 2)
        poll(topics)
        node.unregister()
        poll(topics)
        #expect(node.core.topicOutages(now: node.now, wallTime: node.wallTime).map(\.problem.rawValue) == [problem])
    }

    @Test func theCauseOfAMissingRouteStaysCurrent() {
        func has(_ state: String) -> Bool { node.call(RequestCode.explainTopic, ["topic": "T0"]).text.contains(state) }
        register(0..<3, version: 1)
        node.unregister()
        #expect(has("brokerLeft"))
        register(1..<3, version: 1)
        #expect(has("dropped"))
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "T0"])
        #expect(has("deleted"))
    }

    @Test func aNodeWithoutBrokersPagesOnceApplicationsHaveAskedFor45Seconds() {
        poll(["once"])
        #expect(poll(["A", "TBW102"], for: 40) == [])
        #expect(poll(["A", "TBW102"]) == ["A"])
        node.register(Registration().with { $0.topics = ["X", "Y"].map { Registration.topic($0) } })
        #expect(poll(["A"]) == [])
    }

    @Test(arguments: [(["A", "B"], true, true), (["A", "B"], false, false), (["A"], true, false)])
    func aMonitorListsAllTopicsAndAsksForEach(topics: [String], lists: Bool, isMonitor: Bool) {
        node.register()
        node.register(.slave(), from: 2)
        node.unregister()
        #expect(poll(topics, for: 30, lists: lists) == (isMonitor ? [] : topics))
        #expect(node.call(RequestCode.getCallers).text.contains("isMonitor") == isMonitor)
        #expect(poll(["A"], for: 130) == ["A"])
    }

    @Test func theMemorySurvivesItsFile() throws {
        node.register(Registration().with { $0.topics.append(Registration.topic("订单 \"1\"")) })
        poll(["A"])
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "B"])
        let file = node.core.topicMemory.encoded(.standard)
        let copy = try #require(try TopicMemory.decode(file))
        #expect(copy.topics == node.core.topicMemory.topics && copy.count == 3 && copy.encoded(.standard) == file)
    }

    @Test func everyFieldOfTheFileIsRead() throws {
        let file =
            #"{"topics":{"A":{"groups":[{"name":"a","cluster":"C"}],"closedGroups":[{"name":"b","cluster":"D"}],"#
            + #""closed":["b"],"openedAt":1,"stoppedAt":2},"B":{"groups":[],"isDeleted":true}},"#
            + #""deletions":[{"topic":"B","at":3}],"ports":{"a":"h:1"}}"#
        let extended = file.replacing(#""groups""#, with: #""later":[{}],"groups""#)
        let memory = try #require(try TopicMemory.decode(Array(extended.utf8)))
        #expect(String(decoding: memory.encoded(.standard), as: UTF8.self) == file && memory.count(deleted: true) == 1)
    }

    @Test(arguments: ["{}", #"{"topics":{"A":"#, #"{"topics":{"A":null}}"#, #"{"topics":{"A":{"groups":[{}]}}}"#])
    func aDamagedFileIsRefused(file: String) {
        #expect(throws: RemotingError.self) { try TopicMemory.decode(Array(file.utf8)) }
    }

    @Test func deletedTopicsKeepNoLiveOneOut() {
        var memory = TopicMemory()
        for number in 0..<TopicMemory.idleLimit {
            memory.set("job-\(number)", to: .init(isDeleted: true, stoppedAt: node.wallTime.milliseconds))
        }
        node.core.topicMemory = memory
        node.register()
        poll([])
        #expect(node.core.topicMemory.topics["A"] != nil)
        node.pass(.seconds(130))
        node.unregister()
        #expect(poll(["A"]) == ["A"] && node.core.topicMemory.count(deleted: true) == TopicMemory.idleDeletedLimit)
    }

    @Test(arguments: [
        ("crash wipe", true), ("wipe crash", true), ("crash wipe hour", true), ("stop wipe", false),
        ("crash hour wipe", false), ("crash return stop wipe", false), ("crash", false),
    ])
    func aLostMasterCountsWhenTheOtherIsWiped(steps: String, pages: Bool) {
        let other = Registration().with { ($0.name, $0.address) = ("broker-b", "10.0.0.2:10911") }
        node.register()
        node.register(other, from: 2)
        for step in steps.split(separator: " ") {
            poll(["A"])
            switch step {
            case "crash": node.close(2)
            case "return": node.register(other, from: 3)
            case "stop": node.unregister("10.0.0.2:10911", name: "broker-b", from: 3)
            case "wipe": _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
            default: node.pass(LostReplicas.lifetime)
            }
        }
        poll(["A"])
        let blamed = node.core.topicOutages(now: node.now, wallTime: node.wallTime).map(\.broker)
        #expect(blamed == (pages ? ["broker-b"] : []))
    }
}
