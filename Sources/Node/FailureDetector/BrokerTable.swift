import Basics

/// The brokers by their ids. Entries of both kinds are numbered densely, so each kind has an array.
struct BrokerTable {
    private var firstHand: ContiguousArray<Broker?> = []
    private var learned: ContiguousArray<Broker?> = []

    /// All ids: the first-hand ones in order, then the learned ones.
    var ids: [BrokerID] { firstHand.compactMap { $0?.id } + learned.compactMap { $0?.id } }

    func contains(_ id: BrokerID) -> Bool {
        let index = Int(id.entry.number)
        return id.isLearned
            ? index < learned.count && learned[index] != nil : index < firstHand.count && firstHand[index] != nil
    }

    /// A broker that the table contains, in place. Unless they are inlined, the accessors allocate a frame for each call.
    subscript(id: BrokerID) -> Broker {
        @inline(__always) _read {
            if id.isLearned { yield learned[Int(id.entry.number)]! } else { yield firstHand[Int(id.entry.number)]! }
        }
        @inline(__always) _modify {
            if id.isLearned { yield &learned[Int(id.entry.number)]! } else { yield &firstHand[Int(id.entry.number)]! }
        }
    }

    mutating func insert(_ broker: Broker) {
        precondition(!contains(broker.id), "broker \(broker.id.number) was added twice")
        set(broker.id, to: broker)
    }

    mutating func remove(_ id: BrokerID) { set(id, to: nil) }

    private mutating func set(_ id: BrokerID, to broker: Broker?) {
        func set(in brokers: inout ContiguousArray<Broker?>) {
            while brokers.count <= id.entry.number { brokers.append(nil) }
            brokers[Int(id.entry.number)] = broker
        }
        if id.isLearned { set(in: &learned) } else { set(in: &firstHand) }
    }
}
