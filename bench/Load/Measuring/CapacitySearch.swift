/// The result of a `CapacitySearch`.
struct Throughput {
    var perSecond = 0.0
    /// Whether the load generator may have limited the best run.
    var isGeneratorLimited = false
}

/// Looks for the most that a server answers in a second, by keeping ever more requests on their way; knows nothing of how that is tried.
///
/// No one depth will do: small requests share reads and writes, up to hundreds at once, and large ones only wait for each other.
struct CapacitySearch {
    /// The highest rate so far.
    private(set) var best = 0.0
    private var depth = 1
    /// Tries since the rate last grew by more than chance.
    private var stalls = 0
    private let deepest: Int

    /// Requests, and their bytes, that may be on their way over all connections. Apache's refuses what does not fit its queue of 10,000.
    private static let limit = (requests: 8_192, bytes: 256 << 20)
    /// What counts as growth.
    private static let gain = 1.05

    init(connections: Int, requestBytes: Int) {
        deepest = max(1, min(Self.limit.requests, Self.limit.bytes / requestBytes) / connections)
    }

    /// Requests of each connection to keep on their way next; nil when the search is over. One try without growth may be a disturbed one.
    var next: Int? { depth <= deepest && stalls < 2 ? depth : nil }

    /// Notes how many right answers a second the depth `next` gave.
    mutating func tried(rate: Double) {
        stalls = rate > best * Self.gain ? 0 : stalls + 1
        best = max(best, rate)
        depth *= 4
    }
}
