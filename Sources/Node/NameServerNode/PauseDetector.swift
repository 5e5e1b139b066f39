import Basics
import FailureDetector
import GossipCore
import Platform

/// Detects that the process has not run while its clock has, from a timer that is overdue. It reports that to the failure detector,
/// so that no broker is removed for heartbeats that this node has missed (gossip.md 2.7), and to gossip and the history.
final class PauseDetector {
    /// The period of its own timer, and how late that may be on a busy node.
    private static let interval = Duration.seconds(1)
    /// The history records longer delays. Every pause above the clients' timeout of 3 s causes one.
    private static let recordedDelay = Duration.seconds(2)

    /// True from a pause until the sockets have been read. Timers that judge by the time wait for that.
    private(set) var hasBacklog = false

    private unowned let node: NameServerNode
    private var nextTick = Instant.distantFuture
    private var resumedAt = Instant.zero
    private lazy var timer = node.platform.makeTimer { [unowned self] in tick() }
    private lazy var backlogTimer = node.platform.makeTimer { [unowned self] in hasBacklog = false }

    init(node: NameServerNode) { self.node = node }

    func start() {
        nextTick = node.platform.now + Self.interval
        timer.start(at: nextTick)
    }

    func stop() {
        (nextTick, hasBacklog) = (.distantFuture, false)
        timer.cancel()
        backlogTimer.cancel()
    }

    private func tick() {
        node.advance()
        // After a pause the tick has been put off, because brokers seem silent until the sockets have been read.
        guard nextTick <= node.platform.now else { return }
        node.findings.watchTopics()
        node.refusedBrokers.tick()
        node.history?.check()
        start()
    }

    /// Called by `NameServerNode.advance` before each input.
    func check() {
        guard nextTick != .distantFuture else { return }
        let now = node.platform.now
        let delay = now - nextTick
        // Gossip's timer shows shorter pauses if its period is shorter.
        var gossipDelay = Duration.zero
        if let gossip = node.gossip {
            let due = max(min(gossip.wakesAt, nextTick), resumedAt)
            if now - due > gossip.options.settings.period {
                (gossipDelay, resumedAt) = (now - due, now)
                gossip.core.stoodStill(for: gossipDelay, now: now)
            }
        }
        if delay > Self.recordedDelay { node.history?.paused(for: delay) }
        if delay > Self.interval { start() }
        // In mode observe gossip changes no route, and so its timer must not either.
        let usesGossip = gossipDelay > .zero && node.gossip?.options.settings.mode != .observe
        guard usesGossip || delay > Self.interval, !node.options.removesAsStock else { return }
        let lost = usesGossip ? gossipDelay : delay
        hasBacklog = true
        backlogTimer.start(at: now)
        node.detect(.resumed(pausedSince: now + (.zero - lost)))
        node.log.stoodStill(for: lost, now: now)
    }
}
