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
        tearUpTickets(of: connection)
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
}
