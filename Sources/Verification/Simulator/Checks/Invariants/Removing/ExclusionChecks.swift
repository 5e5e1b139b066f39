import Basics
import FailureDetector
import GossipCore
import NameServerCore
import NameServerNode

/// The silence after which a broker is unreachable in the simulator's clusters, in nanoseconds.
private func unreachable(_ cluster: Cluster) -> Int64 {
    min(.seconds(34), max(.seconds(5), cluster.options.heartbeat * 34 / 30)).wholeNanoseconds
}

/// 29: nobody is excluded too early, or stays excluded while a connected peer gets answers from it.
final class NotExcludedEarly: GossipCheck, Invariant {
    let number = 29
    let name = "excluded only when unreachable"
    private var answering = Lasting()

    /// The peer probes every 2 s, this node asks it every 2 s, and the checks look every second.
    private static let relay: Int64 = 6_000_000_000
    /// What a round trip over a sound link may take.
    private static let roundTrip: Int64 = 100_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        for broker in cluster.brokers {
            let isAnswering = node == nil && lasts(broker, cluster)
            for node in node.map({ [$0] }) ?? cluster.nodes where node.runs {
                let view = cluster.truth.views[node.index][broker.index]
                guard !view.isServed, let report = node.report(of: broker), report.excludedAt != nil else { continue }
                if node.startedWith?.gossip?.settings.mode == .observe {
                    return "\(node.host.name) excludes \(broker.replica.label) in mode observe"
                }
                // A learned broker may have given no sign at all.
                let silence = (node.host.now - (report.lastSign == .never ? node.startedByItsClock : report.lastSign))
                    .wholeNanoseconds
                if silence < unreachable(cluster), !seemsKilled(broker, to: node) {
                    return
                        "\(node.host.name) excludes \(broker.replica.label) \(seconds(silence)) after its last answer"
                }
                // A node can ask its peers about a learned broker only once it has learned it.
                let hasAsked =
                    view.token != nil || report.excludedAt.map { node.host.now - $0 > .nanoseconds(Self.relay) } == true
                if isAnswering, hasAsked {
                    return "\(node.host.name) excludes \(broker.replica.label), which answers a peer"
                }
            }
        }
        return nil
    }

    /// When the node last had cause for a doubt that can exclude the broker: a peer's report of a refusal. For a learned broker it
    /// is also a refusal or a close at any node.
    private func doubt(about broker: SimulatedBroker, at node: SimulatedNode) -> Int64? {
        let (cluster, wire) = (watch.cluster, watch.cluster.truth.wire[node, broker])
        guard cluster.truth.views[node.index][broker.index].token == nil, wire.copiedAt != nil else {
            return wire.refusalReportedAt
        }
        return [cluster.truth.wire.doubtedAt[broker.index], wire.refusalReportedAt].compactMap { $0 }.max()
    }

    /// Whether the broker has neither registered nor answered a new probe here since such a doubt.
    private func seemsKilled(_ broker: SimulatedBroker, to node: SimulatedNode) -> Bool {
        let wire = watch.cluster.truth.wire[node, broker]
        guard let reportedAt = doubt(about: broker, at: node), wire.registeredAt ?? 0 <= reportedAt else {
            return false
        }
        // The answer to an earlier probe does not count, and the next one takes a round trip.
        let answeredAt = wire.answeredAt ?? 0
        return answeredAt <= reportedAt || watch.time - answeredAt < Self.roundTrip
            || !watch.cluster.world.isSound(node.host, broker.host)
    }

    /// Whether some node has had answers from the broker for long enough to have reported them.
    private func lasts(_ broker: SimulatedBroker, _ cluster: Cluster) -> Bool {
        let recent = Duration.seconds(20)
        // Only a sign from after a doubt can end the exclusion that it has caused. A node knows its time only to a round trip.
        let reportedAt = cluster.nodes.compactMap { doubt(about: broker, at: $0) }.max()
        let age = min(recent, reportedAt.map { .nanoseconds(watch.time - $0 - Self.roundTrip) } ?? recent)
        let answers =
            watch.calm.duration > Self.relay && broker.host.isOn
            && broker.host.pause == nil
            && cluster.nodes.contains { node in
                // A node whose clock was stopped takes an old answer for a recent one.
                watch.frozen(node.index, since: watch.time - recent.wholeNanoseconds) == 0
                    && watch.hearing(of: broker.index, at: node).map { node.host.now - $0.lastSign < age } == true
            }
        return answering.note(broker.index, answers, at: watch.time) > Self.relay
    }
}

/// 30: a probed broker that has lost power or hangs is excluded 34 s later, unless there is an outage. After 10 s a node copies
/// it only with the length of its silence, and the receiver then excludes it at the same time.
///
/// Limits: for a broker that is learned after its failure it counts from then, and only if all nodes reached the broker
/// until the failure. It does not count an answer that arrives 3 s or more after the failure.
final class DeadBrokersLeave: GossipCheck, Invariant {
    let number = 30
    let name = "dead brokers leave"
    private var minorities = Lasting()

    /// What clocks drift by in that time.
    private static let slack: Int64 = 100_000_000
    /// The silence after which a broker is suspect, and the longest time between the answers of a healthy one.
    private static let suspect: Int64 = 10_000_000_000, probing: Int64 = 3_000_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard cluster.options.mode >= .protect else { return nil }
        if let node { return checkCopies(from: node, cluster) }
        for node in cluster.nodes {
            let isWrong = watch.calm.duration > 0 && node.node?.inspectTables { $0.hasMajority } == false
            // `calm` can be a second old.
            guard minorities.note(node.index, isWrong, at: watch.time) > 2_000_000_000 else { continue }
            return "\(node.host.name) acts as a minority, although all nodes are connected"
        }
        for broker in cluster.brokers {
            guard let stopped = stop(of: broker, before: unreachable(cluster)) else { continue }
            if let node = cluster.nodes.first(where: { serves($0, broker, stopped, cluster) }) {
                return "\(node.host.name) serves \(broker.replica.label), silent for \(seconds(watch.time - stopped))"
            }
        }
        return nil
    }

    /// True time when the broker ended or began to hang, if that is more than `silence` nanoseconds ago.
    private func stop(of broker: SimulatedBroker, before silence: Int64) -> Int64? {
        let pausedAt = broker.host.pause == nil ? nil : watch.cluster.truth.pausedAt[broker.host.index]
        guard let stopped = broker.platform == nil ? broker.endedAt : pausedAt,
            // With ACL 1.0, silence counts from the overdue heartbeat.
            watch.time - stopped > silence + Self.slack
                + (broker.deniesProbes ? max(broker.timeout * 5 / 8, .seconds(34)).wholeNanoseconds : 0),
            // A heartbeat that the network held back counts from its arrival, and a frozen clock makes evidence look newer.
            watch.lastHeard(of: broker.index, except: -1) ?? 0 <= lastActivity(of: broker, until: stopped),
            !watch.wasAnyFrozen(since: stopped)
        else { return nil }
        return stopped
    }

    /// A broker that ends during a pause has sent nothing since that began.
    private func lastActivity(of broker: SimulatedBroker, until stopped: Int64) -> Int64 {
        let (truth, host) = (watch.cluster.truth!, broker.host.index)
        let (paused, resumed) = (truth.pausedAt[host], truth.resumedAt[host])
        return broker.startedAt < paused && paused <= stopped && (resumed < paused || resumed >= stopped)
            ? paused : stopped
    }

    private func checkCopies(from node: SimulatedNode, _ cluster: Cluster) -> String? {
        // Without probes no broker is suspect. Its port still responds to the node's notifications.
        guard node.startedWith?.probes.isEnabled == true else { return nil }
        for frame in watch.frames where frame.from == node.index && !cluster.hasJustResumed(node.host) {
            for record in frame.message.copies {
                let copy = record.summary.identity
                guard let broker = cluster.brokers.first(where: { $0.replica == copy }),
                    let stopped = stop(of: broker, before: Self.suspect),
                    cluster.truth.wire[node, broker].answeredAt ?? .min > stopped - Self.probing,
                    broker.deniesProbes
                        ? record.silence == nil
                        : record.silence?.wholeNanoseconds ?? 0 < watch.time - stopped - Self.slack
                else { continue }
                return
                    "\(node.host.name) copies \(copy.label) to a peer without its silence of \(seconds(watch.time - stopped))"
            }
        }
        return nil
    }

    private func serves(_ node: SimulatedNode, _ broker: SimulatedBroker, _ stopped: Int64, _ cluster: Cluster) -> Bool
    {
        guard node.runs, cluster.truth.views[node.index][broker.index].isServed, !cluster.hasJustResumed(node.host),
            let report = node.report(of: broker)
        else { return false }
        let wire = cluster.truth.wire[node, broker]
        let isOutage = node.node?.inspectTables { $0.detector.isOutage } != false
        // A silence counts that all sources have handed over, if it began with the broker's end. That of a suspect broker counts in an outage too.
        if wire.sign == 0, !wire.wasCopiedWithoutSilence, let since = wire.handedOverSilence,
            (stopped - Self.probing...stopped).contains(since)
        {
            return !isOutage || wire.firstCopiedAt ?? 0 > since + Self.suspect
        }
        if isOutage { return false }
        // Silence counts if the port answered until the end. It counts from a later copy if no peer has had only heartbeats.
        // An answer that the network has held back beyond the end does not show that.
        let answeredAt = wire.answeredAt.flatMap { $0 < stopped + Self.probing ? $0 : nil }
        let known = max(answeredAt ?? .min, wire.copiedAt ?? .min)
        let allProbed =
            cluster.nodes.allSatisfy {
                cluster.world.soundSince($0.host, broker.host) ?? .max < stopped - Self.suspect
            }
        let mustKnow =
            wire.knowsPort && node.startedWith?.probes.isEnabled == true && known > stopped - Self.probing
            && (known == answeredAt || allProbed) && watch.time - known > unreachable(cluster) + Self.slack
        // A broker that answered only the peers in the end is judged by what they could report.
        return mustKnow || report.portAnswer.map { report.lastSign < $0 + .seconds(10) } == true
    }
}

/// 31: while more than half of the hosts are silent nobody is excluded, and only then is exclusion suspended. The exception is a
/// broker that was handed over as silent, and has given the node no sign.
final class OutageChecks: Invariant {
    let number = 31
    let name = "no exclusion in an outage"
    private var unfounded = Lasting()

    /// An outage ends a second after enough hosts are back.
    private static let ending: Int64 = 1_500_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, cluster.options.mode >= .protect else { return nil }
        for node in cluster.nodes {
            let suspect = min(.seconds(10), cluster.options.drainAfter ?? .seconds(10))
            func isPortSilent(_ address: String) -> Bool {
                guard let broker = cluster.allBrokers.first(where: { $0.listens && $0.replica.address == address })
                else { return false }
                let answeredAt = cluster.truth.wire[node, broker].answeredAt ?? 0
                // An answer is dated when its probe was sent, which is long before if it came over a slow link.
                return cluster.world.time - answeredAt >= suspect.wholeNanoseconds
                    || answeredAt <= cluster.world.soundSince(node.host, broker.host) ?? .max
            }
            let withoutSign = cluster.allBrokers.compactMap { broker in
                let contact = cluster.truth.wire[node, broker]
                return contact.handedOverSilence != nil && contact.sign == 0 ? broker.replica.address : nil
            }
            let count =
                node.runs
                ? node.node?.inspectTables {
                    Self.count($0, suspect, now: node.host.now, withoutSign: withoutSign, isPortSilent: isPortSilent)
                }
                : nil
            let isUnfounded = count.map { $0.isOutage && $0.silent * 2 <= $0.all } == true
            if unfounded.note(node.index, isUnfounded, at: cluster.world.time) > Self.ending {
                return "\(node.host.name) sees an outage although most hosts answer"
            }
            if let count, count.excluded * 2 > count.all {
                return "\(node.host.name) excludes \(count.excluded) of \(count.all) hosts"
            }
        }
        return nil
    }

    /// Hosts on which every broker or its port is silent at this node, those on which every one is excluded, and all.
    private static func count(
        _ tables: borrowing NameServer, _ suspect: Duration, now: Instant, withoutSign: [String],
        isPortSilent: (String) -> Bool
    ) -> (silent: Int, excluded: Int, all: Int, isOutage: Bool) {
        guard tables.detector.isOutage || tables.detector.excludedCount > 0 else { return (0, 0, 0, false) }
        let replicas = tables.firstHandTokens.compactMap { tables.summary(of: $0) } + tables.learned.map(\.summary)
        var hosts: [String?: (isSilent: Bool, isExcluded: Bool)] = [:]
        for replica in replicas.map(\.identity) {
            guard let report = tables.brokerID(of: replica).flatMap({ tables.detector.report($0) }) else { continue }
            // A broker whose address another name has taken is unreachable without a long silence.
            let isSilent =
                report.ownSign + suspect <= now || report.state == .unreachable || isPortSilent(replica.address)
            let name = String(replica.address.utf8.prefix { $0 != UInt8(ascii: ":") })
            let host = hosts[name] ?? (true, true)
            hosts[name] = (
                host.isSilent && isSilent,
                host.isExcluded && report.excludedAt != nil && !withoutSign.contains(replica.address)
            )
        }
        return (
            hosts.values.count { $0.isSilent }, hosts.values.count { $0.isExcluded }, hosts.count,
            tables.detector.isOutage
        )
    }
}
