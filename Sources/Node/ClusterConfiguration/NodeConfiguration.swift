import Basics

/// One NameServer node: one process.
package struct NodeConfiguration: Hashable, Sendable {
    /// What `--node` and the logs call it; unique.
    package var name: String
    /// Where it listens, and what brokers and clients dial; unique among all addresses.
    package var listen: Address
    /// The host that it listens at instead of that of `listen` and `gossip`, where others dial another one. Default nil.
    package var bind: String?
    /// The folder of its kvConfig.json, `data/<name>` by default; usable from where the file's path was.
    package var dataDirectory: String
    /// Where it listens for its peers, and what they dial; `defaultGossip(besides: listen)` by default.
    ///
    /// Unique among all addresses; a default one only if the node gossips at all.
    package var gossip: Address
    /// Its own mode, or else that of the `gossip` section.
    package var gossipMode: GossipConfiguration.Mode

    /// Where it answers HTTP: health, metrics, the tables. Nil, the default, for not at all.
    ///
    /// Unique among all addresses; may be every address of its machine (0.0.0.0), since no node dials it.
    package var http: Address?

    /// The same host, and the port plus `offset`; minus `offset` where that would be above 65535.
    package static func defaultGossip(besides listen: Address, offset: Int = 1) -> Address {
        let port = Int(listen.port)
        return Address(host: listen.host, port: UInt16(exactly: port + offset) ?? UInt16(clamping: port - offset))
    }

    enum Key: String, SectionKey {
        case name, listen, bind, dataDirectory, gossip, gossipMode, http
        static let section = "nodes"
    }
}
