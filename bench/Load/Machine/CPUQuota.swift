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
        // A container has mounted its own cgroup, and only the host has those above it.
        let views = [("/proc/self", ""), ("/proc/\(process)", "/proc/\(process)/root")]
        self.init(
            groups: TextFile.read("/proc/\(process)/cgroup", limit: 16_384),
            mounts: views.flatMap { Mount.all(in: TextFile.read("\($0)/mountinfo"), below: $1) })
    }

    /// Takes the smallest quota of a cgroup and those above it, in version 1 or 2.
    ///
    /// - Parameter groups: the text of /proc/PID/cgroup.
    init?(groups: String, mounts: [Mount]) {
        var found: [(cores: Double, directory: String)] = []
        for line in groups.split(separator: "\n") {
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3, fields[1].isEmpty || fields[1].split(separator: ",").contains("cpu") else {
                continue
            }
            for mount in mounts where mount.isVersion2 == fields[1].isEmpty {
                for directory in mount.directories(downTo: fields[2]) {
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

extension CPUQuota {
    /// A mounted hierarchy of cgroups that can have CPU quotas.
    struct Mount {
        let isVersion2: Bool
        /// The cgroup that is mounted, as the parts of its path.
        let root: [Substring]
        let directory: String

        /// - Parameters:
        ///   - text: of /proc/PID/mountinfo.
        ///   - prefix: the path at which this program finds the root directory of that process.
        static func all(in text: String, below prefix: String) -> [Mount] {
            text.split(separator: "\n").compactMap { line in
                let fields = line.split(separator: " ", omittingEmptySubsequences: false)
                // The type, the source and the options follow a varying number of tags and a dash.
                let kind = Array(fields.dropFirst(6).drop { $0 != "-" }.dropFirst())
                guard kind.count == 3,
                    kind[0] == "cgroup2" || kind[0] == "cgroup" && kind[2].split(separator: ",").contains("cpu")
                else { return nil }
                return Mount(
                    isVersion2: kind[0] == "cgroup2", root: unescaped(fields[3]).split(separator: "/"),
                    directory: prefix + unescaped(fields[4]))
            }
        }

        /// Those of the cgroup and of the cgroups above it. Empty if the cgroup is outside of this mount.
        func directories(downTo group: Substring) -> [String] {
            let path = group.split(separator: "/")
            let steps = path.dropFirst(root.count)
            guard path.starts(with: root), !steps.contains("..") else { return [] }
            return (0...steps.count).map { ([directory[...]] + steps.prefix($0)).joined(separator: "/") }
        }

        private static func unescaped(_ path: Substring) -> String {
            [(#"\040"#, " "), (#"\011"#, "\t"), (#"\012"#, "\n"), (#"\134"#, #"\"#)].reduce(String(path)) {
                $0.replacing($1.0, with: $1.1)
            }
        }
    }
}
