import Basics
import FailureDetector
import GossipCore
import NameServerCore
import NodeReport
import ProblemCatalogue
import Remoting
import SecureTransport
import Serving

// The answer to GET_GOSSIP_STATUS (29002): one node's account of its peers and of how their tables differ, as JSON.

extension GossipShell {
    /// Adds the members of the answer.
    func encodeStatus(to json: inout JSONWriter) {
        let status = core.status(tables: node.core, now: now)
        let settings = options.settings
        json.member("node", settings.node)
        json.member("mode", settings.mode.name)
        json.member("state", status.state.name)
        json.member("label", settings.label)
        json.member("incarnation", hexadecimal(core.incarnation))
        if let keyring = options.keyring { json.member("keys", keyring.all.map(\.id)) }
        json.member("protocol", GossipFrame.newestVersion)
        json.member("uptimeMillis", status.uptime.wholeMilliseconds)
        json.member("warmUpLeftMillis", node.core.serving.startTimeLeft(now: now)?.wholeMilliseconds)
        json.member("localHealth", status.localHealth)
        json.member("stallMillis", status.stalled.wholeMilliseconds)
        json.member("peers", status.peers) { encode($1, &$0) }
        if !options.nodes.isEmpty { json.member("nodeList", options.nodes) { $0.add($1.address.description) } }
        json.member("divergences", status.divergences) { encode($1, &$0) }
        json.member("brokers", status.replicas) { encode($1, &$0) }
        json.member("totals") { json in
            json.member("protected", status.replicas.count { $0.source == .protected })
            json.member("learned", status.replicas.count { $0.source == .learned })
            json.member("tombstones", status.tombstones)
            json.member("floors", status.floors)
            json.member("divergences", status.divergences.count)
        }
        json.member("counters") { json in
            for (name, value) in core.counters.named {
                json.key(name)
                json.add(value)
            }
            let detector = node.inspectTables { $0.detector.counters }
            json.member("putAside", detector.exclusions)
            json.member("broughtBack", detector.returns)
            json.member("falseRemovals", detector.returnsWithoutHeartbeat)
            json.member("droppedSends", droppedSends)
        }
    }

    /// Adds the members `mode`, `incarnation` and `peers`.
    func encodeMembership(to json: inout JSONWriter) {
        json.member("mode", options.settings.mode.name)
        json.member("incarnation", hexadecimal(core.incarnation))
        json.member("peers", core.status(tables: node.core, now: now).peers) { encode($1, &$0) }
    }

    /// Adds what gossip knows of one broker group: `mode`, `state`, and the entries of `encodeStatus` that are about it.
    func encodeAccount(of group: String, to json: inout JSONWriter) {
        let status = core.status(tables: node.core, now: now)
        json.member("mode", options.settings.mode.name)
        json.member("state", status.state.name)
        json.member("brokers", status.replicas.filter { $0.identity.name == group }) { encode($1, &$0) }
        json.member("divergences", status.divergences.filter { $0.replica?.name == group }) { encode($1, &$0) }
    }

    private func encode(_ peer: GossipStatus.Peer, _ json: inout JSONWriter) {
        var report = GossipReport.Peer()
        (report.name, report.address) = (peer.name, peerAddress(peer.name)?.description)
        (report.connected, report.downMillis) = (peer.isConnected, peer.down?.wholeMilliseconds)
        report.incarnation = peer.incarnation.map(hexadecimal)
        if let digest = peer.digest {
            (report.mode, report.state) = (digest.mode.name, NodePhase(rawValue: digest.state.name))
            (report.brokers, report.late) = (Int(digest.replicas), Int(digest.late))
        }
        if let since = peer.sinceExchange {
            (report.lastExchangeMillis, report.roundTripMicros) = (
                since.wholeMilliseconds, peer.roundTrip.wholeNanoseconds / 1_000
            )
        }
        report.offsetUncertaintyMicros = peer.offsetUncertainty.map { $0.wholeNanoseconds / 1_000 }
        (report.stallMillis, report.exchanges) = (peer.stalled.wholeMilliseconds, peer.exchanges)
        (report.agrees, report.problem) = (peer.agrees, peer.problem)
        json.add(encoding: report)
    }

    private func encode(_ divergence: Divergence, _ json: inout JSONWriter) {
        var report = GossipReport.Divergence()
        let broker = divergence.replica
        (report.kind, report.peer) = (EventCause(rawValue: divergence.kind.name), divergence.peer)
        (report.cluster, report.broker, report.id, report.address) = (
            broker?.cluster, broker?.name, broker?.id, broker?.address
        )
        (report.sinceMillis, report.reported) = ((now - divergence.since).wholeMilliseconds, divergence.isReported)
        (report.text, report.advice, report.parameters) = (
            divergence.text, divergence.advice, divergence.statement?.parameters
        )
        json.add(encoding: report)
    }

    private func encode(_ replica: GossipStatus.Replica, _ json: inout JSONWriter) {
        let learned = node.inspectTables { $0.learned(replica.identity) }
        json.object { json in
            json.member("cluster", replica.identity.cluster)
            json.member("name", replica.identity.name)
            json.member("id", replica.identity.id)
            json.member("address", replica.identity.address)
            json.member("source", replica.source.rawValue)
            json.member("ageMillis", replica.age?.wholeMilliseconds)
            json.member("timeoutMillis", replica.timeout.wholeMilliseconds)
            json.member("heldMillis", replica.remaining?.wholeMilliseconds)
            json.member("origin", learned?.origin)
            json.member("originSource", learned?.originSource)
            json.member("oldestMillis", replica.oldest?.wholeMilliseconds)
            json.member("provisional", replica.isProvisional)
            json.member("evidence", replica.evidence) { json, testimony in
                json.object { json in
                    json.member("peer", testimony.peer)
                    json.member("ageMillis", testimony.age.wholeMilliseconds)
                    json.member("connected", testimony.isConnected)
                }
            }
            encodeSilence(of: replica, &json)
        }
    }

    /// Adds the member `absence` for a broker that is suspect or unreachable.
    private func encodeSilence(of replica: GossipStatus.Replica, _ json: inout JSONWriter) {
        let now = now
        guard let id = node.core.brokerID(of: replica.identity),
            let report = node.core.detector.report(id),
            report.state == .suspect || report.state == .unreachable
        else { return }
        let own = report.ownSign == .never ? [] : [(options.settings.node, now - report.ownSign)]
        json.member("absence") { json in
            json.member("account", node.core.silence(of: id, now))
            json.member("reason", report.silence.map { "\($0)" })
            json.member("asideMillis", report.excludedAt.map { now.milliseconds(since: $0) })
            json.member("spared", node.core.detector.isOutage)
            json.member("nodes", own + replica.signs.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }) {
                json, sign in
                json.object { json in
                    json.member("node", sign.0)
                    json.member("processAgeMillis", sign.1.wholeMilliseconds)
                    json.member("saysGone", sign.1 >= node.core.detector.timeouts.unreachable)
                }
            }
        }
    }

    private func hexadecimal(_ word: UInt64) -> String {
        let digits = String(word, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
