// What a node takes over while it runs (SIGHUP). Everything that can fail, reading files above all, comes first; then all of it
// counts at once. What only a restart changes is left as it is: `ConfigurationChange` and `PropertyEffect` say what that is.

import AccessControl
import Basics
import NameServerCore
import Platform

extension NameServerNode {
    /// RocketMQ's settings in force.
    package var settings: NamesrvProperties { core.properties }

    /// Takes over from other options: RocketMQ's settings and the limits of the tables as far as they count while a node runs,
    /// access and accounts, views, TLS, how long connections may idle, `http.brokerMetrics`, the list of nodes, the gossip keys, who may
    /// gossip; and the level of the log.
    ///
    /// Certificates and accounts are reloaded even if their names are the same.
    ///
    /// - Throws: when certificates or accounts cannot be used, a port cannot be opened, or the node is stopping; then nothing has changed.
    package func reconfigure(_ new: NodeOptions, level: LogLevel) throws(PlatformError) {
        guard shutdownPhase == .running else {
            throw PlatformError(operation: "reconfigure", name: "stopping", message: "the node is stopping")
        }
        let newAccess = try access.prepare(new.access)
        let newTLS = try preparedTLS(new.tls)
        try use(views: new.views)

        let old = (policy: access.policy, tls: tls?.options)
        if newTLS !== tls {
            tls?.stop()
            tls = newTLS
            tls?.start()
        }
        log.logger.logLevel = level
        access.use(newAccess)
        core.change(clusters: new.access.rules.clusters)
        core.change(new.limits)
        core.change(new.properties)
        useIdleTimeout(new.stream.idleTimeout)
        serving.listed.nodes = new.otherNodes
        if let gossip = new.gossip { self.gossip?.reconfigure(gossip) }
        if let http = new.http { self.http?.reconfigure(http) }
        hosts.refresh()
        settingsInForce.reload(new.shared)
        refusedReload = nil
        for id in connections.keys.sorted() {
            connections[id]?.policyChanged()
            connections[id]?.tlsChanged(hasNewAuthority: old.tls?.authority != tls?.options.authority)
        }
        let hasNewTLS = old.tls != tls?.options
        if hasNewTLS || old.policy.rules.lookup != access.policy.rules.lookup { http?.closeStreams() }
        if hasNewTLS || old.policy.rules != access.policy.rules || old.policy.accounts != access.policy.accounts {
            refusedBrokers.rulesChanged()
            serving.dismissUnlistedClusters()
        }
    }

    /// Takes the name and the peers of the node's entry in the list of nodes, which was not known at the start.
    package func join(_ new: NodeOptions) {
        guard shutdownPhase == .running else { return }
        (name, listedAddress) = (new.name, new.listedAddress)
        core.name = new.name
        serving.listed.nodes = new.otherNodes
        if let gossip = new.gossip { self.gossip?.join(gossip) }
        hosts.refresh()
    }

    /// A certificate that was made for testing stays, so that clients need not get used to another one.
    private func preparedTLS(_ new: RemotingTLSOptions?) throws(PlatformError) -> RemotingTLS? {
        if let tls, let new, tls.options == new, new.files == nil { return tls }
        return try RemotingTLS.made(new, platform: platform, log: log)
    }
}
