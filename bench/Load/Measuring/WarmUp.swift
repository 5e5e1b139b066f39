/// Decides when a server is warm, from its throughput in consecutive slices of time. A JVM gets faster while it compiles.
struct WarmUp {
    /// The number of slices that every warm-up lasts.
    static let minimumSlices = 10
    /// A JVM on one core can keep one rate for tens of seconds before its compiler has done the rest.
    static let javaMinimum = Duration.seconds(60)
    /// What a result reports if the server was not steady at the end.
    static let warning = "the server was still getting faster at the end of the warm-up"
    /// What a result reports if repeating the rounds did not make them steady.
    static let roundsWarning = "the server was still getting faster in the last rounds, so this is no result"
    /// After so many further slices the measurement starts, even if the server is still getting faster.
    private static let furtherSlices = 50
    /// A smaller increase counts as noise.
    private static let gain = 1.05
    /// The same for rounds, of which there are fewer.
    private static let roundGain = 1.15

    /// Right responses per second in each slice so far.
    var rates: [Double] = []
    /// The number of slices that this one lasts at least.
    var leastSlices = WarmUp.minimumSlices

    /// Whether it has lasted long enough, and the median of the last five slices is no higher than that of the five before them.
    var isSteady: Bool {
        guard rates.count >= leastSlices else { return false }
        let (last, half) = (rates.suffix(Self.minimumSlices), Self.minimumSlices / 2)
        return Spread(Array(last.suffix(half))).median <= Spread(Array(last.prefix(half))).median * Self.gain
    }

    /// Whether the measurement may start.
    var isOver: Bool { isSteady || rates.count >= leastSlices + Self.furtherSlices }

    /// Whether, from some round on, every round was faster than all before it, and by more than noise. It takes three rounds.
    static func getsFaster(_ speeds: [Double]) -> Bool {
        speeds.count >= 3
            && speeds.indices.dropFirst().contains { round in
                let (earlier, later) = (Spread(Array(speeds[..<round])), Spread(Array(speeds[round...])))
                return later.lowest > earlier.highest && later.median > earlier.median * roundGain
            }
    }
}

extension WarmUp {
    init(slice: Duration, isJava: Bool) {
        self.init()
        if isJava { leastSlices = max(leastSlices, Int((Self.javaMinimum / slice).rounded(.up))) }
    }
}
