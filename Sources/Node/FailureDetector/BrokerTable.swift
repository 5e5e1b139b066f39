import Basics

/// The brokers by their ids. Entries of both kinds are numbered densely, so each kind has an array.
struct BrokerTable {
    /// A free slot keeps some broker, because unwrapping an optional one would copy it at each access.
    private struct Slot {
        var broker: Broker
        var isUsed = false
    }

    /// The first-hand brokers and the learned ones, each by the number of their entry.
    private var slots: InlineArray<2, ContiguousArray<Slot>> = [[], []]

    /// All ids: the first-hand ones in order, then the learned ones.
    var ids: [BrokerID] {
        var ids: [BrokerID] = []
        ids.reserveCapacity(slots[0].count + slots[1].count)
        for kind in slots.indices {
            for index in slots[kind].indices where slots[kind][index].isUsed {
                ids.append(slots[kind][index].broker.id)
            }
        }
        return ids
    }

    func contains(_ id: BrokerID) -> Bool { id.slot < slots[id.kind].count && slots[id.kind][id.slot].isUsed }

    /// A broker that the table contains, in place. Unless they are inlined, the accessors allocate a frame for each call, and they
    /// are inlined only with a single `yield`.
    subscript(id: BrokerID) -> Broker {
        @inline(__always) _read {
            precondition(slots[id.kind][id.slot].isUsed)
            yield slots[id.kind][id.slot].broker
        }
        @inline(__always) _modify {
            precondition(slots[id.kind][id.slot].isUsed)
            yield &slots[id.kind][id.slot].broker
        }
    }

    mutating func insert(_ broker: Broker) {
        let id = broker.id
        precondition(!contains(id), "broker \(id.number) was added twice")
        while slots[id.kind].count <= id.slot { slots[id.kind].append(Slot(broker: broker)) }
        slots[id.kind][id.slot] = Slot(broker: broker, isUsed: true)
    }

    mutating func remove(_ id: BrokerID) { slots[id.kind][id.slot].isUsed = false }
}

extension BrokerID {
    fileprivate var kind: Int { isLearned ? 1 : 0 }
    fileprivate var slot: Int { Int(entry.number) }
}
