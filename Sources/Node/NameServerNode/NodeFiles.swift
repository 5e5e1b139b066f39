import Basics
import GossipCore
import NameServerCore
import Platform

extension NodeOptions {
    /// Judges the files that the options name, and changes nothing. A start, a reload and `check` all call it.
    ///
    /// - Parameter openStore: for a reload, the path of the store that the node was configured with. That store is not read
    ///   again, and no damage stops a reload.
    /// - Throws: what is wrong with a certificate, the accounts or the store.
    package func judgeFiles(on platform: any Platform, openStore: String? = nil) throws(PlatformError) {
        let log = NodeLog(logger: .silent)
        _ = try RemotingTLS.made(tls, platform: platform, log: log)
        _ = try access.accounts.map { AccountsWatch($0, platform: platform, log: log) }?.load()
        let path = properties.kvConfigPath
        guard !path.isEmpty, path != openStore else { return }
        _ = try KeyValueFiles.Reading(
            path, limit: kvFileLimit, allowsDamage: openStore != nil || hasCopyingPeers, on: platform)
    }

    /// Whether other nodes can send this one their key-values.
    var hasCopyingPeers: Bool {
        guard let gossip, gossip.settings.mode >= .protect else { return false }
        return !gossip.peers.isEmpty || gossip.discovery != nil || gossip.awaitsName
    }
}
