// The images that a node sends of its replicas (ImageCoding.swift).
//
//     for a peer that learns a broker   what the broker has registered
//     for a handover                    the same with the changes of operators (205, 216, 217, 327), and the learned replicas
//
// With marks, both also have the group's other topics, so that the receiver gives the same routes.

import Basics
import FailureDetector

/// What one image of a group carries beyond its registration.
struct Leftovers {
    /// The group's topics that the image lacks, by number.
    var extra: [(id: TopicID, topic: ImageTopic)] = []
    /// It omits `assumed`.
    var presence: [TopicID: TopicMarks.Presence] = [:]
}

extension BrokerRegistry {
    /// - Parameter withChanges: applies the changes of operators.
    func encodeImage(of replica: ReplicaToken, withChanges: Bool, withMarks: Bool, into encoder: inout ImageEncoder) {
        guard let live = tables.live.inUse(replica) else { return encoder.beginReplica(topics: 0) }
        let image = tables.live[live].topics.image
        let count = image?.values.count ?? 0
        var changed: [TopicID: ImageTopic] = [:]
        var deleted: Set<TopicID> = []
        var added: [(id: TopicID, topic: ImageTopic)] = []
        if withChanges {
            firstHand?.forEachChangedTopic(of: live, tables) { id, registered, served in
                if served == nil { deleted.insert(id) }
                guard let served else { return }
                if registered == nil { added.append((id, served)) } else { changed[id] = served }
            }
        }
        let leftovers = withMarks ? leftovers(of: live) : Leftovers()
        added += leftovers.extra.prefix(max(0, ImageLimits.topics - count - added.count))
        func add(_ id: TopicID, _ topic: ImageTopic) {
            var topic = topic
            if withMarks {
                topic.marks = TopicMarks(
                    ordering: ordering(of: id), presence: leftovers.presence[id] ?? .assumed,
                    isExtra: topic.marks.isExtra)
            }
            encoder.add(topic, number: id.number, name: tables.names.topics.bytes(of: id))
        }
        let awaited = withMarks ? awaitedTopics(of: live).prefix(max(0, ImageLimits.topics - count - added.count)) : []
        encoder.beginReplica(topics: count - deleted.count + added.count + awaited.count)
        tables.live[live].topics.forEachInImage { id, value in
            if !deleted.contains(id) { add(id, changed[id] ?? value) }
        }
        for (id, mapping) in image?.mappings ?? [:] where !deleted.contains(id) {
            encoder.add(mapping, number: id.number)
        }
        for (id, topic) in added { add(id, topic) }
        for place in awaited {
            var topic = learnedTable[place].topic
            topic.marks = TopicMarks(ordering: topic.marks.ordering, presence: topic.marks.presence, isExtra: true)
            encoder.add(topic, number: number(of: place.topic), name: learnedTable.topicNames.bytes(of: place.topic))
        }
    }

    /// The topics that routes have only from the learned entry which is giving way to the replica.
    private func awaitedTopics(of live: LiveID) -> [LearnedEntry.Place] {
        let group = tables.live[live].key.group
        guard !learnedTable.isEmpty, let id = learnedTable.entryGivingWay(to: tables.identity(of: live)),
            contributor(to: shownGroup(group)) == id
        else { return [] }
        let registered = Set(tables.live[live].topics.ids)
        return learnedTable[id].places.filter { place in
            guard let topic = shownTopic(place.topic).firstHand else { return true }
            return !registered.contains(topic) && tables.topics.entry(of: group, in: topic) == nil
        }
    }

    /// Both tables number their names. In one run a name has one number, the first-hand one if there is any.
    private func number(of topic: LearnedTopicID) -> UInt32 {
        tables.names.topics.lookup(learnedTable.topicNames.bytes(of: topic))?.number ?? topic.number | 1 << 31
    }

    func ordering(of topic: TopicID) -> TopicMarks.Ordering {
        guard tables.topics.exists(topic) else { return .unknown }
        return tables.topics.ordered.contains(topic) ? .ordered : .plain
    }

    /// - Parameter index: of the learned entry, which need not be in use.
    func encodeImage(ofLearned index: Int, withMarks: Bool, into encoder: inout ImageEncoder) {
        guard index < learnedTable.entries.count, let entry = learnedTable.entries[index] else {
            return encoder.beginReplica(topics: 0)
        }
        let places = withMarks ? entry.places : entry.places.filter { !learnedTable[$0].topic.marks.isExtra }
        encoder.beginReplica(topics: places.count)
        for place in places {
            let name = learnedTable.topicNames.bytes(of: place.topic)
            let number = number(of: place.topic)
            var topic = learnedTable[place].topic
            if !withMarks { topic.marks = TopicMarks() }
            encoder.add(topic, number: number, name: name)
            if let mapping = entry.mappings[place.topic] { encoder.add(mapping, number: number) }
        }
    }

    // MARK: Marks

    /// Empty unless the replica supplies its group's topics. If none does, as after the master of a 4.x slave has left, they go
    /// with the replica that has the smallest id.
    func leftovers(of live: LiveID) -> Leftovers {
        let group = tables.live[live].key.group
        guard tables.groups.exists(group), let first = tables.groups[group].slots.first,
            tables.topicSource(of: group) ?? tables.live(of: first, in: group) == live
        else { return Leftovers() }
        var leftovers = Leftovers()
        if tables.live[live].registered.brokerID == 0 {
            for topic in unregisteredTopics(in: group, of: .firstHand(live)) {
                leftovers.presence[topic] = .unregistered
            }
        }
        for topic in droppedTopics(of: group) { leftovers.presence[topic] = .dropped }
        let (record, contributes) = (tables.live[live].topics, tables.live[live].applied.contributes)
        if contributes, firstHand?.residueCount(of: live, tables) == 0 { return leftovers }
        let registered = record.image == nil ? [] : record.ids
        var others = topics(of: group, outside: registered)
        // A handover has the additions of 217 as changes of operators, but only in an image that supplies the topics.
        if contributes {
            others.subtract(firstHand?.unregisteredAdditions(to: group, tables) ?? [])
        } else {
            others.formUnion(tables.groups[group].addedTopics.subtracting(registered))
        }
        for id in others.sorted() {
            if let topic = extraTopic(id, of: group) { leftovers.extra.append((id, topic)) }
        }
        return leftovers
    }

    /// The group's queues of a topic; nil if it has none, or if no image can carry the name.
    func extraTopic(_ id: TopicID, of group: GroupID) -> ImageTopic? {
        guard let entry = tables.topics.entry(of: group, in: id),
            ImageLimits.nameBytes.contains(tables.names.topics.bytes(of: id).count)
        else { return nil }
        var topic = ImageTopic(
            readQueues: entry.readQueues, writeQueues: entry.writeQueues, permission: entry.permission,
            systemFlag: entry.systemFlag)
        topic.marks = TopicMarks(isExtra: true)
        return topic
    }

    /// A digest of `leftovers` that is the same at all nodes which have the same ones; 0 without any.
    func marksDigest(of replica: ReplicaToken) -> UInt64 {
        guard let live = tables.live.inUse(replica), let hash = imageHash else { return 0 }
        let leftovers = leftovers(of: live)
        var digest: UInt64 = 0
        for topic in Set(leftovers.extra.map(\.id)).union(leftovers.presence.keys) {
            let presence = UInt64(leftovers.presence[topic]?.rawValue ?? 0)
            digest &+= hash.hash(tables.names.topics.bytes(of: topic)) &* (2 * presence + 1)
        }
        return digest
    }
}
