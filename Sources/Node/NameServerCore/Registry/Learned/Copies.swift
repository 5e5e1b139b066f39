import Basics
import Remoting

/// What a node keeps about its copies besides their entries in the tables. It is usually empty.
struct Copies {
    private struct Copy {
        var replica: LearnedReplica
        /// The topics that request 216 has deleted, each with the time until which a peer may still report it.
        var deletions: [String: Instant] = [:]
        var isVersionVoid = false
    }

    private var copies: [LiveID: Copy] = [:]

    var count: Int { copies.count }
    var isEmpty: Bool { copies.isEmpty }
    /// All learned replicas, in an order that depends only on the history of this node.
    var all: [LearnedReplica] { copies.sorted { $0.key.index < $1.key.index }.map(\.value.replica) }

    /// The origin and the lease of a copy; nil for a first-hand entry.
    subscript(id: LiveID) -> LearnedReplica? {
        get { copies.isEmpty ? nil : copies[id]?.replica }
        set {
            guard let newValue else {
                copies[id] = nil
                return
            }
            copies[id, default: Copy(replica: newValue)].replica = newValue
        }
    }

    /// Makes the broker's first registration here count as a new DataVersion, even if a later image comes meanwhile. That is due
    /// after its connection has closed, here or at a peer, and after a peer has lifted its wipe.
    mutating func voidVersion(of id: LiveID) { copies[id]?.isVersionVoid = true }

    func isVersionVoid(_ id: LiveID) -> Bool { copies[id]?.isVersionVoid == true }

    // MARK: Deleted topics
    //
    // A peer may send the broker's registration again, and that must not undo a deletion. But no registration arrives that would
    // bring back a topic which the broker still has, so the copy is fetched again when the deletion ends.

    mutating func noteDeletion(of topic: String, at id: LiveID, until end: Instant) {
        copies[id]?.deletions[topic] = end
    }

    /// The deleted topics that a new image still has. The other deletions end, so that the broker can create those topics again.
    mutating func deletedTopics(of id: LiveID, in image: LearnedImage) -> [String] {
        guard let deletions = copies[id]?.deletions.filter({ image.has($0.key) }) else { return [] }
        copies[id]?.deletions = deletions
        return deletions.keys.sorted()
    }

    /// Ends the deletions that peers have had time to follow, and returns the copies that had any.
    mutating func endDeletions(now: Instant) -> [LiveID] {
        let ended = copies.filter { $0.value.deletions.values.contains { $0 < now } }
        for (id, copy) in ended { copies[id]?.deletions = copy.deletions.filter { $0.value >= now } }
        return ended.keys.sorted { $0.index < $1.index }
    }
}
