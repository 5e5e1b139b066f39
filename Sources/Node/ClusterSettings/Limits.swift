/// What one node may use, so that no peer can make it use more.
package struct Limits: Hashable, Sendable {
    /// Connections open at the same time; further ones are closed at once. 1 to 1,000,000, default 20,000.
    package var connections = 20_000
    /// How long a connection may do nothing. 1 s to 1 d, default 120 s, as RocketMQ's.
    package var idleConnection: Duration = .seconds(120)
    /// The longest frame taken, in bytes. 64 KiB to 64 MiB, what a stream may hold back; default 16 MiB, as RocketMQ's.
    package var frameBytes = 16 << 20
    /// Answer bytes that may wait for one peer; it is dropped above. 1 MiB to 1 GiB, default 64 MiB.
    ///
    /// At least `frameBytes`.
    package var unsentBytes = 64 << 20
    /// Topics in the tables; registrations that would add more are refused. 1 to 10,000,000, default 1,000,000.
    package var topics = 1_000_000
    /// Brokers (group and id) in the tables. 1 to 1,000,000, default 10,000.
    package var brokers = 10_000
    /// Pairs of connection and topic that are remembered for `hearsay clients` and `drain --wait`.
    package var clientLookups = 262_144

    /// The defaults above.
    package init() {}
}
