import Basics
import ClusterView
import Remoting

/// The part that is blamed when a NameServer lacks a route or a master.
enum Suspect: Hashable {
    /// The masters of these groups are down, or do not register anywhere.
    case masters([String])
    /// These groups' masters run, and do not reach this NameServer.
    case link([String], to: Address, mayBeUnlisted: Bool)
    /// These groups' masters run without the topic.
    case stores([String], creation: String)
    /// An operator has deleted the topic.
    case deletion(creation: String)
    /// No NameServer knows of the topic.
    case name(creation: String)

    var fix: String {
        switch self {
        case .masters(let groups):
            "start the master of \(listed(groups)) (brokerId=0); if it runs, check its log and its network"
        case .link(let groups, let server, let mayBeUnlisted):
            "check the network from \(listed(groups)) to NameServer \(server)"
                + (mayBeUnlisted ? ", and that the brokers' namesrvAddr lists it" : "")
                + "; the master runs, so change no broker's role"
        case .stores(let groups, let creation):
            "if \(listed(groups)) has lost its store, this prints the plan to create the topic again: \(creation)"
        case .deletion(let creation):
            "stop its clients, or if it is still needed, this prints the plan to create it again: \(creation)"
        case .name(let creation):
            "check its spelling and the client's namespace, and that its broker runs; if it is new, this prints the plan to create it: \(creation)"
        }
    }
}

extension PathFacts {
    /// Why a NameServer lacks the masters of these groups: their links if all of them answer at an address that another one lists.
    func suspect(forMastersOf groups: [String], missingAt server: ServerFacts, hasHadThem: Bool) -> Suspect {
        let down = groups.filter { name in
            !used.keys.contains { $0.name == name && $0.id == 0 && isRunning($0, besides: server) }
        }
        return down.isEmpty ? .link(groups, to: server.address, mayBeUnlisted: !hasHadThem) : .masters(down)
    }

    private func isRunning(_ master: ListedBroker, besides server: ServerFacts) -> Bool {
        // A slave that acts as master has id 0 too.
        let isSlave = servers.contains { other in
            other.routes.values.contains { route in
                route.brokerDatas.contains { $0.brokerAddrs.contains { $0 != 0 && $1 == master.address } }
            }
        }
        let isActing = server.routes.values.contains { $0.master(of: master.name) == master.address }
        return switch brokers[master.address] {
        case .answers, .denies: !isSlave && !isActing
        case nil, .fails, .isProxy, .isNameServer: false
        }
    }
}
