import Basics
import TerminalText

/// Detection time against false removals, with one curve for each failure detector.
///
/// Each detector's own threshold is swept: the heartbeat timeout in `stock` and `off`, and `gossip.unreachableAfter` in `protect`
/// and `replicate`. Detectors are compared at equal false-removal rates, because any of them is fast with a short threshold.
package struct DetectionPicture {
    /// How often a live broker left the routes of a running node.
    struct Rate {
        let removals: Int
        let runs: Int

        init(_ records: [DetectionRecord]) {
            (removals, runs) = (records.count { !$0.missing.isEmpty }, records.count)
        }

        var percent: Double { 100 * Double(removals) / Double(max(1, runs)) }

        /// Wilson's 95 % interval, in percent.
        var interval: ClosedRange<Double> {
            let (count, share, squared) = (Double(max(1, runs)), percent / 100, 1.96 * 1.96)
            let middle = (share + squared / (2 * count)) / (1 + squared / count)
            let half = 1.96 * (share * (1 - share) / count + squared / (4 * count * count)).squareRoot()
            let reach = half / (1 + squared / count)
            return max(0, 100 * (middle - reach))...min(100, 100 * (middle + reach))
        }

        /// `42 % (35 to 49)`.
        var text: String {
            "\(Int(percent.rounded())) % (\(Int(interval.lowerBound.rounded())) to \(Int(interval.upperBound.rounded())))"
        }
    }

    /// One detector with one threshold.
    struct Point {
        let mode: Arm
        let setting: DetectionSetting
        /// Median and longest time, in seconds, for which routes named a broker that had lost power.
        let detection: (median: Double, worst: Double)
        /// The runs in which the broker stayed alive.
        let outages: [DetectionRecord]

        var threshold: Int { setting.unreachableAfter ?? Int(setting.timeout.components.seconds) }
        var rate: Rate { Rate(outages) }
        var bytesPerSecond: Int { outages.compactMap(\.bytesPerSecond).reduce(0, +) / outages.count }
    }

    /// In seconds. The default of `gossip.unreachableAfter` and Apache's timeout are among them.
    static let thresholds = [10, 20, 34, 60, 90, 120]
    /// With fast heartbeats, brokers send this many within a swept timeout, so that one lost heartbeat does not decide.
    private static let heartbeatsPerTimeout = 10
    /// Outages that the broker survives.
    static let outages: [DetectionFault] = [.cutFromOne, .cutFromAll, .variedPause]
    /// The fault whose detection is timed.
    static let death = DetectionFault.powerLoss

    /// For each detector, its points by threshold. Of a threshold's settings, the one with the fewest false removals counts.
    let curves: [(mode: Arm, points: [Point])]
    /// Each detector with its default settings.
    let defaults: [Point]
    /// `defaults`, and the timeouts that detect as `protect` does by default: 34 s with fast heartbeats.
    let mainPoints: [Point]

    private static func detectors(_ modes: [Arm]) -> [Arm] {
        [.stock, .off] + [Arm.protect, .replicate].filter(modes.contains)
    }

    private static func standardSetting(_ mode: Arm, seed: UInt64) -> DetectionSetting {
        var setting = DetectionSetting()
        setting.seed = seed
        if mode.gossips { setting.unreachableAfter = 34 }
        return setting
    }

    /// The settings with this threshold, the one with less traffic first.
    ///
    /// A timeout is tried with the default heartbeat and with a fast one. Neither is always better: a broker with fast
    /// heartbeats gives up its connection sooner, and `stock` removes a broker whose connection closes.
    private static func settings(_ mode: Arm, threshold: Int, seed: UInt64) -> [DetectionSetting] {
        var setting = standardSetting(mode, seed: seed)
        if mode.gossips {
            setting.unreachableAfter = threshold
            return [setting]
        }
        setting.timeout = .seconds(threshold)
        var fast = setting
        fast.heartbeat = .seconds(threshold / heartbeatsPerTimeout)
        return setting.heartbeat < setting.timeout ? [setting, fast] : [fast]
    }

    /// The runs that the picture needs: for `stock`, `off`, and those of `modes` that exclude brokers.
    ///
    /// - Parameter runs: of each fault, for each point.
    package static func jobs(modes: [Arm], runs: ClosedRange<Int>, seed: UInt64) -> [DetectionJob] {
        detectors(modes).flatMap { mode -> [DetectionJob] in
            thresholds.flatMap { settings(mode, threshold: $0, seed: seed) }.flatMap { setting in
                ([death] + outages).flatMap { fault in
                    runs.map { DetectionJob(fault, in: mode, run: $0, setting: setting) }
                }
            }
        }
    }

    /// A point needs at least one death and one outage among the records, which must share one seed.
    package init(_ records: [DetectionRecord]) {
        let seed = records.first?.seed ?? 1
        func point(_ mode: Arm, _ setting: DetectionSetting) -> Point? {
            let own = records.filter { $0.mode == mode && DetectionJob($0).setting == setting }
            let served = Distribution(own.filter { $0.fault == Self.death }.flatMap(\.served))
            let outages = own.filter { Self.outages.contains($0.fault) }
            guard !outages.isEmpty, let median = served.median, let worst = served.worst else { return nil }
            return Point(mode: mode, setting: setting, detection: (median, worst), outages: outages)
        }
        func best(_ mode: Arm, _ threshold: Int) -> Point? {
            Self.settings(mode, threshold: threshold, seed: seed).compactMap { point(mode, $0) }
                .min { $0.rate.percent < $1.rate.percent }
        }
        let modes = Self.detectors(Arm.allCases)
        let all = modes.map { mode in (mode: mode, points: Self.thresholds.compactMap { best(mode, $0) }) }
        curves = all.filter { !$0.points.isEmpty }
        defaults = modes.compactMap { point($0, Self.standardSetting($0, seed: seed)) }
        let timeouts = modes.filter { !$0.gossips }.compactMap { mode in
            Self.settings(mode, threshold: 34, seed: seed).last.flatMap { point(mode, $0) }
        }
        mainPoints = defaults + timeouts
    }

    /// The shortest median detection time with which a curve stays within a false-removal rate, interpolated between its points.
    /// Nil if no swept threshold does.
    static func detection(on points: [Point], atPercent limit: Double, rate: (Rate) -> Double = { $0.percent })
        -> Double?
    {
        guard let index = points.firstIndex(where: { rate($0.rate) <= limit }) else { return nil }
        guard index > 0 else { return points[0].detection.median }
        let (faster, slower) = (points[index - 1], points[index])
        let part = (rate(faster.rate) - limit) / (rate(faster.rate) - rate(slower.rate))
        return faster.detection.median + part * (slower.detection.median - faster.detection.median)
    }

    /// A header row, then one row for each false-removal rate with the detection time of every detector.
    var equalRates: [[String]] {
        func seconds(_ value: Double?) -> String { value.map { "\(Int($0.rounded()))" } ?? "over 120" }
        let rows = [20.0, 30, 40, 50, 60, 70].map { limit -> [String] in
            let cells = curves.map { curve -> String in
                guard let time = Self.detection(on: curve.points, atPercent: limit) else { return "not reached" }
                let low = Self.detection(on: curve.points, atPercent: limit) { $0.interval.lowerBound }
                let high = Self.detection(on: curve.points, atPercent: limit) { $0.interval.upperBound }
                return "\(seconds(time)) s (\(seconds(low)) to \(seconds(high)))"
            }
            return ["\(Int(limit)) %"] + cells
        }
        return [["false removals"] + curves.map(\.mode.rawValue)] + rows
    }

    /// A header row, then one row for each point.
    func rows(of points: [Point]) -> [[String]] {
        let header =
            ["mode", "threshold", "heartbeat", "detection", "worst"] + Self.outages.map(\.rawValue) + ["traffic"]
        let rows = points.map { point -> [String] in
            let rates = Self.outages.map { fault in Rate(point.outages.filter { $0.fault == fault }).text }
            let times = [point.detection.median, point.detection.worst].map { "\(Int($0.rounded())) s" }
            let setting = [point.mode.rawValue, "\(point.threshold) s", SettingSection.text(point.setting.heartbeat)]
            return setting + times + rates + [ReportText.bytes(point.bytesPerSecond) + "/s"]
        }
        return [header] + rows
    }

    /// The two main tables, for a terminal.
    package var lines: [String] {
        func lines(_ title: String, _ rows: [[String]]) -> [String] {
            var table = TextTable(rows[0].map { .left($0) })
            for row in rows.dropFirst() { table.add(row) }
            return ["", title] + table.lines
        }
        return lines("Median detection time at equal false-removal rates (95 % interval):", equalRates)
            + lines("Detection time, false removals by outage (95 % interval) and traffic:", rows(of: mainPoints))
    }

    /// One line for each run.
    package static func csv(_ records: [DetectionRecord]) -> String {
        let lines = records.map { record -> String in
            let numbers: [Int?] = [
                record.run, record.timeout, record.heartbeat, record.unreachableAfter, record.outage,
                record.bytesPerSecond,
            ]
            let times = [record.served.max(), record.missing.reduce(0, +)].map { $0?.description ?? "" }
            let cells = [record.mode.rawValue, record.fault.rawValue] + numbers.map { $0?.description ?? "" } + times
            return cells.joined(separator: ",") + "\n"
        }
        return "mode,fault,run,timeout,heartbeat,unreachableAfter,outage,bytesPerSecond,served,missing\n"
            + lines.joined()
    }
}
