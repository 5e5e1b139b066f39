/// A master, machine or site whose death leaves topics without any master.
struct SinglePoint: Encodable {
    enum Kind: String, Encodable {
        case master, machine, site
    }

    let kind: Kind, name: String, topics: [String]
    /// Whether another master survives, which could take the topics.
    let hasSurvivor: Bool
}

/// A machine that has all replicas of groups with slaves. Sends may go on without it, but its messages cannot be read.
struct SharedMachine: Encodable {
    let name: String, groups: [String]
}

extension Placement {
    var sharedMachines: [SharedMachine] {
        machines.compactMap { name in
            let whole = groups.filter { $0.replicas.count > 1 && $0.replicas.allSatisfy { $0.machine == name } }
            return whole.isEmpty ? nil : SharedMachine(name: name, groups: whole.map(\.name))
        }
    }

    /// Masters, then machines, then sites. A machine is left out if it only repeats what its masters stop.
    var singlePoints: [SinglePoint] {
        let masters = groups.indices.filter { !groups[$0].survives([0]) }.map { point(.master, groups[$0].name, [$0]) }
        let known = Set(masters.filter(\.hasSurvivor).flatMap(\.topics))
        let machines = machines.map { name in point(.machine, name, groupsLost { $0.machine == name }) }
        let sites = sites.map { name in point(.site, name, groupsLost { $0.site == name }) }
        return (masters + machines.filter { !known.isSuperset(of: $0.topics) } + sites).filter { !$0.topics.isEmpty }
    }

    private func groupsLost(where dies: (Place) -> Bool) -> Set<Int> {
        Set(
            groups.indices.filter { index in
                let group = groups[index]
                return !group.survives(group.replicas.indices.filter { dies(group.replicas[$0]) })
            })
    }

    private func point(_ kind: SinglePoint.Kind, _ name: String, _ lost: Set<Int>) -> SinglePoint {
        SinglePoint(
            kind: kind, name: name, topics: topics.filter { $0.groups.allSatisfy(lost.contains) }.map(\.name),
            hasSurvivor: lost.count < groups.count)
    }
}
