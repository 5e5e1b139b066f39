// What our node must reach (bench/results), each figure beside its goal. Every part starts its own servers and ends
// them.
//
// Limits.swift          what all parts share
// Limits+Reference.swift  beside the plain C servers
// Limits+Latency.swift    lookups while registrations arrive
// Limits+Memory.swift     per queue entry, per connection
// Limits+Growth.swift     what grows with what

import Basics

/// Measures our node against the limits of this machine.
package struct Limits {
    /// The parts, in the order in which they run.
    package enum Part: String, CaseIterable, Sendable {
        case heartbeat, lookup, changed, latency, storm, idle, start, growth
    }

    /// Our node's program.
    package var node: Program
    /// bench/LimitServer's program.
    package var limitServer: Program
    /// Nil leaves the choice to the kernel.
    package var pinning: Pinning?
    /// The gossip mode of the node; nil for a node without a peer.
    package var gossip: String?
    /// Pairs of what alternates, and repetitions of the rest.
    package var rounds = 7
    /// One turn of an arm.
    package var length = Duration.seconds(1)
    /// Scales brokers and topics of the large parts; tests run in small.
    package var scale = 1.0

    /// Describes a measurement with the defaults above.
    package init(node: Program, limitServer: Program) {
        self.node = node
        self.limitServer = limitServer
    }

    /// Measures one part.
    package func measure(_ part: Part) throws(LoadError) -> [LimitFigure] {
        if let pinning { try Pinning.pinThisThread(to: pinning.load) }
        return switch part {
        case .heartbeat: try heartbeats()
        case .lookup: try lookups()
        case .changed: try changedRegistrations()
        case .latency: try lookupsBesideRegistrations()
        case .storm: try storms()
        case .idle: try idleConnections()
        case .start: try starts()
        case .growth: try growth()
        }
    }

    var alternation: Alternation { Alternation(rounds: rounds, length: length) }

    func startNode() throws(LoadError) -> ServerUnderTest { try .node(node, gossip: gossip, pinning: pinning) }

    /// A number of brokers or topics, scaled.
    func scaled(_ count: Int) -> Int { max(2, Int(Double(count) * scale)) }

    /// Wrong answers make a figure worthless, so they are part of it.
    func wrongText(_ measurements: [Measurement]) -> String {
        let wrong = measurements.reduce(0) { $0 + $1.wrong }
        return wrong == 0 ? "" : "; " + LimitFigure.wrongText(wrong, reasons: measurements.flatMap(\.reasons))
    }
}
