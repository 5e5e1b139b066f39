import Basics
import GossipCore
import NameServerCore

// What the watch keeps of nodes and frames.

extension GossipWatch {
    /// A frame as it was sent.
    struct Frame {
        var from: Int
        var to: Int
        /// The sender's life, from 1.
        var life: Int
        var size: Int
        var message: GossipMessage
        /// The sender's set at that moment: one event may change it several times.
        var root: SketchSymbol?
    }

    /// For how long heartbeats are remembered: longer than any timeout.
    static let memory: Int64 = 900_000_000_000

    /// A heartbeat that a node processed.
    struct Heard {
        /// True time.
        var time: Int64
        /// The node's life.
        var life: Int
        /// What its clock showed.
        var reading: Instant
    }

    /// When a node first measured a peer's clock.
    struct Contact {
        var peerLife: Int
        /// True time when the answer came.
        var time: Int64
        /// What the peer's clock had shown.
        var reading: Instant
    }

    /// A node's gossip and tables at one moment. A class, as it is handed around and too large to be copied.
    final class Look {
        let life: Int
        let tick: Int
        let requests: Int
        let revision: UInt64
        let state: NodeState
        let counters: GossipCounters
        let tables: Counters
        /// By broker.
        let evidence: [[InspectedEvidence]]
        /// Whether there is any.
        let hasEvidence: Bool
        let evidenceRevision: Int
        let learned: [InspectedLearned]
        /// By broker.
        let hearings: [Hearing?]
        /// How often they had been read by then: many events may have one time.
        let hearingsRead: Int
        /// True time when they were read.
        let hearingsReadAt: Int64
        /// Connections open then.
        let streams: Int
        let root: SketchSymbol
        let stall: Duration

        init(
            life: Int, state: TableState, streams: Int, hearings: [Hearing?], hearingsRead: Int, hearingsReadAt: Int64,
            gossip: borrowing Gossip, evidence: [[InspectedEvidence]]
        ) {
            (self.life, tick, requests) = (life, gossip.inspectionTick, state.requests)
            (revision, tables, self.streams) = (state.revision, state.counters, streams)
            (self.state, counters) = (gossip.state, gossip.counters)
            (self.evidence, hasEvidence) = (evidence, gossip.hasInspectedEvidence)
            evidenceRevision = gossip.inspectedEvidenceRevision
            (self.hearings, self.hearingsRead, self.hearingsReadAt) = (hearings, hearingsRead, hearingsReadAt)
            (learned, root, stall) = (gossip.inspectedLearned, gossip.inspectedRoot, gossip.inspectedStall)
        }
    }

    /// The state of a node's tables, in numbers.
    struct TableState {
        var revision: UInt64
        var counters: Counters
        var requests: Int { counters.requestsOfBrokers }
    }
}
