// The one step between the tables and what a client is told: address views and drained brokers.
//
//   queues ──▶ omit brokers without an outer address ──▶ clear the write bit of silent, then of drained brokers ──▶ answer
//
// It only reads. Tables and gossip never hold an outer address, and a drained broker's entries stay as it registered them.

import Basics
import FailureDetector
import Remoting

/// A position in `NameServer.views`, or `mainPort`.
public typealias ViewIndex = Int16

extension ViewIndex {
    /// No view: brokers have the addresses that they advertise.
    public static let mainPort: ViewIndex = -1
}

extension NameServer {
    /// Replaces the views. A `ViewIndex` then refers to the new list.
    public mutating func change(views new: [AddressView]) {
        guard new != views else { return }
        views = new
        viewRoutes = []
        cache.removeAll()
    }

    /// The queues of a topic as clients of a view get them.
    func clientQueues(of topic: ShownTopic, zone: String?, view: ViewIndex) -> ContiguousArray<ShownQueue> {
        var queues = registry.shownQueues(of: topic, zone: zone)
        if view != .mainPort { queues.removeAll { clientSlots(of: $0.group, view: view).isEmpty } }
        if detector.drainedCount > 0, !mayBeOrdered(topic) { drainSilentBrokers(&queues) }
        if !keyValues.drains.isEmpty { drain(&queues, by: keyValues.drains) }
        return queues
    }

    /// The replicas of a group as clients of a view get them. Without its master the whole group is omitted: consumers would be
    /// assigned queues that they cannot read.
    func clientSlots(of group: ShownGroup, view: ViewIndex) -> [(brokerID: Int64, address: String)] {
        let slots = registry.shownSlots(of: group)
        if view == .mainPort { return slots }
        let name = registry.text(of: group)
        let outer: [(brokerID: Int64, address: String)] = slots.compactMap { slot in
            views[Int(view)].outerAddress(name: name, id: slot.brokerID, advertised: slot.address).map {
                (slot.brokerID, $0.description)
            }
        }
        return slots.first?.brokerID == 0 && outer.first?.brokerID != 0 ? [] : outer
    }

    /// The groups and clusters that clients of a view are told about, by name.
    func clientClusters(view: ViewIndex) -> (groups: [ShownGroup], clusters: [(name: String, groups: [String])]) {
        if view == .mainPort { return (registry.sortedShownGroups(), registry.sortedShownClusters()) }
        let groups = registry.sortedShownGroups().filter { !clientSlots(of: $0, view: view).isEmpty }
        let names = Set(groups.map { registry.text(of: $0) })
        let clusters = registry.sortedShownClusters().map { (name: $0.name, groups: $0.groups.filter(names.contains)) }
        return (groups, clusters.filter { !$0.groups.isEmpty })
    }

    /// Clears the write bit of drained brokers. If no other broker takes sends, the one that was drained last keeps it.
    func drain(_ queues: inout ContiguousArray<ShownQueue>, by marks: [String: DrainMark]) {
        var last: (index: Int, since: WallTime)?
        var hasOther = false
        for index in queues.indices where queues[index].isWritable {
            let takesSends = registry.hasMaster(queues[index].group)
            guard let mark = marks[registry.text(of: queues[index].group)] else {
                hasOther = hasOther || takesSends
                continue
            }
            queues[index].permission &= ~PermissionBits.write
            if takesSends, !mark.isForced, last.map({ $0.since <= mark.since }) ?? true { last = (index, mark.since) }
        }
        if !hasOther, let last { queues[last.index].permission |= PermissionBits.write }
    }

    /// Clears the write bit of brokers whose master is silent, if another broker takes sends. One that an operator has drained
    /// without force counts as such, because it gets the bit back.
    private func drainSilentBrokers(_ queues: inout ContiguousArray<ShownQueue>) {
        let hasOther = queues.contains {
            $0.isWritable && registry.hasMaster($0.group) && !registry.isAutoDrained($0.group)
                && keyValues.drains[registry.text(of: $0.group)]?.isForced != true
        }
        guard hasOther else { return }
        for index in queues.indices where registry.isAutoDrained(queues[index].group) {
            queues[index].permission &= ~PermissionBits.write
        }
    }

    /// Whether moving sends to other queues could break an order that was promised. Gossip does not carry the message type, so a
    /// topic that is only learned counts as ordered.
    private func mayBeOrdered(_ topic: ShownTopic) -> Bool {
        guard let id = topic.firstHand, registry.tables.isTopic(id) else { return true }
        return registry.tables.orderedTopics.contains(id)
            || keyValues[KeyValueStore.orderTopicNamespace, registry.tables.topicNames.text(of: id)] != nil
    }
}
