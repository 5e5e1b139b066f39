import Basics
import GossipCore
import NameServerCore
import Platform
import Remoting

extension NameServerNode {
    /// Adds the short answer to GET_GOSSIP_STATUS with the field `introduce`, by which commands find the cluster. A node without
    /// gossip gives it too.
    func encodeIntroduction(to json: inout JSONWriter) {
        let listed = serving.listed.nodes + (listedAddress.map { [(name: name, address: $0)] } ?? [])
        json.member("node", name)
        json.member("nodeList", listed.map(\.address.description))
        json.member("nodeNames", listed.map(\.name))
        guard let gossip else { return json.member("incarnation", "\(core.startedAt.nanoseconds)") }
        gossip.encodeMembership(to: &json)
        json.member("replicates", gossip.core.replicatesKeyValues ? ["drains", "kv"] : [])
    }
}
