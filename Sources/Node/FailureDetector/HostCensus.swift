import Basics

/// Counts the hosts on which every broker is silent, and decides whether they are so many that it is an outage.
struct HostCensus {
    enum Change {
        case began
        /// Enough hosts are back. The others get a moment to answer before the outage ends.
        case ending
        case ended
    }

    private(set) var silentCount = 0
    private(set) var isOutage = false
    /// When the outage ends unless more hosts fall silent; `.distantFuture` if none is ending.
    private(set) var outageEnd = Instant.distantFuture

    private let outageShare: Int
    private var hosts: [String: (brokers: Int, silent: Int)] = [:]

    init(outageShare: Int) { self.outageShare = outageShare }

    var count: Int { hosts.count }
    /// Whether the next `judge` begins an outage.
    var isOutageDue: Bool { !isOutage && exceedsShare }
    private var exceedsShare: Bool { silentCount * 100 > hosts.count * outageShare }

    mutating func add(_ host: String) { change(host, brokers: 1, silent: 0) }
    mutating func remove(_ host: String) { change(host, brokers: -1, silent: 0) }
    mutating func setSilent(_ isSilent: Bool, on host: String) { change(host, brokers: 0, silent: isSilent ? 1 : -1) }

    private mutating func change(_ host: String, brokers: Int, silent: Int) {
        let old = hosts[host] ?? (0, 0)
        let new = (brokers: old.brokers + brokers, silent: old.silent + silent)
        if old.brokers > 0, old.silent == old.brokers { silentCount -= 1 }
        if new.brokers > 0, new.silent == new.brokers { silentCount += 1 }
        hosts[host] = new.brokers == 0 ? nil : new
    }

    /// Brings `isOutage` up to date, and returns what has changed.
    mutating func judge(now: Instant, grace: Duration) -> Change? {
        if exceedsShare {
            outageEnd = .distantFuture
            defer { isOutage = true }
            return isOutage ? nil : .began
        }
        guard isOutage else { return nil }
        if outageEnd == .distantFuture {
            outageEnd = now + grace
            return .ending
        }
        guard now >= outageEnd else { return nil }
        (isOutage, outageEnd) = (false, .distantFuture)
        return .ended
    }
}
