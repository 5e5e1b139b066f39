import Basics

/// When requests are sent.
package enum Pacing: Hashable, Sendable {
    /// At this rate over all lanes, whether or not answers come: latency counts from the moment a request was due.
    case open(perSecond: Double)
    /// So many requests of each lane are always on their way: what a server can do at most, and nothing about latency at a rate.
    case closed(depth: Int)
}

/// Requests of one kind: lanes, each a connection of its own, and their pace.
package struct Traffic: Sendable {
    /// For people.
    package var name: String
    /// For each connection the requests that it sends in turn.
    package var lanes: [[RequestBook.RequestID]]
    /// When.
    package var pacing: Pacing
    /// Whether a lane begins anew at its end; otherwise the run ends when all lanes are done.
    package var repeats: Bool

    /// Describes traffic; `lanes` must not be empty, nor any of them.
    package init(_ name: String, lanes: [[RequestBook.RequestID]], pacing: Pacing, repeats: Bool = true) {
        precondition(!lanes.isEmpty && !lanes.contains(where: \.isEmpty), "traffic '\(name)' without requests")
        self.name = name
        self.lanes = lanes
        self.pacing = pacing
        self.repeats = repeats
    }
}

/// All that a run sends.
package struct Plan {
    /// For people: `heartbeat, 8 brokers of 1,000 topics`.
    package var name: String
    /// All requests.
    package var book: RequestBook
    /// Sent once before anything is measured, each lane on a connection of its own that stays open (brokers live as long as
    /// their connection); every answer must be right.
    package var preparation: [[RequestBook.RequestID]] = []
    /// Sent and measured.
    package var traffics: [Traffic]
    /// Unregisters the plan's brokers, and deletes its topics; see `ServerUnderTest.unregisterBrokers(of:)`.
    var cleanup: [RequestBook.RequestID] = []
    /// What the figures count, where the name does not show it.
    var notes: [String] = []
    /// False for a server that answers everything alike: to find all of that wrong would take the generator longer than its real work.
    var checksAnswers = true
    /// Nanoseconds without any answer after which preparing fails.
    var preparationLimit = Generator.preparationLimit
    /// False for the requests that clean up after an `Interruption`.
    var isInterruptible = true
    /// Whether the generator busy-waits for a request that is due soon. That makes short latencies more exact, and costs a whole core.
    var spins = true
    /// Whether the preparation is sent again every minute, so that its brokers do not expire.
    var refreshesPreparation = true
    /// The lanes of the preparation whose brokers go on over other connections, and the request that keeps those lanes open.
    var handedOver: (lanes: Set<Int>, keepAlive: RequestBook.RequestID)?
    /// Where its brokers answer probes. The ports stay open as long as the plan exists.
    var ports = BrokerPorts.closed(reason: nil)

    /// Describes a run.
    package init(
        _ name: String, book: RequestBook, preparation: [[RequestBook.RequestID]] = [], traffics: [Traffic] = []
    ) {
        self.name = name
        self.book = book
        self.preparation = preparation
        self.traffics = traffics
    }

    /// The same with another pace for the traffic that is measured, the first.
    package func paced(_ pacing: Pacing) -> Plan {
        var plan = self
        plan.traffics[0].pacing = pacing
        return plan
    }
}

/// How long a run lasts.
package struct Phases: Hashable, Sendable {
    /// Sent, but not counted.
    package var warmUp: Duration
    /// How often it is measured.
    package var repetitions: Int
    /// Of each repetition. Where no traffic repeats for ever, the only repetition ends as soon as all is answered, and this is
    /// the longest that it may take.
    package var length: Duration

    /// Describes a run's length.
    package init(warmUp: Duration, repetitions: Int, length: Duration) {
        precondition(repetitions > 0 && length > .zero, "a run of \(repetitions) repetitions of \(length)")
        self.warmUp = warmUp
        self.repetitions = repetitions
        self.length = length
    }

    /// Once, until every lane is done.
    package static func once(limit: Duration) -> Phases { Phases(warmUp: .zero, repetitions: 1, length: limit) }
}
