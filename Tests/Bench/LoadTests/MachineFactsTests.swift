import TestSupport
import TestTraits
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

    private static let version2 = "30 25 0:25 / /unified rw shared:4 - cgroup2 cgroup2 rw"

    private static func half(in directory: String) -> [String: String] {
        ["\(directory)/cpu.cfs_quota_us": "50000", "\(directory)/cpu.cfs_period_us": "100000"]
    }

    @Test(
        arguments: [
            (
                "0::/pod/box", version2,
                ["unified/pod/cpu.max": "15000 100000", "unified/pod/box/cpu.max": "max 100000"], 0.15
            ),
            (
                "0::/pod/box", version2,
                ["unified/pod/cpu.max": "200000 100000", "unified/pod/box/cpu.max": "50000 100000"], 0.5
            ),
            ("0::/", version2, ["unified/pod/cpu.max": "15000 100000"], nil),
            // The process is outside of the cgroup namespace, whose root has a quota.
            ("0::/../other", version2, ["unified/cpu.max": "15000 100000"], nil),
            // A container has mounted only its own cgroup.
            (
                "3:cpuset:/\n2:cpu,cpuacct:/docker/1/a", "1 0 0:1 /docker/1 /c rw - cgroup cgroup rw,cpu,cpuacct",
                half(in: "c/a"), 0.5
            ),
            ("2:cpu,cpuacct:/docker/2", "1 0 0:1 /docker/1 /c rw - cgroup cgroup rw,cpu,cpuacct", half(in: "c"), nil),
            // CentOS 7.
            (
                "3:cpuacct,cpu:/a", "1 0 0:1 / /cpu,cpuacct rw - cgroup cgroup rw,cpuacct,cpu",
                half(in: "cpu,cpuacct/a"), 0.5
            ),
            ("1:cpu:/a\n0::/b", #"1 0 0:1 / /my\040groups rw - cgroup none rw,cpu"#, half(in: "my groups/a"), 0.5),
            ("1:cpu:/a", "1 0 0:1 / /c rw - cgroup cgroup rw,cpuset", half(in: "c/a"), nil),
            (
                "1:cpu:/", "1 0 0:1 / /c rw - cgroup cgroup rw,cpu",
                ["c/cpu.cfs_quota_us": "-1", "c/cpu.cfs_period_us": "100000"], nil
            ),
        ] as [(String, String, [String: String], Double?)])
    func theSmallestCPUQuotaCounts(groups: String, mounts: String, files: [String: String], cores: Double?) throws {
        let root = TemporaryDirectory()
        for (name, text) in files { try TextFile.write(root.file(name), text + "\n") }
        #expect(CPUQuota(groups: groups, mounts: CPUQuota.Mount.all(in: mounts, below: root.path))?.cores == cores)
    }

    @Test(.slow) func onlyTheCoresThatItMayUseCount() throws {
        let words = "run hit --rate 50 --no-ceiling --repetitions 1 --seconds 0.1 --warm-up 0 --topics 2 --json A"
        let run = try NodeProcess(
            "/usr/bin/taskset",
            arguments: ["-c", "\(try #require(Pinning.ownCores.min()))", ProductsDirectory.executable("hearsay-bench")]
                + words.split(separator: " ").map(String.init))
        #expect(try run.waitForExit(within: .seconds(120)) == .exit(0), "\(run.errorText)")
        #expect(try Report.read(run.directory.file("A")).machine.cores == 1)
    }
}
