// Turns the results of comparisons into divergences that an operator can act on. Two healthy nodes differ for a moment whenever a
// registration reaches one before the other. So a difference is noted at every exchange, logged once it has lasted, and logged
// again when it has been resolved. Nothing here changes a route.

import Basics
import ProblemCatalogue

/// Decides what counts as a divergence, words it, and logs its beginning and its end.
final class DivergenceMonitor: GossipPart {
    private typealias Key = DivergenceTable.Key

    /// The last comparison of registrations with a peer, so that an exchange with the same result costs nothing.
    private final class LastComparison: PeerState {
        struct Inputs: Equatable {
            var compared: RootPair?
            var own: SketchSymbol
            var named: Int
            var unnamed: Int
            var isJudged: Bool
        }

        /// Nil if the next comparison must be made in full.
        var inputs: Inputs?
        /// The divergences that have not lasted long enough to be logged.
        var unreported: [Key] = []
    }

    let context: GossipContext
    private(set) var table: DivergenceTable
    private let comparisons = PerPeer<LastComparison>()

    init(_ context: GossipContext) {
        self.context = context
        table = DivergenceTable(persistence: context.settings.persistence)
    }

    func linkClosed(_ peer: Peer) { comparisons.reset(peer) }

    /// Drops the divergences that only an exchange can confirm. They are not resolved, so nothing is logged.
    func disconnected(_ peer: Peer, now: Instant) {
        for key in table.keys(peer: peer.number) where !key.kind.outlivesLink {
            _ = table.cleared(key, at: now)
        }
    }

    /// Drops all divergences of a node that is no longer a peer.
    func forget(_ peer: Peer, now: Instant) {
        for key in table.keys(peer: peer.number) { _ = table.cleared(key, at: now) }
    }

    func prune(now: Instant) { table.prune(at: now) }

    /// A warming node differs from its peers all the time, which is no divergence.
    func mayJudge(_ peer: Peer) -> Bool { context.state != .warming && peer.digest?.state != .warming }

    // MARK: Noting and clearing

    func note(
        _ kind: DivergenceKind, _ peer: Peer, subject: UInt64 = 0, _ replica: ReplicaIdentity? = nil,
        text: @autoclosure () -> String, advice: @autoclosure () -> String, statement: Statement? = nil, now: Instant
    ) {
        let key = Key(peer: peer.number, kind: kind, subject: subject)
        log(table.saw(key, replica, peer: peer.name, at: now, text: text(), advice: advice(), statement: statement))
    }

    func note(_ kind: DivergenceKind, _ peer: Peer, _ statement: Statement, now: Instant) {
        note(kind, peer, text: statement.sentence, advice: statement.adviceForLog, statement: statement, now: now)
    }

    /// Removes a divergence, and logs that if it `isResolved`. A broker also stops being late or missing when it dies.
    func clear(_ kind: DivergenceKind, _ peer: Peer, subject: UInt64 = 0, isResolved: Bool = true, now: Instant) {
        let change = table.cleared(Key(peer: peer.number, kind: kind, subject: subject), at: now)
        if isResolved { log(change) }
    }

    /// This node has received a heartbeat from a replica that was late.
    func heartbeatArrived(from replica: UInt64, now: Instant) {
        for peer in peers { clear(.lateHere, peer, subject: replica, now: now) }
    }

    func replicaLeft(_ replica: UInt64, now: Instant) {
        for peer in peers {
            clear(.lateHere, peer, subject: replica, isResolved: false, now: now)
            clear(.lateThere, peer, subject: replica, isResolved: false, now: now)
        }
    }

    private func log(_ change: DivergenceTable.Change?) {
        switch change {
        case nil: break
        case .reported(let found, let isAlarm):
            // A node that misses many exchanges is probably the cause itself, so it does not warn.
            let warns = isAlarm && context.localHealth.score < LocalHealth.worst / 2
            if warns { context.counters.alarms += 1 }
            context.log(
                .diverged, warns ? .warning : .info, peer: found.peer, replica: found.replica, divergence: found.kind,
                facts: .diverged, "\(found.text). \(found.advice)")
        case .healed(let found, let duration):
            context.log(
                .healed, peer: found.peer, replica: found.replica, divergence: found.kind,
                facts: .healed(afterMillis: duration.wholeMilliseconds),
                "\(resolution(of: found)) (after \(duration.wholeMilliseconds / 1_000) s)")
        }
    }

    private func resolution(of found: Divergence) -> String {
        let (node, broker) = (settings.node, found.replica?.label ?? "a broker")
        return switch found.kind {
        case .lateHere: "\(node) receives heartbeats from \(broker) again"
        case .lateThere: "\(found.peer) receives heartbeats from \(broker) again"
        case .missingHere: "\(broker) is now registered at \(node) too"
        case .missingThere: "\(broker) is now registered at \(found.peer) too"
        case .content: "the registrations of \(broker) at \(node) and \(found.peer) no longer differ"
        case .versionOnly: "the DataVersions at \(node) and \(found.peer) no longer differ"
        case .permission: "the permissions and topics of \(node) and \(found.peer) no longer differ"
        case .keyValue: "the key-values of \(node) and \(found.peer) no longer differ"
        case .duplicateID: "only one node uses the name \(found.peer) now"
        case .clock: "the clocks of \(node) and \(found.peer) agree again"
        case .configuration: "the gossip settings of \(node) and \(found.peer) match again"
        }
    }

    // MARK: Digests

    /// Compares the digests of whole tables, which show that something differs but not what.
    func compare(_ digest: Digest, with peer: Peer, now: Instant) {
        func set(_ kind: DivergenceKind, _ differs: Bool, _ text: @autoclosure () -> String, _ advice: String) {
            guard differs, mayJudge(peer) else { return clear(kind, peer, now: now) }
            note(kind, peer, text: text(), advice: advice, now: now)
        }
        let (node, hasSameRoot) = (settings.node, digest.root == own.sketch.root)
        set(
            .versionOnly, hasSameRoot && digest.versionXor != own.versionDigest,
            "\(node) and \(peer.name) hold the same registrations under different DataVersions",
            "This is normal just after a registration. If it lasts, one of the two nodes misses registrations")
        set(
            .keyValue, digest.keyValueDigest != own.keyValueDigest, "the key-values of \(node) and \(peer.name) differ",
            """
            Run hearsay diff to see the keys, then fix them with hearsay admin kv put or delete. Unlike mqadmin, these \
            commands continue after a node that they cannot reach
            """)
        set(
            .permission,
            hasSameRoot && digest.administrationDigest != own.administrationDigest,
            "write permissions or topics were changed by request on one of \(node) and \(peer.name) only",
            "Run hearsay diff to see where, then repeat hearsay admin perm or topic delete on the node that missed it")
    }

    // MARK: Late brokers

    /// Notes a replica that is late here although the peer has certainly received a later `heartbeat`. Then a link is cut.
    func compareHeartbeat(
        _ heartbeat: AgeBound?, at peer: Peer, of entry: FirstHandSet.Replica, _ hearing: Hearing,
        _ tables: borrowing some Tables, now: Instant
    ) {
        guard own.isLate(entry), let heartbeat, heartbeat.earliest > hearing.lastHeard + hearing.interval * 3 / 4 else {
            return clear(.lateHere, peer, subject: entry.hash, isResolved: false, now: now)
        }
        guard table.isReported(Key(peer: peer.number, kind: .lateHere, subject: entry.hash)) != true,
            let identity = tables.summary(of: entry.token)?.identity
        else { return }
        let node = settings.node
        note(
            .lateHere, peer, subject: entry.hash, identity,
            text:
                "\(node) has received no heartbeat from \(identity.label) for \((now - hearing.lastHeard).inSeconds) s, "
                + "but \(peer.name) received one \(heartbeat.ageHi(at: now).inSeconds) s ago",
            advice: "Check the network from \(identity.address) to \(node): the broker is running, but its "
                + "heartbeats do not reach \(node)", now: now)
    }

    /// Notes the replicas that the peer asks about although this node has a recent heartbeat.
    func compareAsks(
        of peer: Peer, _ difference: Reconciler.Difference, _ tables: borrowing some Tables,
        now: Instant
    ) {
        let noted = table.keys(peer: peer.number, of: [.lateThere])
        if peer.asks.isEmpty, noted.isEmpty { return }
        let (asked, missing) = (Set(peer.asks), Set(difference.onlyHere))
        // A peer also stops asking about a replica that it has removed, or for lack of room.
        let isCurrent =
            asked.count < GossipLimits.asks
            && peer.digest.map { difference.compared == RootPair(own: own.sketch.root, peer: $0.root) } == true
        for key in noted where !asked.contains(key.subject) {
            let isThere = isCurrent && own.replica(hash: key.subject).map { !missing.contains($0.item) } == true
            clear(.lateThere, peer, subject: key.subject, isResolved: isThere, now: now)
        }
        for hash in peer.asks {
            if let entry = own.replica(hash: hash), !missing.contains(entry.item),
                let hearing = tables.hearing(of: entry.token)
            {
                let age = now - hearing.lastHeard
                // The age grows until the next heartbeat, so a reported divergence ends only when the broker is late here too.
                let key = Key(peer: peer.number, kind: .lateThere, subject: hash)
                if table.isReported(key) == true, age < hearing.lateAfter { continue }
                if age < hearing.lateAfter * 3 / 4, let identity = tables.summary(of: entry.token)?.identity {
                    note(
                        .lateThere, peer, subject: hash, identity,
                        text:
                            "\(peer.name) receives no heartbeats from \(identity.label), but \(settings.node) received one "
                            + "\(age.inSeconds) s ago",
                        advice: "Check the network from \(identity.address) to \(peer.name)", now: now)
                    continue
                }
            }
            clear(.lateThere, peer, subject: hash, isResolved: false, now: now)
        }
    }

    // MARK: Registrations

    /// Notes the replicas that only one of the two nodes has, or that they have with different registrations.
    func compareRegistrations(
        with peer: Peer, _ difference: Reconciler.Difference, _ tables: borrowing some Tables,
        now: Instant
    ) {
        // A node that is ready after a handover still waits for the brokers to register.
        let isJudged = mayJudge(peer) && now - max(context.startedAt, peer.startedAt) >= settings.brokersReturn
        // On a new link, or after a change here, a divergence is neither confirmed nor resolved until the difference is known.
        if isJudged, difference.compared?.own != own.sketch.root { return }
        let last = comparisons[peer]
        let inputs = LastComparison.Inputs(
            compared: difference.compared, own: own.sketch.root, named: difference.remote.count,
            unnamed: difference.unnamed.count, isJudged: isJudged)
        if last.inputs == inputs {
            for key in last.unreported { log(table.sawAgain(key, at: now)) }
            return last.unreported.removeAll { table.isReported($0) != false }
        }
        let present = isJudged ? note(difference, peer, tables, now: now) : []
        // An unnamed item may still turn out to be a replica that is missing or different here.
        let isNamed = difference.unnamed.isEmpty || !isJudged
        let kinds: [DivergenceKind] = isNamed ? [.missingHere, .missingThere, .content] : [.missingThere]
        for key in table.keys(peer: peer.number, of: kinds) where !present.contains(key) {
            clear(
                key.kind, peer, subject: key.subject, isResolved: isJudged && own.replica(hash: key.subject) != nil,
                now: now)
        }
        last.unreported = present.sorted().filter { table.isReported($0) != true }
        last.inputs = last.unreported.allSatisfy { table.isReported($0) != nil } ? inputs : nil
    }

    /// Returns the keys of all differences. To keep the turn short it notes only some new ones; the next exchanges continue.
    private func note(
        _ difference: Reconciler.Difference, _ peer: Peer, _ tables: borrowing some Tables,
        now: Instant
    ) -> Set<Key> {
        var present: Set<Key> = []
        var room = GossipLimits.newDivergences
        func isNew(_ kind: DivergenceKind, _ replica: UInt64) -> Bool {
            let key = Key(peer: peer.number, kind: kind, subject: replica)
            present.insert(key)
            guard let isReported = table.isReported(key) else {
                room -= 1
                return room >= 0
            }
            if !isReported { log(table.sawAgain(key, at: now)) }
            return false
        }
        func noteMissing(_ kind: DivergenceKind, _ hash: UInt64, _ identity: ReplicaIdentity?) {
            let (holder, other) = kind == .missingHere ? (peer.name, settings.node) : (settings.node, peer.name)
            note(
                kind, peer, subject: hash, identity,
                text: "\(identity?.label ?? "a broker") is registered at \(holder), but not at \(other)",
                advice: "Check that the broker's namesrvAddr lists \(other), and the network from "
                    + "\(identity?.address ?? "it") to \(kind == .missingHere ? "it" : other)", now: now)
        }
        var here: [UInt64: ReplicaToken] = [:]
        for item in difference.onlyHere { if let entry = own.replica(item: item) { here[entry.hash] = entry.token } }
        for (_, remote) in difference.remote.sorted(by: { $0.key < $1.key }) {
            let identity = remote.summary.identity
            if here.removeValue(forKey: remote.replica) == nil {
                if isNew(.missingHere, remote.replica) { noteMissing(.missingHere, remote.replica, identity) }
            } else if isNew(.content, remote.replica) {
                let nodes = "\(settings.node) and \(peer.name)"
                note(
                    .content, peer, subject: remote.replica, identity,
                    text: "the registrations of \(identity.label) at \(nodes) differ",
                    advice: "Its next registration should fix this. If not, check that it reaches both \(nodes)",
                    now: now)
            }
        }
        for (hash, token) in here.sorted(by: { $0.key < $1.key }) where isNew(.missingThere, hash) {
            noteMissing(.missingThere, hash, tables.summary(of: token)?.identity)
        }
        return present
    }
}

extension DivergenceKind {
    /// Whether it is known without an exchange.
    var outlivesLink: Bool { self == .configuration || self == .duplicateID }
}

extension Statement {
    /// The advice as a sentence of its own.
    var adviceForLog: String { advice.prefix(1).uppercased() + advice.dropFirst() }
}
