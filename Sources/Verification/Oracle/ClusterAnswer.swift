import Remoting

/// An answer to GET_BROKER_CLUSTER_INFO (106), broker name by broker name.
struct ClusterAnswer {
    private(set) var body: [UInt8]?
    /// Those that it names and those that it might have, each with the clusters that list it.
    private(set) var groups: [(name: String, data: BrokerData?, clusters: Set<String>)] = []

    init() {}

    init(_ said: ClusterInfo, _ body: [UInt8], known: some Sequence<String>) throws(Complaint) {
        var clusters: [String: Set<String>] = [:]
        for (cluster, names) in said.clusterAddrTable {
            if names.isEmpty { throw Complaint("106: cluster \(cluster) is empty") }
            for name in names where !clusters[name, default: []].insert(cluster).inserted {
                throw Complaint("106: cluster \(cluster) lists \(name) twice")
            }
        }
        self.body = body
        groups = Set(known).union(said.brokerAddrTable.keys).union(clusters.keys).sorted().map {
            ($0, said.brokerAddrTable[$0], clusters[$0] ?? [])
        }
    }
}
