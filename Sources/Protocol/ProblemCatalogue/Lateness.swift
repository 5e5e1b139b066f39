import Basics

/// `Silence.unusual`, the definition of "late", for a broker whose interval is not known. Results have the unit of `timeout`.
package enum Lateness {
    /// The limit for RocketMQ's default interval, a quarter of the timeout. It is for nodes that report no `lateAfterMillis`.
    package static func assumed(timeout: Int64) -> Int64 { Silence.unusual(interval: timeout / 4, timeout: timeout) }

    /// The limit for RocketMQ's longest interval, half of the timeout. Any broker is late then, so it is a problem.
    package static func certain(timeout: Int64) -> Int64 { Silence.unusual(interval: timeout / 2, timeout: timeout) }
}
