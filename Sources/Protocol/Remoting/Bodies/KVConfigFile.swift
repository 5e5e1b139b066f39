import Basics

/// The content of RocketMQ's kvConfig.json: the whole KV store (protocol.md 5.5).
package struct KVConfigFile: Hashable, Sendable {
    /// Namespace to key to value. A namespace may be empty.
    package var configTable: [String: [String: String]]

    /// Wraps a store; the empty one stands for a missing file.
    package init(configTable: [String: [String: String]] = [:]) { self.configTable = configTable }

    /// Where a file's bytes are no UTF-8 any more; nil when all of them are.
    package static func firstInvalidByte(in bytes: [UInt8]) -> Int? {
        if bytes.withUnsafeBytes(\.isUTF8) { return nil }
        var parser = Unicode.UTF8.ForwardParser()
        var (rest, offset) = (bytes.makeIterator(), 0)
        while case .valid(let character) = parser.parseScalar(from: &rest) { offset += character.count }
        return offset
    }

    /// Reads a file's bytes. Null values are dropped, their namespaces stay. What is no UTF-8 becomes U+FFFD, as fastjson has it:
    /// one value that somebody saved in another encoding does not cost the others.
    ///
    /// - Throws: `.body` when the text is malformed, `.missingValue` when it is no object or lacks `configTable`.
    package init(decoding bytes: [UInt8]) throws(RemotingError) {
        let isText = bytes.withUnsafeBytes(\.isUTF8)
        let bytes = isText ? bytes : Array(String(decoding: bytes, as: UTF8.self).utf8)
        let result = bytes.withUnsafeBytes { bytes in
            Result { () throws(RemotingError) in try KVConfigFile.readTable(bytes) }
        }
        guard let table = try result.get() else { throw RemotingError(.missingValue, "configTable") }
        configTable = table
    }

    private static func readTable(_ bytes: UnsafeRawBufferPointer) throws(RemotingError) -> [String: [String: String]]?
    {
        guard var reader = try JSONReader(object: bytes) else { return nil }
        // The file is this node's own: what the store could hold must be readable again.
        reader.elementBudget = .max
        var table: [String: [String: String]]?
        while let key = try reader.nextKey() {
            switch key {
            case "configTable":
                table = try reader.readMap { reader throws(RemotingError) in
                    try reader.readMap { reader throws(RemotingError) in try reader.readString() }
                }
            default: try reader.skipValue()
            }
        }
        try reader.finish()
        return table
    }

    /// The file's bytes: compact, keys ascending.
    package func encoded() -> [UInt8] {
        JSONWriter.object(.legacy) { json in
            json.member("configTable", map: configTable) { json, values in json.map(values) { $0.add($1) } }
        }
    }
}
