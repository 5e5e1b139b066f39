import Basics
import Remoting

/// What a node sends of one replica (ImageCoding.swift).
///
/// A peer that fetches a broker gets what the broker has registered. A handover has the queues as this node serves them, with the
/// changes of operators (205, 216, 217, 327). In both, the group's `carrier` adds the group's other topics, and all have marks.
struct ReplicaImage {
    private var topics: [(id: TopicID, value: ImageTopic)] = []
    private var mappings: [TopicID: ImageMapping]
    /// How the registration hash and the number of topics differ from those of the registration.
    private(set) var hashChange: UInt64 = 0, countChange = 0
    /// An upper bound of its bytes in a run. The sum is a bound for several images. The two counts take at most 6.
    private(set) var bytes = 6

    init(of live: LiveID, isHandover: Bool, under key: KeyedHash, _ stale: StaleQueues, _ tables: borrowing RouteTables)
    {
        let (entry, group) = (tables.live[live], tables.live[live].key.group)
        let (isCarrier, hasOrder) = (tables.carrier(of: group) == live, tables.hasOrder(group))
        let staleTopics = isCarrier ? stale.topics(of: group, tables) : []
        mappings = entry.topics.image?.mappings ?? [:]
        bytes += mappings.values.reduce(0) { $0 + $1.encodedBytes }
        for (id, registered) in zip(entry.topics.ids, entry.topics.image?.values ?? []) {
            let name = tables.names.topics.bytes(of: id)
            var value: ImageTopic? = registered
            if isHandover, isCarrier { value = tables.servedValue(of: registered, id, at: live, isExact: hasOrder) }
            if value != registered {
                hashChange ^= registered.hash(name: name, under: key) ^ (value?.hash(name: name, under: key) ?? 0)
            }
            if let value {
                add(value, id, stale.marks(of: id, in: group, stale: staleTopics, isExtra: false, tables), name)
            } else {
                hashChange ^= mappings.removeValue(forKey: id)?.hash(name: name, under: key) ?? 0
                countChange -= 1
            }
        }
        for id in isCarrier ? tables.extraTopics(of: live).sorted() : [] where topics.count < ImageLimits.topics {
            let name = tables.names.topics.bytes(of: id)
            guard let queues = tables.topics.entry(of: group, in: id), ImageLimits.nameBytes.contains(name.count)
            else { continue }
            let marks = stale.marks(of: id, in: group, stale: staleTopics, isExtra: true, tables)
            add(ImageTopic(queues.settings), id, marks, name)
        }
    }

    private mutating func add(_ value: ImageTopic, _ id: TopicID, _ marks: TopicMarks, _ name: UnsafeRawBufferPointer) {
        topics.append((id, value))
        topics[topics.count - 1].value.marks = marks
        // The name with its length, the name's number, and the values.
        bytes += name.count + (name.count < 128 ? 1 : 2) + 3 + value.encodedBytes
    }

    /// The topics come in the order of their numbers, which a new piece of a registration does not change.
    func encode(into encoder: inout ImageEncoder, _ tables: borrowing RouteTables) {
        encoder.beginReplica(topics: topics.count)
        for (id, value) in topics.sorted(by: { $0.id < $1.id }) {
            encoder.add(value, number: id.number, name: tables.names.topics.bytes(of: id))
        }
        for (id, mapping) in mappings { encoder.add(mapping, number: id.number) }
    }
}

extension ImageTopic {
    init(_ queues: QueueSettings, isOrdered: Bool = false) {
        self.init(
            readQueues: queues.readQueues, writeQueues: queues.writeQueues, permission: queues.permission,
            systemFlag: queues.systemFlag, isOrdered: isOrdered)
    }
}

extension RouteTables {
    /// The group's queues that a replica's value of a topic stands for. Those of an acting slave are read-only.
    func entry(for value: ImageTopic, of id: LiveID) -> QueueEntry {
        let isReadOnly = live[id].registered.brokerID != 0 && live[id].registered.actingMaster == true
        return QueueEntry(
            group: live[id].key.group, readQueues: value.readQueues, writeQueues: value.writeQueues,
            permission: isReadOnly ? value.permission & ~PermissionBits.write : value.permission,
            systemFlag: value.systemFlag)
    }

    /// The registered value if the group has these queues, else the group's value; nil if it lacks the topic.
    ///
    /// - Parameter isExact: the value of an acting slave is the group's in any case, so that it shows whether that has the write bit.
    func servedValue(of registered: ImageTopic, _ topic: TopicID, at id: LiveID, isExact: Bool = false) -> ImageTopic? {
        guard var present = topics.entry(of: live[id].key.group, in: topic) else { return nil }
        present.settings.isDropped = false
        return !isExact && present == entry(for: registered, of: id)
            ? registered : ImageTopic(present.settings, isOrdered: registered.isOrdered)
    }
}
