import ClusterView
import Remoting

/// The state of each topic in one run, and the two kinds of step that can fail it: a write and a wait.
final class Progress {
    private enum State {
        /// It needs another round.
        case open
        case complete
        case failed([Fault])
    }

    private let access: any ClusterAccess
    private let output: (String) -> Void
    private var states: [String: State] = [:]
    /// The writes that masters have confirmed. None is repeated, so that the rounds end.
    private var written = Set<Copy>()
    private var printed = Set<String>()

    init(_ access: any ClusterAccess, output: @escaping (String) -> Void) {
        (self.access, self.output) = (access, output)
    }

    var faults: [String: [Fault]] {
        states.compactMapValues { if case .failed(let faults) = $0 { faults } else { nil } }
    }

    var hasWritten: Bool { !written.isEmpty }

    func isOpen(_ topic: String) -> Bool { if case .open = states[topic] { true } else { false } }
    func open(_ plans: [TopicPlan]) -> [TopicPlan] { plans.filter { isOpen($0.name) } }
    func begin(_ topic: String) { states[topic] = .open }
    func complete(_ topic: String) { states[topic] = .complete }

    func fail(_ topic: String, _ new: [Fault]) {
        if new.isEmpty { return }
        if case .failed(let old) = states[topic] {
            states[topic] = .failed(old + new)
        } else {
            states[topic] = .failed(new)
        }
    }

    /// Prints a line unless an earlier round has printed it.
    func print(_ line: String) { if printed.insert(line).inserted { output(line) } }

    func warn(_ faults: [String: [Fault]]) { for line in Fault.lines(faults) { print("warning: \(line)") } }

    /// Sends request 17 for each copy, and prints the masters that have confirmed it after `result`.
    func write(_ copies: [Copy], result text: String) throws {
        for copy in copies where written.contains(copy) {
            let fault = Fault(server: copy.master.name, reason: "it confirmed the change, but did not keep it")
            fail(copy.config.topicName, [fault])
        }
        let copies = copies.filter { isOpen($0.config.topicName) }
        var confirmed: [String: [Master]] = [:]
        for (copy, result) in zip(copies, try access.send(copies.map { ($0.master, $0.update) }, .slow)) {
            let topic = copy.config.topicName
            if result.code == ResponseCode.success {
                written.insert(copy)
                confirmed[topic, default: []].append(copy.master)
            } else {
                fail(topic, [Fault(result, at: copy.master.name, task: "write the topic", right: "Create")])
            }
        }
        for (topic, masters) in confirmed.sorted(by: { $0.key < $1.key }) {
            print("\(topic): \(text) on \(masters.names)")
        }
    }

    /// Repeats a check of the open plans until their temporary faults end. Returns the faults that remain, by topic.
    func wait(for plans: [TopicPlan], upTo limit: Duration, check: ([TopicPlan]) throws -> [String: [Fault]]) rethrows
        -> [String: [Fault]]
    {
        let start = access.elapsed
        var (waiting, remaining) = (open(plans), [String: [Fault]]())
        while !waiting.isEmpty {
            let (faults, waited) = (try check(waiting).filter { !$1.isEmpty }, access.elapsed - start)
            let retried = faults.filter { waited < limit && $0.value.allSatisfy(\.isTemporary) }
            remaining.merge(faults.filter { retried[$0.key] == nil }) { $1 }
            waiting = waiting.filter { retried[$0.name] != nil }
            let isLate = waited >= .seconds(1)
            for line in Fault.lines(retried) where isLate { print("waiting: \(line)") }
            if !waiting.isEmpty { access.sleep(.milliseconds(isLate ? 1_000 : 250)) }
        }
        return remaining
    }
}
