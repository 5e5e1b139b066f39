import Basics
import Serving

@testable import GossipCore

/// One node under test: the core, its tables, its clock, and what became of its directives.
final class CoreNode {
    let name: String
    var settings: GossipSettings
    var core: Gossip
    var tables = HandTables()
    /// This clock less the cluster's.
    var offset: Duration
    /// What the clock shows while it stands still.
    var frozenAt: Instant?
    /// Until when the heartbeats of peers keep each broker.
    var held: [UInt32: Instant] { tables.rows.compactMapValues(\.hearing.heldUntil) }
    /// All other evidence for the failure detector.
    var evidence: [(replica: ReplicaIdentity, evidence: PeerEvidence)] = []
    var learned: [ReplicaIdentity: LearnedReplica] {
        get { tables.learned }
        set { tables.learned = newValue }
    }
    /// The images that came with what was last learned.
    var images: [UInt8] = []
    var events: [GossipEvent] = []
    var states: [NodeState] = []
    var links: [LinkID: (other: CoreNode, link: LinkID)] = [:]
    /// The nodes behind the contacts that follow the listed ones.
    var discovered: [CoreNode] = []
    var isDown = false
    /// Whether its tables refuse every offer, as at a limit.
    var refusesOffers = false
    /// What is left of its stamps at a restart; by default all.
    var stamps = KeptStamps()
    var loseStamps: ((inout KeptStamps) -> Void)?
    /// Keys without one after the last restart.
    var lostStamps: [String] = []
    var applied: [KVOperation] = []
    /// How far its wall clock is ahead.
    var wallError: Duration = .zero
    private var serving: (state: ServingState, incarnation: UInt64)?

    init(_ settings: GossipSettings, incarnation: UInt64, offset: Duration, now: Instant) {
        name = settings.node
        self.settings = settings
        self.offset = offset
        core = Gossip(settings, incarnation: incarnation, seed: incarnation, now: now + offset)
    }

    /// Decides whether the core is ready, as `NameServerNode` does.
    func decideState(now: Instant) {
        guard core.state != .draining else { return }
        var (facts, rules) = (core.progress(now: now), ServingSettings())
        (facts.withBrokers, rules.timeouts) = ([], core.settings.servingTimeouts)
        let (startedAt, incarnation) = (core.context.startedAt, core.incarnation)
        var state =
            if let serving, serving.incarnation == incarnation, NodeState(serving.state) == core.state {
                serving.state
            } else if core.state == .ready {
                ServingState(.serving, now: startedAt)
            } else {
                ServingState(rules, known: KnownGroups(), peers: facts, now: startedAt)
            }
        let effects = state.handle(.gossip(facts), now: now)
        serving = (state, incarnation)
        core.announce(NodeState(state))
        for case .changed(let text, let facts, let isWarning) in effects {
            core.context.log(.state, isWarning ? .warning : .info, facts: facts, text)
        }
    }
}

extension Gossip {
    /// Skips the start, or begins it again.
    mutating func assume(_ new: NodeState) { context.state = new }
}
