import Basics
import Remoting

// TopicRouteData and BrokerData as JSON (protocol.md 3.4): members in alphabetical order, brokers by name.
//
// Lookups wait for this, so it is put together from ready pieces, several characters each; a `JSONWriter`, which serves all
// other answers, would write each name and comma by itself.

extension NameServer {
    /// Appends the TopicRouteData of the topic.
    ///
    /// - Parameter zone: leaves out brokers that have a master, or a slave that acts as one, and lie in another zone (2.7); nil leaves out none.
    func encodeRoute(
        of topic: ShownTopic, dialect: JSONDialect, zone: String?, view: ViewIndex, into output: inout ByteWriter
    ) {
        let queues = clientQueues(of: topic, zone: zone, view: view)
        output.append("{\"brokerDatas\":[")
        output.appendList(queues) { queue, output in
            encodeBrokerData(
                queue.group, promotes: registry.hasActingMaster(queue, topic), view: view, dialect, &output)
        }
        output.append("],\"filterServerTable\":{")
        if registry.tables.filterServerCount > 0, view == .mainPort {
            encodeFilterServers(of: queues, dialect, &output)
        }
        output.append(ascii: "}")
        if properties.orderMessageEnable,
            let configuration = keyValues[
                KeyValueStore.orderTopicNamespace, String(decoding: registry.name(of: topic), as: UTF8.self)]
        {
            output.append(",\"orderTopicConf\":")
            output.appendJSON(string: configuration, dialect: dialect)
        }
        output.append(",\"queueDatas\":[")
        output.appendList(queues) { encodeQueueData($0, dialect, &$1) }
        output.append(ascii: "]")
        if var mappings = registry.shownMappings(of: topic, showsExcluded: queues.first?.group.showsExcluded == true) {
            if view != .mainPort {
                mappings.removeAll { mapping in
                    !queues.contains { registry.name(of: $0.group).isSame(as: mapping.brokerName) }
                }
            }
            output.append(",\"topicQueueMappingByBroker\":{")
            output.appendList(mappings) { mapping, output in
                output.appendJSON(string: mapping.brokerName, dialect: dialect)
                output.append(ascii: ":")
                mapping.info.encode(dialect, into: &output)
            }
            output.append(ascii: "}")
        }
        output.append(ascii: "}")
    }

    /// Appends a BrokerData.
    ///
    /// - Parameter promotes: writes the replica with the smallest id under id 0.
    func encodeBrokerData(
        _ group: ShownGroup, promotes: Bool = false, view: ViewIndex, _ dialect: JSONDialect, _ output: inout ByteWriter
    ) {
        output.append("{\"brokerAddrs\":")
        encodeAddresses(of: group, promotes: promotes, view: view, dialect, &output)
        output.append(",\"brokerName\":")
        output.appendJSON(string: registry.name(of: group), dialect: dialect)
        output.append(",\"cluster\":")
        if let id = group.firstHand {
            output.appendJSON(
                string: registry.tables.clusterNames.bytes(of: registry.tables.groups[id.index].cluster),
                dialect: dialect)
        } else {
            output.appendJSON(string: registry.leader(of: group).summary.identity.cluster, dialect: dialect)
        }
        output.append(registry.actsAsMaster(group) ? ",\"enableActingMaster\":true" : ",\"enableActingMaster\":false")
        if let zone = registry.zone(of: group) {
            output.append(",\"zoneName\":")
            output.appendJSON(string: zone, dialect: dialect)
        }
        output.append(ascii: "}")
    }

    /// Appends the addresses by broker id; the keys are bare numbers in the legacy dialect.
    func encodeAddresses(
        of group: ShownGroup, promotes: Bool = false, view: ViewIndex, _ dialect: JSONDialect,
        _ output: inout ByteWriter
    ) {
        output.append(ascii: "{")
        var isFirst = true
        if let id = group.firstHand, group.learned == nil, registry.excludesNobody, view == .mainPort,
            !planted(.missingSlave)
        {
            output.appendList(registry.tables.groups[id.index].slots) { slot, output in
                output.appendJSON(integerKey: promotes && isFirst ? 0 : slot.brokerID, dialect: dialect)
                output.append(ascii: ":")
                output.appendJSON(string: registry.tables.addressNames.bytes(of: slot.address), dialect: dialect)
                isFirst = false
            }
        } else {
            let slots = clientSlots(of: group, view: view)
            output.appendList(slots.prefix(planted(.missingSlave) ? 1 : .max)) { slot, output in
                output.appendJSON(integerKey: promotes && isFirst ? 0 : slot.brokerID, dialect: dialect)
                output.append(ascii: ":")
                output.appendJSON(string: slot.address, dialect: dialect)
                isFirst = false
            }
        }
        output.append(ascii: "}")
    }

    private func encodeQueueData(_ queue: ShownQueue, _ dialect: JSONDialect, _ output: inout ByteWriter) {
        output.append("{\"brokerName\":")
        output.appendJSON(string: registry.name(of: queue.group), dialect: dialect)
        output.append(",\"perm\":")
        output.append(decimal: queue.permission)
        output.append(",\"readQueueNums\":")
        output.append(decimal: queue.readQueues)
        output.append(",\"topicSysFlag\":")
        output.append(decimal: queue.systemFlag)
        output.append(",\"writeQueueNums\":")
        output.append(decimal: queue.writeQueues + (planted(.wrongQueueCount) ? 1 : 0))
        output.append(ascii: "}")
    }

    /// Appends the filter servers of the brokers' addresses. They are looked up under the group's cluster, so those of a
    /// replica that registered under another cluster name do not show (2.6 step 2).
    private func encodeFilterServers(
        of queues: ContiguousArray<ShownQueue>, _ dialect: JSONDialect, _ output: inout ByteWriter
    ) {
        var found: [(address: AddressID, servers: [String])] = []
        for queue in queues {
            // Learned replicas bring none.
            guard let id = queue.group.firstHand else { continue }
            let group = registry.tables.groups[id.index]
            for slot in group.slots where !registry.isExcluded(slot, in: queue.group) {
                guard let live = registry.tables.live(cluster: group.cluster, address: slot.address, group: id) else {
                    continue
                }
                let servers = registry.tables.live[live.index].filterServers
                if !servers.isEmpty, !found.contains(where: { $0.address == slot.address }) {
                    found.append((slot.address, servers))
                }
            }
        }
        found.sort { registry.tables.addressNames.precedes($0.address, $1.address) }
        output.appendList(found) { item, output in
            output.appendJSON(string: registry.tables.addressNames.bytes(of: item.address), dialect: dialect)
            output.append(":[")
            output.appendList(item.servers) { $1.appendJSON(string: $0, dialect: dialect) }
            output.append(ascii: "]")
        }
    }
}

extension ByteWriter {
    /// Appends one ASCII character.
    fileprivate mutating func append(ascii character: Unicode.Scalar) { append(UInt8(ascii: character)) }

    /// Appends the elements with commas between them.
    fileprivate mutating func appendList<Elements: Sequence>(
        _ elements: Elements, _ appendElement: (Elements.Element, inout ByteWriter) -> Void
    ) {
        var isFirst = true
        for element in elements {
            if !isFirst { append(ascii: ",") }
            isFirst = false
            appendElement(element, &self)
        }
    }
}
