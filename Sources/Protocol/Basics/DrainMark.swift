/// The key-value that drains a broker. Its key is the broker's name, and its value is `MILLIS` or `MILLIS force`.
package struct DrainMark: Hashable, Sendable {
    /// The namespace of all marks.
    package static let namespace = "HEARSAY_DRAIN"

    /// When the broker was drained. Of several drained brokers of a topic, the one drained last stays writable.
    package var since: WallTime
    /// Whether it loses the write permission also where it is a topic's last writable broker.
    package var isForced: Bool

    /// A new mark.
    package init(since: WallTime, isForced: Bool) { (self.since, self.isForced) = (since, isForced) }

    /// Reads a stored value. Every value drains, also one that was written by hand.
    package init(value: String) {
        let words = value.split(separator: " ")
        since = WallTime(milliseconds: max(0, words.first.flatMap { Int64($0) } ?? 0))
        isForced = words.contains("force")
    }

    /// As it is stored.
    package var value: String { "\(since.milliseconds)" + (isForced ? " force" : "") }
}
