/// What one consumer group went through: who read which queue, and when each message was consumed.
struct GroupStory {
    private struct Message: Hashable {
        var producer: Int
        var number: Int
    }

    /// A message that waits for more seconds than this is late. A healthy group needs less than one.
    private static let lateAfter = 10.0

    let name: String
    /// Indices of `Scenario.clients`.
    let members: [Int]
    let queues: [HistoryEvent.Queue]
    /// For each of `queues`, from when on which members read it; nil while no broker of its group runs.
    private(set) var owners: [[(time: Double, members: [Int]?)]]
    /// When and where each message of the topic was accepted, and each time that it was consumed.
    private var sent: [Message: (time: Double, queue: HistoryEvent.Queue?)] = [:]
    private var consumed: [Message: [Double]] = [:]

    /// One for each group, in the order of the clients.
    static func all(in history: [HistoryEvent], of scenario: Scenario) -> [GroupStory] {
        var seen: Set<String> = []
        return scenario.clients.compactMap(\.group).filter { seen.insert($0).inserted }.map {
            GroupStory($0, history, scenario)
        }
    }

    private init(_ name: String, _ history: [HistoryEvent], _ scenario: Scenario) {
        let members = scenario.clients.indices.filter { scenario.clients[$0].group == name }
        let topic = scenario.topics.first { $0.name == scenario.clients[members[0]].topic }
        (self.name, self.members) = (name, members)
        queues = (topic?.groups ?? []).flatMap { group in
            (0..<(topic?.queues ?? 0)).map { HistoryEvent.Queue(group: group, id: $0) }
        }
        owners = queues.map { _ in [] }
        var (truth, owned) = (GroundTruth(scenario), [Int: [HistoryEvent.Queue]]())
        for event in history {
            switch event.kind {
            case .send(let client, let outcome)
            where outcome.broker != nil && scenario.clients[client].topic == topic?.name:
                if let number = outcome.message {
                    sent[Message(producer: client, number: number)] = (event.time, outcome.queue)
                }
                continue
            case .consumed(let client, let producer, let number) where members.contains(client):
                consumed[Message(producer: producer, number: number), default: []].append(event.time)
                continue
            case .owns(let client, let queues): owned[client] = queues
            case .process(.client(let client), .down): owned[client] = nil
            case .process: _ = truth.take(event)
            default: continue
            }
            for (index, queue) in queues.enumerated() {
                let isRunning = zip(scenario.replicas, truth.brokers).contains { $0.group == queue.group && $1 == .up }
                let now = isRunning ? members.filter { owned[$0]?.contains(queue) == true } : nil
                if owners[index].last.map({ $0.members != now }) ?? true { owners[index].append((event.time, now)) }
            }
        }
    }

    /// Seconds from time 0 on in which the number of a queue's owners passed the test.
    func time(ofQueue index: Int, until end: Double, where passes: (Int) -> Bool) -> Double {
        zip(owners[index], owners[index].dropFirst().map(\.time) + [end]).reduce(0) { sum, span in
            sum + (span.0.members.map { passes($0.count) } == true ? max(0, min(span.1, end) - max(span.0.time, 0)) : 0)
        }
    }

    func figures(until end: Double) -> [Figure: Double] {
        var lastConsumed: [HistoryEvent.Queue?: Double] = [:]
        for (message, send) in sent where consumed[message] != nil {
            lastConsumed[send.queue] = max(send.time, lastConsumed[send.queue] ?? 0)
        }
        // A message that later ones of its queue have overtaken does not wait: a restart of its broker has lost it.
        let waits = sent.filter { $0.value.time >= 0 }.compactMap { message, send in
            (consumed[message]?.first ?? (lastConsumed[send.queue] ?? 0 > send.time ? nil : end)).map { $0 - send.time }
        }
        return [
            .queuesUnowned: queues.indices.reduce(0) { $0 + time(ofQueue: $1, until: end) { $0 == 0 } },
            .queuesShared: queues.indices.reduce(0) { $0 + time(ofQueue: $1, until: end) { $0 > 1 } },
            .consumedTwice: Double(consumed.values.count { $0.count > 1 && $0[$0.count - 1] >= 0 }),
            .longestWait: max(0, waits.max() ?? 0),
            .lateMessages: Double(waits.count { $0 > Self.lateAfter }),
            .unread: Double(sent.keys.count { consumed[$0] == nil }),
        ]
    }
}
