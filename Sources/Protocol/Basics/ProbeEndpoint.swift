/// Where and how a node probes a broker.
package struct ProbeEndpoint: Hashable, Sendable {
    /// A numeric host, and the broker's listen port.
    package var address: Address
    /// Whether the probe uses TLS.
    package var isSecure: Bool

    package init(_ address: Address, isSecure: Bool) {
        self.address = address
        self.isSecure = isSecure
    }
}
