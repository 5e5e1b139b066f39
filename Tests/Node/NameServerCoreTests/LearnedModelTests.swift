import Basics
import Remoting
import TestTraits
import Testing

@testable import NameServerCore

/// Random steps on a node that learns, and on a model of its merged view.
@Suite struct LearnedModelTests {
    /// 3,200 steps in all. A failure prints the seed and step; put the seed here alone to repeat it.
    static let seeds: [UInt64] = [11, 12, 13, 14, 15, 16, 17, 18]
    static let steps = 400

    @Test("3,200 random steps agree with the model", .slow, arguments: seeds) func agrees(_ seed: UInt64) throws {
        var run = LearnedRun(seed: seed)
        for step in 0..<Self.steps {
            let action = run.act()
            guard run.agrees() else {
                Issue.record("seed \(seed), step \(step), after \(action):\n\(run.disagreement)")
                return
            }
        }
        #expect(run.counts.learned > 40 && run.counts.ranOut > 1 && run.counts.mixedGroups > 100, "\(run.counts)")
        #expect(run.counts.outcomes == [.learned, .isFirstHand, .slotTaken, .outdated])
    }

    @Test("Forgetting each one leaves no name behind", arguments: seeds) func leavesNothing(_ seed: UInt64) {
        var run = LearnedRun(seed: seed)
        for _ in 0..<200 { _ = run.act() }
        for replica in run.node.core.learned { run.node.forget(replica.summary.identity) }
        for replica in run.hearsay.givingWay.keys { run.node.core.registry.endGivingWay(of: replica) }
        let table = (
            run.node.core.registry.learnedTable.count, run.node.core.registry.learnedTable.topicNames.count,
            run.node.core.registry.learnedTable.groupNames.count,
            run.node.core.registry.learnedTable.clusters.count, run.node.core.registry.learnedTable.isEmpty
        )
        #expect(table == (0, 0, 0, 0, true))
    }
}

/// One seed's run.
private struct LearnedRun {
    struct Counts {
        var learned = 0
        /// How often evidence ran out.
        var ranOut = 0
        /// Steps after which some group had first-hand and learned replicas.
        var mixedGroups = 0
        var outcomes: Set<LearnOutcome> = []
    }

    let node = CoreNode.tracking()
    var model = ReferenceModel()
    var hearsay = LearnedModel()
    /// The model before the step has removed first-hand replicas.
    var formerModel = ReferenceModel()
    var generator: SeededGenerator
    var latest = Registration()
    var disagreement = ""
    var counts = Counts()

    static let topics = (0..<8).map { "T\($0)" }
    static let names = (0..<4).map { "broker-\($0)" }
    static let clusters = ["C1", "C2"]

    init(seed: UInt64) {
        generator = SeededGenerator(seed: seed)
    }

    private mutating func any(_ count: Int) -> Int { Int.random(in: 0..<count, using: &generator) }
    private mutating func chance(_ percent: Int) -> Bool { any(100) < percent }
    private mutating func address() -> String { "10.0.0.\(any(8)):10911" }

    // MARK: Steps

    /// Does one thing to all; says what.
    mutating func act() -> String {
        let pause = Duration.milliseconds(any(60))
        _ = node.takeDirectives()
        node.pass(pause)
        formerModel = model
        defer { hearsay.keepTopics(ofGroupsIn: formerModel, thatLeft: model) }
        switch any(100) {
        case 0..<22: return register()
        case 22..<62: return learn()
        case 62..<68: return unregister()
        case 68..<74: return scan()
        case 74..<78: return close()
        case 78..<82: return forget()
        case 82..<86: return extend()
        case 86..<90: return changePermissions()
        case 90..<94: return queryVersion()
        case 94..<97: return deleteTopic()
        default: return changeSettings()
        }
    }

    private mutating func register() -> String {
        var registration = latest
        if chance(75) {
            registration = Registration()
            registration.cluster = Self.clusters[chance(80) ? 0 : 1]
            registration.name = Self.names[any(4)]
            registration.id = "\(chance(40) ? 0 : any(4))"
            registration.address = address()
            registration.actingMaster = [nil, "false", "true"][any(3)]
            registration.zone = chance(40) ? "z\(any(2))" : nil
            registration.timeoutMillis = Int64(200 + any(1_000))
            // Never the version of a learned replica, whose other permissions would then count as an operator's and stay.
            // `LearnedChangesTests` has that case.
            registration.version = DataVersion(counter: Int64(any(3)), timestamp: 1_700_000_000_001)
            registration.topics = topics().map { name in
                Registration.topic(name, Int32(1 + any(2)), 4, perm: [6, 4, 7][any(3)], flag: Int32(any(4)))
            }
            latest = registration
        }
        let connection = UInt64(1 + any(6))
        let answer = node.register(registration, from: connection)
        let isOvertaken = model.isOvertaken(registration, from: connection)
        // These registrations have the stateVersion 0.
        if !isOvertaken, hearsay.outranks(registration.identity) {
            model.turnDown(registration, from: connection)
            if answer.code != 0 { disagreement += "answer \(answer)\n" }
            return "outranked registration \(registration)"
        }
        let before = model
        let expected = model.register(registration, from: connection, now: node.now)
        if answer.code == 0, !isOvertaken, model.live[registration.key] != nil {
            hearsay.giveWay(to: registration, beside: &model, formerly: before)
        }
        if answer.code != expected.code { disagreement += "answer \(answer), expected \(expected)\n" }
        return "registration \(registration)"
    }

    private mutating func topics() -> [String] {
        // One topic alone would be refused now and then; the registration tests see to that.
        let chosen = Self.topics.filter { _ in chance(50) }
        return chosen.count < 2 ? Array(Self.topics.prefix(2)) : chosen
    }

    private mutating func learn() -> String {
        var told = Hearsay()
        told.cluster = Self.clusters[chance(80) ? 0 : 1]
        told.name = Self.names[any(4)]
        told.id = chance(40) ? 0 : Int64(any(4))
        told.address = address()
        told.actingMaster = [nil, false, true][any(3)]
        told.zone = chance(40) ? "z\(any(2))" : nil
        told.stateVersion = Int64(any(2))
        told.usableFor = .milliseconds(any(1_500) - 60)
        let names = chance(20) ? [] : topics()
        told.topics = names.map { name in
            Hearsay.topic(name, Int32(3 + any(2)), 4, perm: [6, 4, 7][any(3)], flag: Int32(any(4)))
        }
        if chance(50) { told.laterThan = Array(hearsay.entries.keys) }
        // These would remove a first-hand entry. `DisplacementTests` and `SlotHolderTests` have the cases.
        let key = ReferenceModel.LiveKey(cluster: told.cluster, name: told.name, address: told.address)
        if model.live[key]?.isDisplaced == true { return "nothing" }
        if model.groups[told.name]?.slots[told.id] != nil { told.stateVersion = 0 }
        let (outcome, expected) = (node.learn(told), hearsay.learn(told, now: node.now, beside: model))
        counts.outcomes.insert(outcome)
        if outcome == .learned { counts.learned += 1 }
        if outcome != expected { disagreement += "learn gives \(outcome), expected \(expected)\n" }
        return "learning \(told)"
    }

    private mutating func forget() -> String {
        guard let replica = hearsay.entries.keys.sorted(by: { "\($0)" < "\($1)" }).first else { return "nothing" }
        node.forget(replica)
        hearsay.remove(replica, beside: &model)
        return "forgetting \(replica)"
    }

    private mutating func extend() -> String {
        let replicas = hearsay.entries.keys.sorted { "\($0)" < "\($1)" }
        guard !replicas.isEmpty else { return "nothing" }
        let replica = replicas[any(replicas.count)]
        let until = node.now + .milliseconds(any(3_000) - 100)
        node.setState(.leased(until: until, isProvisional: chance(50)), of: replica)
        hearsay.entries[replica]?.usableUntil = until
        return "extending \(replica) to \(until)"
    }

    private mutating func unregister() -> String {
        let (cluster, name) = (Self.clusters[any(2)], Self.names[any(4)])
        let (address, connection) = (address(), UInt64(1 + any(6)))
        node.unregister(address, name: name, cluster: cluster, from: connection)
        hearsay.unregister(name: name, address: address, beside: &model)
        model.unregister(cluster, name, address, from: connection)
        return "unregistration of \(cluster) \(name) \(address) over \(connection)"
    }

    private mutating func scan() -> String {
        let pause = Duration.milliseconds(chance(30) ? 800 : 0)
        node.pass(pause)
        node.scan()
        let before = hearsay.entries.count
        // No rule orders the removals of one scan, and the order decides whose queues stay. So the model follows the node's.
        var connections: Set<UInt64> = []
        for directive in node.takeDirectives() {
            switch directive {
            case .learnedDropped(let replica, _) where hearsay.entries[replica]?.usableUntil ?? node.now < node.now:
                hearsay.remove(replica, beside: &model)
            case .firstHand(.removed(_, let broker, _)):
                let key = ReferenceModel.LiveKey(cluster: broker.cluster, name: broker.name, address: broker.address)
                connections.formUnion(model.scan(now: node.now, only: key))
                hearsay.keepTopics(ofGroupsIn: formerModel, thatLeft: model)
            default: break
            }
            formerModel = model
        }
        hearsay.scan(now: node.now, beside: &model)
        counts.ranOut += before - hearsay.entries.count
        for connection in connections.union(model.scan(now: node.now)) {
            node.close(connection)
            model.close(connection)
        }
        return "scan"
    }

    private mutating func close() -> String {
        let connection = UInt64(1 + any(6))
        node.close(connection)
        model.close(connection)
        return "closing of \(connection)"
    }

    private mutating func changePermissions() -> String {
        let (name, isWipe) = (Self.names[any(4)], chance(50))
        let code = isWipe ? RequestCode.wipeWritePermOfBroker : RequestCode.addWritePermOfBroker
        _ = node.call(code, ["brokerName": name])
        hearsay.setPermissions(name, grants: !isWipe)
        model.setPermissions(name) { isWipe ? $0 & ~2 : 6 }
        return "permissions of \(name), wiped: \(isWipe)"
    }

    private mutating func queryVersion() -> String {
        let key = ReferenceModel.LiveKey(cluster: Self.clusters[any(2)], name: Self.names[any(4)], address: address())
        // A learned replica can take a lapsed broker's id. `LapsedBrokerTests` has that case.
        if model.lapsed[key] != nil { return "no question" }
        _ = node.call(RequestCode.queryDataVersion, key.fields)
        model.heartbeat(key, now: node.now)
        return "question for the version of \(key)"
    }

    private mutating func deleteTopic() -> String {
        let topic = Self.topics[any(8)]
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": topic])
        hearsay.deleteTopic(topic)
        model.deleteTopic(topic, cluster: nil)
        return "deletion of \(topic)"
    }

    private mutating func changeSettings() -> String {
        model.supportsActingMaster.toggle()
        _ = node.call(RequestCode.updateNameServerConfig, body: "supportActingMaster=\(model.supportsActingMaster)")
        return "acting masters: \(model.supportsActingMaster)"
    }

    // MARK: Comparing

    mutating func agrees() -> Bool {
        hearsay.prune(beside: &model)
        let merged = hearsay.merged(with: model)
        if model.groups.contains(where: { name, group in
            merged.groups[name]?.slots.count ?? 0 > group.slots.count
        }) {
            counts.mixedGroups += 1
        }
        compareRoutes(merged)
        compareLists(merged)
        if Set(node.core.learned.map(\.summary.identity)) != Set(hearsay.entries.keys) {
            disagreement += "learned \(node.core.learned), expected \(hearsay.entries)\n"
        }
        return disagreement.isEmpty
    }

    private mutating func compareRoutes(_ merged: ReferenceModel) {
        for topic in Self.topics {
            for dialect: Int32 in [0, 479] {
                let answer = node.route(topic, version: dialect)
                let expected = merged.route(topic).map { $0.encoded(dialect == 0 ? .legacy : .standard) }
                if answer.code != (expected == nil ? 17 : 0) || answer.body != expected ?? [] {
                    disagreement += "route of \(topic): \(answer.code) \(answer.text)\n"
                    disagreement += "expected \(expected.map { String(decoding: $0, as: UTF8.self) } ?? "none")\n"
                }
            }
            let zoned = node.zonedRoute(topic, zone: "z0")
            let expected = merged.route(topic, zone: "z0").map {
                String(decoding: $0.encoded(.standard), as: UTF8.self)
            }
            if zoned != expected ?? "" {
                disagreement += "zoned route of \(topic): \(zoned)\nexpected \(expected ?? "")\n"
            }
        }
    }

    private mutating func compareLists(_ merged: ReferenceModel) {
        func check(_ what: String, _ got: String, _ expected: String) {
            if got != expected { disagreement += "\(what): \(got)\nexpected \(expected)\n" }
        }
        func list(_ names: [String]) -> String {
            "{\"topicList\":[\(names.map { "\"\($0)\"" }.joined(separator: ","))]}"
        }
        func addresses(_ name: String) -> String {
            let members = merged.addresses(name).sorted { $0.key < $1.key }.map { "\($0.key):\"\($0.value)\"" }
            return "{\"brokerMemberGroup\":{\"brokerAddrs\":{\(members.joined(separator: ","))},"
                + "\"brokerName\":\"\(name)\",\"cluster\":\"C\"}}"
        }
        check("106", node.clusterInfo(), String(decoding: merged.clusterInfo.encoded(.legacy), as: UTF8.self))
        for name in Self.names { check("901", node.members(name), addresses(name)) }
        check("206", node.topicList(), list(merged.topics.keys.sorted()))
        for cluster in Self.clusters {
            check("224", node.topics(ofCluster: cluster), list(merged.topics(ofCluster: cluster)))
        }
        check("311", node.call(RequestCode.getUnitTopicList).text, list(merged.unitTopics { $0 & 1 == 1 }))
        check("312", node.call(RequestCode.getHasUnitSubTopicList).text, list(merged.unitTopics { $0 & 2 == 2 }))
        check("313", node.call(RequestCode.getHasUnitSubUnunitTopicList).text, list(merged.unitTopics { $0 & 3 == 2 }))
        let first = merged.firstAddress.map { "{\"brokerAddr\":\"\($0)\"," } ?? "{"
        check(
            "304", node.call(RequestCode.getSystemTopicListFromNameServer).text,
            first + list(merged.systemTopics).dropFirst())
    }
}
