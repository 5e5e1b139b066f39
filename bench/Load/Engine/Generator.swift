// The load generator: one thread, all connections, nanosecond pacing. It knows nothing of any server's inside.
//
// Generator.swift          the run: connecting, preparing, measuring, draining
// Generator+Sending.swift  what is due, and writing it
// Generator+Receiving.swift  answers, their check and their place in the results

import Basics
import CMachine
import Glibc
import Remoting

/// Sends one plan's requests to one server, or to the nodes of a cluster, and counts what comes back.
///
/// Each lane has a connection to every node. A broker's request goes to all of them, and counts when the last one has answered.
/// Any other request goes to the next node in turn.
package struct Generator: ~Copyable {
    /// Preparing stops when no answer has come for so long.
    static let preparationLimit: Int64 = 20_000_000_000
    /// Brokers that were registered before the run do so again after this time: servers forget them after 120 s.
    static let refreshInterval: Int64 = 60_000_000_000
    /// How long answers are awaited when everything has been sent, for each repetition: a backlog grows with their number.
    static let drainLimit: Int64 = 3_000_000_000
    /// Below this the generator asks again and again instead of sleeping: waking up takes longer.
    static let spinLimit: Int64 = 60_000
    /// How long reading or writing may go on before it is looked whether something is due.
    static let turn: Int64 = 200_000
    /// Requests of one connection that prepare at the same time.
    static let preparationDepth = 16

    /// A connection's requests in turn.
    struct Lane {
        /// The first of its sockets.
        let socket: Int32
        /// -1 prepares.
        let traffic: Int32
        let requests: [RequestBook.RequestID]
        let repeats: Bool
        var position = 0
        var answered = 0
    }

    /// Where a traffic stands.
    struct Course {
        let lanes: Range<Int>
        var pacing: Pacing
        let repeats: Bool
        var nextLane = 0
        /// Requests that were due since the start.
        var issued = 0
        /// Answers since the warm-up.
        var answered = 0
    }

    let endpoints: [Endpoint]
    let usesTLS: Bool
    var endpoint: Endpoint { endpoints[0] }
    let plan: Plan
    /// Of the book, in the generator's own memory: looking them up must not count references.
    let entries: [RequestBook.Entry]
    var checks: [BodyCheck]
    var poller: Poller
    var gather: GatherBuffer
    var header: CommandHeader
    let buffer: UnsafeMutableRawBufferPointer

    var sockets: [LoadSocket] = []
    /// Sockets with requests that were not offered to the kernel yet.
    var dirty: [Int32] = []
    /// Which of the sockets that have room is written first.
    var nextRoom = 0
    var lanes: [Lane] = []
    var courses: [Course] = []
    var inFlight = InFlight()
    /// By `InFlight.Request.fanOut`: the nodes that have yet to answer.
    var unanswered: [Int: Int] = [:]
    var lastFanOut = 0
    /// The node that got the last request for a single node.
    var lastNode = 0
    /// What the last registration said of when it was sent, in milliseconds since 1970: never twice the same.
    var moment = Int64(time(nil)) * 1_000

    var start: Int64 = 0
    /// When the brokers that were registered before the run do so again.
    var nextRefresh: Int64 = 0
    /// When measuring begins, and the length of a repetition, in nanoseconds.
    var measuring: (begin: Int64, length: Int64, repetitions: Int) = (.max, 1, 1)
    var isSending = false
    /// Whether `settle` was called. No further request is sent then.
    var isOver = false
    /// The repetition that goes on; nil during the warm-up.
    var current: Int?
    var unfinishedLanes = 0
    var outcome: RunOutcome

    /// Prepares to send a plan; connects to nobody yet.
    package init(_ plan: Plan, to address: Address, others: [Address] = [], usesTLS: Bool = false) throws(LoadError) {
        var endpoints: [Endpoint] = []
        for address in [address] + others { endpoints.append(try Endpoint(address)) }
        // Nothing may fail any more: a value that cannot be copied is initialised at once or not at all.
        poller = try Poller()
        self.plan = plan
        self.endpoints = endpoints
        self.usesTLS = usesTLS
        gather = GatherBuffer()
        header = CommandHeader()
        buffer = .allocate(byteCount: 256 << 10, alignment: 64)
        entries = plan.book.entries
        checks = plan.book.checks
        outcome = RunOutcome(intervals: [], lengths: [], usages: [])
        // Neither writev nor sendfile has a flag that suppresses this signal.
        signal(SIGPIPE, SIG_IGN)
        machine_sharpen_timers()
        _ = DescriptorLimit.raised
    }

    deinit {
        for index in sockets.indices where sockets[index].isOpen { Glibc.close(sockets[index].descriptor) }
        buffer.deallocate()
    }

    /// Gets ready, warms up, measures, and waits for the last answers. The connections stay open as long as the generator lives, and so
    /// do the brokers that registered over them.
    ///
    /// - Parameter usage: reads what the server has used; called at the ends of repetitions.
    /// - Throws: when the server cannot be reached, answers the preparation wrongly, or leaves altogether.
    package mutating func run(_ phases: Phases, usage: () -> ServerUsage?) throws(LoadError) -> RunOutcome {
        try getReady()
        try measure(phases, usage)
        drain()
        try Interruption.check()
        return outcome
    }

    // MARK: Connecting and preparing

    /// Connects and prepares; after a run, waits until the server has worked off all of it.
    mutating func getReady() throws(LoadError) {
        guard sockets.isEmpty else {
            try awaitAnswers()
            outcome = RunOutcome(intervals: [], lengths: [], usages: [], closedConnections: outcome.closedConnections)
            return
        }
        try connectAll()
        try prepare()
    }

    private mutating func connectAll() throws(LoadError) {
        for requests in plan.preparation { try addLane(requests, traffic: -1, repeats: false) }
        for (index, traffic) in plan.traffics.enumerated() {
            let first = lanes.count
            for requests in traffic.lanes { try addLane(requests, traffic: Int32(index), repeats: traffic.repeats) }
            courses.append(
                Course(lanes: first..<lanes.count, pacing: traffic.pacing, repeats: traffic.repeats))
        }
    }

    private mutating func addLane(
        _ requests: [RequestBook.RequestID], traffic: Int32, repeats: Bool
    ) throws(LoadError) {
        lanes.append(Lane(socket: Int32(sockets.count), traffic: traffic, requests: requests, repeats: repeats))
        // A node probes a broker at the host that its registration came from.
        let keepsSource = plan.ports.responder != nil && requests.contains { [entries] in entries[Int($0)].goesToAll }
        for endpoint in endpoints {
            let descriptor = try endpoint.connect(sockets.count, keepsSource: keepsSource)
            let tls = usesTLS ? LoadTLS(descriptor) : nil
            poller.add(descriptor, index: sockets.count)
            sockets.append(LoadSocket(descriptor, tls: tls))
            if usesTLS, tls == nil { throw LoadError(.unreachable, "\(endpoint.address): the TLS handshake failed") }
        }
    }

    @inline(__always) func lane(of socket: Int) -> Int { endpoints.count == 1 ? socket : socket / endpoints.count }

    private mutating func prepare() throws(LoadError) {
        start = monotonicTime()
        let preparing = plan.preparation.indices
        for lane in preparing {
            for _ in 0..<min(Self.preparationDepth, lanes[lane].requests.count) { issue(lane, due: start) }
        }
        nextRefresh = plan.refreshesPreparation ? start + Self.refreshInterval : .max
        try awaitAnswers()
    }

    private mutating func awaitAnswers() throws(LoadError) {
        var (progress, waiting) = (monotonicTime(), inFlight.count)
        while inFlight.count > 0 {
            if plan.isInterruptible { try Interruption.check() }
            flushAll()
            poll(until: monotonicTime() + 100_000_000)
            let now = monotonicTime()
            if outcome.intervals.isEmpty, let complaint = outcome.complaints.first {
                throw LoadError(complaint.kind, "\(endpoint.address): prepare '\(plan.name)': \(complaint)")
            }
            if inFlight.count != waiting { (progress, waiting) = (now, inFlight.count) }
            guard now - progress < plan.preparationLimit else {
                throw LoadError(
                    .noAnswer,
                    "\(endpoint.address): no answer for \(plan.preparationLimit / 1_000_000_000) s while preparing '\(plan.name)'"
                )
            }
        }
    }

    /// Sends nothing new, and waits for the requests in flight: a registration among them could otherwise overtake the
    /// unregistration of its broker. Gives up after `drainLimit` without an answer.
    mutating func settle() {
        (isSending, isOver, current) = (false, true, nil)
        var (progress, waiting) = (monotonicTime(), inFlight.count)
        while inFlight.count > 0, monotonicTime() - progress < Self.drainLimit {
            flushAll()
            poll(until: monotonicTime() + 50_000_000)
            if inFlight.count != waiting { (progress, waiting) = (monotonicTime(), inFlight.count) }
        }
    }

    // MARK: Measuring

    private mutating func measure(_ phases: Phases, _ usage: () -> ServerUsage?) throws(LoadError) {
        start = monotonicTime()
        measuring = (start + phases.warmUp.wholeNanoseconds, phases.length.wholeNanoseconds, phases.repetitions)
        outcome.intervals = .init(
            repeating: .init(repeating: Interval(), count: phases.repetitions), count: courses.count)
        if endpoints.count > 1 { outcome.nodeResponses = endpoints.map { _ in (0, 0) } }
        unfinishedLanes = courses.reduce(0) { $0 + ($1.repeats ? 0 : $1.lanes.count) }
        let endsWhenDone = unfinishedLanes > 0
        for index in courses.indices { (courses[index].issued, courses[index].answered) = (0, 0) }
        isSending = true
        beginClosedLanes()
        var (boundary, reached, before) = (measuring.begin, 0, start)
        var (cpuBefore, waitBefore): (Int64, Int64) = (0, 0)

        while true {
            let now = monotonicTime()
            if now >= boundary || (endsWhenDone && unfinishedLanes == 0 && reached > 0) {
                outcome.usages.append(usage())
                let (cpu, wait) = (threadTime(), threadWaitTime())
                if reached > 0 {
                    outcome.lengths.append(now - before)
                    outcome.generatorTimes.append(cpu - cpuBefore)
                    outcome.generatorWait += wait - waitBefore
                }
                (cpuBefore, waitBefore) = (cpu, wait)
                if reached == phases.repetitions {
                    if now >= boundary { issueRest(until: boundary - 1) }
                    break
                }
                current = reached
                (boundary, reached, before) = (boundary + measuring.length, reached + 1, now)
            }
            if !outcome.hasKeptUp { outcome.hasKeptUp = isLevelWithSchedule(at: now) }
            if now >= nextRefresh {
                refreshPreparation(now)
                nextRefresh = now + Self.refreshInterval
            }
            let nextDue = issueDue(now)
            flushAll()
            // A signal that another thread takes does not end this wait.
            poll(until: min(boundary, nextDue, now + 200_000_000))
            try Interruption.check()
            try checkReachable()
        }
        isSending = false
        current = nil
        outcome.isComplete = unfinishedLanes == 0
    }

    /// See `RunOutcome.hasKeptUp`. Earlier in a run, the backlog of a server that is too slow is still too small to see.
    private func isLevelWithSchedule(at now: Int64) -> Bool {
        let elapsed = Double(now - measuring.begin)
        guard 4 * elapsed >= Double(measuring.length) * Double(measuring.repetitions),
            case .open(let perSecond)? = courses.first?.pacing
        else { return false }
        let due = Int(perSecond * elapsed / 1e9)
        return !Measurement.fallsShort(due: due, answered: courses[0].answered, inFlight: 1)
    }

    /// A server that has left altogether answers nothing any more: the figures would say nothing.
    private func checkReachable() throws(LoadError) {
        let sending = plan.preparation.count * endpoints.count..<sockets.count
        guard outcome.closedConnections >= sending.count, !sending.contains(where: { sockets[$0].isOpen }) else {
            return
        }
        let why = outcome.complaints.first
        throw LoadError(
            why?.kind ?? .closed,
            "\(endpoint.address): all connections ended during '\(plan.name)'\(why.map { ": \($0)" } ?? "")")
    }

    private mutating func drain() {
        let end = monotonicTime() + Self.drainLimit * Int64(measuring.repetitions)
        while inFlight.count > 0, monotonicTime() < end, Interruption.exitStatus == nil {
            flushAll()
            poll(until: min(end, monotonicTime() + 50_000_000))
        }
        let now = monotonicTime()
        for request in inFlight.waiting where request.traffic >= 0 {
            guard let repetition = repetition(at: request.intended) else { continue }
            outcome.intervals[Int(request.traffic)][repetition].unanswered += 1
            record(now - request.intended, Int(request.traffic), repetition)
            recordForNode(request, now)
        }
    }

    /// Adds the latency of a measured request to that of its node in a cluster.
    mutating func recordForNode(_ request: InFlight.Request, _ now: Int64) {
        guard endpoints.count > 1, request.traffic >= 0, repetition(at: request.intended) != nil else { return }
        let node = Int(request.socket) % endpoints.count
        outcome.nodeResponses[node].count += 1
        outcome.nodeResponses[node].nanoseconds += Double(now - request.intended)
    }

    /// The words of a complaint about a connection; in a cluster, with its node.
    func located(_ words: String, socket: Int) -> String {
        endpoints.count == 1 ? words : "\(words) (\(endpoints[socket % endpoints.count].address))"
    }

    /// The repetition that an instant lies in; nil during the warm-up and afterwards.
    @inline(__always)
    func repetition(at instant: Int64) -> Int? {
        guard instant >= measuring.begin else { return nil }
        let index = Int((instant - measuring.begin) / measuring.length)
        return index < measuring.repetitions ? index : nil
    }

    @inline(__always)
    mutating func record(_ nanoseconds: Int64, _ traffic: Int, _ repetition: Int) {
        outcome.intervals[traffic][repetition].latencies.record(nanoseconds)
    }
}
