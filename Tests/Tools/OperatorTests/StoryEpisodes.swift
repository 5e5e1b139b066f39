import Basics
import BrokerAgent
import NameServerCore
import NameServerNode

@testable import Simulator

/// Faults that a story repairs within the same step. They can come on top of any other fault.
struct StoryEpisodes {
    typealias Host = Simulator.Host

    /// Longer than a broker's timeout.
    private static let seconds = 150

    let cluster: StoryCluster
    let damage: StoryDamage
    /// Runs at the end of the fault, before its repair.
    let atPeak: () -> Void

    /// Cuts gossip between two nodes.
    func separate(_ one: SimulatedNode, _ other: SimulatedNode) { hold(cutting: peers(one, [other])) }

    /// Cuts a node from its peers and from all brokers.
    func isolate(_ node: SimulatedNode) {
        hold(cutting: peers(node, others(node)) + links(cluster.groups.joined(), [node]))
    }

    /// Cuts a node from the operator.
    func hide(_ node: SimulatedNode) { hold(cutting: [hiding(node)]) }

    /// Puts one node and one broker group on the far side of a partition.
    func partition(_ node: SimulatedNode, with group: [StoryBroker], isHidden: Bool) {
        let rest = cluster.groups.joined().filter { $0.identity.name != group[0].identity.name }
        hold(
            cutting: peers(node, others(node)) + links(group, others(node)) + links(rest, [node])
                + (isHidden ? [hiding(node)] : []))
    }

    /// The same, and the applications are on the near side, so that they reach neither the node nor the group.
    func partitionFromClients(_ node: SimulatedNode, with group: [StoryBroker]) {
        let asked = exchange(&cluster.asked, with: others(node))
        let cuts: [Cut] = group.map { ("", cluster.applicationHost, $0.host) }
        set(cuts, isCut: true)
        partition(node, with: group, isHidden: false)
        set(cuts, isCut: false)
        cluster.asked = asked
    }

    /// Runs a master of another RocketMQ cluster under the name of this one.
    func copyName(of master: StoryBroker) {
        let copy = cluster.copy(of: master)
        copy.start()
        hold(["name \(master.label)"])
        copy.stop()
    }

    /// Lets applications use a view that has no outer addresses.
    func emptyView() {
        func map(_ template: String?) {
            for node in cluster.nodes {
                node.adjust = { $0.views[0].template = template }
                node.reload()
            }
        }
        map(nil)
        cluster.usesView = true
        hold(["view \(StoryCluster.view.name)"], seconds: 60)
        cluster.usesView = false
        map(StoryCluster.view.template)
    }

    private typealias Cut = (part: String, one: Host, other: Host)

    private func others(_ node: SimulatedNode) -> [SimulatedNode] { cluster.nodes.filter { $0 !== node } }

    private func hiding(_ node: SimulatedNode) -> Cut { ("operator \(node.host.name)", cluster.screenHost, node.host) }

    private func peers(_ node: SimulatedNode, _ others: [SimulatedNode]) -> [Cut] {
        others.map { ("peers " + [node.host.name, $0.host.name].sorted().joined(separator: " "), node.host, $0.host) }
    }

    private func links(_ brokers: some Sequence<StoryBroker>, _ nodes: [SimulatedNode]) -> [Cut] {
        brokers.flatMap { broker in nodes.map { (StoryDamage.link(broker, $0), broker.host, $0.host) } }
    }

    private func set(_ cuts: [Cut], isCut: Bool) {
        for (_, one, other) in cuts {
            cluster.world.cut(from: one, to: other, isCut)
            cluster.world.cut(from: other, to: one, isCut)
        }
    }

    private func hold(cutting cuts: [Cut]) {
        set(cuts, isCut: true)
        hold(cuts.map(\.part))
        set(cuts, isCut: false)
    }

    private func hold(_ parts: [String], seconds: Int = seconds) {
        let before = damage.planted
        damage.planted.formUnion(parts)
        cluster.pass(seconds: seconds)
        atPeak()
        damage.planted = before
    }
}
