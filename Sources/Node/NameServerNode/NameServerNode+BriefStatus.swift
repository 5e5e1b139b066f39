import Basics
import GossipCore
import NameServerCore
import NodeReport
import Platform
import Serving

// What a simulated experiment reads of a node, without a request and without JSON.

extension NameServerNode {
    /// See `NameServer.briefStatus`.
    package func briefStatus() -> NodeStatus { core.briefStatus(now: platform.now) }

    /// The members of GET_GOSSIP_STATUS that say what the node serves, and whether it agrees with its peers; nil in mode off.
    package func briefGossipReport() -> GossipReport? {
        guard let gossip else { return nil }
        let status = gossip.core.status(tables: core, now: platform.now)
        var report = GossipReport()
        (report.mode, report.state) = (gossip.options.settings.mode.name, NodePhase(rawValue: status.state.name))
        report.peers = status.peers.map { peer in
            var brief = GossipReport.Peer()
            (brief.connected, brief.agrees) = (peer.isConnected, peer.agrees)
            brief.state = peer.digest.map { NodePhase(rawValue: $0.state.name) }
            return brief
        }
        report.divergences = status.divergences.map { divergence in
            var brief = GossipReport.Divergence()
            (brief.kind, brief.peer) = (EventCause(rawValue: divergence.kind.name), divergence.peer)
            (brief.broker, brief.id) = (divergence.replica?.name, divergence.replica?.id)
            (brief.reported, brief.text) = (divergence.isReported, divergence.text)
            return brief
        }
        report.brokers = status.replicas.map { replica in
            var brief = GossipReport.Broker()
            (brief.name, brief.id, brief.address) = (
                replica.identity.name, replica.identity.id, replica.identity.address
            )
            (brief.source, brief.ageMillis) = (
                BrokerSource(rawValue: replica.source.rawValue), replica.age?.wholeMilliseconds
            )
            return brief
        }
        let counters = gossip.core.counters
        report.counters = ["alarms": counters.alarms, "bytesSent": counters.bytesSent]
        return report
    }
}
