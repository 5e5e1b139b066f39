/// Who a node is, and which nodes it lists: its answer to GET_GOSSIP_STATUS with the field `introduce`.
package struct Introduction: Decodable, Sendable {
    package var node: String
    package var incarnation: String?
    package var nodeList: [String]?
    /// In the order of `nodeList`; nil from earlier releases.
    package var nodeNames: [String]?
    /// Nil without gossip.
    package var peers: [GossipReport.Peer]?
    /// Those of `drains`, `kv` and `perm` that it copies by gossip; nil without gossip, and from earlier releases.
    package var replicates: [String]?
}
