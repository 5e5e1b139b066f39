/// The rhythm of the cluster (protocol.md 4.2 and 4.10).
package struct Timings: Hashable, Sendable {
    /// How often our brokers register with every node. 10 ms to 1 h, default 30 s.
    package var heartbeat: Duration = .seconds(30)
    /// How often a node looks for silent brokers. 10 ms to 1 h, default 10 s.
    package var scan: Duration = .seconds(10)
    /// How long a broker may be silent, unless it registered its own timeout. 20 ms to 1 d, default 120 s.
    ///
    /// Longer than `heartbeat`, at least `scan`.
    package var expiry: Duration = .seconds(120)
    /// How often our clients pull their routes. 10 ms to 1 h, default 30 s.
    package var routePoll: Duration = .seconds(30)

    /// The defaults above.
    package init() {}
}
