import Basics
import ClusterView

/// Prints the events of `hearsay events`, once or as they happen.
final class EventOutput {
    /// While events keep coming, they are held back for at most so many polls, so that one cause does not print many lines.
    private static let heldPolls = 10

    private let text: EventText
    private let listsAll: Bool
    private let isJSON: Bool
    private var grouper: EventGrouper
    private var held: [ClusterHistory.Event] = []
    private var polls = 0
    /// The nodes that returned no events the last time.
    private var silent: Set<String> = []

    init(nodes: [String], listsAll: Bool, isJSON: Bool) {
        text = EventText(nodes: nodes, time: localTime)
        grouper = EventGrouper(nodes: nodes)
        (self.listsAll, self.isJSON) = (listsAll, isJSON)
    }

    /// - Parameter events: sorted by time.
    func print(_ events: [ClusterHistory.Event]) {
        if isJSON {
            for event in events { printJSON(event) }
        } else {
            for line in listsAll ? text.lines(events) : text.lines(grouper.lines(for: events)) { printLine(line) }
        }
    }

    /// Reports each node that returns no events, once until it answers again.
    func report(silent: [String: String]) {
        for (node, reason) in silent.sorted(by: { $0.key < $1.key }) where !self.silent.contains(node) {
            printError("hearsay: cannot get the events of \(node): \(reason)")
        }
        self.silent = Set(silent.keys)
    }

    /// Takes the new events of one poll.
    func follow(_ history: ClusterHistory) {
        held += history.namedEvents
        polls += 1
        if history.events.isEmpty || polls >= Self.heldPolls || listsAll || isJSON { flush() }
        report(silent: history.silent)
    }

    /// Prints the events that were held back.
    func flush() {
        print(held.sorted { $0.wallMillis < $1.wallMillis })
        (held, polls) = ([], 0)
    }
}
