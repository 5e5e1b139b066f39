import TestSupport
import Testing

@testable import ClusterConfiguration

@Suite struct RetiredSettingTests {
    private let directory = TemporaryDirectory()

    private func settings(_ text: String, _ overrides: SettingOverrides = .init()) throws -> NodeSettings {
        try directory.write("nodes: [{name: a, listen: '127.0.0.1:1'}]\n" + text, to: "cluster.yaml")
        return try NodeSettings(file: directory.file("cluster.yaml"), node: "a", overrides: overrides)
    }

    private func unused(_ account: SettingAccount) -> [String] {
        account.entries.filter { $0.status.text == "without effect" }.map(\.name)
    }

    @Test func aFileThatNamesThemOpens() throws {
        let found = try settings(
            "limits.routeCacheBytes: 1MiB\ngossip: {mode: replicate, applyUnregister: true, replicate: [perm, kv]}")
        #expect(unused(found.fileAccount) == RetiredSetting.all.map(\.key))
    }

    @Test func variablesAndPropertiesThatNameThemAreAccepted() throws {
        var overrides = SettingOverrides()
        try overrides.add("limits.routeCacheBytes", "0B", source: "namesrv.properties:1")
        try overrides.add(environment: [
            "HEARSAY_GOSSIP_APPLY_UNREGISTER": "true", "HEARSAY_GOSSIP_REPLICATE": "kv,perm",
        ])
        #expect(try settings("gossip: {mode: replicate}", overrides).cluster.gossip.mode == .replicate)
        #expect(
            unused(overrides.account) == [
                "limits.routeCacheBytes", "HEARSAY_GOSSIP_APPLY_UNREGISTER", "HEARSAY_GOSSIP_REPLICATE",
            ])
    }
}
