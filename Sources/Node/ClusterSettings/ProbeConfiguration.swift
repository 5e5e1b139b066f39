import Basics

/// Section `probes`: whether and where nodes dial brokers to find out whether they are alive.
package struct ProbeConfiguration: Hashable, Sendable {
    /// Whether nodes dial brokers at all. Default true.
    package var enabled = true
    /// Brokers that advertise an address in these networks are probed there, and not at the address that their registration came
    /// from. At most 64 blocks, default none.
    package var advertisedNetworks: [AddressBlock] = []
    /// Silence after which a broker is drained until it answers again. 5 s to 1 h. Default nil: never.
    package var drainAfter: Duration?

    /// The valid values of `drainAfter`. A shorter silence could be one lost probe.
    package static let drainRange = Duration.seconds(5) ... .seconds(3_600)

    /// The defaults above.
    package init() {}
}
