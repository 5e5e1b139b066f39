// When to register what with which NameServer, and what else a broker asks on the same connections. All of it happens on
// one thread (`BrokerThread`), which waits for its answers: a silent NameServer or master delays what is due next, as in
// RocketMQ. The shell (`RegistrationAgent`) turns directives into requests and feeds the answers back; this file sees no
// socket and no clock.
//
//   thread:  register ──▶ all NameServers, until each has answered or answerTimeout is over
//            refresh  ──▶ 106 to one of them          copy ──▶ the master's tables, question by question
//   beside:  changed topics, light heartbeats, and (5.x) lost connections dialled anew

import Basics

/// The decisions of a broker about its connections to NameServers (protocol.md 6.2, 6.3, 6.5, 6.7).
package struct RegistrationSchedule: Sendable {
    /// Something that happened.
    package enum Event: Hashable, Sendable {
        /// The broker is ready: register everywhere. Once, first.
        case started
        /// A deadline (`nextDeadline`) may have passed.
        case tick
        /// Topics were created or changed, and the DataVersion was increased.
        case topicsChanged([String])
        /// The answer to `register` with the same `attempt`, or the reason why there is none.
        case answered(server: Int, attempt: UInt64, Result<Acceptance, RegistrationFailure>)
        /// The connection to a NameServer is up.
        case connectionOpened(server: Int)
        /// The connection to a NameServer closed, or could not be made. RocketMQ's NameServers drop a broker whose connection closes.
        case connectionClosed(server: Int, reason: String)
        /// `refresh` was answered, or why there is no answer.
        case refreshed(server: Int, RegistrationFailure?)
        /// The answer to `askMaster`, or that there is none.
        case masterAnswered
        /// The answer to `unregister`.
        case unregistered(server: Int, succeeded: Bool)
        /// The broker shuts down.
        case stopRequested
    }

    /// A NameServer's answer with code 0.
    package struct Acceptance: Hashable, Sendable {
        /// The master's address; only slaves are told (protocol.md 2.5 step 13).
        package var masterAddress: String?

        /// An answer, with the master's address if it carried one.
        package init(masterAddress: String? = nil) { self.masterAddress = masterAddress }
    }

    /// How much a registration carries.
    package enum Kind: Hashable, Sendable {
        /// Every topic.
        case full
        /// Only these topics, sorted: allowed only where a full registration was accepted (guard of 2.5 step 7).
        case incremental([String])
    }

    /// Something the shell must do.
    package enum Directive: Hashable, Sendable {
        /// Send REGISTER_BROKER (103), built now, and answer with the same `attempt`.
        case register(server: Int, attempt: UInt64, Kind)
        /// Send a light heartbeat (904), oneway.
        case heartbeat(server: Int)
        /// Dial, if there is no connection yet.
        case connect(server: Int)
        /// Ask for the cluster's brokers (106) and report the answer.
        case refresh(server: Int)
        /// Ask the master with this code and report the answer.
        case askMaster(Int32)
        /// Send UNREGISTER_BROKER (104) and report the answer.
        case unregister(server: Int)
        /// A NameServer's phase changed: tell the operator. `registered` from anything but `starting` means it is back.
        case changed(server: Int, from: NameServerState.Phase, to: NameServerState.Phase)
        /// A slave's master is now at this address, or unknown.
        case masterChanged(String?)
        /// Shutdown is complete, or its time is over. Nothing follows.
        case finished
    }

    private struct Server: Sendable {
        var state = NameServerState()
        /// A full registration was accepted and nothing since says that the NameServer forgot it.
        var knowsUs = false
        var inFlight: UInt64?
        var inFlightKind = Kind.full
        /// The thread waits for its answer.
        var isAwaited = false
        var isOpen = false
        /// Topics changed since the last registration was built for this server.
        var pendingTopics: Set<String> = []
        var nextHeartbeat: Instant?
        var unregistering = false
    }

    /// The rhythm.
    package let timings: RegistrationTimings
    /// The master's address as the NameServers tell it; nil for a master, and while none knows it.
    package private(set) var masterAddress: String?

    private var servers: [Server]
    private var attempts: UInt64 = 0
    private var thread = BrokerThread()
    /// When the thread gives up what it waits for.
    private var taskDeadline = Instant.distantFuture
    /// Which NameServer is asked for the cluster's brokers.
    private var chosen = 0
    private var nextRedial = Instant.distantFuture
    /// Nil for a master.
    private let questions: MasterQuestions?
    private var openQuestions: ArraySlice<Int32> = []
    private var nextSeldom = Instant.zero
    private var stopDeadline: Instant?
    private var isFinished = false

    /// A schedule for NameServers numbered 0 to `serverCount` - 1.
    ///
    /// - Parameter isSlave: whether it copies a master's tables on the same thread.
    package init(serverCount: Int, timings: RegistrationTimings, isSlave: Bool = false) {
        self.timings = timings
        questions = isSlave ? MasterQuestions(of: timings.release) : nil
        servers = Array(repeating: Server(), count: serverCount)
    }

    /// What is known about each NameServer, in their order.
    package var states: [NameServerState] {
        let due = stopDeadline == nil ? thread.due(.register) : nil
        return servers.map { server in
            var state = server.state
            state.nextAttempt = server.inFlight == nil ? due : nil
            return state
        }
    }

    /// When `tick` is due at the latest.
    package var nextDeadline: Instant {
        if isFinished { return .distantFuture }
        if let stopDeadline { return stopDeadline }
        var earliest = min(thread.nextDeadline, taskDeadline)
        for server in servers {
            if let due = server.nextHeartbeat { earliest = min(earliest, due) }
            if !server.isOpen { earliest = min(earliest, nextRedial) }
        }
        return earliest
    }

    /// Takes one event and appends what must be done.
    package mutating func handle(
        _ event: Event, now: Instant, random: inout some RandomNumberGenerator, directives: inout [Directive]
    ) {
        if isFinished { return }
        redial(now: now, directives: &directives)
        switch event {
        case .started:
            if !servers.isEmpty { chosen = Int.random(in: servers.indices, using: &random) }
            if let period = timings.redialPeriod { nextRedial = now + period }
            thread.begin(.register)
            registerEverywhere(now: now, directives: &directives)
        case .tick: tick(now: now, directives: &directives)
        case .topicsChanged(let topics): change(topics, now: now, directives: &directives)
        case .answered(let index, let attempt, let result):
            guard servers[index].inFlight == attempt else { return }
            servers[index].inFlight = nil
            servers[index].isAwaited = false
            if stopDeadline != nil { return }
            switch result {
            case .success(let acceptance): accept(acceptance, by: index, now: now, directives: &directives)
            case .failure(let failure): fail(failure, at: index, directives: &directives)
            }
        case .connectionOpened(let index): servers[index].isOpen = true
        case .connectionClosed(let index, let reason): lose(index, .unreachable(reason), directives: &directives)
        case .refreshed(let index, let failure):
            if thread.running == .refresh { finishTask() }
            // A question without an answer ends its connection.
            if let failure { lose(index, failure, directives: &directives) }
        case .masterAnswered: if thread.running == .copy { askMaster(now: now, directives: &directives) }
        case .unregistered(let index, let succeeded):
            guard servers[index].unregistering else { return }
            servers[index].unregistering = false
            if succeeded { enter(.unregistered, index, &directives) }
            finishIfDone(&directives)
        case .stopRequested: stop(now: now, directives: &directives)
        }
        if stopDeadline == nil { advance(now: now, directives: &directives) }
    }

    // MARK: The thread

    /// Ends a registration that everybody answered and whatever took too long, and takes up what is due.
    private mutating func advance(now: Instant, directives: inout [Directive]) {
        if thread.running == .register, !servers.contains(where: \.isAwaited) { finishTask() }
        if taskDeadline <= now { finishTask() }
        if !thread.isPlanned, thread.running == nil { plan(now: now) }
        while let task = thread.takeUp(now: now) {
            switch task {
            case .register: registerEverywhere(now: now, directives: &directives)
            case .refresh: refresh(now: now, directives: &directives)
            case .copy: copy(now: now, directives: &directives)
            }
        }
    }

    private mutating func finishTask() {
        for index in servers.indices { servers[index].isAwaited = false }
        taskDeadline = .distantFuture
        thread.finish()
    }

    private mutating func plan(now: Instant) {
        thread.plan(.register, first: now + timings.firstPeriod, every: timings.period)
        if let period = timings.refreshPeriod {
            thread.plan(.refresh, first: now + timings.firstPeriod, every: period)
        }
        if let questions {
            thread.plan(.copy, first: now + timings.paced(questions.first), every: timings.paced(questions.period))
        }
    }

    private mutating func refresh(now: Instant, directives: inout [Directive]) {
        if servers.isEmpty { return finishTask() }
        taskDeadline = now + timings.questionPatience
        // It stays with one NameServer as long as their connection stands.
        if !servers[chosen].isOpen { chosen = (chosen + 1) % servers.count }
        directives.append(.refresh(server: chosen))
    }

    private mutating func copy(now: Instant, directives: inout [Directive]) {
        guard let questions, masterAddress != nil else { return finishTask() }
        openQuestions = questions.often[...]
        if nextSeldom <= now {
            openQuestions = (questions.seldom + questions.often)[...]
            nextSeldom = now + timings.paced(questions.seldomPeriod)
        }
        askMaster(now: now, directives: &directives)
    }

    private mutating func askMaster(now: Instant, directives: inout [Directive]) {
        guard masterAddress != nil, let code = openQuestions.popFirst() else { return finishTask() }
        taskDeadline = now + timings.questionPatience
        directives.append(.askMaster(code))
    }

    /// Dials lost connections at fixed times, whatever the thread does.
    private mutating func redial(now: Instant, directives: inout [Directive]) {
        guard let period = timings.redialPeriod, nextRedial <= now, stopDeadline == nil else { return }
        for index in servers.indices where !servers[index].isOpen { directives.append(.connect(server: index)) }
        let missed = (now - nextRedial).wholeNanoseconds / period.wholeNanoseconds
        nextRedial = nextRedial + period * (missed + 1)
    }

    // MARK: Registering

    private mutating func registerEverywhere(now: Instant, directives: inout [Directive]) {
        if servers.isEmpty { return finishTask() }
        taskDeadline = now + min(timings.answerTimeout, timings.patience)
        for index in servers.indices {
            register(index, .full, directives: &directives)
            servers[index].isAwaited = true
        }
    }

    private mutating func register(_ index: Int, _ kind: Kind, directives: inout [Directive]) {
        attempts += 1
        servers[index].inFlight = attempts
        servers[index].inFlightKind = kind
        servers[index].pendingTopics.removeAll()
        directives.append(.register(server: index, attempt: attempts, kind))
    }

    private mutating func tick(now: Instant, directives: inout [Directive]) {
        if let stopDeadline {
            if now >= stopDeadline { finish(&directives) }
            return
        }
        for index in servers.indices {
            if let due = servers[index].nextHeartbeat, due <= now, let period = timings.heartbeatPeriod {
                // As in RocketMQ, any open connection gets one, also before the broker has registered over it.
                if servers[index].isOpen { directives.append(.heartbeat(server: index)) }
                servers[index].nextHeartbeat = due + period > now ? due + period : now + period
            }
        }
    }

    private mutating func change(_ topics: [String], now: Instant, directives: inout [Directive]) {
        guard stopDeadline == nil else { return }
        for index in servers.indices {
            // Where no full registration was ever accepted, the next one carries every topic anyway.
            guard servers[index].state.lastSuccess != nil || servers[index].inFlight != nil else { continue }
            servers[index].pendingTopics.formUnion(topics)
            if servers[index].inFlight == nil { sendPending(index, directives: &directives) }
        }
    }

    private mutating func sendPending(_ index: Int, directives: inout [Directive]) {
        let topics = servers[index].pendingTopics.sorted()
        if topics.isEmpty { return }
        let kind = topics.count > timings.incrementalTopicLimit ? Kind.full : .incremental(topics)
        register(index, kind, directives: &directives)
    }

    // MARK: Answers

    private mutating func accept(
        _ acceptance: Acceptance, by index: Int, now: Instant, directives: inout [Directive]
    ) {
        servers[index].knowsUs = true
        servers[index].isOpen = true
        servers[index].state.lastSuccess = now
        servers[index].state.consecutiveFailures = 0
        servers[index].state.masterAddress = acceptance.masterAddress
        if let period = timings.heartbeatPeriod, servers[index].nextHeartbeat == nil {
            servers[index].nextHeartbeat = now + period
        }
        enter(.registered, index, &directives)
        chooseMaster(&directives)
        sendPending(index, directives: &directives)
    }

    /// A connection ended.
    private mutating func lose(_ index: Int, _ failure: RegistrationFailure, directives: inout [Directive]) {
        servers[index].isOpen = false
        // A registration in flight fails on its own; only an idle connection's end is news.
        guard servers[index].knowsUs, servers[index].inFlight == nil, stopDeadline == nil else { return }
        fail(failure, at: index, directives: &directives)
    }

    private mutating func fail(_ failure: RegistrationFailure, at index: Int, directives: inout [Directive]) {
        let wasIncremental = servers[index].inFlightKind != .full
        servers[index].inFlightKind = .full
        servers[index].knowsUs = false
        servers[index].pendingTopics.removeAll()
        servers[index].state.lastError = failure
        if case .refused = failure, wasIncremental {
            // The guard of 2.5 step 7: the NameServer lost us (it restarted, or we expired there). Not its failure.
            register(index, .full, directives: &directives)
            return
        }
        // Any other failure is left to the next period, as in RocketMQ.
        servers[index].state.consecutiveFailures += 1
        if case .refused = failure {
            enter(.refused, index, &directives)
        } else {
            servers[index].isOpen = false
            enter(.unreachable, index, &directives)
        }
    }

    private mutating func enter(_ phase: NameServerState.Phase, _ index: Int, _ directives: inout [Directive]) {
        let before = servers[index].state.phase
        if before == phase { return }
        servers[index].state.phase = phase
        directives.append(.changed(server: index, from: before, to: phase))
    }

    /// Keeps the known master as long as one NameServer still names it, so that a NameServer that cannot hear the
    /// master does not take it away from the slave.
    private mutating func chooseMaster(_ directives: inout [Directive]) {
        let told = servers.compactMap(\.state.masterAddress)
        if let masterAddress, told.contains(masterAddress) { return }
        if masterAddress == told.first { return }
        masterAddress = told.first
        directives.append(.masterChanged(masterAddress))
    }

    // MARK: Shutdown

    private mutating func stop(now: Instant, directives: inout [Directive]) {
        guard stopDeadline == nil else { return }
        stopDeadline = now + timings.unregisterTimeout
        for index in servers.indices {
            // Also where nothing was accepted yet: a registration that timed out may have arrived.
            servers[index].unregistering = true
            servers[index].nextHeartbeat = nil
            directives.append(.unregister(server: index))
        }
        finishIfDone(&directives)
    }

    private mutating func finishIfDone(_ directives: inout [Directive]) {
        if servers.allSatisfy({ !$0.unregistering }) { finish(&directives) }
    }

    private mutating func finish(_ directives: inout [Directive]) {
        isFinished = true
        directives.append(.finished)
    }
}
