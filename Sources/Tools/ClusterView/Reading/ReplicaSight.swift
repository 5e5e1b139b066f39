/// A broker replica as nodes tell them apart: group and id.
package struct ReplicaKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The group.
    package var name: String
    /// 0 = master.
    package var id: Int64

    /// Puts the two together.
    package init(name: String, id: Int64) {
        self.name = name
        self.id = id
    }

    /// By name, then by id.
    package static func < (left: ReplicaKey, right: ReplicaKey) -> Bool {
        (left.name, left.id) < (right.name, right.id)
    }

    /// `broker-a:0`.
    package var description: String { "\(name):\(id)" }
}

/// What one node knows of a broker replica. Times are ages in milliseconds.
package enum ReplicaSight: Hashable, Sendable {
    /// The node does not answer.
    case unknown
    /// The node answers and does not list the broker.
    case missing
    /// A NameServer that tells no ages lists the broker.
    case listed
    /// The node heard it this many milliseconds ago, and drops it after `timeout` milliseconds.
    case heard(milliseconds: Int64, timeout: Int64)
    /// As `heard`, and kept `held` milliseconds longer (nil: not said) because a peer hears it.
    case protected(milliseconds: Int64, timeout: Int64, held: Int64?)
    /// As `heard`, but the node sends no clients to it: its machine or its process does not answer.
    case aside(milliseconds: Int64, timeout: Int64)
    /// Not heard by the node; `origin` told it, who heard it `milliseconds` ago.
    case learned(milliseconds: Int64?, origin: String?, isProvisional: Bool)

    /// Whether clients of the node are sent to the broker; nil when nobody can say.
    package var isServed: Bool? {
        switch self {
        case .unknown: nil
        case .missing, .aside: false
        case .listed, .heard, .protected, .learned: true
        }
    }

    /// How long ago the node itself heard the broker, and after what silence it drops it; nil when it does not say.
    var firstHand: (age: Int64, timeout: Int64)? {
        switch self {
        case .unknown, .missing, .listed, .learned: nil
        case .heard(let age, let timeout), .protected(let age, let timeout, _), .aside(let age, let timeout):
            (age, timeout)
        }
    }

    /// Whether the node heard the broker from nobody but a peer, or not at all.
    var isNotFirstHand: Bool {
        switch self {
        case .missing, .learned: true
        case .unknown, .listed, .heard, .protected, .aside: false
        }
    }
}
