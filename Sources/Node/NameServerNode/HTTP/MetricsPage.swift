// `/metrics`. Names that begin with rocketmq_namesrv_ are those of rocketmq-rust's NameServer for the same meaning; other
// names begin with hearsay_. Unless http.brokerMetrics is set, only a few topics and brokers with problems have their own
// series (FindingMetrics.swift), so the size of the page does not depend on the tables.

import Basics
import FailureDetector
import GossipCore
import HTTPServer
import NameServerCore
import NodeReport
import Platform
import Remoting

extension HTTPShell {
    /// Everything but the series of each broker.
    func appendMetrics(to text: inout MetricsText, namesTopics: Bool) {
        appendNode(&text)
        appendRequests(&text)
        appendLatency(&text)
        appendTables(&text)
        appendFindings(&text, namesTopics: namesTopics)
        appendConnections(&text)
        appendAccess(&text)
        if let gossip = node.gossip {
            appendGossip(gossip, &text)
            appendPeers(gossip.core.figures(now: node.platform.now).peers, &text)
        }
        appendProcess(&text)
    }

    private func appendNode(_ text: inout MetricsText) {
        let readiness = ReadinessReport(node)
        text.single("rocketmq_nameserver_up", .gauge, 1, "Always 1 while the node runs.")
        text.family("hearsay_build_info", .gauge, "Always 1. The labels give the node's name, version and commit.")
        text.sample(
            1,
            ["node": node.name, "version": node.options.software, "commit": node.options.commit ?? "unknown"])
        text.single(
            "hearsay_ready", .gauge, readiness.isReady,
            "1 if clients should use this node. If it is 0, /readyz gives the reason.")
        text.single(
            "hearsay_config_last_reload_successful", .gauge, node.failedReload == nil,
            "0 if the last reload of the configuration, the accounts or a certificate has failed, and otherwise 1. The log has the error."
        )
        text.family(
            "hearsay_certificate_expiry_time_seconds", .gauge,
            "When the certificate of a port (remoting or gossip) expires, in seconds since 1970.")
        for (port, expiry) in node.findings.certificates {
            text.sample(Int(expiry.milliseconds / 1_000), ["port": port])
        }
        text.family("hearsay_loop_lag_seconds", .histogram, "How late the event loop runs its timers.")
        text.histogram(lag.counts, bounds: LoopLag.bounds, sum: lag.total)
    }

    // MARK: Requests

    private func appendRequests(_ text: inout MetricsText) {
        let (counters, counts) = node.inspectTables { ($0.counters, $0.requestCounts) }
        text.family("rocketmq_namesrv_requests_total", .counter, "Requests by class and result.")
        for kind in RequestKind.allCases {
            let ofKind = counts.filter { ($0.code.map { RequestKind($0) } ?? .unknown) == kind }
            text.sample(ofKind.reduce(0) { $0 + $1.succeeded }, ["request_type": kind.label, "result": "success"])
            text.sample(ofKind.reduce(0) { $0 + $1.failed }, ["request_type": kind.label, "result": "error"])
        }
        text.family("hearsay_requests_total", .counter, "Requests by RocketMQ's request code and result.")
        for count in counts {
            let code = count.code.map { "\($0)" } ?? "other"
            text.sample(count.succeeded, ["code": code, "result": "success"])
            text.sample(count.failed, ["code": code, "result": "error"])
        }
        text.single("rocketmq_namesrv_route_request_total", .counter, counters.lookups, "Route lookups.")
        text.family("rocketmq_namesrv_route_errors_total", .counter, "Route lookups that got no route, by cause.")
        text.sample(counters.lookupMisses, ["result": "not_found"])
        text.sample(counters.refusedLookups, ["result": "rejected"])
        text.family(
            "rocketmq_namesrv_route_cache_events_total", .counter,
            "Routes that were joined from bytes kept for each broker group (hit), or had to be encoded (miss).")
        text.sample(counters.cachedRoutes, ["result": "hit"])
        text.sample(counters.encodedRoutes, ["result": "miss"])
        text.single(
            "rocketmq_namesrv_broker_registrations_total", .counter, counters.registrations,
            "Accepted registrations, including heartbeats.")
        text.family(
            "hearsay_registrations_total", .counter,
            "Accepted registrations, by whether they repeated the previous one or changed it.")
        text.sample(counters.heartbeats, ["kind": "repeated"])
        text.sample(counters.changedRegistrations, ["kind": "changed"])
        text.single(
            "hearsay_light_heartbeats_total", .counter, counters.lightHeartbeats,
            "Heartbeats without a registration: BROKER_HEARTBEAT and QUERY_DATA_VERSION.")
        text.single("hearsay_decoded_bodies_total", .counter, counters.decodedBodies, "Registration bodies parsed.")
    }

    private func appendLatency(_ text: inout MetricsText) {
        text.family(
            "rocketmq_namesrv_request_handler_latency", .histogram,
            "Time from reading a request to answering it, in microseconds, by request class.")
        for kind in RequestKind.allCases {
            let (counts, sum) = node.latency.figures(kind)
            text.histogram(counts, micros: RequestLatency.bounds, sum: sum, ("request_type", kind.label))
        }
        text.family(
            "rocketmq_namesrv_route_end_to_end_latency", .histogram,
            "Time from reading a route lookup to passing its answer to the connection, in microseconds.")
        let (counts, sum) = node.latency.figures(.routeRead)
        text.histogram(counts, micros: RequestLatency.bounds, sum: sum, ("result", "success"))
    }

    // MARK: Tables

    private func appendTables(_ text: inout MetricsText) {
        let now = node.platform.now
        let (figures, totals, events) = node.inspectTables {
            ($0.figures(now: now), $0.firstHandTotals, $0.eventCounts)
        }
        text.single(
            "rocketmq_namesrv_active_brokers", .gauge, figures.brokers,
            "Brokers registered first-hand with this node, including slaves.")
        text.single("hearsay_groups", .gauge, totals.groups, "Broker groups registered first-hand.")
        text.single("hearsay_topics", .gauge, totals.topics, "Topics registered first-hand.")
        text.single("hearsay_clusters", .gauge, totals.clusters, "Broker clusters registered first-hand.")
        text.single(
            "hearsay_learned_brokers", .gauge, figures.learned,
            "Brokers in the routes that this node knows only from its peers.")
        text.single(
            "hearsay_protected_brokers", .gauge, figures.held,
            "Brokers whose timeout has passed at this node, and that stay because a peer receives their heartbeats.")
        text.single(
            "hearsay_longest_hold_seconds", .gauge, figures.longestHold,
            "The longest time that a protected broker has been kept beyond its timeout.")
        text.single(
            "hearsay_aside_brokers", .gauge, figures.aside,
            "Brokers excluded from routes before their timeout, because neither this node nor a connected peer gets an answer from them."
        )
        text.single(
            "hearsay_closing_brokers", .gauge, figures.closing,
            "Brokers whose connection closed or was refused, and that stay while the nodes probe them.")
        text.single(
            "hearsay_contested_brokers", .gauge, figures.contested,
            "Pairs of broker name and id that several brokers use, so that the routes alternate between them.")
        let unprobed = node.inspectTables { $0.detector.portProblems(now: node.platform.now).unprobed.count }
        text.single(
            "hearsay_unprobed_brokers", .gauge, unprobed, "Brokers that have never answered this node's regular probes."
        )
        text.single(
            "hearsay_pending_registrations", .gauge, figures.pendingRegistrations,
            "Large registrations that are being decoded.")
        text.single("hearsay_key_value_bytes", .gauge, figures.keyValueBytes, "Bytes of the key-value configuration.")
        text.single(
            "hearsay_storage_failing", .gauge,
            node.options.forbiddenStore != nil || node.keyValues?.trouble != nil || node.history?.isDiskFailing == true,
            "1 if the node cannot write to its disk. /readyz gives the error.")
        text.single(
            "hearsay_unsaved_key_values", .gauge, node.keyValues?.unsavedCount ?? 0,
            "Key-value changes from peers that are in effect but not yet written to disk.")
        text.family("hearsay_table_events_total", .counter, "Changes of the tables by kind.")
        for (kind, count) in events { text.sample(count, ["kind": kind.rawValue]) }
        text.family("hearsay_evictions_total", .counter, "Brokers removed from the tables, by cause.")
        let causes: [TableEvent.Kind] = [.expired, .connectionClosed, .unregistered, .conflict]
        for (kind, count) in events where causes.contains(kind) { text.sample(count, ["cause": kind.rawValue]) }
    }

    private func appendConnections(_ text: inout MetricsText) {
        let counts = node.connectionCounts
        text.single(
            "rocketmq_namesrv_active_connections", .gauge, node.connectionCount,
            "Open connections of brokers, clients and tools.")
        text.family("rocketmq_namesrv_connection_events_total", .counter, "Connections accepted and closed.")
        text.sample(counts.accepted, ["event": "admitted"])
        text.sample(counts.endings.values.reduce(0, +), ["event": "closed"])
        text.family("hearsay_connections_closed_total", .counter, "Closed connections, by cause.")
        for ending in ConnectionCounts.Ending.allCases {
            text.sample(counts.endings[ending, default: 0], ["cause": ending.rawValue])
        }
        text.single(
            "hearsay_displaced_connections_total", .counter, counts.displaced,
            "Connections closed to make room for new ones, because limits.connections was reached.")
        let served = server.counters
        text.family("hearsay_http_requests_total", .counter, "HTTP responses by status code.")
        for status in served.answers.keys.sorted(by: { $0.rawValue < $1.rawValue }) {
            text.sample(served.answers[status, default: 0], ["code": "\(status.rawValue)"])
        }
        text.single("hearsay_http_connections", .gauge, server.openConnections, "Open HTTP connections.")
        text.single("hearsay_http_event_streams", .gauge, server.openEventStreams, "Open HTTP event streams.")
        text.single(
            "hearsay_http_dropped_event_streams_total", .counter, served.droppedEventStreams,
            "Event streams closed because their readers were too slow.")
        text.single(
            "hearsay_http_displaced_connections_total", .counter, served.displacedConnections,
            "HTTP connections that arrived at the connection limit, and displaced another one or got 503.")
    }

    // MARK: Gossip

    private func appendGossip(_ gossip: GossipShell, _ text: inout MetricsText) {
        let figures = gossip.core.figures(now: node.platform.now)
        let counters = gossip.core.counters
        text.family("hearsay_gossip_info", .gauge, "Always 1. The labels give the gossip mode and the cluster label.")
        text.sample(1, ["mode": gossip.options.settings.mode.name, "label": gossip.options.settings.label])
        text.family("hearsay_gossip_state", .gauge, "1 for the current state of the node, 0 for the others.")
        for state in NodeState.allCases { text.sample(figures.state == state, ["state": state.name]) }
        text.single(
            "hearsay_gossip_local_health", .gauge, figures.localHealth,
            "A score that rises when this node's gossip exchanges fail: 0 is healthy, 8 is worst.")
        text.single(
            "hearsay_gossip_late_brokers", .gauge, figures.late,
            "Brokers whose heartbeat is overdue at this node.")
        text.single(
            "hearsay_gossip_tombstones", .gauge, figures.tombstones, "Broker unregistrations that the node remembers.")
        text.single("hearsay_gossip_exchanges_total", .counter, counters.exchanges, "Completed gossip exchanges.")
        text.single(
            "hearsay_gossip_missed_exchanges_total", .counter, counters.missedExchanges,
            "Gossip exchanges that timed out.")
        text.family("hearsay_gossip_frames_total", .counter, "Frames to and from peers.")
        text.sample(counters.framesSent, ["direction": "sent"])
        text.sample(counters.framesReceived, ["direction": "received"])
        text.family("hearsay_gossip_bytes_total", .counter, "Bytes of frames to and from peers.")
        text.sample(counters.bytesSent, ["direction": "sent"])
        text.sample(counters.bytesReceived, ["direction": "received"])
        text.family(
            "hearsay_gossip_refusals_total", .counter,
            "Gossip frames, connections and operations that were refused, by kind.")
        text.sample(counters.malformedFrames, ["kind": "malformed_frame"])
        text.sample(counters.unsolicitedAnswers, ["kind": "unsolicited_answer"])
        text.sample(counters.refusedLinks, ["kind": "link"])
        text.sample(counters.refusedOperations, ["kind": "operation"])
        text.sample(counters.busyAnswers, ["kind": "busy"])
        text.single(
            "hearsay_gossip_dropped_sends_total", .counter, gossip.droppedSends,
            "Gossip messages dropped because a peer did not read them.")
        text.single(
            "hearsay_gossip_reconciliations_total", .counter, counters.reconciliations,
            "Set reconciliations with peers.")
        text.single(
            "hearsay_gossip_holds_total", .counter, counters.holds,
            "Broker removals postponed because a peer received a heartbeat.")
        appendExclusions(of: gossip.node, &text)
        text.single("hearsay_gossip_learned_total", .counter, counters.learned, "Registrations learned from peers.")
        text.single(
            "hearsay_gossip_operations_total", .counter, counters.operations,
            "Administrative changes replicated from peers.")
        text.single(
            "hearsay_gossip_stall_seconds_total", .counter, figures.stalled,
            "Time that this node's clock has lost in pauses.")
        text.single(
            "hearsay_gossip_uncounted_divergences_total", .counter, figures.uncountedDivergences,
            "Divergences not tracked because the table was full.")
    }

    /// How well the nodes tell the dead from the living.
    private func appendExclusions(of node: NameServerNode, _ text: inout MetricsText) {
        let (figures, counters) = node.inspectTables { ($0.detector.figures, $0.detector.counters) }
        text.single(
            "hearsay_spared_brokers", .gauge, figures.keptInOutage,
            "Unreachable brokers that stay in the routes because many hosts are unreachable at once.")
        text.single(
            "hearsay_gossip_put_aside_total", .counter, counters.exclusions,
            "Brokers excluded from routes before their timeout.")
        text.single(
            "hearsay_gossip_brought_back_total", .counter, counters.returns,
            "Excluded brokers that returned to the routes.")
        text.single(
            "hearsay_gossip_false_removals_total", .counter, counters.returnsWithoutHeartbeat,
            "Excluded brokers that turned out to have been running all the time.")
        text.family(
            "hearsay_removal_delay_seconds", .histogram,
            "Time from a broker's last heartbeat or probe answer to its removal from the routes.")
        var (counts, sum) = ([Int](repeating: 0, count: Self.delayBounds.count + 1), Duration.zero)
        for (values, count) in counters.removalDelays.counted {
            let delay = Duration.nanoseconds(values.upperBound)
            counts[Self.delayBounds.firstIndex { delay <= .milliseconds($0) } ?? Self.delayBounds.count] += count
            sum += delay * count
        }
        text.histogram(counts, bounds: Self.delayBounds, sum: sum)
    }

    /// In milliseconds: RocketMQ's timeouts of 10 s and 120 s with their scans, and what lies between.
    private static let delayBounds: [Int64] = [
        1_000, 5_000, 10_000, 20_000, 36_000, 46_000, 60_000, 90_000, 121_000, 131_000,
    ]

    private func appendPeers(_ peers: [GossipFigures.Peer], _ text: inout MetricsText) {
        text.family(
            "hearsay_divergences", .gauge, "Differences between the first-hand tables of this node and a peer, by kind."
        )
        for peer in peers {
            for kind in DivergenceKind.allCases {
                text.sample(peer.divergences[kind, default: 0], ["kind": kind.name, "peer": peer.name])
            }
        }
        text.family("hearsay_gossip_peer_connected", .gauge, "1 if the peer is connected.")
        for peer in peers { text.sample(peer.isConnected, ["peer": peer.name]) }
        text.family("hearsay_gossip_peer_ready", .gauge, "1 if the peer reports that it is ready.")
        for peer in peers { text.sample(peer.state == .ready, ["peer": peer.name]) }
        text.family("hearsay_gossip_peer_exchanges_total", .counter, "Completed gossip exchanges with the peer.")
        for peer in peers { text.sample(peer.exchanges, ["peer": peer.name]) }
        text.family("hearsay_gossip_peer_silence_seconds", .gauge, "Time since the last exchange with the peer.")
        for peer in peers { if let time = peer.sinceExchange { text.sample(time, ["peer": peer.name]) } }
        text.family("hearsay_gossip_peer_round_trip_seconds", .gauge, "How long the last exchange with the peer took.")
        for peer in peers where peer.sinceExchange != nil { text.sample(peer.roundTrip, ["peer": peer.name]) }
        text.family(
            "hearsay_gossip_peer_stall_seconds_total", .counter,
            "Time that the peer's clock has lost in pauses, as this node measures it.")
        for peer in peers { text.sample(peer.stalled, ["peer": peer.name]) }
    }

    private func appendProcess(_ text: inout MetricsText) {
        text.single(
            "process_start_time_seconds", .gauge, Duration.milliseconds(startedAt.milliseconds),
            "When the node started, in seconds since 1970.")
        guard let figures = options.processFigures?() else { return }
        text.single("process_resident_memory_bytes", .gauge, figures.residentBytes, "Resident memory of the process.")
        text.single("process_cpu_seconds_total", .counter, figures.cpuTime, "CPU time of the process.")
    }
}
