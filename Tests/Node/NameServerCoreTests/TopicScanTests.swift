import Basics
import NodeReport
import Remoting
import TestTraits
import Testing

@testable import NameServerCore

/// The scan reads only what has changed, and has the results of a pass over all topics.
@Suite struct TopicScanTests {
    @Test(arguments: 1...6 as ClosedRange<UInt64>) func agreesWithAFullPass(seed: UInt64) { compare(seed, steps: 150) }

    @Test(.slow, arguments: 7...26 as ClosedRange<UInt64>) func agreesInLongHistories(seed: UInt64) {
        #expect(compare(seed, steps: 1_000) > 100, "steps with an outage")
    }

    /// Returns after how many steps there was an outage.
    @discardableResult private func compare(_ seed: UInt64, steps: Int) -> Int {
        var (history, withOutage) = (SiteHistory(seed: seed), 0)
        for step in 0..<steps {
            let actions = (0...history.any(3)).map { _ in history.act() }
            let full = history.node.fullPass()
            history.node.finishScan()
            guard agree(history.node, full, "seed \(seed), step \(step), after \(actions)") else { break }
            if !full.outages.isEmpty { withOutage += 1 }
        }
        return withOutage
    }

    /// Which idle topics have a record depends on their order, so only the records of both are compared.
    @Test(arguments: 1...6 as ClosedRange<UInt64>) func agreesWithAFullMemory(seed: UInt64) {
        var history = SiteHistory(seed: seed)
        let (node, room) = (history.node, TopicMemory.Room(idle: 3, all: 8, idleDeleted: 2))
        node.core.topicScan.room = room
        for step in 0..<300 {
            let place = "seed \(seed), step \(step), after \(history.act())"
            let full = node.fullPass()
            node.finishScan()
            let scan = node.core.topicScan
            let common = Set(scan.memory.topics.keys).intersection(full.memory.topics.keys)
            guard agree(node, full, place, only: common) else { return }
            let count = scan.memory.count(deleted: false)
            let waiting = SiteHistory.topics.filter { $0.hasPrefix("T") && scan.memory.topics[$0] == nil }
                .filter { node.core.hasRoute($0) }
            let inUse = waiting.filter { $0.withBytes { node.core.callers.isInUse($0, now: node.now) } }
            #expect(waiting.isEmpty || count >= room.idle, "\(place)")
            #expect(inUse.isEmpty || count >= room.all, "\(place)")
        }
    }

    @Test(.slow, arguments: 1...6 as ClosedRange<UInt64>) func changesBetweenItsStepsAreNotLost(seed: UInt64) {
        var (history, interrupted) = (SiteHistory(seed: seed, fillerTopics: 4_000), 0)
        let node = history.node
        for step in 0..<100 {
            let actions = (0..<4).map { _ in
                if node.core.scanTopics(now: node.now, wallTime: node.wallTime) { interrupted += 1 }
                return history.act()
            }
            // The first call ends the pass that the changes have interrupted.
            node.finishScan()
            node.finishScan()
            guard agree(node, node.fullPass(), "seed \(seed), step \(step), after \(actions)") else { return }
        }
        #expect(interrupted > 5)
    }

    @Test func aPassEndsWhileBrokersGoOnChanging() {
        let node = CoreNode()
        let broker = Registration().with { $0.topics = (0..<2_000).map { Registration.topic("T\($0)") } }
        node.register(broker)
        var steps = 0
        while steps < 20, node.core.scanTopics(now: node.now, wallTime: node.wallTime) {
            node.unregister(broker.address!, name: broker.name!, cluster: broker.cluster!, id: 0)
            node.register(broker)
            steps += 1
        }
        #expect((1..<20).contains(steps))
        node.finishScan()
        #expect(node.core.topicScan.ordinaryTopics == 2_000)
    }

    @Test func aRecordHasTheFirstGroupsWithoutAForcedDrain() {
        let node = CoreNode()
        for (number, name) in ["g", "c", "a", "f", "b", "e", "d"].enumerated() {
            node.register(Registration().with { ($0.name, $0.address) = (name, "10.0.\(number).1:1") })
        }
        func recorded(afterDraining names: [String]) -> [String]? {
            for name in names {
                _ = node.call(
                    RequestCode.putKVConfig, ["namespace": DrainMark.namespace, "key": name, "value": "1 force"])
            }
            node.finishScan()
            return node.core.topicMemory.topics["A"]?.groups.map(\.name)
        }
        #expect(recorded(afterDraining: []) == ["a", "b", "c", "d"])
        #expect(recorded(afterDraining: ["b"]) == ["a", "c", "d", "e"])
        #expect(recorded(afterDraining: ["a", "d", "e"]) == ["a", "c", "f", "g"])
    }

    private func agree(_ node: CoreNode, _ full: TopicScan, _ place: String, only names: Set<String>? = nil) -> Bool {
        var agrees = true
        func compare<Value: Equatable>(_ what: String, _ found: Value, _ expected: Value) {
            if found != expected { Issue.record("\(place): \(what) are\n\(found)\ninstead of\n\(expected)") }
            agrees = agrees && found == expected
        }
        let scan = node.core.topicScan
        for name in names ?? Set([scan.memory.topics.keys, full.memory.topics.keys].joined()) {
            compare("the records of \(name)", scan.memory.topics[name], full.memory.topics[name])
            compare("the outages of \(name)", scan.outages[name], full.outages[name])
            compare("the marks of \(name) as closed", scan.closed.contains(name), full.closed.contains(name))
        }
        compare("partial outages", scan.partialOutages.mapValues(\.cause), full.partialOutages.mapValues(\.cause))
        compare("closed topics without a record", scan.closed.filter { scan.memory.topics[$0] == nil }, [])
        compare("outages without a record", scan.outages.keys.filter { scan.memory.topics[$0] == nil }, [])
        compare("the counts", scan.ordinaryTopics, full.ordinaryTopics)
        compare("the unread queues", scan.unreadQueues, full.unreadQueues)
        compare("the shared topics", scan.shared.clusters, full.shared.clusters)
        compare("the broken orders", scan.brokenOrders.missing, full.brokenOrders.missing)
        for group in node.core.registry.knownGroups {
            let stale = node.core.registry.stale.topics(of: group, node.core.registry.tables)
            let queues = node.core.registry.queues(of: group)
            let isWritable = queues.contains {
                !stale.contains($0.topic) && $0.settings.permission & PermissionBits.write != 0
            }
            compare("the answers of isReadOnly", node.core.registry.isReadOnly(group), !queues.isEmpty && !isWritable)
        }
        // The tables keep their sums by differences. These are computed from all queues.
        let sums = node.core.registry.sortedShownGroups().map { group in
            var (sum, registered) = (QueueSum(), QueueSum())
            let stale = node.core.registry.stale.topics(of: group, node.core.registry.tables)
            for (topic, settings) in node.core.registry.queues(of: group) {
                let key = TopicReport.key(node.core.registry.name(of: topic))
                sum.add(settings, key: key)
                if !stale.contains(topic) { registered.add(settings, key: key) }
            }
            return (name: node.core.registry.text(of: group), sum: sum, registered: registered)
        }
        compare(
            "the digests", scan.groups.digests.map { "\($0.broker) \($0.digest) \($0.registered)" },
            sums.map { "\($0.name) \($0.sum.digest >> 16) \($0.registered.digest >> 16)" })
        compare("the read-only groups", scan.groups.readOnlyGroups, Set(sums.filter(\.sum.isReadOnly).map(\.name)))
        return agrees
    }

    enum Event: CaseIterable { case heartbeat, reconnection, newSlave, lookup, newTopic, deletion, newGroup }

    @Test(arguments: Event.allCases) func anEventCostsWhatItChanges(event: Event) {
        let node = CoreNode.tracking()
        var master = Registration().with { $0.topics = (0..<500).map { Registration.topic("T\($0)") } }
        node.register(master)
        node.finishScan()
        let before = node.core.topicScan.readCount
        var expected = 0
        switch event {
        case .heartbeat: node.register(master)
        case .reconnection: node.register(master, from: 2)
        case .newSlave: node.register(Registration.slave().with { $0.topics = master.topics }, from: 2)
        case .lookup: _ = node.route("T1")
        case .newTopic:
            master.topics.append(Registration.topic("new"))
            master.version.counter = 2
            node.register(master)
            expected = 1
        case .deletion:
            _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "T1"])
            // By its position and by its name.
            expected = 2
        case .newGroup:
            node.register(Registration().with { ($0.name, $0.address) = ("broker-b", "10.0.1.1:10911") }, from: 2)
            // Its two topics, and the two names that a broker may give to topics of its own.
            expected = 4
        }
        node.finishScan()
        #expect(node.core.topicScan.readCount - before <= expected)
        #expect((node.core.topicMemory.topics["new"] != nil) == (event == .newTopic))
    }
}

extension CoreNode {
    fileprivate func finishScan() { while core.scanTopics(now: now, wallTime: wallTime) {} }

    /// What a new scan, which reads every topic, makes of the node's memory. The node's own scan is not affected.
    fileprivate func fullPass() -> TopicScan {
        var scan = TopicScan()
        (scan.memory, scan.room, scan.orders) = (core.topicScan.memory, core.topicScan.room, core.topicScan.orders)
        while scan.step(&core, Arrival(now: now, wallTime: wallTime)) {}
        return scan
    }
}
