import TestSupport
import Testing

@testable import Load

@Suite struct MachineFactsTests {
    @Test(arguments: [
        ("processor\t: 0\nmodel name\t: Intel(R) Xeon(R) CPU @ 2.20GHz\n", "Intel(R) Xeon(R) CPU @ 2.20GHz"),
        ("processor\t: 0\nCPU implementer\t: 0x41\nCPU architecture: 8\nCPU part\t: 0xd0c\n", "Arm Neoverse-N1"),
        ("CPU implementer\t: 0x61\nCPU part\t: 0x000\n", "Apple part 0x000"),
        ("CPU implementer\t: 0x99\nCPU part\t: 0x001\n", "arm64 implementer 0x99, part 0x001"), ("", "unknown"),
    ]) func theProcessorHasAName(cpuinfo: String, name: String) {
        #expect(MachineFacts.processorName(in: cpuinfo) == name)
    }

    @Test(
        arguments: [
            ("0::/pod/box", ["pod/cpu.max": "15000 100000", "pod/box/cpu.max": "max 100000"], 0.15),
            ("0::/pod/box", ["pod/cpu.max": "200000 100000", "pod/box/cpu.max": "50000 100000"], 0.5),
            ("0::/", ["pod/cpu.max": "15000 100000"], nil),
            // A container sees its own cgroup as the root.
            (
                "3:cpuset:/\n2:cpu,cpuacct:/docker/1",
                ["cpu,cpuacct/cpu.cfs_quota_us": "30000", "cpu,cpuacct/cpu.cfs_period_us": "100000"], 0.3
            ),
            ("1:cpu:/", ["cpu/cpu.cfs_quota_us": "-1", "cpu/cpu.cfs_period_us": "100000"], nil),
        ] as [(String, [String: String], Double?)])
    func theSmallestCPUQuotaCounts(groups: String, files: [String: String], cores: Double?) throws {
        let root = TemporaryDirectory()
        for (name, text) in files { try TextFile.write(root.file(name), text + "\n") }
        #expect(CPUQuota(groups: groups, roots: [root.path])?.cores == cores)
    }
}
