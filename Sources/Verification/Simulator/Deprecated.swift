// Public names of release 0.1.0. The message of each declaration is its documentation.

extension Truth {
    /// True time when a host last went on after a pause of at least 2 s by its own clock, by host.
    @available(*, deprecated, message: "use resumedAt, which also counts short pauses and those with a stopped clock")
    public var listensSince: [Int64] {
        zip(pauses, frozen).map { pauses, frozen in
            pauses.last { $0.count >= 2_000_000_000 && !frozen.contains(where: $0.overlaps) }?.upperBound ?? 0
        }
    }
}
