// Nodes do not exchange their settings. Each lists in its status the values that are in force and their age, and `hearsay status`
// compares the lists. So the comparison also works without gossip.

import AccessControl
import Basics
import NameServerCore
import NodeReport
import Platform
import SecureTransport

/// The configured values of the settings that all nodes should share, by key. Equal values have equal texts.
package struct SharedSettings: Sendable {
    /// Those that only a restart changes.
    package var fixed: [String: String] = [:]
    /// Those that a reload changes.
    package var reloadable: [String: String] = [:]
    /// Returns those that request 318 can change. They replace the others.
    let ofProperties: @Sendable (NamesrvProperties) -> [String: String]

    package init(ofProperties: @escaping @Sendable (NamesrvProperties) -> [String: String]) {
        self.ofProperties = ofProperties
    }
}

/// Keeps the values of the shared settings with which the node runs, and when each has last changed.
final class SettingsInForce {
    private typealias Setting = NodeStatus.Setting

    private static let accountsKey = "access.accountsFile"

    private unowned let node: NameServerNode
    private var configured: SharedSettings?
    private var current: [String: (setting: Setting, since: Instant)] = [:]
    /// The last digest of the accounts with its inputs, because it is slow to compute.
    private var digest: (accounts: Accounts, key: PreSharedKey?, text: String?)?

    init(node: NameServerNode) { (self.node, configured) = (node, node.options.shared) }

    /// Takes the values that a reload has applied.
    func reload(_ new: SharedSettings?) {
        for (key, value) in new?.reloadable ?? [:] where configured?.reloadable[key] != nil {
            configured?.reloadable[key] = value
        }
        update()
    }

    /// Call it at the start, and after the properties or the accounts have changed.
    func update() {
        guard let configured else { return }
        let values = configured.fixed.merging(configured.reloadable) { $1 }
            .merging(configured.ofProperties(node.settings)) { $1 }
        let (old, now) = (current, node.platform.now)
        current = [:]
        for setting in values.map({ Setting(key: $0, value: $1) }) + secrets() {
            current[setting.key] = old[setting.key].flatMap { $0.setting == setting ? $0 : nil } ?? (setting, now)
        }
    }

    /// The list for a status, sorted by key.
    ///
    /// A digest of the accounts that no gossip key protects would let its reader test guesses, so only the nodes' hosts get it.
    func report(to origin: RequestOrigin) -> [NodeStatus.Setting] {
        let (policy, now) = (node.access.policy, node.platform.now)
        let hidesAccounts = policy.accounts != nil && keyring == nil && !policy.isNodeHost(origin)
        return current.sorted { $0.key < $1.key }.filter { !hidesAccounts || $0.key != Self.accountsKey }.map {
            var setting = $0.value.setting
            setting.sinceMillis = now.milliseconds(since: $0.value.since)
            return setting
        }
    }

    private var keyring: Keyring? { node.gossip?.options.keyring }

    /// Secrets count by their content, not by the names of their files.
    private func secrets() -> [Setting] {
        var secrets: [Setting] = []
        if node.gossip != nil {
            // The first key dials. The order of the others has no effect.
            let ids = keyring.map {
                [$0.primary.id] + Set($0.secondaries.map(\.id)).subtracting([$0.primary.id]).sorted()
            }
            secrets.append(Setting(secret: "gossip.preSharedKeys", digest: ids?.joined(separator: " ") ?? "null"))
        }
        if let digest = node.access.policy.accounts.map(digest(of:)) ?? "null" {
            secrets.append(Setting(secret: Self.accountsKey, digest: digest, keyID: keyring?.primary.id))
        }
        return secrets
    }

    private func digest(of accounts: Accounts) -> String? {
        let key = keyring?.primary
        if let digest, digest.accounts == accounts, digest.key == key { return digest.text }
        // No gossip label has a space, so gossip never derives the same bytes.
        let text = accounts.digest(key: key?.deriveHashKey(label: "accounts digest") ?? [])
        digest = (accounts, key, text)
        return text
    }
}
