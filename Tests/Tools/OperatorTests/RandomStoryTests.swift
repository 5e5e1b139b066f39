import Basics
import BrokerAgent
import ClusterView
import Foundation
import GossipCore
import NodeReport
import ProblemCatalogue
import Remoting
import Simulator
import TestTraits
import Testing

@testable import Doctor

/// `status` and the critical alert's metric report an outage exactly if sends fail and no operator has ordered that.
/// `explain`, `route` and `topics` call a topic writable exactly if sends succeed.
/// `doctor` pages unless there is a writable master and each one takes sends. With `--send` that also holds for faults that only a
/// message shows. `StoryBlame` checks every 5 s what the screens blame, and `StoryPager` that no outage goes without a page.
///
/// `HEARSAY_STORIES=1-500` selects other seeds. docs/monitoring.md lists what no node can know, and no story draws that.
@Suite(.slow) struct RandomStoryTests {
    /// Each of these has shown a fault that the first twelve do not.
    private static let regressions: [UInt64] = [27, 33, 43, 58, 123, 173, 192, 217, 276]

    private static var seeds: [UInt64] {
        guard let range = ProcessInfo.processInfo.environment["HEARSAY_STORIES"] else { return (1...12) + regressions }
        let ends = range.split(separator: "-").compactMap { UInt64($0) }
        return Array((ends.min() ?? 1)...(ends.max() ?? 1))
    }

    @Test(arguments: seeds) func theVerdictFollowsTheSends(seed: UInt64) {
        let story = RandomStory(seed: seed)
        for step in 0...6 {
            let (start, wasSound) = (story.cluster.wallTime, story.isSound)
            let isPlanned = step > 0 && story.takeStep()
            // Longer than a broker's timeout plus a node's wait after its start.
            story.cluster.pass(seconds: step == 0 ? 60 : 210)
            guard story.mistakes.isEmpty else {
                Issue.record("seed \(seed): \(story.mistakes.joined(separator: " | ")) in \(story.text)")
                return
            }
            let (outages, model) = (story.unorderedOutages(), story.cluster.model())
            let lines = model.findings.filter {
                $0.level == .critical && [.topicOutage, .orderedTopic].contains($0.kind)
            }.map(\.text)
            let metrics = story.cluster.running.map(story.cluster.unwritableTopics)
            #expect(!metrics.contains(nil))
            // A node's metric cannot know of a deletion that only other nodes have received.
            let pairs = [
                ("status", outages.contains { !story.isDeletedAtSomeNode($0) }, !lines.isEmpty),
                ("metric", !outages.isEmpty, metrics.contains { $0 != 0 }),
            ]
            for (source, isOutage, isReported) in pairs where isOutage != isReported {
                Issue.record(
                    "seed \(seed), \(source): \(isOutage ? "missed \(outages)" : "false page \(lines)") in \(story.text)"
                )
                return
            }
            let blame = story.blame
            let wrong =
                blame.settledMistakes(in: model) + (isPlanned && wasSound ? blame.alarms(in: model, since: start) : [])
            guard wrong.isEmpty else {
                Issue.record("seed \(seed): \(wrong.joined(separator: " | ")) in \(story.text)")
                return
            }
            story.checkSendingDoctor()
        }
    }
}

/// Draws faults and operator's jobs, and knows from them and from real sends which outages there are.
private final class RandomStory {
    /// What the story has done to one topic at one node.
    private struct Past {
        /// The groups that the topic has had since sends last succeeded, and those that were reported as lost then.
        var groups: Set<String> = []
        /// The groups that were wiped or made read-only, and have not been writable since.
        var closed: Set<String> = []
        var isDeleted = false
    }

    private typealias Step = (name: String, isPossible: Bool, take: () -> Void)

    let cluster: StoryCluster
    private(set) var text: String
    private var random: SeededGenerator
    /// By node, and by topic in use.
    private var pasts: [[String: Past]]
    /// By group: whether its drain is forced.
    private var drains: [String: Bool] = [:]
    /// By group: the node that its master cannot reach.
    private var cuts: [String: SimulatedNode] = [:]
    private let damage: StoryDamage
    /// Those of the first look that has found any.
    private(set) var mistakes: [String] = []
    private var stepStart: Int64 = 0

    init(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let cluster = StoryCluster(&random)
        (self.cluster, self.random, pasts) = (cluster, random, cluster.nodes.map { _ in [:] })
        damage = StoryDamage(cluster)
        text =
            "\(cluster.mode.name), \(cluster.nodes.count) nodes, groups of \(cluster.groups.map(\.count)), \(cluster.topicsInUse)"
        moveClients()
        let pager = StoryPager(cluster: cluster, damage: damage)
        cluster.onLook = { [unowned self] in
            look {
                let model = cluster.model()
                return $0.mistakes(in: model) + pager.mistakes(in: model, about: cluster.topicsInUse.filter(hasNoOrder))
            }
        }
    }

    private func look(_ check: (StoryBlame) -> [String]) {
        damage.note()
        guard mistakes.isEmpty else { return }
        mistakes = check(blame).map { "\((cluster.world.time - stepStart) / 1_000_000_000) s into the step, \($0)" }
    }

    // MARK: The truth

    var blame: StoryBlame { StoryBlame(cluster: cluster, damage: damage) }

    private func hasNoOrder(_ topic: String) -> Bool {
        !drains.values.contains(true)
            && !pasts.contains { $0[topic].map { $0.isDeleted || !$0.closed.isEmpty } == true }
    }

    /// Whether only planned steps have been taken.
    private(set) var isSound = true

    /// Sends to each topic in use. Returns a topic once for each asked node through which it fails without an order.
    func unorderedOutages() -> [String] {
        cluster.running.flatMap { node in
            let lost = cluster.lostMasters(at: node)
            return cluster.topicsInUse.filter {
                failsUnordered($0, at: node, lost: lost) && cluster.asked.contains { $0 === node }
            }
        }
    }

    func isDeletedAtSomeNode(_ topic: String) -> Bool {
        holders(of: topic).isEmpty && cluster.running.contains { pasts[$0.index][topic]?.isDeleted == true }
    }

    private func holders(of topic: String) -> Set<String> {
        Set(cluster.masters.filter { $0.topics.contains(topic) }.map(\.identity.name))
    }

    private func failsUnordered(_ topic: String, at node: SimulatedNode, lost: [String]) -> Bool {
        let (sends, holders) = (cluster.send(to: topic, through: node), holders(of: topic))
        var past = pasts[node.index][topic] ?? Past()
        defer { pasts[node.index][topic] = past }
        past.closed.subtract(sends.writable.intersection(holders))
        past.groups.formUnion(sends.mastered.intersection(holders))
        if !sends.stored.isEmpty { past.groups.formIntersection(sends.listed.intersection(holders).union(lost)) }
        if !past.groups.isEmpty { past.isDeleted = false }
        let failing: Set<String> =
            topic == "keyed" && !past.isDeleted
            ? Set(cluster.masters.map(\.identity.name)).subtracting(sends.stored)
            : sends.stored.isEmpty ? past.groups : []
        let isOutage = failing.contains { !past.closed.contains($0) && drains[$0] != true }
        checkCommands(topic, at: node, isWritable: !isOutage && !sends.stored.isDisjoint(with: sends.writable))
        checkDoctor(topic, at: node, sends)
        return isOutage
    }

    private func checkDoctor(_ topic: String, at node: SimulatedNode, _ sends: StoryCluster.Sends) {
        let report = cluster.examine(topic, through: [node])
        #expect(agrees(report, with: sends), "\(report.lines(colour: false)) in \(text)")
    }

    /// Whether a read-only master refuses keyed sends depends on a setting that no client sees, so `doctor` must only name it.
    private func agrees(_ report: DoctorReport, with sends: StoryCluster.Sends) -> Bool {
        let readOnly = cluster.masters.filter { $0.isReadOnly && $0.takesRequests }.map(\.identity.name)
        let failing = sends.tried.subtracting(sends.stored)
        guard !failing.isEmpty, failing.isSubset(of: readOnly) else { return report.clientFails == sends.fail }
        return report.clientFails || report.steps.contains { $0.kind == .topic && $0.result == .notChecked }
    }

    /// Puts a master into a state that no node sees, for one run of `doctor --send`.
    func checkSendingDoctor() {
        let states: [(name: String, enter: (inout BrokerCondition) -> Void)] = [
            ("nothing more", { _ in }), ("a full disk", { $0.diskShare = 0.95 }),
            ("a high limit", { ($0.diskShare, $0.diskLimit) = (0.93, 0.95) }),
            ("a low limit", { ($0.diskShare, $0.diskLimit) = (0.82, 0.8) }), ("no slave", { $0.lacksSlave = true }),
            ("busy admin threads", { $0.isAdminBusy = true }), ("an ACL", { $0.wantsAccount = true }),
        ]
        let (master, state) = (cluster.masters.randomElement(using: &random)!, states.randomElement(using: &random)!)
        let (topic, node) = (cluster.topicsInUse[0], cluster.running.randomElement(using: &random)!)
        // A master whose admin threads are busy cannot be asked for its topics.
        guard state.name != "busy admin threads" || master.topics.contains(topic) else { return }
        state.enter(&master.condition)
        defer { master.condition = BrokerCondition() }
        let (sends, report) = (
            cluster.send(to: topic, through: node), cluster.examine(topic, through: [node], sends: true)
        )
        #expect(
            agrees(report, with: sends),
            "\(report.lines(colour: false)) with \(state.name) at \(master.identity.name) in \(text)")
    }

    private func checkCommands(_ topic: String, at node: SimulatedNode, isWritable: Bool) {
        let (cause, queues) = (
            cluster.causes(of: topic, at: [node]).first, try? cluster.writableQueues(of: topic, at: node)
        )
        if (cause?.cause == .writable) == isWritable, queues.map({ $0 > 0 }) == isWritable { return }
        Issue.record("\(topic) at \(node.host.name): \(cause?.text ?? "?"), \(queues ?? -1) writable queues in \(text)")
    }

    // MARK: The steps

    /// Returns whether the step is planned maintenance.
    func takeStep() -> Bool {
        let (group, node) = (
            cluster.groups.randomElement(using: &random)!, cluster.nodes.randomElement(using: &random)!
        )
        let steps = faults(of: group, node) + jobs(on: group[0]) + steps(of: node) + episodes(of: group, node)
        let step = steps.filter(\.isPossible).randomElement(using: &random)!
        text += "; \(step.name)"
        stepStart = cluster.world.time
        step.take()
        let isPlanned = ["rolling restart", "clients move", "drain", "undrain"].contains(where: step.name.hasPrefix)
        isSound = isSound && isPlanned
        return isPlanned
    }

    private func faults(of group: [StoryBroker], _ node: SimulatedNode) -> [Step] {
        let (master, name) = (group[0], group[0].identity.name)
        let runs = master.isUp && master.host.pause == nil
        func restart(isEmpty: Bool) {
            if master.host.pause != nil { master.host.resume(timersFirst: true, wallCatchesUp: true) }
            master.kill()
            if isEmpty { master.topics = [] }
            // The master returns writable, apart from the topics that it has stored as read-only.
            for node in pasts.indices {
                for topic in cluster.topicsInUse where !master.topics.contains(topic) {
                    pasts[node][topic]?.closed.remove(name)
                }
            }
            cluster.wait(seconds: 5)
            for broker in group where !broker.isUp {
                if !broker.host.isOn { broker.host.powerOn() }
                broker.topics = master.topics
                broker.start()
            }
        }
        func rebootWithoutBroker() {
            node.kill()
            for broker in group { broker.kill() }
            cluster.wait(seconds: 20)
            node.start()
        }
        func toggleCut() {
            if let other = cuts[name] { cut(group, from: other, false) } else { cut([master], from: node, true) }
        }
        func hangAndRestartNode() {
            master.host.pause(.process)
            cluster.pass(seconds: 60)
            node.stop()
            cluster.wait(seconds: 5)
            node.start()
        }
        // A node that only learns a master cannot know that its port is closed, so a master does not get both that and a cut link.
        return [
            ("kill \(name)", runs, master.kill), ("\(name) loses power", runs, master.powerOff),
            ("\(name) hangs", runs, { master.host.pause(.process) }),
            ("stop all of \(name)", runs, { for broker in group { broker.stop() } }),
            ("restart \(name)", true, { restart(isEmpty: false) }),
            ("\(name) returns empty", true, { restart(isEmpty: true) }),
            ("\(node.host.name) reboots without \(name)", runs, rebootWithoutBroker),
            ("\(name) hangs, and \(node.host.name) restarts", runs && node.isUp, hangAndRestartNode),
            (
                "toggle the port of \(name)", runs && cluster.mode != .off && cuts[name] == nil,
                { master.isPortClosed.toggle() }
            ),
            (
                "toggle the link of \(name) to \((cuts[name] ?? node).host.name)",
                !isClosed(name) && !master.isPortClosed, toggleCut
            ),
        ]
    }

    private func cut(_ brokers: some Sequence<StoryBroker>, from node: SimulatedNode, _ isCut: Bool) {
        for broker in brokers {
            let link = StoryDamage.link(broker, node)
            guard damage.planted.contains(link) != isCut else { continue }
            damage.planted.formSymmetricDifference([link])
            cluster.world.cut(from: broker.host, to: node.host, isCut)
            cluster.world.cut(from: node.host, to: broker.host, isCut)
            cuts[broker.identity.name] = isCut ? node : nil
        }
    }

    /// A drain or a cut link hides the write bit, by which the story sees that a wipe has ended. So a group does not get both.
    private func isClosed(_ group: String) -> Bool {
        pasts.contains { $0.values.contains { $0.closed.contains(group) } }
    }

    private func jobs(on master: StoryBroker) -> [Step] {
        let (name, allRun) = (master.identity.name, cluster.nodes.allSatisfy(\.isUp))
        let mayChange = allRun && master.takesRequests && cuts[name] == nil && drains[name] == nil
        func close() {
            for node in pasts.indices { for topic in master.topics { pasts[node][topic]?.closed.insert(name) } }
        }
        func putTopics(isReadOnly: Bool) {
            master.isReadOnly = isReadOnly
            if isReadOnly { close() } else { master.topics = StoryCluster.topics(of: master) }
            for topic in master.topics.sorted() {
                let request = RemotingCommand(
                    request: RequestCode.updateAndCreateTopic,
                    fields: [
                        "topic": topic, "readQueueNums": "1", "writeQueueNums": "1", "perm": isReadOnly ? "4" : "6",
                    ])
                cluster.call(request, at: master.identity.address)
            }
        }
        func wipe() {
            cluster.administer(RequestCode.wipeWritePermOfBroker, ["brokerName": name])
            close()
        }
        func dropTopics() {
            for topic in exchange(&master.topics, with: []).sorted() {
                cluster.call(
                    .init(request: RequestCode.deleteTopicInBroker, fields: ["topic": topic]),
                    at: master.identity.address)
            }
        }
        func grant() { cluster.administer(RequestCode.addWritePermOfBroker, ["brokerName": name]) }
        func drain(isForced: Bool?) {
            drains[name] = isForced
            let mark = DrainMark(since: cluster.nodes[0].host.wallTime, isForced: isForced == true)
            cluster.administer(
                isForced == nil ? RequestCode.deleteKVConfig : RequestCode.putKVConfig,
                ["namespace": DrainMark.namespace, "key": name, "value": mark.value])
        }
        return [
            ("wipe \(name)", mayChange && master.topics.count == 3, wipe),
            ("add the permission of \(name)", mayChange && isClosed(name) && !master.isReadOnly, grant),
            ("delete the topics only at \(name)", mayChange && !isClosed(name), dropTopics),
            ("make \(name) read-only", mayChange, { putTopics(isReadOnly: true) }),
            (
                "create the topics of \(name)", mayChange && (master.isReadOnly || master.topics.count < 3),
                { putTopics(isReadOnly: false) }
            ),
            ("drain \(name)", allRun && !isClosed(name), { drain(isForced: false) }),
            ("drain \(name) --force", allRun && !isClosed(name), { drain(isForced: true) }),
            ("undrain \(name)", allRun && drains[name] != nil, { drain(isForced: nil) }),
        ]
    }

    private func steps(of node: SimulatedNode) -> [Step] {
        let topic = cluster.topicsInUse.randomElement(using: &random)!
        func delete() {
            for master in cluster.masters where master.topics.remove(topic) != nil {
                cluster.call(
                    .init(request: RequestCode.deleteTopicInBroker, fields: ["topic": topic]),
                    at: master.identity.address)
            }
            cluster.administer(RequestCode.deleteTopicInNameServer, ["topic": topic])
            for node in cluster.running { pasts[node.index][topic] = Past(isDeleted: true) }
        }
        func restartInTurn() {
            for node in cluster.running {
                node.stop()
                cluster.wait(seconds: 5)
                node.start()
                cluster.pass(seconds: 90)
            }
        }
        return [
            ("delete \(topic)", cluster.masters.allSatisfy { $0.takesRequests || !$0.isUp }, delete),
            ("rolling restart", true, restartInTurn), ("clients move", cluster.nodes.count > 1, moveClients),
            (
                "\(node.host.name) loses all brokers",
                cuts.isEmpty && !cluster.masters.contains { isClosed($0.identity.name) || $0.isPortClosed },
                { [self] in cut(cluster.groups.joined(), from: node, true) }
            ),
            ("kill \(node.host.name)", node.isUp && cluster.running.count > 1, node.kill),
            (
                "start all nodes", cluster.running.count < cluster.nodes.count,
                { [cluster] in for node in cluster.nodes { node.start() } }
            ),
        ]
    }

    private func episodes(of group: [StoryBroker], _ node: SimulatedNode) -> [Step] {
        let episodes = StoryEpisodes(cluster: cluster, damage: damage) { [self] in look { $0.mistakesAboutTopics() } }
        let (name, place) = (group[0].identity.name, node.host.name)
        let other = cluster.nodes[(node.index + 1) % cluster.nodes.count]
        // A broker that reconnects ends a wipe.
        let maySplit = other !== node && !cluster.masters.contains { isClosed($0.identity.name) }
        return [
            ("cut \(place) from \(other.host.name)", other !== node, { episodes.separate(node, other) }),
            ("hide \(place)", other !== node, { episodes.hide(node) }),
            ("isolate \(place)", maySplit, { episodes.isolate(node) }),
            ("split off \(place) and \(name)", maySplit, { episodes.partition(node, with: group, isHidden: false) }),
            (
                "split off and hide \(place) and \(name)", maySplit,
                { episodes.partition(node, with: group, isHidden: true) }
            ),
            (
                "split off \(place) and \(name) from the clients", maySplit,
                { episodes.partitionFromClients(node, with: group) }
            ),
            (
                "copy the name \(name)", group[0].takesRequests && cuts[name] == nil && !isClosed(name),
                { episodes.copyName(of: group[0]) }
            ),
            ("use an empty view", true, episodes.emptyView),
        ]
    }

    private func moveClients() {
        cluster.asked = Array(cluster.nodes.shuffled(using: &random).prefix(Int.random(in: 1...3, using: &random)))
        text += " to \(cluster.asked.map(\.host.name))"
    }
}
