import Basics
import ClusterView
import Foundation
import NodeReport
import Remoting
import Simulator
import TestSupport
import TestTraits
import Testing

/// Follows the advice of `status` and `diff` on the simulated cluster, wherever that is a command which changes something.
@Suite struct AdviceTests {
    /// An advised command, with the problem that it is to end.
    private struct Advice: Hashable {
        var kind: String
        var words: [String]
    }

    /// The commands that complete what an operator has begun. Only they may take writable queues.
    private static let ordered = ["half-drained": "drain broker-1", "half-wiped": "admin perm wipe broker-1"]
    /// All other situations get no such advice.
    private static let advised = ["drained", "half-drained", "half-wiped", "half-written-key"]

    @Test(.slow, arguments: Situation.all.filter { $0.servers.isEmpty })
    func adviceEndsTheProblemAndTakesNoQueue(in situation: Situation) throws {
        let all = Set(try problems(of: situation.play()).flatMap(commands))
        #expect(all.isEmpty != Self.advised.contains(situation.name), "\(all)")
        for advice in all {
            let day = situation.play()
            let before = writableQueues(day)
            run(advice.words, day)
            day.pass(seconds: 15)
            #expect(try !problems(of: day).contains { $0.kind == advice.kind }, "\(advice)")
            let isOrdered = Self.ordered[situation.name].map { advice.words.joined(separator: " ").hasPrefix($0) }
            #expect(before.isSubset(of: writableQueues(day)) || isOrdered == true, "\(advice)")
        }
    }

    @Test func theConsoleHasEachReasonInTheWordsOfTheCommands() throws {
        let file = try #require(text(of: Repository.path("Sources/Tools/ClusterPage/Assets/en.json")))
        let texts = try JSONDecoder().decode([String: String].self, from: Data(file.utf8))
        for obstacle in SendObstacle.allCases where obstacle != .otherZone {
            #expect(texts["obstacle.\(obstacle.rawValue)"] == obstacle.sentence(about: "{broker}", view: "{view}"))
        }
    }

    /// What `status` and `diff` report.
    private func problems(of day: Day) throws -> [(kind: String, advice: String)] {
        let client = ClusterClient(platform: day.platform, nodes: day.cluster.nodes.map { ($0.host.name, $0.address) })
        var (status, diff): (ClusterModel?, DifferenceReport?)
        NodeReader(client).read { status = ClusterModel(cluster: "", readings: $0) }
        let search = DifferenceSearch(client, topics: .all(limit: 100), settle: .milliseconds(10)) { diff = $0 }
        search.start()
        withExtendedLifetime(search) { day.pass(seconds: 2) }
        client.close()
        let (model, report) = (try #require(status), try #require(diff))
        return model.findings.map { ("\($0.kind)", $0.advice) }
            + (model.differences + report.differences).map { ("\($0.kind)", $0.advice) }
    }

    private func commands(in problem: (kind: String, advice: String)) -> [Advice] {
        let command =
            /hearsay ((?:(?:(?:un)?drain|admin perm (?:wipe|add)|admin topic delete) [\w-]+|admin kv put \w+ \w+ \w+)(?: -n '?[\d.:;]*\d)?)/
        // "use hearsay drain to" and "kv put or delete" name a command without its arguments.
        return problem.advice.matches(of: command).map { $0.1.filter { $0 != "'" }.components(separatedBy: " ") }
            .filter { !$0.contains("to") && !$0.contains("or") }.map { Advice(kind: problem.kind, words: $0) }
    }

    /// Sends the request of the command to the nodes that it names, or else to all.
    private func run(_ words: [String], _ day: Day) {
        let command: OperatorCommand
        switch (words[0], words.dropFirst(2).first) {
        case ("drain", _): return day.drain(words[1])
        case ("undrain", _): return day.undrain(words[1])
        case (_, "wipe"): command = .wipeWritePermission(broker: words[3])
        case (_, "add"): command = .addWritePermission(broker: words[3])
        case (_, "delete"): command = .deleteTopic(words[3])
        default: command = .putKeyValue("\(words[3])/\(words[4])", words[5])
        }
        for (index, node) in day.cluster.nodes.enumerated()
        where !words.contains("-n") || words.last?.contains("\(node.address)") == true {
            day.cluster.administrator.send(command, to: index)
        }
    }

    /// Each node, topic and group at which a producer can send.
    private func writableQueues(_ day: Day) -> Set<String> {
        var found: Set<String> = []
        for node in day.cluster.nodes.indices {
            let answers = day.ask(RecordedAnswers.topics.map { RemotingCommand(inspectingRouteOf: $0) }, at: node)
            for (topic, answer) in zip(RecordedAnswers.topics, answers) {
                let queues = answer.decoded(TopicRouteData.self)?.queueDatas.filter {
                    $0.perm & PermissionBits.write != 0
                }
                found.formUnion((queues ?? []).map { "\(node) \(topic) \($0.brokerName)" })
            }
        }
        return found
    }
}
