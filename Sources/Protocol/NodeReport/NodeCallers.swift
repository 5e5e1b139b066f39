/// One page of the answer to GET_CALLERS (29006). The lists can be long, so the node writes them without these values.
package struct NodeCallers: Decodable, Sendable {
    /// A topic that a client asks for.
    package struct Topic: Codable, Hashable, Sendable {
        /// As the client sent it.
        package var name: String
        /// Since it last asked any node.
        package var ageMillis: Int64

        package init(name: String, ageMillis: Int64) { (self.name, self.ageMillis) = (name, ageMillis) }
    }

    package struct Connection: Decodable, Sendable {
        package var address: String
        package var language: UInt8
        package var version: Int32
        package var view: String?
        package var isOpen: Bool
        package var isProxy: Bool?
        package var isMonitor: Bool?
        package var usesTLS: Bool?
        package var topics: [Topic]
    }

    package var uptimeMillis: Int64
    package var fullMillis: Int64?
    package var isCut: Bool
    package var connections: [Connection]
    package var unasked: [String]
    package var nextPage: String?
}
