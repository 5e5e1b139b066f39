import Basics
import NameServerCore
import Remoting
import Testing

/// A wipe arrives only if every source of the handover has it.
struct HandedOverWipeTests {
    private func source(isWiped: Bool) -> CoreNode {
        let node = CoreNode.protecting()
        node.register()
        if isWiped { wipe(at: node) }
        return node
    }

    private func wipe(at node: CoreNode) {
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
    }
    private func permission(at node: CoreNode) -> Int32? { node.routeData("A")?.queueDatas.first?.perm }

    /// The master registers after so many sources.
    @Test(
        arguments: [[true, true], [true, false], [false, true], [true, false, true], [false, false]], [0, 1, 3])
    func allSourcesMustHaveIt(wipes: [Bool], registersAfter: Int) {
        let node = CoreNode.protecting()
        for (index, isWiped) in wipes.enumerated() {
            if index == registersAfter { node.register() }
            node.takeHandover(from: source(isWiped: isWiped), isFirst: index == 0)
        }
        let isWiped = !wipes.contains(false)
        #expect(permission(at: node) == (isWiped ? 4 : 6) && node.core.wipedBrokers == (isWiped ? ["broker-a"] : []))
        node.register()
        #expect(permission(at: node) == (isWiped ? 4 : 6))
    }

    @Test func aWipeAtThisNodeStays() {
        let node = CoreNode.protecting()
        node.takeHandover(from: source(isWiped: true))
        wipe(at: node)
        node.takeHandover(from: source(isWiped: false), isFirst: false)
        node.register()
        #expect(permission(at: node) == 4)
    }

    /// A broker's `brokerPermission` changes its topics under the same DataVersion.
    @Test func aSourceThatMissedAChangeLeavesNoWritableQueues() {
        let readOnly = Registration().with { $0.topics = $0.topics.map { Registration.topic($0.topicName, perm: 4) } }
        let (node, current) = (CoreNode.protecting(), CoreNode.protecting())
        current.register(readOnly)
        wipe(at: current)
        node.takeHandover(from: current)
        node.takeHandover(from: source(isWiped: false), isFirst: false)
        node.register(readOnly)
        #expect(permission(at: node) == 4 && node.core.wipedBrokers.isEmpty)
    }

    @Test func anIncrementLeavesTheOtherTopicsWiped() {
        let node = CoreNode.protecting()
        node.takeHandover(from: source(isWiped: true))
        var broker = Registration()
        (broker.topics, broker.version.counter) = (broker.topics + [Registration.topic("%RETRY%g")], 2)
        #expect(node.register(broker.with { $0.topics.removeFirst(2) }).code == 0)
        node.register(broker)
        #expect(permission(at: node) == 4 && node.routeData("%RETRY%g")?.queueDatas.first?.perm == 6)
    }
}
