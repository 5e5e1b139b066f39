import Basics
import ClusterConfiguration
import ClusterSettings
import GossipCore
import NameServerNode
import Remoting
import Simulator
import TestSupport
import Testing

/// `hearsay simulate --init-settings`.
struct InitSettingsTests {
    @Test func theyAreThoseThatInitWrites() throws {
        let directory = TemporaryDirectory()
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["init", "a", "b", "c"], directory: directory)
        try #require(try process.waitForExit(within: .seconds(300)) == .exit(0), "\(process.errorText)")
        let written = try ClusterConfiguration.load(path: directory.file("cluster.yaml"))

        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.traits) = (ClusterOptions.initMode, Set(Simulator.Trait.allCases))
        cluster.useInitSettings()
        var setup = cluster.setup(name: "a", afterReloads: 0, isShadow: false)
        // The simulator has no TLS, and a label of its own.
        (setup.gossip.security, setup.gossip.label) = (written.gossip.security, written.gossip.label)
        #expect(setup.gossip == written.gossip)
        #expect(setup.timings == written.timings && setup.limits == written.limits && setup.probes == written.probes)
        #expect(setup.views.isEmpty && written.views.isEmpty)
        #expect(cluster.drawnProperties == PropertiesText() && written.nameServerProperties.isEmpty)
    }

    @Test func aSeedKeepsItsFaults() {
        for seed in UInt64(1)...40 {
            var drawn = ClusterOptions(seed: seed)
            drawn.mode = .protect
            drawn.drawWorld()
            var initial = drawn
            initial.useInitSettings()
            let faults = [drawn, initial].map { FaultSchedule.drawn($0, duration: .seconds(600)).map(\.description) }
            #expect(faults[0] == faults[1], "seed \(seed)")
        }
    }
}
