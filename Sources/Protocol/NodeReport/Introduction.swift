/// Who a node is, and which nodes it lists: its answer to GET_GOSSIP_STATUS with the field `introduce`.
package struct Introduction: Decodable, Sendable {
    package var node: String
    package var incarnation: String?
    package var nodeList: [String]?
    /// In the order of `nodeList`.
    package var nodeNames: [String]
    /// Nil without gossip.
    package var peers: [GossipReport.Peer]?
    /// Those of `drains` and `kv` that it copies by gossip; nil without gossip.
    package var replicates: [String]?
}
