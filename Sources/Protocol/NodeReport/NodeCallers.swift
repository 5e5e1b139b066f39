import Basics
import Remoting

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

// A site has hundreds of thousands of lookups, for which `JSONDecoder` needs seconds. Unknown keys are skipped.
extension NodeCallers {
    /// Nil if the body is not such a page.
    package init?(body: [UInt8], keepsUnasked: Bool) {
        let page = try? body.withUnsafeBytes { bytes in
            var reader = JSONReader(bytes)
            return try NodeCallers(&reader, keepsUnasked: keepsUnasked)
        }
        guard let page else { return nil }
        self = page
    }

    private init(_ reader: inout JSONReader, keepsUnasked: Bool) throws {
        self.init(uptimeMillis: -1, isCut: false, connections: [], unasked: [])
        try reader.enterObject()
        while let key = try reader.nextKey() {
            switch key.string {
            case "uptimeMillis": uptimeMillis = try reader.readInt64().map(AnswerBounds.time) ?? -1
            case "fullMillis": fullMillis = try reader.readInt64().map(AnswerBounds.time)
            case "isCut": isCut = try reader.readBoolean() ?? false
            case "nextPage": nextPage = try reader.readString()
            case "connections": connections = try reader.readList { try $0.readConnection() }
            case "unasked" where keepsUnasked: unasked = try reader.readList { try $0.readString() ?? "" }
            default: try reader.skipValue()
            }
        }
        try reader.finish()
        guard uptimeMillis >= 0 else { throw RemotingError(.missingValue, "uptimeMillis") }
    }
}

extension JSONReader {
    fileprivate mutating func enterObject() throws {
        guard try beginObject() else { throw RemotingError(.body, "expected an object") }
    }

    fileprivate mutating func readList<Element>(_ read: (inout JSONReader) throws -> Element) throws -> [Element] {
        var list: [Element] = []
        guard try beginArray() else { return [] }
        while try nextElement() { list.append(try read(&self)) }
        return list
    }

    fileprivate mutating func readConnection() throws -> NodeCallers.Connection {
        var connection = NodeCallers.Connection(address: "", language: 0, version: 0, isOpen: false, topics: [])
        try enterObject()
        while let key = try nextKey() {
            switch key.string {
            case "address": connection.address = try readString() ?? ""
            case "language": connection.language = UInt8(truncatingIfNeeded: try readInt32() ?? 0)
            case "version": connection.version = try readInt32() ?? 0
            case "view": connection.view = try readString()
            case "isOpen": connection.isOpen = try readBoolean() ?? false
            case "isProxy": connection.isProxy = try readBoolean()
            case "isMonitor": connection.isMonitor = try readBoolean()
            case "usesTLS": connection.usesTLS = try readBoolean()
            case "topics": connection.topics = try readList { try $0.readTopic() }
            default: try skipValue()
            }
        }
        return connection
    }

    private mutating func readTopic() throws -> NodeCallers.Topic {
        var topic = NodeCallers.Topic(name: "", ageMillis: 0)
        try enterObject()
        while let key = try nextKey() {
            switch key.string {
            case "name": topic.name = try readString() ?? ""
            case "ageMillis": topic.ageMillis = AnswerBounds.time(try readInt64() ?? 0)
            default: try skipValue()
            }
        }
        return topic
    }
}
