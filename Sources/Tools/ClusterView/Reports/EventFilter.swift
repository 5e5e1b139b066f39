import NodeReport
import ProblemCatalogue

/// Turns recorded events into one line per node and change, without repetitions.
///
/// When heartbeats of one broker do not reach one node, that node and each of its peers record several events. They become one
/// line when the heartbeats stop, and one when the affected node itself receives a heartbeat again.
struct EventFilter: Sendable {
    private struct Link: Hashable {
        var node: String
        var broker: String
    }

    /// Whether the heartbeats on a link were last reported as stopped. Links without a report are absent.
    private var isStopped: [Link: Bool] = [:]
    /// The stopped links whose brokers are known to reach other nodes.
    private var partitioned: Set<Link> = []
    /// The groups that a node reported as masterless only because it is partitioned from the master.
    private var hiddenGroups: Set<Link> = []
    /// The address in the latest event about each link.
    private var addresses: [Link: String] = [:]

    private static let removals: [EventKind] = [.expired, .connectionClosed, .unregistered]
    private static let permissionChanges: [EventKind] = [.writePermissionWiped, .writePermissionAdded]
    /// The events that already state the change of a problem.
    private static let statements: [Problem?: [EventKind]] = [
        .lostBroker: removals + [.registered, .learned], .drained: [.keyValueChanged], .wiped: permissionChanges,
    ]
    /// Nodes check for problems once a second, so a problem is recorded at most so many milliseconds after its cause.
    private static let delay: Int64 = 2_500

    /// - Parameter events: sorted by time.
    mutating func lines(for events: [ClusterHistory.Event]) -> [EventGroup] {
        var times: [[String]: [Int64]] = [:]
        for event in events {
            for node in event.nodes {
                times[[node, event.kind.rawValue, event.broker ?? ""], default: []].append(event.wallMillis)
            }
        }
        var lines: [EventGroup] = []
        for event in events {
            if event.nodes.isEmpty { lines.append(EventGroup(event, at: nil)) }
            for node in event.nodes {
                func isNear(_ kinds: [EventKind]) -> Bool {
                    kinds.contains { kind in
                        let broker = Self.permissionChanges.contains(kind) ? "" : event.broker ?? ""
                        return times[[node, kind.rawValue, broker]]?.contains {
                            abs($0 - event.wallMillis) <= Self.delay
                        }
                            ?? false
                    }
                }
                if EventGroup.problemKinds.contains(event.kind), isNear(Self.statements[event.cause?.problem] ?? []) {
                    continue
                }
                if let line = line(for: event, at: node) { lines.append(line) }
            }
        }
        return lines
    }

    private mutating func line(for event: ClusterHistory.Event, at node: String) -> EventGroup? {
        guard event.broker != nil, let broker = event.member else { return EventGroup(event, at: node) }
        let link = Link(node: node, broker: broker)
        let hasMoved = event.address.map { (addresses.updateValue($0, forKey: link) ?? $0) != $0 } ?? false
        switch (event.kind, event.cause ?? EventCause()) {
        case (.diverged, .lateHere), (.diverged, .missingHere), (.problemBegan, EventCause(.silentBroker)),
            (.heartbeatsStopped, _):
            return change(link, isStopped: true, event)
        case (.diverged, .lateThere), (.diverged, .missingThere):
            return change(Link(node: event.subject ?? node, broker: broker), isStopped: true, event)
        case (.healed, .lateHere), (.healed, .missingHere), (.problemEnded, EventCause(.silentBroker)),
            (.heartbeatsResumed, _):
            return change(link, isStopped: false, event)
        case (.healed, .lateThere), (.healed, .missingThere):
            return change(Link(node: event.subject ?? node, broker: broker), isStopped: false, event)
        case (.problemClosed, EventCause(.silentBroker)): return nil
        case (.registered, _) where isStopped[link] == true, (.released, _) where isStopped[link] != nil:
            let resumed = change(link, isStopped: false, event)
            // Only the registration names the new address.
            return hasMoved ? EventGroup(event, at: node) : resumed
        case (.problemBegan, EventCause(.masterless))
        where partitioned.contains(Link(node: node, broker: "\(broker):0")):
            hiddenGroups.insert(link)
            return nil
        case (_, EventCause(.masterless)) where hiddenGroups.contains(link):
            hiddenGroups.remove(link)
            return nil
        // The broker has stayed in the routes, and its registration has its own line.
        case (.learnedDropped, _) where event.parameters?["sentence"] == "learnedRegistered": return nil
        case (.held, _) where isStopped[link] == true: return nil
        default: return EventGroup(event, at: node)
        }
    }

    private mutating func change(_ link: Link, isStopped: Bool, _ event: ClusterHistory.Event) -> EventGroup? {
        let isPartition = isStopped && [.lateHere, .lateThere].contains(event.cause)
        if isPartition { partitioned.insert(link) } else if !isStopped { partitioned.remove(link) }
        guard self.isStopped.updateValue(isStopped, forKey: link) != isStopped else { return nil }
        var line = EventGroup(event, at: link.node)
        (line.kind, line.phase) =
            isStopped ? (.heartbeatsStopped, .began) : (.heartbeatsResumed, .ended)
        line.parameters = nil
        line.cause = isPartition ? .partition : nil
        return line
    }
}

extension EventGroup {
    fileprivate init(_ event: ClusterHistory.Event, at node: String?) {
        let phase: Phase =
            switch event.kind {
            case .problemBegan, .diverged, .expired, .connectionClosed, .putAside, .refused, .conflict,
                .contested, .peerDown, .stopped, .crashed, .nodeDown, .autoDrained:
                .began
            case .problemEnded, .healed, .registered, .broughtBack, .released, .uncontested, .peerUp, .started,
                .nodeUp, .autoUndrained:
                .ended
            default: .info
            }
        self.init(
            wallMillis: event.wallMillis, lastWallMillis: event.wallMillis, kind: event.kind, cause: event.cause,
            phase: phase, nodes: node.map { [$0] } ?? [], subject: event.member, headline: event.text,
            members: event.member.map { [$0] } ?? [], parameters: event.parameters)
        if let member = event.member, let address = event.address { addresses = [member: address] }
    }
}

extension ClusterHistory.Event {
    /// `broker-a:0`, `broker-a`, or the subject of an event that is not about a broker.
    var member: String? { broker.map { name in id.map { "\(name):\($0)" } ?? name } ?? subject }

    /// The address or host of `member`.
    fileprivate var address: String? { parameters?["address"] ?? parameters?["host"] }
}
