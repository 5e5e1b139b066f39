// A node takes a copy of a broker from a peer's image (gossip.md 2.8). The model gets each image as it was sent, and so knows which
// queues a copy must have, which queues an image may have removed, and which it may have made read-only.

import Basics
import Remoting

/// One replica's image, as a peer has sent it to the node.
package struct PeerImage {
    /// The queues that the replica has registered, apart from stale ones.
    package var registered: [String: QueueData] = [:]
    /// The topics that the group has beyond those, apart from stale ones.
    package var extra: Set<String> = []
    /// The topics that the peer has marked as stale.
    package var stale: Set<String> = []
    package var version: DataVersion

    package init(version: DataVersion) { self.version = version }
}

/// A broker that the node has only learned.
package struct CopiedBroker {
    package var identity: ReplicaIdentity
    package var stateVersion: Int64
    /// It selects the image.
    package var registrationHash: UInt64
    package var isExcluded: Bool

    package init(_ identity: ReplicaIdentity, stateVersion: Int64, registrationHash: UInt64, isExcluded: Bool) {
        (self.identity, self.stateVersion) = (identity, stateVersion)
        (self.registrationHash, self.isExcluded) = (registrationHash, isExcluded)
    }
}

/// What the images of one broker name have brought to one life of a node.
struct ReceivedImages {
    /// By address and registration hash: the queues that all images of that registration have.
    fileprivate var registered: [String: [UInt64: [String: QueueData]]] = [:]
    /// The topics that every image has had; nil before the first one.
    fileprivate var inAll: Set<String>?
    fileprivate var stale: Set<String> = []
    /// The DataVersions of the images, and those that increments have led to, each with the topics of these increments.
    fileprivate var versions: [DataVersion: Set<String>] = [:]

    /// Whether an image may have removed the topic from the group.
    func mayHaveRemoved(_ topic: String) -> Bool { inAll?.contains(topic) == false }

    /// Whether an image may have made the group's queues of the topic read-only.
    func mayHaveClosed(_ topic: String) -> Bool { stale.contains(topic) }
}

extension BrokerGroup {
    /// An image removes the topics that it lacks, unless the master has registered them here.
    func mayLack(_ topic: String, after images: ReceivedImages?) -> Bool {
        topics[topic] == nil || images?.mayHaveRemoved(topic) == true && !isNamedByMaster(topic)
    }

    /// Whether a replica has not registered the topic under a new DataVersion since an image. An operator's change then lasts.
    func mayKeepEdit(of topic: String, in images: ReceivedImages?) -> Bool {
        live.values.contains { images?.versions[$0.version]?.contains(topic) == false }
    }
}

extension NameServerModel {
    /// A peer has sent the node an image of a replica.
    package mutating func note(_ image: PeerImage, of broker: ReplicaIdentity, registrationHash hash: UInt64) {
        var known = images[broker.name] ?? ReceivedImages()
        let earlier = known.registered[broker.address]?[hash]
        known.registered[broker.address, default: [:]][hash] = image.registered.filter {
            earlier?[$0.key] != nil || earlier == nil
        }
        // A slave's image removes nothing unless it has topics.
        let topics = image.extra.union(image.registered.keys)
        if broker.id == 0 || !topics.isEmpty { known.inAll = known.inAll?.intersection(topics) ?? topics }
        known.stale.formUnion(image.stale)
        known.versions[image.version] = []
        images[broker.name] = known
        for topic in image.registered.keys { note(broker.name, holds: topic) }
    }

    /// Call it before a registration is applied. An increment brings a new DataVersion, but changes only its own topic.
    mutating func noteIncrement(_ new: Registration) {
        guard new.table.topics.count == 1, let known = images[new.name]?.versions, known[new.table.version] == nil
        else { return }
        let former = withGroup(new.name) { $0.all.compactMap { $0.live[new.place]?.version } }
        guard let changed = former.lazy.compactMap({ known[$0] }).first else { return }
        images[new.name]?.versions[new.table.version] = changed.union(new.table.topics.map(\.name))
    }

    /// The copy that has a broker's id in its group.
    func copy(inPlaceOf new: Registration) -> CopiedBroker? {
        copies.first { $0.identity.name == new.name && $0.identity.id == new.id }
    }

    /// Checks a route against the image of a copied master. It must list the master's queues unless that is excluded, and even then
    /// the node must not deny the topic.
    ///
    /// - Parameter parts: nil if the node has denied the topic.
    func checkCopies(in parts: [String: RoutePart]?, of topic: String) throws(Complaint) {
        guard !deletedTopics.contains(topic) else { return }
        for copy in copies where copy.identity.id == 0 && (parts == nil || !copy.isExcluded) {
            let (name, address) = (copy.identity.name, copy.identity.address)
            guard let wanted = images[name]?.registered[address]?[copy.registrationHash]?[topic] else { continue }
            guard let queues = parts?[name]?.queues, parts?[name]?.data?.brokerAddrs[0] == address else {
                throw Complaint(
                    "route of \(topic): lacks the learned \(copy.identity.label), whose image has the topic")
            }
            // An operator's change outlasts a second image of the same DataVersion.
            let mayBeEdited = rules?.hearsay.wasAdded(topic, to: name) == true
            if !mayBeEdited, Hearsay.withoutPermission(queues) != Hearsay.withoutPermission(wanted) {
                throw Complaint("route of \(topic): \(name) has \(text(queues)), and its image \(text(wanted))")
            }
        }
    }
}
