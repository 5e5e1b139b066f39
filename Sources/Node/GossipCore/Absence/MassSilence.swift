import Basics

/// Replicas that fell silent together and so many that the fault is more likely at the nodes: none of them is put aside.
struct MassSilence {
    /// Fewer are no mass, however few there are in all.
    static let least = 3

    /// When it was found.
    let since: Instant
    /// Since when each is spared, by hash: until it is heard again or its own timeout ends it.
    var replicas: [UInt64: Instant]

    /// Those that fell silent within one span with more than the share of all.
    ///
    /// - Parameters:
    ///   - fallen: who is silent, and since when.
    ///   - all: how many replicas there are, the silent ones included.
    ///   - percent: their share, of 100, that is still believed.
    static func replicas(
        _ fallen: [(since: Instant, replica: UInt64)], of all: Int, percent: Int, within span: Duration
    ) -> Set<UInt64> {
        let fallen = fallen.sorted { ($0.since, $0.replica) < ($1.since, $1.replica) }
        var found: Set<UInt64> = []
        var (first, taken) = (0, 0)
        for last in fallen.indices {
            while fallen[first].since + span < fallen[last].since { first += 1 }
            let count = last - first + 1
            guard count >= least, count * 100 > all * percent else { continue }
            for index in max(first, taken)...last { found.insert(fallen[index].replica) }
            taken = last + 1
        }
        return found
    }
}
