/// What came of one run of a fault: who lived, held against what nodes answered. Times are seconds.
package struct DetectionRecord: Hashable, Sendable, Codable {
    /// Where it ran.
    package var driver: DriverKind
    /// How the nodes ran.
    package var mode: Arm
    /// After how long a silence RocketMQ's rule removes a broker.
    package var timeout: Int
    /// How often brokers registered.
    package var heartbeat: Int
    /// What happened.
    package var fault: DetectionFault
    /// Its number, from 1; the same number is the same moment in every mode.
    package var run: Int
    /// Together with the number, decides what chance decides.
    package var seed: UInt64
    /// For each death of a broker, how long after it a running node's routes still named the broker.
    package var served: [Double]
    /// For each living broker that was missing from the routes of any running node, how long it was.
    package var missing: [Double]
    /// Of `missing`, summed: what no long silence excuses.
    package var unexcused: Double
    /// Messages given up in the two minutes after a death; nil when nobody sent.
    package var sendsFailed: Int?
    /// Those taken only at a second or later try.
    package var sendsRepeated: Int?
    /// What the driver could not do as it should, a sentence each.
    package var notes: [String] = []
    /// `gossip.unreachableAfter`, if it was set.
    package var unreachableAfter: Int?
    /// The length of the outage, for the faults whose length varies by run.
    package var outage: Int?
    /// Mean traffic of registrations, probes and gossip in the whole cluster; simulated runs only.
    package var bytesPerSecond: Int?
    /// Nil in records of earlier releases, whose mode `off` is what `stock` is now.
    var format: Int? = 2

    /// The record with its mode named by what it ran.
    package var current: DetectionRecord {
        var record = self
        if format == nil, mode == .off { record.mode = .stock }
        return record
    }
}

extension Arm: Codable {}
