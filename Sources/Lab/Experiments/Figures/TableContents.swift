/// Whether the nodes differ in more than which brokers they list, judged by their answers for each `TableItem`.
///
/// The divergences that nodes report do not count: a node that is cut off from its peers reports none.
struct TableContents {
    private let items: [TableItem]
    /// By the item's name, then by node. A node that has not answered yet is missing.
    private var answers: [String: [Int: String?]] = [:]

    init(_ scenario: Scenario) { items = scenario.tableItems }

    mutating func take(_ event: HistoryEvent.Kind) {
        if case .holds(let node, let item, let value) = event { answers[item, default: [:]][node] = .some(value) }
    }

    /// - Parameter serves: whether a node serves a live broker. Only those nodes must agree on that broker's items.
    func differ(among nodes: [Int], serves: (_ node: Int, _ broker: Int) -> Bool) -> Bool {
        items.contains { item in
            let compared = nodes.filter { node in item.broker.map { serves(node, $0) } ?? true }
            let given = answers[item.name] ?? [:]
            return Set(compared.compactMap { given[$0] }).count > 1
        }
    }
}
