// The events that the shell hands to a node apart from requests: closes, timers, probes and finished work.

import Basics
import FailureDetector
import Remoting

extension NameServer {
    /// Hands an event to the failure detector, and applies what it decides.
    public mutating func detect(
        _ event: DetectorEvent, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) { registry.detect(event, now: now, wallTime: wallTime, directives: &directives) }

    /// A connection has closed. Brokers whose last registration came over it are in doubt (protocol.md 4.6).
    public mutating func connectionClosed(
        _ connection: UInt64, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {
        registrations.connectionClosed(connection, &registry)
        registry.connectionClosed(connection, now: now, wallTime: wallTime, directives: &directives)
    }

    /// A response has come over a connection on which `Directive.probe` was sent.
    public mutating func probeAnswered(
        on connection: UInt64, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) { registry.probeAnswered(on: connection, now: now, wallTime: wallTime, directives: &directives) }

    /// Whether a broker's last registration, or an earlier one, came over the connection.
    public func hasBroker(on connection: UInt64) -> Bool { registry.hasBroker(on: connection) }

    /// The detector's name for a replica that is first-hand or learned.
    public func brokerID(of replica: ReplicaIdentity) -> BrokerID? { registry.brokerID(of: replica) }

    /// Why a broker is suspect or unreachable, in words.
    public func silence(of id: BrokerID, _ now: Instant) -> String { registry.silence(of: id, now) }

    /// Ends the first-hand entry of a replica that unregistered at another node, after the last sign of life here
    /// (`applyUnregister`, gossip.md 2.9). Nothing happens when there is no such entry.
    public mutating func unregister(
        _ replica: ReplicaToken, saidTo node: String, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) { registry.unregister(replica, saidTo: node, now: now, wallTime: wallTime, directives: &directives) }

    /// Removes every replica whose time is over (protocol.md 4.2), and settles places that are contested no more.
    public mutating func scan(now: Instant, wallTime: WallTime, directives: inout [Directive]) {
        registry.scan(now: now, wallTime: wallTime, directives: &directives)
        sweepCallers(now: now)
    }

    /// Does what `nextDeadline` was set for: runs the failure detector's timer, and drops outdated learned replicas and topics.
    public mutating func removeDue(now: Instant, wallTime: WallTime, directives: inout [Directive]) {
        registry.removeDue(now: now, wallTime: wallTime, directives: &directives)
    }

    /// `removeDue` must be called right after this instant; nil for never. Under Apache's rule everything waits for `scan`.
    public var nextDeadline: Instant? { registry.nextDeadline }

    // MARK: Large registrations

    /// Goes on with a registration that `handle` left as `.decode`, to its end. Writes the answer, unless the request was
    /// oneway.
    ///
    /// The registration counts from when it arrived. If a newer registration or an unregistration of the same replica
    /// was handled meanwhile, or its connection closed, it changes nothing.
    ///
    /// - Parameters:
    ///   - now: when this is called; the silence of the replica is counted from the arrival all the same.
    ///   - wallTime: likewise.
    public mutating func finish(
        _ registration: PendingRegistration, _ decoded: Result<RegistrationBody, RemotingError>, now: Instant,
        wallTime: WallTime, output: inout ByteWriter, directives: inout [Directive]
    ) {
        let isOver = begin(registration, decoded, atMost: .max, output: &output, directives: &directives)
        precondition(isOver, "a registration without bound was not finished")
    }

    /// Begins what `finish` does, with at most `budget` of the topics; `proceed` goes on. Only when no other has steps left.
    ///
    /// - Returns: whether it is over already: answered, unless it was oneway.
    public mutating func begin(
        _ registration: PendingRegistration, _ decoded: Result<RegistrationBody, RemotingError>, atMost budget: Int,
        output: inout ByteWriter, directives: inout [Directive]
    ) -> Bool {
        let outcome = registrations.begin(registration, decoded, atMost: budget, &registry, &directives)
        return answer(outcome, registration.arrival, &output)
    }

    /// Goes on with the registration that `begin` left unfinished.
    ///
    /// - Parameter budget: topics at most.
    /// - Returns: whether it is over now: answered, unless it was oneway.
    public mutating func proceed(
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

    /// Whether a registration that counts for so many bytes may be decoded elsewhere; one alone always may.
    public func hasRoom(for bytes: Int) -> Bool { registrations.hasRoom(for: bytes, limits) }

    /// Takes the memory of a body that was decoded. The system needs a millisecond to clear as much anew, which every request
    /// would wait for.
    public mutating func reuseBody(of registration: PendingRegistration) { registrations.reuseBody(of: registration) }

    /// Whether a registration is in the tables in part only.
    public var hasStepsLeft: Bool { registrations.hasStepsLeft }

    // MARK: Key-values

    /// Puts a write that is on disk into force, or refuses it, and writes its answer to `output`.
    ///
    /// - Parameter refusal: why it is not on disk; nil when it is.
    public mutating func finish(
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
    public var keyValueTable: [String: [String: String]] { keyValues.file.configTable }

    /// `KeyValueChange.replaced` for a write that is about to go to the disk, when all before it are in force.
    public func replaced(by write: KeyValueWrite) -> UInt64 { keyValues.replaced(by: write) }

    // MARK: Callers

    /// Begins to count the lookups of a connection. Returns `Caller.slot`, or 0 if there is no room.
    public mutating func addCaller(at address: Address, language: UInt8, version: Int32, view: ViewIndex, now: Instant)
        -> UInt32
    {
        let name = view == .mainPort ? nil : views[Int(view)].name
        return callers.add(.init(address: address, language: language, version: version, view: name), now: now)
    }

    /// The caller's connection has closed.
    public mutating func callerClosed(_ caller: Caller) { callers.closed(caller.slot) }

    mutating func sweepCallers(now: Instant) {
        guard callers.isSweepDue(now: now) else { return }
        for id in callers.sweep(now: now) where registry.routedTopic(named: callers.names.bytes(of: id)) == nil {
            callers.forget(id)
        }
    }
}
