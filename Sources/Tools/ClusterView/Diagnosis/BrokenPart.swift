import ProblemCatalogue

/// What a symptom is blamed on.
package struct BrokenPart: Hashable, Sendable {
    package var state: PartState
    /// As `status --json` names them: `node ns-1`, `broker broker-a:0`, `link broker-a:0 ns-1`. Empty if nothing needs repair.
    var names: [String]
    /// The state in words; nil if it is undecided.
    package var statement: Statement?
    /// Set for a broker that no node lists any more, and that therefore is in no table.
    var lastAddress: LastAddress?

    /// Where a broker was before it left.
    struct LastAddress: Hashable, Sendable, Encodable {
        var broker: String
        var address: String
    }

    static let undecided = BrokenPart(.undecided, [], nil)

    init(_ state: PartState, _ names: [String], _ statement: Statement?) {
        (self.state, self.names, self.statement) = (state, names, statement)
    }

    static func store(of group: String, _ statement: Statement) -> BrokenPart {
        BrokenPart(.lacksTopics, ["store \(group):0"], statement)
    }

    /// Parts with the same key are one cause.
    struct CauseKey: Hashable, Sendable {
        var state: PartState
        var family: Problem?
        var place: String?
    }

    /// Brokers in the same state share a cause, as do the links to the same nodes. Each node and each contested name has its own.
    var causeKey: CauseKey {
        let place: String? =
            switch state {
            case .cut, .awaited, .refused: statement?.values[.nodes]
            case .unseenFromHere, .down, .hung, .unreachable, .refusing, .contested: names.first
            default: nil
            }
        return CauseKey(state: state, family: statement?.problem.family, place: place)
    }
}
