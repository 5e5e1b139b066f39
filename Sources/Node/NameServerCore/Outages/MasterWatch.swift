import Basics
import FailureDetector

/// Decides which masters do not work: their ports did answer, and have answered no connected node for `DetectorTimeouts.unreachable`.
///
/// It reads the detector's evidence, and not its decision about routes. The detector seldom probes the dead port of a broker that
/// still registers, and forgets at a restart that it ever answered. So this asks for its own probes, and keeps that fact in `TopicMemory`.
struct MasterWatch {
    private struct Master {
        var group: String
        var address: String
        var id: BrokerID
        /// When it was first seen in the tables.
        var since: Instant
        var hasAnswered: Bool
        /// The extra probes since its last answer, and the time of the last one.
        var probes = 0
        var probedAt = Instant.never
    }

    /// A port has failed only after so many extra probes, so that a pause of this node fails none.
    private static let neededProbes = 3

    /// The groups whose master does not work.
    private(set) var failed: Set<String> = []
    private var masters: [Master] = []
    private var listedAt: UInt64?

    /// Call it once a second. Returns the brokers that need `BrokerEvent.check`.
    mutating func update(_ registry: borrowing BrokerRegistry, _ memory: inout TopicMemory, now: Instant) -> [BrokerID]
    {
        if listedAt.map({ registry.areGroupsUnchanged(since: $0) }) != true { list(registry, &memory, now: now) }
        let timeouts = registry.detector.timeouts
        let (probeAfter, interval) = (timeouts.unreachable / 2, timeouts.probeInterval)
        var due: [BrokerID] = []
        failed = []
        for index in masters.indices {
            let id = masters[index].id
            guard let (state, answer) = registry.detector.portEvidence(id) else { continue }
            if state == .unreachable { failed.insert(masters[index].group) }
            guard let answer else { continue }
            if answer != .never, !masters[index].hasAnswered {
                masters[index].hasAnswered = true
                memory.set(port: masters[index].address, of: masters[index].group)
            }
            let silence = now - (answer == .never ? masters[index].since : answer)
            guard masters[index].hasAnswered, silence >= probeAfter else {
                masters[index].probes = 0
                continue
            }
            if silence >= timeouts.unreachable, masters[index].probes >= Self.neededProbes {
                failed.insert(masters[index].group)
            }
            // In the other states the detector probes by itself.
            guard state == .alive, now >= masters[index].probedAt + interval else { continue }
            (masters[index].probes, masters[index].probedAt) = (masters[index].probes + 1, now)
            due.append(id)
        }
        return due
    }

    private mutating func list(_ registry: borrowing BrokerRegistry, _ memory: inout TopicMemory, now: Instant) {
        let earlier = Dictionary(masters.map { ($0.group, $0) }) { $1 }
        listedAt = registry.now
        masters = registry.knownGroups.compactMap { known in
            let group = registry.served(known)
            guard let master = group.master, let id = master.broker else { return nil }
            if let kept = earlier[group.name], kept.id == id, kept.address == master.address { return kept }
            return Master(
                group: group.name, address: master.address, id: id, since: now,
                hasAnswered: memory.ports[group.name] == master.address)
        }
        guard memory.ports.count > registry.limits.brokers else { return }
        for group in Set(memory.ports.keys).subtracting(masters.map(\.group)) { memory.set(port: nil, of: group) }
    }
}
