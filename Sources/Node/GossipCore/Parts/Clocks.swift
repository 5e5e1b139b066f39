// Nodes report ages, never times, so their clocks need not agree. But a clock can pause, as in a suspended virtual machine, and
// then every age that it measured is too small. Each exchange also measures the difference between the two clocks, and a jump of
// that difference shows which clock has paused and for how long. The correction only ever makes an age older (rule R3).

import Basics

/// Detects clock pauses, and converts between the instants of this node and the ages on the wire.
final class Clocks {
    /// Time that a clock has lost.
    struct Pause {
        /// Nil for this node's clock.
        var peer: Peer?
        var loss: Duration
    }

    /// What is known about a peer's clock. It outlasts the link.
    final class PeerClock: PeerState {
        /// The difference to this node's clock; nil before the first exchange with the present incarnation.
        fileprivate(set) var offset: ClockOffset?
        /// When the last exchange that entered `offset` was sent.
        fileprivate(set) var measuredAt = Instant.zero
        /// The loss that has not been reported to the peer yet.
        fileprivate(set) var unreported = Duration.zero
        /// The loss of all its incarnations.
        fileprivate(set) var totalLoss = Duration.zero
        /// When the last pause was detected; nil after `clockMemory`.
        fileprivate(set) var pausedAt: Instant?
        /// By the peer's own clock.
        fileprivate var losses = StallLedger()
        fileprivate var incarnation: UInt64?

        /// The width of `offset`.
        var uncertainty: Duration? {
            offset.map { Duration(wholeNanoseconds: $0.highest.subtractingReportingOverflow($0.lowest).partialValue) }
        }
    }

    /// A pause of this length is always logged.
    private static let longPause: Duration = .seconds(1)
    /// How long RocketMQ's `mqadmin` waits for a response.
    private static let writerTimeout: Duration = .seconds(5)

    private let context: GossipContext
    private let peerClocks = PerPeer<PeerClock>()
    /// The pauses of this node's clock and process.
    private(set) var ledger = StallLedger()
    /// The last readings of both clocks of this node.
    private var readings: (wall: WallTime, own: Instant)?
    private var loggedAt: Instant?

    init(_ context: GossipContext) { self.context = context }

    subscript(peer: Peer) -> PeerClock { peerClocks[peer] }

    /// A new incarnation of a peer has a new clock.
    func connected(_ peer: Peer) {
        let clock = peerClocks[peer]
        guard clock.incarnation != peer.incarnation else { return }
        (clock.offset, clock.measuredAt, clock.unreported, clock.losses) = (nil, .zero, .zero, StallLedger())
        clock.incarnation = peer.incarnation
    }

    // MARK: Detecting pauses

    /// Measures the difference of the two clocks with a completed exchange.
    func measure(_ response: Response) -> Pause? {
        let (peer, sentAt, now) = (response.peer, response.round.sentAt, response.receivedAt)
        let clock = peerClocks[peer]
        guard clock.offset != nil else {
            (clock.offset, clock.measuredAt) = (ClockOffset(peer: response.clock, sent: sentAt, received: now), sentAt)
            return nil
        }
        // When two exchanges cross, the earlier one may end last. Its measurement adds nothing.
        guard sentAt >= clock.measuredAt else { return nil }
        clock.measuredAt = sentAt
        switch clock.offset?.observe(peer: response.clock, sent: sentAt, received: now) {
        case nil, .consistent: return nil
        case .weStalled(let loss): return ownClockPaused(loss, observer: peer.name, now: now)
        case .peerStalled(let loss):
            // The peer may never learn of its pause, so its later reports are corrected here too. So are the heartbeats that
            // waited in its sockets.
            clock.losses.note(loss, by: peer.name, at: response.clock + context.settings.readingOut)
            clock.totalLoss += loss
            clock.unreported += loss
            clock.pausedAt = now
            return Pause(peer: peer, loss: loss)
        }
    }

    private func ownClockPaused(_ loss: Duration, observer: String, now: Instant) -> Pause {
        record(loss, by: observer, now: now)
        // A slow clock loses a little at every exchange, which deserves only one warning.
        if loss >= Self.longPause || loggedAt.map({ now - $0 >= DivergenceTable.alarmInterval }) ?? true {
            loggedAt = now
            context.log(
                .stalled, .warning, facts: .clockPaused(pauseMillis: loss.wholeMilliseconds, observer: observer),
                "this node's clock paused for up to \(secondsText(milliseconds: loss.wholeMilliseconds)), or runs slow (compared with "
                    + "\(observer)). Check for a paused virtual machine or a suspended host")
        }
        return Pause(peer: nil, loss: loss)
    }

    /// A peer has detected a pause of this node's clock. A false report can only make this node's ages older.
    func pauseReported(_ loss: Duration?, by peer: Peer, now: Instant) {
        if let loss, loss <= ClockRate.longestAge { record(loss, by: peer.name, now: now) }
    }

    /// The loss also applies to the heartbeats that still wait in the sockets.
    private func record(_ loss: Duration, by observer: String, now: Instant) {
        ledger.note(loss, by: observer, at: now + context.settings.readingOut)
    }

    /// The loss to report to the peer in the next exchange.
    func takeUnreportedPause(of peer: Peer) -> Duration? {
        let clock = peerClocks[peer]
        defer { clock.unreported = .zero }
        return clock.unreported > .zero ? clock.unreported : nil
    }

    /// The process did not run for `span`, while its clock did. It last ran at most one period before that span began.
    func processPaused(for span: Duration, now: Instant) {
        ledger.noteBacklog(
            from: now + (.zero - span - context.settings.period), until: now + context.settings.readingOut)
    }

    func prune(now: Instant) { ledger.prune(before: now + (.zero - ClockRate.longestAge)) }

    /// Forgets a peer's pause after `clockMemory`, and returns whether it did.
    func forgetOldPause(of peer: Peer, now: Instant) -> Bool {
        guard let pausedAt = peerClocks[peer].pausedAt, now - pausedAt > context.settings.clockMemory else {
            return false
        }
        peerClocks[peer].pausedAt = nil
        return true
    }

    // MARK: Ages

    /// The ages of a replica's last heartbeat and registration, for a peer.
    func report(_ hearing: Hearing, now: Instant) -> ReportedHearing {
        ReportedHearing(
            age: reportedAge(heardAt: hearing.lastHeard, now: now),
            registrationAge: reportedAge(heardAt: hearing.registeredAt, now: now), isConnected: hearing.isConnected)
    }

    /// Includes the time for which the request may have waited in a socket, and the pauses of this node's clock since then.
    func reportedAge(heardAt instant: Instant, now: Instant) -> Duration {
        let sent = ledger.sent(heardAt: instant)
        return AgeBound.reportedAge(heardAt: sent, now: now) + ledger.loss(since: sent)
    }

    /// When an event happened whose age a peer reports. The whole round trip is added to the age (rule R2).
    func bound(age reported: Duration, in response: Response) -> AgeBound? {
        let (sentAt, now, eventAt) = (response.round.sentAt, response.receivedAt, response.clock + (.zero - reported))
        var bound = AgeBound(age: reported, roundTrip: now - sentAt + ledger.loss(since: sentAt), receivedAt: now)
        bound?.age(by: peerClocks[response.peer].losses.loss(since: eventAt))
        return bound
    }

    // MARK: The wall clock

    /// Keeps a reading for the stamps of writes. It is no evidence of a pause, because anybody may set the wall clock.
    func read(wallTime: WallTime, now: Instant) { readings = (wallTime, now) }

    /// The last reading of the wall clock, advanced by this node's clock; nil before the first one.
    func wallTime(at now: Instant) -> WallTime? {
        readings.map { WallTime(milliseconds: $0.wall.milliseconds + (now - $0.own).wholeMilliseconds) }
    }

    func canOrderWrites(at now: Instant) -> Bool {
        now - ledger.sent(heardAt: now) <= Self.writerTimeout + context.settings.readingOut
    }
}
