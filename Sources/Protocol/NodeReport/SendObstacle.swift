/// Why a broker group takes no sends through a node. The node decides it in `RouteResponder`, and tools only print it.
package enum SendObstacle: String, CaseIterable, Sendable {
    case otherZone, noOuterAddress, awaited, noMaster, excluded, noQueues, wiped, readOnly, drained, cutOff, autoDrained
    case unregistered, masterFailed

    package func sentence(about group: String, view: String? = nil, zone: String? = nil) -> String {
        switch self {
        case .otherZone: "\(group) is not in zone \(zone ?? "")"
        case .noOuterAddress: "\(group) has no outer address in view \(view ?? "")"
        case .awaited: "the node has just started, and waits for the master of \(group)"
        case .noMaster: "\(group) has no master"
        case .excluded: "the master of \(group) does not answer"
        case .unregistered: "the master of \(group) does not register the topic"
        case .masterFailed: "the port of the master of \(group) does not answer"
        case .noQueues: "\(group) has 0 write queues"
        case .wiped: "the write permission of \(group) is wiped"
        case .readOnly: "\(group) has registered its queues as read-only"
        case .drained: "\(group) is drained"
        case .cutOff: "\(group) is cut off from the node, and is read-only there"
        case .autoDrained: "\(group) is drained automatically until its master answers"
        }
    }
}

/// The obstacle of one group.
package struct GroupObstacle: Codable, Hashable, Sendable {
    package var broker: String
    /// A `SendObstacle`, possibly of a later release.
    package var kind: String

    package init(_ broker: String, _ obstacle: SendObstacle) { (self.broker, kind) = (broker, obstacle.rawValue) }

    package var obstacle: SendObstacle? { SendObstacle(rawValue: kind) }
}
