import Basics
import Remoting

/// The time from a broker's change until a client that asks without a pause sees it.
///
/// That is the server's part: a real client adds up to its own interval between two pulls, 30 s.
package struct Visibility {
    private let fleet: Fleet
    private let changed: Int

    /// Nanoseconds after which a change that nobody sees is taken for lost.
    private static let limit: Int64 = 10_000_000_000

    /// One broker of these settings registers its whole table again and again, with other queues each time.
    package init(_ settings: WorkloadSettings) {
        var fleet = settings.fleet
        // A first registration of one topic is refused (protocol.md 2.5).
        (fleet.label, fleet.brokers, fleet.topics) = ("visible", 1, max(2, fleet.topics))
        self.fleet = fleet
        changed = max(1, settings.changedTopics)
    }

    /// Median and 99th percentile of all changes.
    package func figures(_ server: ServerUnderTest, _ phases: Phases) throws(LoadError) -> [LimitFigure] {
        let endpoint = try Endpoint(server.address)
        let (broker, client) = (try Exchange(endpoint), try Exchange(endpoint))
        defer { withExtendedLifetime(broker) { server.unregisterBrokers(of: cleanup) } }
        let tables = [0, 1].map {
            fleet.registrationFrame(of: 0, body: fleet.body(ofSet: 0, state: $0 + 1, changed: $0 * changed))
        }
        // The last topic that changes: a server may show a large table piece by piece.
        let lookup = fleet.lookup(fleet.topic(changed - 1, of: 0)).encoded(as: fleet.header.serializeType)
        var (state, shown) = (0, Int32?.none)
        var repetitions: [Histogram] = []
        for length in [phases.warmUp] + Array(repeating: phases.length, count: phases.repetitions) {
            var times = Histogram()
            let end = monotonicTime() + length.wholeNanoseconds
            repeat {
                try Interruption.check()
                let (start, before) = (monotonicTime(), shown)
                try broker.send(tables[state % 2])
                while shown == before {
                    guard monotonicTime() - start < Self.limit else {
                        throw LoadError(.wrongAnswer, "\(server.label): a registration never appeared in the routes")
                    }
                    try client.send(lookup)
                    shown = Self.queues(in: try client.answer()) ?? before
                }
                times.record(monotonicTime() - start)
                guard Self.code(of: try broker.answer()) == 0 else {
                    throw LoadError(.wrongAnswer, "\(server.label): a registration was refused")
                }
                state += 1
            } while monotonicTime() < end
            repetitions.append(times)
        }
        repetitions.removeFirst()
        return [("median", 50.0), ("p99", 99)].map { name, percentile in
            LimitFigure(
                "until a client sees \(changed.grouped) of \(fleet.topics.grouped) topics changed, \(name)",
                Percentile(percentile, of: repetitions),
                detail: "\(repetitions.reduce(0) { $0 + $1.count }.grouped) changes")
        }
    }

    private var cleanup: Plan {
        var builder = PlanBuilder(WorkloadSettings(fleet: fleet))
        builder.book.askedTopics = [fleet.topic(changed - 1, of: 0)]
        var plan = Plan("visible", book: builder.book)
        plan.cleanup = builder.unregistrations() + builder.deletions()
        return plan
    }

    private static func code(of answer: [UInt8]) -> Int32? {
        answer.withUnsafeBytes { bytes in
            guard case .frame(let frame)? = try? Frame.first(in: bytes) else { return nil }
            return try? RemotingCommand(decoding: frame).code
        }
    }

    private static func queues(in answer: [UInt8]) -> Int32? {
        answer.withUnsafeBytes { bytes in
            guard case .frame(let frame)? = try? Frame.first(in: bytes) else { return nil }
            return (try? TopicRouteData.decode(frame.body))?.queueDatas.first?.readQueueNums
        }
    }
}
