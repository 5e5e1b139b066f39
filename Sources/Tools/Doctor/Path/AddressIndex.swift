import Remoting

/// The brokers of some listings by their advertised address. Checks of one broker use it, so that none reads all listings.
struct AddressIndex {
    struct Role: Hashable {
        var id: Int64
        var cluster: String
    }

    private var roles: [String: [String: Set<Role>]] = [:]

    init(_ groups: [BrokerData] = []) {
        for group in groups {
            for (id, address) in group.brokerAddrs {
                roles[address, default: [:]][group.brokerName, default: []].insert(Role(id: id, cluster: group.cluster))
            }
        }
    }

    /// By the name of each broker group that has this address.
    subscript(address: String) -> [String: Set<Role>] { roles[address] ?? [:] }
}
