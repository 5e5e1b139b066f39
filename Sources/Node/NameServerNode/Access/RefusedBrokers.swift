import AccessControl
import Basics
import GossipCore
import NameServerCore
import NodeReport
import Platform
import ProblemCatalogue
import Remoting
import Serving

/// The brokers that the access rules or the TLS mode keep out, and which of them belong to the cluster.
///
/// Anybody can try to register, so a refusal alone is only a notice. It is an alarm if the cluster is known to have that broker,
/// or if the node has no other, unless another broker with its name and id is accepted. `ServingState` gets the refused brokers that a peer has. Those of a RocketMQ cluster that
/// is not listed are kept out on purpose, so it gets them only if the list allows no broker at all, which shows a wrong name.
final class RefusedBrokers {
    /// Why a registration was refused.
    enum Cause {
        case address(RequestOrigin)
        /// Its RocketMQ cluster is not listed.
        case cluster
        /// An account, a view or TLS, in words.
        case other(String)

        /// For metrics, which everybody may read, and so must not have the rules.
        var keyword: String {
            switch self {
            case .address: "address"
            case .cluster: "cluster"
            case .other: "credentials"
            }
        }
    }

    private struct Refusal {
        var cause: Cause
        var host: String
        var first: Instant
        var last: Instant
        /// It stays true after the broker has left all tables.
        var isKnown = false
    }

    /// How long a refusal counts. Brokers register at least once a minute.
    private static let memory = Duration.seconds(62)
    /// How many refused brokers are kept. Strangers give way to known brokers.
    private static let limit = 256
    /// The longest name or address that is kept, in bytes.
    private static let textBytes = 255
    /// How often the listed nodes are asked for their brokers while any broker is refused.
    private static let inquiryInterval = Duration.seconds(5)

    private unowned let node: NameServerNode
    private var refusals: [ReplicaIdentity: Refusal] = [:]
    /// The peers' brokers that have not tried yet and will probably be refused, each with the target of its probes.
    private var foreseen: [ReplicaIdentity: ProbeEndpoint] = [:]
    /// The hosts whose client certificates were refused since the last `tick`, with the reason.
    private var failedHandshakes: [String: String] = [:]
    private var rulesChangedAt: Instant?
    private var nextInquiry = Instant.zero

    init(node: NameServerNode) { self.node = node }

    // MARK: Inputs

    /// The registration in the node's `header` was refused.
    func note(from host: String, _ cause: Cause) {
        func text(_ name: StaticString) -> String? {
            node.header.field(name).map { String(decoding: $0.prefix(Self.textBytes), as: UTF8.self) }
        }
        guard let name = text("brokerName") else { return }
        let broker = ReplicaIdentity(
            cluster: text("clusterName") ?? "", name: name, id: node.header.integer("brokerId") ?? 0,
            address: text("brokerAddr") ?? "")
        add(broker, from: host, cause)
    }

    /// A TLS handshake has failed for lack of a valid client certificate. It names no broker, so it counts for those on that host.
    func noteHandshake(from host: String, because reason: String) {
        if failedHandshakes.count < Self.limit { failedHandshakes[host] = reason }
    }

    private func add(_ broker: ReplicaIdentity, from host: String, _ cause: Cause) {
        let (now, old) = (node.platform.now, refusals[broker])
        guard !hasAcceptedHolder(broker, at: broker.address) else { return }
        let isKnown = !hasAcceptedHolder(broker) && (old?.isKnown == true || isKnown(broker))
        if old == nil, refusals.count >= Self.limit {
            guard isKnown, let stranger = refusals.first(where: { !$0.value.isKnown })?.key else { return }
            refusals[stranger] = nil
        }
        refusals[broker] = Refusal(cause: cause, host: host, first: old?.first ?? now, last: now, isKnown: isKnown)
        // A flood from strangers must not cost a review each. `tick` follows within a second.
        if old == nil, isKnown, isAtPeer(broker) { review() }
    }

    func take(_ event: TableEvent) {
        guard let broker = event.broker else { return }
        if event.kind == .learned, isEarly, let learned = node.core.learned(broker), learned.silentSince == nil {
            guard foreseen[broker] == nil, let target = learned.probeTarget, wouldRefuse(target) else { return }
            // A broker registers only every 30 s, and a node with a handover would be ready long before it has refused one.
            foreseen[broker] = target
            review()
        } else if event.kind == .registered, refusals[broker] != nil || foreseen[broker] != nil {
            review()
        }
    }

    /// The listed nodes have named their brokers.
    func peersAnswered() {
        if !refusals.isEmpty || !foreseen.isEmpty { review() }
    }

    /// A reload or a changed accounts file has changed who may register.
    func rulesChanged() {
        rulesChangedAt = node.platform.now
        node.serving.handle(.rulesChanged)
        review()
    }

    /// Called once a second.
    func tick() {
        if !failedHandshakes.isEmpty { attributeHandshakes() }
        guard !refusals.isEmpty || !foreseen.isEmpty else { return }
        review()
        guard !refusals.isEmpty, node.platform.now >= nextInquiry else { return }
        nextInquiry = node.platform.now + Self.inquiryInterval
        node.serving.listed.ask(except: []) { _ in }
    }

    private func attributeHandshakes() {
        let probed = node.probeTargets.hosts.map { (node.core.identity(of: $0), $1) }
        let listed = node.serving.listed.brokers.map { ($0, Address($0.address)?.host ?? "") }
        for (broker, host) in probed + listed {
            if let reason = failedHandshakes[host], !hasAcceptedHolder(broker) {
                add(broker, from: host, .other(reason))
            }
        }
        failedHandshakes = [:]
    }

    // MARK: Judging

    private var isEarly: Bool { node.inspectTables { $0.serving.isEarly(now: node.platform.now) } }

    /// A broker is probed at the address that it registers from, unless `probes.advertisedNetworks` has the one that it advertises.
    private func wouldRefuse(_ target: ProbeEndpoint) -> Bool {
        let isSource = !node.options.probes.isInAdvertisedNetworks(target.address)
        return isSource && !node.access.policy.admits(.register, from: RequestOrigin(peer: target.address))
            || !target.isSecure && node.tls?.options.mode == .enforcing
    }

    private func review() {
        let (now, policy, isEarly) = (node.platform.now, node.access.policy, isEarly)
        refusals = refusals.filter { broker, refusal in
            if case .address(let origin) = refusal.cause, policy.admits(.register, from: origin) { return false }
            if case .cluster = refusal.cause, policy.rules.admits(cluster: broker.cluster) { return false }
            return now - refusal.last < Self.memory && !hasAcceptedHolder(broker, at: broker.address)
        }
        for (broker, refusal) in refusals {
            refusals[broker]?.isKnown = !hasAcceptedHolder(broker) && (refusal.isKnown || isKnown(broker))
        }
        foreseen = foreseen.filter { isEarly && wouldRefuse($1) && !hasAcceptedHolder($0) }
        let isListWrong = policy.rules.clusters != nil && allowsNoKnownBroker
        func slots(_ brokers: some Sequence<ReplicaIdentity>) -> Set<String> {
            Set(
                brokers.filter { (isListWrong || policy.rules.admits(cluster: $0.cluster)) && isAtPeer($0) }.map(\.slot)
            )
        }
        node.serving.handle(
            .refusals(seen: slots(refusals.filter(\.value.isKnown).keys), foreseen: slots(foreseen.keys)))
    }

    /// Whether this node has no broker, and the listed nodes have only brokers of RocketMQ clusters that may not register here.
    private var allowsNoKnownBroker: Bool {
        let clusters = Set(node.serving.listed.brokers.map(\.cluster))
        return node.core.content == .empty && !clusters.isEmpty
            && !clusters.contains(where: node.access.policy.rules.admits(cluster:))
    }

    /// Whether the current rules accept the heartbeats of a broker with this name and id, and with this address if one is given.
    private func hasAcceptedHolder(_ broker: ReplicaIdentity, at address: String? = nil) -> Bool {
        guard let last = node.core.lastHeartbeat(of: broker.name, id: broker.id, at: address) else { return false }
        return last >= rulesChangedAt ?? last && node.platform.now - last < Self.memory
    }

    private func isAtPeer(_ broker: ReplicaIdentity) -> Bool {
        node.core.learned(broker) != nil || node.serving.listed.has(broker)
            || node.inspectGossip { $0.cutOffBrokers.contains(broker) } == true
    }

    private func isKnown(_ broker: ReplicaIdentity) -> Bool {
        node.inspectTables {
            $0.isRegistered(broker.name, id: broker.id) || $0.hasTopics(ofBroker: broker.name)
                || !$0.serving.isNew(group: broker.name)
        } || isAtPeer(broker)
    }

    // MARK: Reports

    private typealias Entry = (key: ReplicaIdentity, value: Refusal)

    private func entries(areAlarms: Bool) -> [Entry] {
        if refusals.isEmpty { return [] }
        let hasNoBroker = node.core.content == .empty
        return refusals.filter { ($0.value.isKnown || hasNoBroker) == areAlarms }.sorted {
            ($0.key.slot, $0.key.address, $0.key.cluster) < ($1.key.slot, $1.key.address, $1.key.cluster)
        }
    }

    /// The line of configuration that allows all alarms that are refused for their address, or else the first refused cluster.
    var allowingLine: String? {
        let alarms = entries(areAlarms: true)
        let cluster = alarms.first { if case .cluster = $0.value.cause { true } else { false } }?.key.cluster
        return networksLine(allowing: alarms) ?? cluster.flatMap { node.access.policy.line(allowing: $0)?.text }
    }

    private func networksLine(allowing entries: [Entry]) -> String? {
        let origins = entries.compactMap { if case .address(let origin) = $0.value.cause { origin } else { nil } }
        return origins.isEmpty ? nil : node.access.policy.line(allowing: origins, .register)?.text
    }

    /// One alarm for each name and id.
    var alarms: [(broker: String, host: String, reason: String)] {
        var slots: Set<String> = []
        return entries(areAlarms: true).filter { slots.insert($0.key.slot).inserted }.map {
            ($0.key.slot, $0.value.host, $0.value.cause.keyword)
        }
    }

    /// One finding for each name and id, the alarms first.
    var findings: [NodeFinding] {
        var slots: Set<String> = []
        return [true, false].flatMap { areAlarms in
            let entries = entries(areAlarms: areAlarms)
            // Nobody should paste a line that allows several strangers at once.
            let line = areAlarms || entries.count == 1 ? networksLine(allowing: entries) : nil
            return entries.filter { slots.insert($0.key.slot).inserted }.map { entry in
                let since = node.platform.now - entry.value.first
                var finding = NodeFinding(
                    statement(of: entry, networksLine: line), sinceMillis: since.wholeMilliseconds)
                if !areAlarms { finding.reducedLevel = .notice }
                return finding
            }
        }
    }

    private func statement(of entry: Entry, networksLine: String?) -> Statement {
        let (broker, policy) = (entry.key, node.access.policy)
        var statement = Statement(.refusedBroker, broker.slot, [.host: entry.value.host, .address: broker.address])
        switch entry.value.cause {
        case .address(let origin):
            statement.values[.detail] = policy.reason(.register, origin)
            statement.values[.setting] = networksLine
        case .cluster:
            statement.problem = .refusedCluster
            statement.values[.detail] = policy.reason(cluster: broker.cluster)
            statement.values[.setting] = policy.line(allowing: broker.cluster)?.text
        case .other(let reason): statement.values[.detail] = reason
        }
        return statement
    }
}

extension ReplicaIdentity {
    /// `broker-a:0`.
    fileprivate var slot: String { "\(name):\(id)" }
}
