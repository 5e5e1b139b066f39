import Glibc

/// What a result must say about where it was measured.
package struct MachineFacts: Hashable, Codable, Sendable {
    /// `AMD EPYC`.
    package var processor: String
    /// Cores that this process may use.
    package var cores: Int
    /// `Linux 6.18.44 x86_64`.
    package var system: String
    /// Of one, five and fifteen minutes when the measurement began.
    package var loadAverage: String
    /// `2026-11-25T23:00:00Z`.
    package var date: String
    /// The CPU quota of this program and of the nodes that it starts, in cores; nil if there is none, and in older files.
    package var cpuQuota: Double?

    /// Reads this machine's.
    package static func read() -> MachineFacts {
        var name = utsname()
        uname(&name)
        return MachineFacts(
            processor: processorName(in: TextFile.read("/proc/cpuinfo", limit: 65_536)),
            cores: Pinning.ownCores.count,
            system: "\(text(&name.sysname)) \(text(&name.release)) \(text(&name.machine))", loadAverage: loadAverage,
            date: now, cpuQuota: CPUQuota.own?.cores)
    }

    /// `0.42 1.40 2.44`.
    package static var loadAverage: String {
        TextFile.read("/proc/loadavg", limit: 256).split(separator: " ").prefix(3).joined(separator: " ")
    }

    /// On arm64, /proc/cpuinfo has no name, but the numbers of the implementer and the part.
    package static func processorName(in cpuinfo: String) -> String {
        func field(_ name: String) -> String? {
            let line = cpuinfo.split(separator: "\n").first { $0.hasPrefix(name) }
            return line?.split(separator: ":", maxSplits: 1).dropFirst().first.map { String($0.drop { $0 == " " }) }
        }
        guard let implementer = field("CPU implementer"), let part = field("CPU part") else {
            return field("model name") ?? "unknown"
        }
        let maker = armImplementers[implementer] ?? "arm64 implementer \(implementer),"
        return "\(maker) \(armParts["\(implementer) \(part)"] ?? "part \(part)")"
    }

    private static let armImplementers = [
        "0x41": "Arm", "0x48": "HiSilicon", "0x61": "Apple", "0x70": "Phytium", "0xc0": "Ampere",
    ]
    /// The cores of common servers.
    private static let armParts = [
        "0x41 0xd08": "Cortex-A72", "0x41 0xd0c": "Neoverse-N1", "0x41 0xd40": "Neoverse-V1",
        "0x41 0xd49": "Neoverse-N2",
        "0x41 0xd4f": "Neoverse-V2", "0x48 0xd01": "Kunpeng 920",
    ]

    private static var now: String {
        var seconds = time(nil)
        var parts = tm()
        gmtime_r(&seconds, &parts)
        var buffer = [CChar](repeating: 0, count: 32)
        strftime(&buffer, buffer.count, "%Y-%m-%dT%H:%M:%SZ", &parts)
        return text(&buffer)
    }

    private static func text<Characters>(_ characters: inout Characters) -> String {
        withUnsafeBytes(of: &characters) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
    }

    private static func text(_ characters: inout [CChar]) -> String {
        String(decoding: characters.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}
