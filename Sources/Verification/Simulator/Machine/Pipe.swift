import Basics
import Platform

/// One direction of one connection: bytes on their way, in order, and what TCP does when the way is barred.
///
/// The other end's kernel acknowledges at once when packets get through. When they do not, or the acknowledgement does not, the
/// sender's kernel tries again with growing gaps, holds back what is written meanwhile, and gives up in the end. So bytes and the
/// end of the stream come late after a silence: at the next attempt, which is as far away as the silence was long.
final class Pipe: EventTarget {
    enum Kind { case handshake, data, end }

    struct Segment {
        var arrival: Int64
        var kind: Kind
        var bytes: [UInt8]
    }

    let from: SimulatedStream
    let to: SimulatedStream
    let link: Link
    /// Nothing gets through and nobody is told: a middlebox has forgotten the connection.
    var isBlackHole = false
    /// A NAT has forgotten the connection, and answers what is sent with a reset.
    var isUnmapped = false
    /// Whether whole frames may be lost, doubled and reordered.
    let carriesGossip: Bool

    private let back: Link
    private let world: World
    private var segments: [Segment] = []
    private var head = 0
    /// Bytes sent and not yet read by the other end's process.
    private var bytesInside = 0
    private var lastArrival: Int64 = 0
    private var scheduledAt = Int64.max
    /// When the oldest packet without an acknowledgement should have had one; nil while all is well.
    private var unansweredSince: Int64?
    /// What was held back follows from then on.
    private var resumesAt: Int64 = 0
    /// The round trip that the sender's kernel reckons with.
    private var usualRoundTrip: Int64
    /// From when it takes a packet for lost that is only slow, until the acknowledgement comes.
    private var doubt: Range<Int64> = 0..<0

    init(from: SimulatedStream, to: SimulatedStream, carriesGossip: Bool) {
        self.from = from
        self.to = to
        self.carriesGossip = carriesGossip
        world = from.platform.world
        link = world.link(from: from.platform.host, to: to.platform.host)
        back = world.link(from: to.platform.host, to: from.platform.host)
        usualRoundTrip = link.conditions.latency + back.conditions.latency
    }

    /// Whether nothing gets back to the sender at the moment.
    var isAnswerBarred: Bool { back.isBarred || isBlackHole || !from.platform.host.answersPackets }

    /// Whether something is on its way, or its acknowledgement is.
    var isUnacknowledged: Bool { head < segments.count || unansweredSince != nil }

    /// Asks the other kernel whether it is there: it answers even for a process that stands still or has closed its end, and resets
    /// a connection that it does not know. What a link holds back comes late.
    func ask() {
        let kernel = to.platform.host
        if link.rejections > 0 { return reject(from) }
        guard link.cuts == 0, !isBlackHole, kernel.answersPackets else { return }
        if back.rejections > 0 { return reject(to) }
        guard back.cuts == 0,
            // A lost question is not repeated before the next one is due.
            !Link.happens(link.conditions.lossPerMille, &world.random),
            !Link.happens(back.conditions.lossPerMille, &world.random)
        else { return }
        let roundTrip = link.conditions.latency + back.conditions.latency
        if to.isUnknown { return from.schedule(.reset, at: world.time + roundTrip) }
        from.heard(after: max(roundTrip, link.stalledUntil - world.time, back.stalledUntil - world.time))
    }

    /// A firewall answers a packet of this end with a reset. The other end receives nothing.
    private func reject(_ end: SimulatedStream) {
        if end.isUnknown { return }
        end.resetByPeer()
    }

    /// How many more bytes the kernels take.
    var space: Int { world.pipeCapacity - bytesInside }

    func send(_ kind: Kind) {
        append(Segment(arrival: orderedArrival(of: 60), kind: kind, bytes: []))
    }

    func send(_ bytes: UnsafeRawBufferPointer) {
        bytesInside += bytes.count
        if carriesGossip, world.onGossipFrame != nil { show(bytes) }
        let conditions = link.conditions
        let isPlain =
            conditions.frameDropPerMille == 0 && conditions.frameDoublePerMille == 0
            && conditions.frameDelayPerMille == 0
        if !carriesGossip || isPlain {
            let arrival = orderedArrival(of: bytes.count + 60)
            return append(Segment(arrival: arrival, kind: .data, bytes: [UInt8](bytes)))
        }
        var rest = bytes
        while rest.count > 0 {
            let length = Pipe.firstFrame(in: rest)
            sendFrame(UnsafeRawBufferPointer(rebasing: rest[..<length]), conditions)
            rest = UnsafeRawBufferPointer(rebasing: rest[length...])
        }
    }

    private func show(_ bytes: UnsafeRawBufferPointer) {
        var rest = bytes
        while rest.count > 0 {
            let length = Pipe.firstFrame(in: rest)
            world.onGossipFrame?(
                from.platform.host, to.platform.host, UnsafeRawBufferPointer(rebasing: rest[..<length]))
            rest = UnsafeRawBufferPointer(rebasing: rest[length...])
        }
    }

    /// The length of the first gossip frame (a 32-bit length stands at its head); all bytes when they are not a frame.
    private static func firstFrame(in bytes: UnsafeRawBufferPointer) -> Int {
        guard bytes.count >= 4 else { return bytes.count }
        let length = Int(UInt32(bigEndian: bytes.loadUnaligned(as: UInt32.self)))
        return length >= 4 && length <= bytes.count ? length : bytes.count
    }

    private func sendFrame(_ frame: UnsafeRawBufferPointer, _ conditions: LinkConditions) {
        if Link.happens(conditions.frameDropPerMille, &world.random) {
            bytesInside -= frame.count
            return
        }
        if Link.happens(conditions.frameDoublePerMille, &world.random) {
            bytesInside += frame.count
            let late = orderedArrival(of: frame.count) + Int64(world.random.next() % 2_000_000_000)
            append(Segment(arrival: late, kind: .data, bytes: [UInt8](frame)))
        }
        var arrival = orderedArrival(of: frame.count)
        if Link.happens(conditions.frameDelayPerMille, &world.random) {
            arrival += Int64(world.random.next() % 2_000_000_000)
        }
        append(Segment(arrival: arrival, kind: .data, bytes: [UInt8](frame)))
    }

    private func orderedArrival(of bytes: Int) -> Int64 {
        let arrival = link.arrival(of: bytes, back: back, now: world.time, random: &world.random)
        lastArrival = max(lastArrival, arrival + hesitation())
        return lastArrival
    }

    /// How long a packet waits before it leaves. On a link that has just become much slower the first one counts as lost, and nothing
    /// follows it, not even the end of the stream, until it is acknowledged.
    private func hesitation() -> Int64 {
        if doubt.contains(world.time) { return doubt.upperBound - world.time }
        let roundTrip = link.conditions.latency + back.conditions.latency
        let timeout = 2 * (usualRoundTrip + Retransmission.first)
        if roundTrip > timeout {
            doubt =
                world.time + timeout..<world.time + roundTrip + (link.conditions.jitter + back.conditions.jitter) / 2
        }
        usualRoundTrip = roundTrip
        return 0
    }

    /// Inserts behind all that arrive earlier or at the same time.
    private func append(_ segment: Segment) {
        var place = segments.count
        while place > head, segments[place - 1].arrival > segment.arrival { place -= 1 }
        segments.insert(segment, at: place)
        // Otherwise the next attempt is queued already.
        if unansweredSince == nil { schedule(at: nextArrival) }
    }

    /// While all is well and something is on its way.
    private var nextArrival: Int64 { max(segments[head].arrival, resumesAt) }

    private func schedule(at time: Int64) {
        guard time < scheduledAt else { return }
        scheduledAt = time
        world.schedule(self, 0, at: time)
    }

    /// The receiving process has read bytes.
    func consumed(_ count: Int) {
        bytesInside -= count
        if from.wantsSpace, space > 0 { from.schedule(.flush, at: world.time + back.conditions.latency) }
    }

    /// What has not arrived never will.
    func abandon() {
        segments.removeAll()
        head = 0
        unansweredSince = nil
    }

    /// What was held back never leaves; what is on its way arrives.
    func abandonHeldBack() {
        if unansweredSince != nil || resumesAt > world.time { abandon() }
    }

    // MARK: Arrivals

    override func occur(_ argument: UInt64) {
        guard scheduledAt <= world.time else { return }
        scheduledAt = .max
        guard isUnacknowledged else { return }
        if world.time < link.stalledUntil { return schedule(at: link.stalledUntil) }
        let isAgain = unansweredSince != nil
        if !isAgain, nextArrival > world.time { return schedule(at: nextArrival) }
        // What a machine without power had not brought out is lost with it.
        if isAgain, from.hasLostPower { return abandon() }
        // One that stands still sends nothing again until it goes on.
        if isAgain, !from.platform.host.answersPackets { return schedule(at: world.time + Retransmission.first) }
        if link.rejections > 0, from.platform.host.answersPackets {
            abandon()
            return reject(from)
        }
        if link.isBarred || isBlackHole || !to.platform.host.answersPackets { return sendAgainLater() }
        if isUnmapped, !isAnswerBarred {
            from.schedule(.reset, at: world.time + back.conditions.latency)
            return abandon()
        }
        if isUnmapped { return sendAgainLater() }
        if to.isSocketClosed || !to.platform.isAlive { return arrivedAtNobody() }
        to.heard()
        let bytes = deliver()
        // The firewall rejects the acknowledgement.
        if back.rejections > 0 { reject(to) }
        if isAnswerBarred { return sendAgainLater() }
        unansweredSince = nil
        from.heard(after: max(back.conditions.latency, back.stalledUntil - world.time))
        tidy()
        guard head < segments.count else { return }
        if isAgain { resumesAt = world.time + pause(after: bytes) }
        schedule(at: nextArrival)
    }

    /// Hands over what is due, and answers how many bytes came. When it is sent again, that is only what had left before the
    /// first attempt to do so, unless that is much.
    private func deliver() -> Int {
        let firstAttempt = unansweredSince.map { $0 + Retransmission.first }
        var bytes = 0
        while head < segments.count, segments[head].arrival <= world.time {
            if let firstAttempt, segments[head].arrival >= firstAttempt, bytes <= Retransmission.packet { break }
            let segment = segments[head]
            segments[head].bytes = []
            head += 1
            bytes += segment.bytes.count
            switch segment.kind {
            case .handshake: to.arrived()
            case .data:
                if carriesGossip, world.onGossipFrame != nil {
                    world.gossipArrivals.append((from.platform.host.index, to.platform.host.index))
                }
                to.arrived(segment.bytes)
            case .end: to.peerEnded()
            }
            // It may have hung up because of that.
            if to.isSocketClosed, head < segments.count {
                arrivedAtNobody()
                break
            }
        }
        return bytes
    }

    /// How long the sender waits for the acknowledgement of a first packet that was sent again: it comes at once with an answer,
    /// or for a packet that had come before.
    private func pause(after bytes: Int) -> Int64 {
        let roundTrip = back.conditions.latency + link.conditions.latency
        let isAnswered = bytes == 0 || to.outgoing?.isUnacknowledged == true
        return isAnswered ? roundTrip : roundTrip + Retransmission.delayedAcknowledgement
    }

    /// The process has closed its end, or the kernel does not know the connection: new bytes, and anything at all, are answered
    /// with a reset.
    private func arrivedAtNobody() {
        if isAnswerBarred { return sendAgainLater() }
        if to.isUnknown || head < segments.count && segments[head].kind != .end {
            from.schedule(.reset, at: world.time + back.conditions.latency)
            to.isForgotten = true
            from.incoming?.abandonHeldBack()
        } else {
            from.heard(after: back.conditions.latency)
        }
        abandon()
    }

    private func sendAgainLater() {
        let since = unansweredSince ?? world.time
        unansweredSince = since
        if from.hasLostPower { return abandon() }
        let patience =
            from.isSocketClosed
            ? Retransmission.orphanLimit : from.isWatched ? Retransmission.watchedLimit : Retransmission.limit
        if world.time >= since + patience {
            abandon()
            from.isForgotten = true
            return from.failed("ETIMEDOUT", "connection timed out")
        }
        let longest = from.isWatched ? Retransmission.longestWatched : Retransmission.longest
        schedule(at: Retransmission.next(after: world.time, since: since, longest: longest))
    }

    private func tidy() {
        if head == segments.count {
            segments.removeAll(keepingCapacity: true)
            head = 0
        } else if head > 64 {
            segments.removeFirst(head)
            head = 0
        }
    }
}
