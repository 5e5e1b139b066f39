// The events that the shell hands to a node apart from requests: closes, timers, probes and finished work.

import Basics
import FailureDetector
import Remoting

extension NameServer {
    /// The shell has refused a registration that came over this connection.
    package mutating func registrationRefused(on connection: UInt64) {
        TableProofs.interrupt(on: connection, &registry.tables)
    }

    /// Hands an event to the failure detector, and applies what it decides.
    package mutating func detect(
        _ event: DetectorEvent, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) { registry.report(event, Arrival(now: now, wallTime: wallTime), &directives) }

    /// A connection has closed. Brokers whose last registration came over it are in doubt (protocol.md 4.6).
    package mutating func connectionClosed(
        _ connection: UInt64, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {
        registrations.connectionClosed(connection, &registry)
        registry.connectionClosed(connection, now: now, wallTime: wallTime, directives: &directives)
    }

    /// Whether a broker's last registration, or an earlier one, came over the connection.
    package func hasBroker(on connection: UInt64) -> Bool { registry.tables.live.hasEntry(on: connection) }

    /// The detector's id for a first-hand or learned replica.
    package func brokerID(of replica: ReplicaIdentity) -> BrokerID? { registry.entry(of: replica).map(BrokerID.of) }

    /// The replica that has this id of the detector.
    package func identity(of id: BrokerID) -> ReplicaIdentity { registry.identity(of: id) }

    /// Why a broker is suspect or unreachable, in words.
    package func silence(of id: BrokerID, _ now: Instant) -> String { DetectorLog(id, registry, now: now).silence }

    /// Removes expired replicas (protocol.md 4.2) and outdated records, and updates the contested places.
    package mutating func scan(now: Instant, wallTime: WallTime, directives: inout [Directive]) {
        registry.scan(now: now, wallTime: wallTime, directives: &directives)
        sweepCallers(now: now)
    }

    /// Does what `nextDeadline` was set for: runs the failure detector's timer, and drops outdated learned replicas and topics.
    package mutating func removeDue(now: Instant, wallTime: WallTime, directives: inout [Directive]) {
        registry.removeDue(Arrival(now: now, wallTime: wallTime), &directives)
    }

    /// `removeDue` must be called right after this instant; nil for never. Under Apache's rule everything waits for `scan`.
    package var nextDeadline: Instant? { registry.nextDeadline }

    // MARK: Large registrations

    /// Completes a registration for which `handle` returned `.decode`. Writes the answer, unless the request was oneway.
    ///
    /// The registration counts from when it arrived. If a newer registration or an unregistration of the same replica
    /// was handled meanwhile, or its connection closed, it changes nothing.
    ///
    /// - Parameters:
    ///   - now: the time of this call. The replica's age still counts from the arrival.
    ///   - wallTime: likewise.
    package mutating func finish(
        _ registration: PendingRegistration, _ decoded: Result<RegistrationBody, RemotingError>, now: Instant,
        wallTime: WallTime, output: inout ByteWriter, directives: inout [Directive]
    ) {
        let isOver = begin(registration, decoded, atMost: .max, output: &output, directives: &directives)
        precondition(isOver, "a registration without bound was not finished")
    }

    /// Like `finish`, but applies at most `budget` topics; `proceed` continues. No other registration may have steps left.
    ///
    /// - Returns: whether the registration is complete. It has then been answered, unless it was oneway.
    package mutating func begin(
        _ registration: PendingRegistration, _ decoded: Result<RegistrationBody, RemotingError>, atMost budget: Int,
        output: inout ByteWriter, directives: inout [Directive]
    ) -> Bool {
        let outcome = registrations.begin(registration, decoded, atMost: budget, &registry, &directives)
        return answer(outcome, registration.arrival, &output)
    }

    /// Goes on with the registration that `begin` left unfinished.
    ///
    /// - Parameter budget: the largest number of topics to apply.
    /// - Returns: whether the registration is complete. It has then been answered, unless it was oneway.
    package mutating func proceed(
        atMost budget: Int, output: inout ByteWriter, directives: inout [Directive]
    ) -> Bool {
        let (outcome, arrival) = registrations.proceed(atMost: budget, &registry, &directives)
        return answer(outcome, arrival, &output)
    }

    /// Answers a registration that was decoded on a worker. Returns false if it has steps left.
    private mutating func answer(_ outcome: RegistrationOutcome, _ arrival: Arrival, _ output: inout ByteWriter) -> Bool
    {
        if case .hasStepsLeft = outcome { return false }
        let (start, errors) = (output.count, requestCounters.errors)
        do { try outcome.answer(arrival, registry, keyValues, &output) } catch { fail(error, arrival, &output) }
        requests.add(RequestCode.registerBroker, hasFailed: requestCounters.errors != errors)
        checkAnswer(from: start, arrival, &output)
        return true
    }

    /// Whether a body of this weight fits in `limits.pendingBytes`. It always fits if no other body is being decoded.
    package func hasRoom(for bytes: Int) -> Bool { registrations.hasRoom(for: bytes, limits) }

    /// Keeps the buffer of a decoded body for reuse. The system needs a millisecond to clear a new one, and that would delay
    /// every request.
    package mutating func reuseBody(of registration: PendingRegistration) { registrations.reuseBody(of: registration) }

    /// Whether a registration is only partly applied.
    package var hasStepsLeft: Bool { registrations.hasStepsLeft }

    // MARK: Key-values

    /// Applies a write that is on disk, or refuses one that is not, and writes its answer to `output`.
    ///
    /// - Parameter refusal: why it is not on disk; nil when it is.
    package mutating func finish(
        _ write: KeyValueWrite, refusal: String? = nil, output: inout ByteWriter, directives: inout [Directive]
    ) {
        let (start, errors) = (output.count, requestCounters.errors)
        keyValues.finish(write, isStored: refusal == nil, &registry, &directives)
        if let refusal { fail(RequestError(refusal), write.arrival, &output) } else { output.answer(write.arrival) }
        requests.add(
            write.isDeletion ? RequestCode.deleteKVConfig : RequestCode.putKVConfig,
            hasFailed: requestCounters.errors != errors)
        checkAnswer(from: start, write.arrival, &output)
    }

    /// All key-values: namespace, key, value.
    package var keyValueTable: [String: [String: String]] { keyValues.file.configTable }

    /// `KeyValueChange.replaced` for a write that is about to be stored. All earlier writes must have been applied.
    package func replaced(by write: KeyValueWrite) -> UInt64 { keyValues.replaced(by: write) }

    // MARK: Callers

    /// Begins to count the lookups of a connection. Returns `Caller.slot`, or 0 if there is no room.
    package mutating func addCaller(at address: Address, language: UInt8, version: Int32, view: ViewIndex, now: Instant)
        -> UInt32
    {
        let name = view == .mainPort ? nil : views[Int(view)].name
        return callers.add(.init(address: address, language: language, version: version, view: name), now: now)
    }

    /// The caller's connection uses TLS.
    package mutating func noteTLS(of caller: Caller) { callers.noteTLS(caller.slot) }

    /// The caller has listed all topics (206).
    package mutating func noteListing(by caller: Caller, now: Instant) { callers.listed(by: caller.slot, now: now) }

    /// The caller's connection has closed.
    package mutating func callerClosed(_ caller: Caller) { callers.closed(caller.slot) }

    mutating func sweepCallers(now: Instant) {
        for id in callers.sweep(now: now) where registry.routedTopic(named: callers.names.bytes(of: id)) == nil {
            // A full log has no room for the lookups of an outage's clients, but their topic must stay in use.
            let isNeeded =
                callers.isInUse(callers.names.bytes(of: id), now: now)
                && topicScan.memory.topics[callers.names.text(of: id)] != nil
            if !isNeeded { callers.forget(id) }
        }
    }
}
