import ClusterView
import Remoting

/// A broker's answer to request 28.
enum DiskReport: Equatable {
    /// The share that is in use, from 0 to 1.
    case used(Double)
    case denied(Denial)
    case unanswered
    /// The answer has no such figure.
    case absent

    init(_ result: CallResult) {
        let table = result.decoded(KVTable.self)?.table ?? [:]
        let ratios = ["commitLogDiskRatio", "consumeQueueDiskRatio"].compactMap { table[$0].flatMap(Double.init) }
        if let share = ratios.filter({ (0...1).contains($0) }).max() {
            self = .used(share)
        } else {
            self = Denial(try? result.get()).map(Self.denied) ?? (result.code == nil ? .unanswered : .absent)
        }
    }

    var share: Double? { if case .used(let share) = self { share } else { nil } }
}

/// The brokers whose disk counts as full. Only a broker's own report changes its mark, so that a mark outlasts a late answer
/// and a run that does not reach the broker.
package struct FullDisks {
    /// A broker takes no sends once more of its disk is in use.
    static let limit = 0.90
    /// After that, RocketMQ 5.5.1 refuses them until no more is in use.
    static let freed = 0.85

    /// Each is one line of text.
    private(set) var marks: Set<String>

    package init(marks: Set<String> = []) { self.marks = marks }

    func contains(_ broker: ListedBroker) -> Bool { marks.contains(Self.mark(of: broker)) }

    mutating func take(_ report: DiskReport?, of broker: ListedBroker) {
        guard let share = report?.share else { return }
        if share > Self.limit { marks.insert(Self.mark(of: broker)) }
        if share <= Self.freed { marks.remove(Self.mark(of: broker)) }
    }

    /// The broker has stored a message, so it has recovered from a full disk.
    mutating func stored(despite report: DiskReport?, at broker: ListedBroker) {
        if report?.share ?? 0 <= Self.limit { marks.remove(Self.mark(of: broker)) }
    }

    /// It omits the id, because a broker keeps its disk when its role changes.
    private static func mark(of broker: ListedBroker) -> String {
        String("\(broker.name) at \(broker.address)".map { $0.isNewline ? " " : $0 })
    }
}
