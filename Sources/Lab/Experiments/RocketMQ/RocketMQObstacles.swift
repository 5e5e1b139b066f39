import Basics
import ClusterConfiguration
import Glibc

extension RocketMQInstallation {
    /// A broker limits `registerNameServerPeriod` to this range.
    private static let heartbeats = Duration.seconds(10) ... .seconds(60)
    /// Apache's NameServer takes another timeout only from brokers with `enableSlaveActingMaster`.
    private static let apacheTimeout = Duration.seconds(120)
    /// Apache's NameServer 4.x has no setting for it.
    private static let scanOfVersion4 = Duration.seconds(10)
    /// A broker refuses sends above this use of its disk.
    private static let diskPercentLimit = 90

    /// Why these programs cannot run the scenario on this host, each with its fix. `LiveSetting` checks the faults.
    func obstacles(to scenario: Scenario, on host: HostResources) -> [String] {
        problems + Self.obstacles(on: host, to: scenario) + Self.obstacles(in: scenario)
    }

    /// What the scenario asks for and these programs do differently, a sentence each.
    func shortcomings(of scenario: Scenario) -> [String] {
        var found: [String] = []
        if versions.rocketMQ.hasPrefix("4."), scenario.arms.contains(.apache),
            scenario.timings.scan != Self.scanOfVersion4
        {
            found.append(
                "Apache's NameServer 4.x scans every 10s, not every \(scenario.timings.scan.text), which can change zombies"
            )
        }
        if scenario.clients.contains(where: { $0.isJava && $0.role == .consumer(readsFromSlaves: true) }) {
            found.append("readFromSlaves has no effect: the brokers keep RocketMQ's default of slaveReadEnable")
        }
        return found
    }

    private static func obstacles(on host: HostResources, to scenario: Scenario) -> [String] {
        var found: [String] = []
        // The resident sizes, in MB, of a broker, a NameServer and a client with the heaps of `RocketMQCommands`.
        let needed =
            250 * scenario.replicas.count + (scenario.arms.contains(.apache) ? 165 : 40) * scenario.nodes.count
            + 120 * scenario.clients.count
        if let available = host.availableMegabytes, available < needed {
            found.append(
                "its processes need about \(needed) MB of memory, and \(available) MB are available: "
                    + "free some, or use fewer brokers and clients")
        }
        if let percent = host.diskPercent, percent > diskPercentLimit {
            found.append(
                "the disk of the results is \(percent) % full, and a broker refuses sends above \(diskPercentLimit) %: "
                    + "free some space, or name another disk with --output")
        }
        // The path goes into class paths, and into properties files, which Java reads as Latin-1 with escapes.
        if !host.workDirectory.allSatisfy({ (" "..."~").contains($0) && $0.isASCII && $0 != ":" && $0 != "\\" }) {
            found.append(
                "Java cannot use \(host.workDirectory): give --output a path in ASCII, without a colon or a backslash")
        }
        return found
    }

    private static func obstacles(in scenario: Scenario) -> [String] {
        var found: [String] = []
        for master in scenario.replicas where master.id == 0 {
            if master.elections != nil {
                found.append(
                    "\(master.group) has elections, and no controller or DLedger group is started: "
                        + "remove the key, or use --driver simulated instead of --rocketmq")
            }
            let heartbeat = master.heartbeat ?? scenario.timings.heartbeat
            if !heartbeats.contains(heartbeat) {
                let key = master.heartbeat == nil ? "timings.heartbeat" : "the heartbeat of \(master.group)"
                found.append("\(key) is \(heartbeat.text), but real brokers accept only 10s to 60s: use such a value")
            }
        }
        if scenario.clients.contains(where: \.isProxy) {
            found.append(
                "a producer has proxy: true, and no proxy is started: remove the key, or use --driver simulated instead of --rocketmq"
            )
        }
        if scenario.arms.contains(.apache), scenario.timings.expiry != apacheTimeout {
            found.append(
                "timings.expiry is \(scenario.timings.expiry.text), but Apache's NameServer always waits 120s for "
                    + "these brokers: use --set timings.expiry=120s, or --arms without apache")
        }
        return found
    }
}

/// What the host has left for a run. A value is nil if it cannot be read.
struct HostResources {
    var workDirectory: String
    var availableMegabytes: Int?
    /// Of the work directory's disk, as `df` prints it.
    var diskPercent: Int?
}

extension HostResources {
    init(workDirectory: String) {
        func number(_ name: String, in path: String) -> Int? {
            let words = WorkDirectory.tail(of: path).split(whereSeparator: \.isWhitespace)
            return (name.isEmpty ? words.first : words.drop { $0 != name }.dropFirst().first).flatMap { Int($0) }
        }
        let host = number("MemAvailable:", in: "/proc/meminfo").map { $0 >> 10 }
        // In a container, /proc/meminfo shows the whole host.
        let container = number("", in: "/sys/fs/cgroup/memory.max").map {
            ($0 - (number("anon", in: "/sys/fs/cgroup/memory.stat") ?? 0)) >> 20
        }
        // The directory may not exist yet.
        var (parts, disk) = (workDirectory.split(separator: "/"), statvfs())
        while statvfs("/" + parts.joined(separator: "/"), &disk) != 0, parts.popLast() != nil {}
        let used = Int(disk.f_blocks - disk.f_bfree)
        let total = used + Int(disk.f_bavail)
        self.init(
            workDirectory: workDirectory, availableMegabytes: [host, container].compactMap { $0 }.min(),
            diskPercent: total > 0 ? (100 * used + total - 1) / total : nil)
    }
}
