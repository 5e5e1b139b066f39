import AccessControl
import Basics
import GossipCore
import NameServerCore
import Platform
import Serving

/// Hands events to the node's `ServingState`, and carries out what it decides.
final class ServingShell {
    let listed: ListedNodes

    private unowned let node: NameServerNode
    /// Nil if the node does not remember its brokers.
    private var files: BrokerFiles?
    private var isRunning = false
    private var timerAt: Instant?
    private lazy var timer = node.platform.makeTimer { [unowned self] in
        timerAt = nil
        node.advance { handle(.timer) }
    }

    init(node: NameServerNode) { (self.node, listed) = (node, ListedNodes(node: node)) }

    func start() {
        let (options, now) = (node.options, node.platform.now)
        if options.remembersBrokers, !options.properties.kvConfigPath.isEmpty {
            files = BrokerFiles(besides: options.properties.kvConfigPath, on: node.platform, node.log) {
                [unowned self] in groups
            }
        }
        var known =
            options.allBrokerGroups.isEmpty
            ? files?.stored ?? KnownGroups() : KnownGroups(names: options.allBrokerGroups)
        known.withoutMaster.formUnion(ofUnlistedClusters(known.names))
        let peers = node.inspectGossip { $0.progress(now: now, admits: options.access.rules.admits(cluster:)) }
        node.core.serving = ServingState(
            ServingSettings(options), known: known, peers: peers ?? PeerProgress(), now: now)
        isRunning = true
        handle(.timer)
    }

    func stop() {
        isRunning = false
        timer.cancel()
        files?.stop()
        listed.stop()
    }

    /// Stops waiting for the groups that a reload has kept out.
    func dismissUnlistedClusters() {
        let names = ofUnlistedClusters(node.core.serving.missingGroups)
        if !names.isEmpty { handle(.unlisted(names)) }
    }

    /// Those of the groups whose RocketMQ cluster is known, and may not register.
    private func ofUnlistedClusters(_ names: Set<String>) -> Set<String> {
        let rules = node.access.policy.rules
        guard rules.clusters != nil, !names.isEmpty else { return [] }
        // The topics' file serves where the other one has no clusters, as after an upgrade.
        var clusters = node.core.rememberedClusters.merging(files?.stored.clusters ?? [:]) { $1 }
        let atPeers = listed.brokers.map { ($0.name, $0.cluster) }
        clusters.merge(Dictionary(atPeers) { rules.admits(cluster: $0) ? $0 : $1 }) { own, _ in own }
        return names.filter { clusters[$0].map(rules.admits(cluster:)) == false }
    }

    /// The tables have changed.
    func changed(_ event: TableEvent) {
        files?.update()
        let content = node.core.content
        if content == .empty, let hasTimedOut = isTimeout(event) { handle(.lastBrokerLeft(hasTimedOut: hasTimedOut)) }
        // `node.core.serving` would copy the whole state, for each changed registration.
        if content != node.inspectTables({ $0.serving.content }) { handle(.tables(content)) }
        let isArrival = event.kind == .registered || event.kind == .learned
        // A slave that is elected registers again. Only a starting node needs that frequent kind of event.
        guard isArrival || event.kind == .reregistered && node.inspectTables({ $0.serving.isStarting }),
            let broker = event.broker, broker.id == 0
        else { return }
        // The stored list has only groups with topics, so one without any does not show that the list is outdated.
        let hasTopics = node.core.hasTopics(ofBroker: broker.name)
        handle(.master(broker.name, isFirstHand: event.kind != .learned && hasTopics))
    }

    /// Whether a broker has left for lack of heartbeats; nil if the event is no removal.
    private func isTimeout(_ event: TableEvent) -> Bool? {
        switch event.kind {
        case .expired: return true
        case .connectionClosed, .unregistered: return false
        case .learnedDropped:
            guard case .learnedExpired = event.facts, let broker = event.broker else { return false }
            // A lease also ends when the broker unregisters at a peer.
            return node.inspectGossip { $0.inspectTombstone(of: $0.settings.hash.replica(broker)) == nil }
        default: return nil
        }
    }

    func handle(_ event: ServingEvent) {
        guard isRunning else { return }
        for effect in node.core.serving.handle(event, now: node.platform.now) { carryOut(effect) }
        node.gossip?.announce(
            NodeState(node.core.serving), waitsSince: node.core.serving.waitsSince)
        let next = node.core.serving.nextTimer
        guard next != timerAt else { return }
        timerAt = next
        if let next { timer.start(at: next) } else { timer.cancel() }
    }

    private func carryOut(_ effect: ServingEffect) {
        switch effect {
        case .ask(let skipped):
            // An empty handover does not show that a peer has no brokers, if this node may have kept them out.
            listed.ask(except: node.access.policy.rules.clusters == nil ? skipped : []) { [unowned self] in handle($0) }
        case .store: files?.update()
        case .changed(let text, let facts, let isWarning):
            var event = GossipEvent(kind: .state, level: isWarning ? .warning : .info, text: text)
            event.facts = facts
            node.report(event)
        case .gaveUp(let text): node.log.logger.warning(text, metadata: ["event": "brokersOverdue"])
        case .refusesBrokers(let text): node.log.logger.warning(text, metadata: ["event": "brokersRefused"])
        case .lostBrokers:
            node.log.logger.warning(
                "this node has lost all brokers. It refuses lookups until one returns, so that clients keep their routes. "
                    + "Check the brokers, and the network from them to this node", metadata: ["event": "brokersLost"])
        }
    }

    /// What the next start should know.
    private var groups: KnownGroups {
        node.inspectTables { tables in
            let missing = tables.serving.missingGroups
            var groups = KnownGroups(names: missing.union(tables.brokersWithTopics))
            groups.withoutMaster = groups.names.filter { !tables.hasMaster($0) && !missing.contains($0) }
            groups.waited = tables.serving.waited(now: node.platform.now).filter { !tables.hasMaster($0.key) }
            let stored = files?.stored.clusters ?? [:]
            guard tables.hasSeveralClusters || !stored.isEmpty else { return groups }
            for name in groups.names { groups.clusters[name] = tables.cluster(ofGroup: name) ?? stored[name] }
            if Set(groups.clusters.values).count < 2 { groups.clusters = [:] }
            return groups
        }
    }
}

extension ServingSettings {
    fileprivate init(_ options: NodeOptions) {
        self.init()
        let gossip = options.gossip?.settings
        timeouts = ServingTimeouts(
            heartbeat: gossip?.heartbeat ?? options.limits.brokerTimeout / 4, expiry: options.limits.brokerTimeout,
            period: gossip?.period ?? .seconds(1))
        hasListedNodes = !options.otherNodes.isEmpty
        trustsGossip = gossip?.mode ?? .off >= .protect
        if trustsGossip, options.gossip?.gatesUnknownTopics == true {
            gate = .whileNotReady
        } else if !options.gatesAfterRestart {
            gate = .never
        }
    }
}
