import Basics
import NameServerCore
import Remoting
import Testing

/// A node that restarts beside one that heard everybody: from the snapshot on it answers like that one, byte for byte, and
/// goes on to do so while the brokers come back to it one by one, in any order.
@Suite struct LearnedCopyTests {
    private static let topics = (0..<10).map { "T\($0)" }
    private static let names = (0..<6).map { "broker-\($0)" }
    private static let clusters = ["C1", "C2"]

    @Test("A warm-up, seed by seed", arguments: [21, 22, 23, 24, 25, 26] as [UInt64]) func warmsUp(_ seed: UInt64)
        throws
    {
        var generator = SeededGenerator(seed: seed)
        let brokers = Self.brokers(&generator)
        let (source, fresh) = (Self.node(), Self.node())
        for (place, broker) in brokers.enumerated() { source.register(broker, from: UInt64(place + 1)) }
        let expected = everything(source)
        #expect(everything(fresh) != expected)

        copy(source, to: fresh)
        #expect(everything(fresh) == expected, "seed \(seed): after the snapshot")
        for broker in brokers.shuffled(using: &generator) {
            #expect(fresh.register(broker, from: 1).code == 0)
            guard everything(fresh) == expected else {
                Issue.record("seed \(seed): after \(broker.name ?? "") \(broker.id ?? "") came back")
                return
            }
        }
        #expect(fresh.core.learnedCount == 0)
        #expect(fresh.core.firstHandTokens.count == brokers.count)
    }

    @Test(
        "Handed on from node to node, and with topics that were registered one by one",
        arguments: [31, 32, 33] as [UInt64])
    func handedOn(_ seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let brokers = Self.brokers(&generator)
        let nodes = (0..<3).map { _ in Self.node() }
        for (place, broker) in brokers.enumerated() { nodes[0].register(broker, from: UInt64(place + 1)) }
        let masters = brokers.filter { $0.id == "0" }.compactMap(\.name)
        let (first, last) = (try #require(masters.first), try #require(masters.last))
        nodes[0].putTopic("single", on: first)
        nodes[0].putTopic("own-\(last)", on: last)
        handOver(from: nodes[0], to: nodes[1])
        #expect(everything(nodes[1]) == everything(nodes[0]), "seed \(seed)")
        // More come while a node only learned of their brokers, and some brokers come first-hand: a mixture is handed on then.
        for node in nodes.prefix(2) {
            node.putTopic("late", on: last)
            node.putTopic("own-\(first)", on: first)
        }
        for broker in brokers where broker.name == last { nodes[1].register(broker) }
        for topic in ["late", "own-\(last)"] { nodes[1].putTopic(topic, on: last) }
        handOver(from: nodes[1], to: nodes[2])
        #expect(everything(nodes[2]) == everything(nodes[1]), "seed \(seed)")
        #expect(everything(nodes[1]) == everything(nodes[0]), "seed \(seed)")
        #expect(nodes[2].core.learnedCount == brokers.count)
    }

    private func handOver(from source: CoreNode, to fresh: CoreNode) {
        var all: [ServedRegistration] = []
        while let served = source.core.served(from: all.last.map { $0.number + 1 } ?? 0) { all.append(served) }
        var output = ByteWriter()
        source.core.encodeServedImages(of: all.map(\.number), into: &output)
        #expect(output.count <= all.reduce(0) { $0 + $1.imageBytes })
        let replicas = all.map {
            LearnedReplica(
                summary: $0.summary, origin: "ns-2", originSource: $0.token == nil ? "ns-1" : nil,
                state: .handedOver(until: fresh.now + .seconds(60)))
        }
        #expect(fresh.learn(replicas, images: output.array()).allSatisfy { $0 == .learned })
    }

    private static func node() -> CoreNode {
        var properties = NamesrvProperties()
        properties.supportActingMaster = true
        return CoreNode.tracking(properties: properties)
    }

    /// Masters before their slaves, and some groups without a master. A group's replicas agree on all but their place.
    private static func brokers(_ generator: inout SeededGenerator) -> [Registration] {
        var brokers: [Registration] = []
        for (group, name) in names.enumerated() {
            var registration = Registration()
            registration.cluster = clusters.randomElement(using: &generator)
            registration.name = name
            registration.actingMaster = [nil, "false", "true"].randomElement(using: &generator) ?? nil
            registration.zone = ["z0", "z1", nil].randomElement(using: &generator) ?? nil
            registration.topics = topics.filter { _ in Bool.random(using: &generator) }.map {
                Registration.topic($0, Int32(1 + group), 4, perm: group % 2 == 0 ? 6 : 7, flag: Int32(group % 4))
            }
            registration.topics += [Registration.topic("own-\(name)"), Registration.topic("T0")]
            registration.topics = registration.topics.filter { $0.topicName != "T0" || group > 0 }
            let hasMaster = registration.actingMaster == nil || Int.random(in: 0..<3, using: &generator) > 0
            for id in (hasMaster ? 0 : 1)...2 {
                registration.id = "\(id)"
                registration.address = "10.0.\(group).\(id):10911"
                brokers.append(registration)
            }
        }
        return brokers
    }

    private func copy(_ source: CoreNode, to fresh: CoreNode) {
        let tokens = source.core.firstHandTokens
        var output = ByteWriter()
        source.core.encodeImages(of: tokens, into: &output)
        let replicas = tokens.compactMap { source.core.summary(of: $0) }.map {
            LearnedReplica(summary: $0, origin: "ns-1", state: .handedOver(until: fresh.now + .seconds(60)))
        }
        #expect(fresh.learn(replicas, images: output.array()) == tokens.map { _ in .learned })
    }

    private func everything(_ node: CoreNode) -> [String] {
        node.everything(
            topics: Self.topics + Self.names.map { "own-\($0)" } + ["single", "late"], groups: Self.names,
            clusters: Self.clusters,
            zones: ["z0", "z1"])
    }
}
