import Basics
import BrokerAgent
import NodeReport
import ProblemCatalogue
import Remoting
import Simulator
import TestTraits
import Testing
import TopicCreation

@testable import ClusterView
@testable import Doctor

/// A master of a random cluster loses its store, and an operator runs the commands that a screen prints.
@Suite struct RepairStoryTests {
    @Test func theManualHasTheCommandsOfTheScreens() {
        for (spreads, expected) in [(true, Problem.commandsOfSpread), (false, Problem.commandsByHand)] {
            #expect(
                StoreRepair(["b"], topics: [], spreads: spreads).commands == expected.replacing("<BROKER>", with: "b"))
        }
    }

    /// A slave that acts as master makes the group's queues read-only while the master is away.
    enum Slave { case absent, plain, acting }

    /// A cluster in which a master of several has returned with an empty disk. With a slave, its group has stayed in the routes.
    private func loseStore(beside slave: Slave, topic: (StoryBroker) -> String) throws -> Operator {
        let clusters = (UInt64(1)...).lazy.map { seed in
            var random = SeededGenerator(seed: seed)
            return StoryCluster(&random)
        }
        func kind(of group: [StoryBroker]) -> Slave {
            group.count == 1 ? .absent : group[1].identity.enableActingMaster == true ? .acting : .plain
        }
        let cluster = try #require(clusters.first { $0.groups.count > 2 && kind(of: $0.groups[0]) == slave })
        let master = cluster.masters[0]
        (cluster.asked, cluster.topicsInUse) = (cluster.nodes, [topic(master)])
        cluster.pass(seconds: 60)
        master.kill()
        master.topics = []
        cluster.pass(seconds: 30)
        master.start()
        cluster.pass(seconds: 90)
        return Operator(cluster: cluster, master: master)
    }

    @Test(.slow, arguments: [(Slave.plain, true), (.plain, false), (.acting, false), (.absent, false)])
    func statusNamesALostTopicUntilItIsBack(slave: Slave, isShared: Bool) throws {
        var person = try loseStore(beside: slave) { isShared ? "shared" : "only-\($0.identity.name)" }
        let (cluster, topic) = (person.cluster, person.cluster.topicsInUse[0])
        func isNamed() -> Bool { cluster.model().findings.contains { $0.level != .notice && $0.members == [topic] } }
        let advice = try #require(person.statusAdvice.first)
        #expect(advice.contains("first save the store of the slave at 10.1.1.2") == (slave != .absent), "\(advice)")
        #expect(advice.contains("not complete") && advice.contains("not for FIFO") == isShared)

        // The line can be pasted from `status`, and the live screen does not show a part of it.
        let screen = ClusterStatus(cluster.model()).lines(colour: false, width: 80)
        let line = try #require(screen.first { $0.contains("hearsay drain") }).trimmingPrefix { $0 == " " }
        #expect(line.hasPrefix("hearsay drain g1") && line.hasSuffix("&& hearsay undrain g1"), "\(screen)")
        let live = LiveScreen(width: 80, height: 100, colour: false).lines(cluster.model()).joined()
        #expect(live.contains("(see hearsay status)") && !live.contains("hearsay drain"), "\(live)")

        let commands = try #require(Operator.commands(in: String(line)))
        try person.run([commands[0]])
        #expect(isNamed() && cluster.model().nodes.allSatisfy(\.groupsWithFailingSends.isEmpty))
        #expect(Verdict(cluster.model()).level == .warning)
        #expect(person.statusAdvice.contains { $0.contains("hearsay drain") } == isShared)
        try person.run(Array(commands.dropFirst().dropLast()))
        cluster.pass(seconds: 30)
        #expect(!isNamed())
    }

    @Test(.slow, arguments: [true, false]) func thePrintedDeletionEndsAllFindings(isShared: Bool) throws {
        let person = try loseStore(beside: .plain) { isShared ? "shared" : "only-\($0.identity.name)" }
        let (cluster, topic) = (person.cluster, person.cluster.topicsInUse[0])
        for advice in [person.statusAdvice, person.doctorAdvice] {
            let command = "warns of a lost store: hearsay admin topic delete \(topic) --broker g1"
            #expect(advice.contains { $0.contains(command) }, "\(advice)")
        }
        cluster.administer(RequestCode.deleteTopicInNameServer, ["hearsayTopic": topic, "brokerName": "g1"])
        if !isShared { cluster.topicsInUse = [] }
        cluster.pass(seconds: 60)
        #expect(person.statusAdvice + person.doctorAdvice == [])
    }

    @Test(.slow) func aTopicWithoutARouteIsCreatedOnlyAfterItsDeletion() throws {
        let cluster = try loseStore(beside: .absent) { "only-\($0.identity.name)" }.cluster
        func problems() throws -> [String] {
            var request = TopicRequest(names: cluster.topicsInUse, groups: [])
            request.isDryRun = true
            return try TopicCreation(request, access: cluster) { _ in }.run().problems
        }
        #expect(try problems().first?.contains("g1 had it, and now runs without it") == true)
        cluster.administer(RequestCode.deleteTopicInNameServer, ["topic": cluster.topicsInUse[0]])
        #expect(try problems() == [])
    }

    @Test(.slow, arguments: ["status", "doctor"]) func eachPrintedRepairEndsInAHealthyCluster(screen: String) throws {
        var ways: Set<String> = []
        for seed in UInt64(1)...6 {
            var random = SeededGenerator(seed: seed)
            let cluster = StoryCluster(&random)
            // A slave keeps the group in the routes.
            let master = (cluster.groups.first { $0.count > 1 } ?? cluster.groups[0])[0]
            (cluster.asked, cluster.topicsInUse) = (cluster.nodes, master.topics.sorted())
            cluster.pass(seconds: 60)
            for topic in master.topics.sorted() { _ = cluster.send(to: topic, through: cluster.nodes[0]) }
            master.kill()
            master.topics = []
            cluster.world.run(for: .seconds(5))
            master.start()

            var person = Operator(cluster: cluster, master: master)
            // Each repair brings back at least one topic in use.
            for _ in cluster.topicsInUse {
                cluster.pass(seconds: 90)
                // The mildest problem comes first, because a repair by hand brings back all topics at once.
                // For an ordered topic, `status` prints no command.
                let advice = (screen == "status" ? Array(person.statusAdvice.reversed()) : []) + person.doctorAdvice
                if let commands = advice.lazy.compactMap(Operator.commands).first { try person.run(commands) }
            }
            cluster.pass(seconds: 90)
            let left = person.statusAdvice + person.doctorAdvice
            #expect(
                left.isEmpty && cluster.model().findings.allSatisfy { $0.kind != .drained }, "seed \(seed): \(left)")
            for topic in cluster.topicsInUse {
                #expect(!cluster.nodes.contains { cluster.send(to: topic, through: $0).fail }, "seed \(seed): \(topic)")
            }
            ways.formUnion(person.ways)
        }
        #expect(ways == ["spread", "by hand"])
    }
}

private struct Operator {
    let cluster: StoryCluster
    let master: StoryBroker
    /// The repairs that have created a topic.
    var ways: Set<String> = []

    var statusAdvice: [String] {
        Verdict(cluster.model()).attribution.lines.filter { $0.level != .notice }.map(\.advice)
    }

    var doctorAdvice: [String] {
        cluster.topicsInUse.flatMap { cluster.examine($0, through: cluster.nodes).steps }
            .filter { $0.result == .failed }.map { $0.fix ?? $0.text }
    }

    /// The words of each command in an advice.
    static func commands(in advice: String) -> [[String]]? {
        advice.firstMatch(of: /hearsay drain .* && hearsay undrain \w+/).map {
            $0.0.split(separator: " && ").map { $0.split(separator: " ").map(String.init) }
        }
    }

    mutating func run(_ commands: [[String]]) throws {
        for words in commands {
            switch words[1] {
            case "drain":
                let mark = DrainMark(since: cluster.wallTime, isForced: words.contains("--force"))
                cluster.administer(
                    RequestCode.putKVConfig, ["namespace": DrainMark.namespace, "key": words[2], "value": mark.value])
                if words.contains("--wait") { cluster.pass(seconds: 60) }
            case "doctor":
                // The topic is back, or the line would stop here.
                let lacking = cluster.examine(words[2], through: cluster.nodes).path.mastersLacking([words[2]])
                #expect(lacking.isEmpty, "\(words)")
            case "undrain":
                cluster.administer(RequestCode.deleteKVConfig, ["namespace": DrainMark.namespace, "key": words[2]])
            case "admin":
                let topics = Array(words[4...].prefix { $0.first != "-" })
                var request = TopicRequest(names: topics, groups: ["billing"])
                request.spreads = words.contains("--spread")
                let problems = try TopicCreation(request, access: cluster) { _ in }.run().problems
                // A refusal must print the other way.
                if let refusal = problems.first { return try run(#require(Self.commands(in: refusal), "\(refusal)")) }
                created(topics, by: "spread")
            case "updateSubGroup":
                let body = Array(#"{"groupName":"billing"}"#.utf8)
                cluster.call(.init(request: RequestCode.updateAndCreateSubscriptionGroup, body: body), at: address)
            case "updateTopic":
                let name = try #require(words.drop { $0 != "-t" }.dropFirst().first)
                let topics = name == "<TOPIC>" ? StoryCluster.topics(of: master).sorted() : [name]
                for topic in topics {
                    let fields: KeyValuePairs = [
                        "topic": topic, "readQueueNums": "1", "writeQueueNums": "1", "perm": "6",
                    ]
                    cluster.call(.init(request: RequestCode.updateAndCreateTopic, fields: fields), at: address)
                }
                created(topics, by: "by hand")
            default:
                #expect(words == ["sleep", "60"])
                cluster.pass(seconds: 60)
            }
        }
    }

    private var address: Address { master.identity.address }

    /// Consumers would skip messages if routes led producers to the new queues now.
    private mutating func created(_ topics: [String], by way: String) {
        ways.insert(way)
        for topic in topics {
            for node in cluster.nodes {
                #expect(!cluster.send(to: topic, through: node).writable.contains(master.identity.name))
            }
        }
    }
}
