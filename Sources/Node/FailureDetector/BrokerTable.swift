import Basics

/// The brokers by their ids. Entries of both kinds are numbered densely, so each kind has an array.
struct BrokerTable {
    /// The first-hand brokers and the learned ones, each by the number of their entry.
    private var brokers: InlineArray<2, ContiguousArray<Broker?>> = [[], []]

    /// All ids: the first-hand ones in order, then the learned ones.
    var ids: [BrokerID] { brokers[0].compactMap { $0?.id } + brokers[1].compactMap { $0?.id } }

    func contains(_ id: BrokerID) -> Bool {
        let index = Int(id.entry.number)
        return index < brokers[id.kind].count && brokers[id.kind][index] != nil
    }

    /// A broker that the table contains, in place. Unless they are inlined, the accessors allocate a frame for each call, and they
    /// are inlined only with a single `yield`.
    subscript(id: BrokerID) -> Broker {
        @inline(__always) _read { yield brokers[id.kind][Int(id.entry.number)]! }
        @inline(__always) _modify { yield &brokers[id.kind][Int(id.entry.number)]! }
    }

    mutating func insert(_ broker: Broker) {
        precondition(!contains(broker.id), "broker \(broker.id.number) was added twice")
        set(broker.id, to: broker)
    }

    mutating func remove(_ id: BrokerID) { set(id, to: nil) }

    private mutating func set(_ id: BrokerID, to broker: Broker?) {
        while brokers[id.kind].count <= id.entry.number { brokers[id.kind].append(nil) }
        brokers[id.kind][Int(id.entry.number)] = broker
    }
}

extension BrokerID {
    fileprivate var kind: Int { isLearned ? 1 : 0 }
}
