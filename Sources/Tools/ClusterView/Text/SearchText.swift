/// What somebody searches for: a part of a name, in any case. The empty text matches everything.
package struct SearchText: Sendable {
    private let text: String
    private let bytes: [UInt8]

    package init(_ text: String) {
        self.text = text.lowercased()
        bytes = Array(self.text.utf8)
    }

    package func matches(_ name: String) -> Bool {
        if bytes.isEmpty { return true }
        // Nearly all names are ASCII, and comparing characters takes a hundred times as long as comparing bytes.
        let result = name.utf8.withContiguousStorageIfAvailable { name -> Bool? in
            guard name.allSatisfy({ $0 < 0x80 }) else { return nil }
            return stride(from: 0, through: name.count - bytes.count, by: 1).contains { start in
                bytes.indices.allSatisfy { Self.lowercased(name[start + $0]) == bytes[$0] }
            }
        }
        return result.flatMap { $0 } ?? name.lowercased().contains(text)
    }

    private static func lowercased(_ byte: UInt8) -> UInt8 { byte &- UInt8(ascii: "A") < 26 ? byte | 0x20 : byte }
}
