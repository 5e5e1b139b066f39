import Basics

/// Draws firewalls that answer the packets between nodes and brokers with resets.
enum Rejections {
    /// Nanoseconds between two of them, on average.
    private static let interval: Int64 = 300_000_000_000

    /// In no order; nothing in a cluster without the trait, or one whose network must stay as it is.
    static func drawn(_ options: ClusterOptions, until end: Int64) -> [(time: Int64, fault: Fault)] {
        guard options.traits.contains(.rejects), options.traits.isDisjoint(with: [.calm, .drills]) else { return [] }
        var random = SeededGenerator(seed: options.seed ^ 0x5245_4A45_4354)
        return (0..<max(1, end / interval)).map { _ in
            let fault = Fault.reject(
                node: random.below(3) == 0 ? random.below(options.nodes) : nil,
                broker: random.below(2) == 0 ? random.below(options.brokers) : nil, isMutual: random.below(3) > 0,
                for: random.nanoseconds(1, random.pick([6, 30, 200])))
            return (Int64(random.below(Int(end))), fault)
        }
    }
}
