import Basics
import Remoting

// GET_BROKER_CLUSTER_INFO (106) and GET_BROKER_MEMBER_GROUP (901): protocol.md 2.8, 2.10. Always in the legacy dialect.

extension NameServer {
    mutating func clusterInfo(_ arrival: Arrival, _ output: inout ByteWriter) {
        let mark = output.beginAnswer(arrival)
        defer { ResponseFrame.end(&output, mark) }
        let view = arrival.caller.view
        let isCacheable = registry.learnedTable.isEmpty && view == .mainPort
        if isCacheable, let kept = clusterBody, kept.revision == revision { return output.append(kept.bytes) }
        let start = output.count
        let shown = registry.showsTables && view == .mainPort ? nil : clientClusters(view: view)
        output.appendObject(.legacy) { json in
            json.member("brokerAddrTable") { json in
                for group in shown?.groups ?? registry.sortedShownGroups() {
                    json.key(utf8: registry.name(of: group))
                    json.add { encodeBrokerData(group, view: view, .legacy, &$0) }
                }
            }
            json.member("clusterAddrTable") { json in
                guard let shown else { return encodeFirstHandClusters(&json) }
                for cluster in shown.clusters {
                    json.key(cluster.name)
                    json.array(cluster.groups) { $0.add($1) }
                }
            }
        }
        if view == .mainPort { clusterBody = isCacheable ? (revision, Array(output.bytes[start...])) : nil }
    }

    private func encodeFirstHandClusters(_ json: inout JSONWriter) {
        for cluster in sortedClusters() {
            json.key(utf8: registry.tables.clusterNames.bytes(of: cluster))
            let names = registry.tables.clusters[cluster.index].groups.sorted {
                registry.tables.groupNames.precedes($0, $1)
            }
            json.array(names) { $0.add(utf8: registry.tables.groupNames.bytes(of: $1)) }
        }
    }

    /// The group's addresses, whatever cluster it is in; the names are the request's own.
    mutating func brokerMemberGroup(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter
    ) {
        let name = header.field("brokerName")
        let cluster = header.field("clusterName")
        let mark = output.beginAnswer(arrival, remark: "not set any response code")
        output.appendObject(.legacy) { json in
            json.member("brokerMemberGroup") { json in
                json.name("brokerAddrs")
                if let group = name.flatMap({ registry.shownGroup(named: $0) }) {
                    json.add { encodeAddresses(of: group, view: .mainPort, .legacy, &$0) }
                } else {
                    json.object { _ in }
                }
                if let name { json.member("brokerName", utf8: name) }
                if let cluster { json.member("cluster", utf8: cluster) }
            }
        }
        ResponseFrame.end(&output, mark)
    }

    /// All clusters that list a broker, by name.
    private func sortedClusters() -> [ClusterID] {
        var clusters: [ClusterID] = []
        for index in registry.tables.clusters.indices where !registry.tables.clusters[index].groups.isEmpty {
            clusters.append(ClusterID(number: UInt32(index)))
        }
        clusters.sort { registry.tables.clusterNames.precedes($0, $1) }
        return clusters
    }
}
