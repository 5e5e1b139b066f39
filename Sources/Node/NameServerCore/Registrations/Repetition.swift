// Compares a registration with the last one of the same replica.

import Basics
import Remoting

extension RouteTables {
    /// The live entry whose last accepted registration has the same fields as this one.
    ///
    /// A RocketMQ heartbeat is a full registration with every topic. This compares its header fields, and `isRegistered` compares
    /// its body.
    func registeredAlike(_ header: borrowing CommandHeader) -> LiveID? {
        guard let address = header.field("brokerAddr"), let cluster = header.field("clusterName"),
            let name = header.field("brokerName"),
            let id = live(clusterName: cluster, addressText: address, groupName: name)
        else { return nil }
        let group = live[id.index].group
        guard header.integer("brokerId") == live[id.index].brokerID,
            isSame(header.field("haServerAddr"), live[id.index].haAddress),
            isSame(header.field("__ZONE_NAME"), groups[group.index].zone),
            header.integer("heartbeatTimeoutMillis") == live[id.index].givenTimeout,
            header.boolean("enableActingMaster") == live[id.index].actingMaster,
            header.version == live[id.index].layout.version,
            (header.boolean("compressed") == true) == live[id.index].layout.isCompressed
        else { return nil }
        return id
    }

    /// Whether nothing has changed the group or its queues since the replica's last registration (another replica, 104, 205, 216,
    /// 217, 327, an expiry), so that repeating it can neither restore nor change anything.
    func isUntouched(since id: LiveID) -> Bool {
        live[id.index].revisedAt == groups[live[id.index].group.index].revisedAt
    }

    /// Whether the body is that of the last registration or of a piece of its table: by length and checksums, without the time
    /// that 5.x brokers write into each.
    func isRegistered(_ body: UnsafeRawBufferPointer, crc32: UInt32, by id: LiveID) -> Bool {
        if live[id.index].body?.isRepeated(by: body, crc32: crc32) == true { return true }
        return live[id.index].pieces.contains { $0.isRepeated(by: body, crc32: crc32) }
    }

    /// Stores the DataVersion and the fingerprint of an applied registration.
    mutating func remember(_ body: RegistrationBody, _ fingerprint: BodyFingerprint?, of id: LiveID, _ arrival: Arrival)
    {
        live[id.index].dataVersion = body.dataVersion
        // A body without a time stamp was given the time of its arrival and equals no other, not even itself (3.3).
        let isRepeatable = body.dataVersion.timestamp != arrival.wallTime.milliseconds
        live[id.index].body = isRepeatable ? fingerprint.map { RememberedBody($0, unread: body.unreadDigits) } : nil
    }

    /// Whether the replica holds the place that it registered for, and no other.
    func isInPlace(_ entry: LiveID) -> Bool {
        let group = live[entry.index].group
        let slot = ReplicaSlot(
            brokerID: live[entry.index].brokerID, address: live[entry.index].address,
            cluster: live[entry.index].cluster)
        return exists(group) && groups[group.index].slots.contains(slot)
            && groups[group.index].slots.allSatisfy { $0 == slot || $0.address != slot.address }
    }

    /// The replica that supplies the group's topics: the one with the smallest id that contributes any.
    func topicSource(of group: GroupID) -> LiveID? {
        for slot in groups[group.index].slots {
            guard let id = live(cluster: slot.cluster, address: slot.address, group: group) else { continue }
            if live[id.index].contributes { return id }
        }
        return nil
    }

    /// Whether the topics of a replica that is in its place enter the tables; see `RegistrationStanding`.
    func contributesTopics(_ entry: LiveID) -> Bool {
        let id = live[entry.index].brokerID
        return id == 0
            || live[entry.index].actingMaster != nil
                && groups[live[entry.index].group.index].smallestID == id
    }
}
