import Basics

extension ProbeConfiguration {
    enum Key: String, SectionKey {
        case enabled, advertisedNetworks, drainAfter
        static let section = "probes"
    }

    init(_ reader: MappingReader<Key>) {
        self.init()
        enabled = reader.boolean(.enabled, default: enabled)
        advertisedNetworks = reader.addressBlocks(.advertisedNetworks, limit: 64)
        guard reader.isGiven(.drainAfter) else { return }
        drainAfter = reader.duration(.drainAfter, in: Self.drainRange, default: .seconds(8))
        if !enabled { reader.report(.drainAfter, "needs probes, but probes.enabled is false; remove one of the two") }
    }
}
