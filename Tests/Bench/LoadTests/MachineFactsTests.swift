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
}
