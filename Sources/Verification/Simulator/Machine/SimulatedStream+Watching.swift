import Basics
import Platform

// What the kernel knows of the machine at the other end, and how it finds out when nobody speaks: EventLoop's MachineSigns.

extension SimulatedStream {
    /// Without a packet for this long the kernel asks the other one whether it is there, and asks again as often.
    private static let questionInterval: Int64 = 2_000_000_000
    /// What comes sooner than this counts at once: the kernel counts in ticks.
    private static let tick: Int64 = 4_000_000

    /// By the host's clock, as the kernel's ticks are.
    var machineSilence: Duration? {
        guard phase == .open || phase == .draining else { return nil }
        return platform.now - heardAt
    }

    func watchMachine() {
        guard !isWatched, outgoing != nil else { return }
        isWatched = true
        schedule(.keepalive, at: world.time + SimulatedStream.questionInterval)
    }

    /// A packet comes from the other machine, `after` nanoseconds from now.
    func heard(after delay: Int64 = 0) {
        if delay > SimulatedStream.tick { return schedule(.heard, at: world.time + delay) }
        heardAt = platform.now
        isAsked = false
        mirror?.heardAt = heardAt
    }

    /// The keepalive timer. While anything waits for an acknowledgement there are no questions: what is sent again is one.
    func keepalive() {
        guard !isSocketClosed, socketError == nil, let outgoing else { return }
        let interval = SimulatedStream.questionInterval
        // A machine that stands still asks nothing.
        guard platform.host.answersPackets else { return schedule(.keepalive, at: world.time + interval) }
        let silence = (platform.now - heardAt).wholeNanoseconds
        if silence < interval {
            return schedule(.keepalive, at: world.time + max(interval - silence, SimulatedStream.tick))
        }
        if !outgoing.isUnacknowledged {
            if isAsked, silence >= Retransmission.watchedLimit { return failed("ETIMEDOUT", "connection timed out") }
            isAsked = true
            outgoing.ask()
        }
        schedule(.keepalive, at: world.time + interval)
    }
}
