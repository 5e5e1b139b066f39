import Glibc

/// The limit of CPU time that a container or a systemd unit sets for a process.
package struct CPUQuota: Equatable {
    /// CPU seconds in each second.
    package let cores: Double
    /// The directory of the cgroup that sets it.
    private let directory: String

    /// This program's; nil if it has none.
    static let own = CPUQuota(of: getpid())

    /// Nil if the process has none.
    init?(of process: pid_t) {
        // Below the root of that process, its container has mounted its own cgroup.
        self.init(
            groups: TextFile.read("/proc/\(process)/cgroup", limit: 16_384),
            roots: ["/sys/fs/cgroup", "/proc/\(process)/root/sys/fs/cgroup"])
    }

    /// Takes the smallest quota of a cgroup and those above it, in version 1 or 2.
    ///
    /// - Parameters:
    ///   - groups: the text of /proc/PID/cgroup.
    ///   - roots: where cgroups are mounted.
    init?(groups: String, roots: [String]) {
        var found: [(cores: Double, directory: String)] = []
        for line in groups.split(separator: "\n") {
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3, fields[1].isEmpty || fields[1].split(separator: ",").contains("cpu") else {
                continue
            }
            let steps = fields[2].split(separator: "/")
            for root in roots {
                for depth in 0...steps.count {
                    let directory = ([root[...], fields[1]] + steps[..<depth]).joined(separator: "/")
                    if let cores = Self.cores(in: directory) { found.append((cores, directory)) }
                }
            }
        }
        guard let smallest = found.min(by: { $0.cores < $1.cores }) else { return nil }
        (cores, directory) = smallest
    }

    /// The number of periods so far in which the quota was used up.
    var throttledPeriods: Int {
        let words = Self.words(in: "\(directory)/cpu.stat")
        return words.drop { $0 != "nr_throttled" }.dropFirst().first.flatMap { Int($0) } ?? 0
    }

    /// `a CPU quota of 0.30 cores`.
    static func text(_ cores: Double) -> String { "a CPU quota of \(cores.decimals(2)) cores" }

    /// How the note about a run that was throttled begins.
    static let warning = "throttled by"

    private static func cores(in directory: String) -> Double? {
        let words = ["cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us"].flatMap {
            Self.words(in: "\(directory)/\($0)")
        }
        // No quota is written as `max` or -1.
        guard words.count == 2, let quota = Double(words[0]), let period = Double(words[1]), quota > 0, period > 0
        else { return nil }
        return quota / period
    }

    private static func words(in file: String) -> [Substring] {
        TextFile.read(file, limit: 4_096).split(whereSeparator: \.isWhitespace)
    }
}
