// Codable values from JSON, for files that people may have changed: whatever is wrong is told with its place.

/// What is wrong in a JSON text, and where.
public struct JSONFault: Error, Hashable, Sendable {
    /// In bytes from the beginning.
    public var offset: Int
    /// Without a full stop.
    public var reason: String

    /// Puts the two together.
    public init(offset: Int, reason: String) { (self.offset, self.reason) = (offset, reason) }
}

/// A value that knows where it stood in the text it was read from, for faults that are found later.
public struct Placed<Value: Codable>: Codable {
    /// The value.
    public var value: Value
    /// In bytes from the beginning; 0 when it was not read.
    public private(set) var offset = 0

    /// A value that was not read.
    public init(_ value: Value) { self.value = value }

    /// Reads the value.
    public init(from decoder: any Decoder) throws {
        value = try Value(from: decoder)
        offset = decoder.codingPath.last?.intValue ?? 0
    }

    /// Writes the value alone.
    public func encode(to encoder: any Encoder) throws { try value.encode(to: encoder) }

    /// A fault at this place.
    public func fault(_ reason: String) -> JSONFault { JSONFault(offset: offset, reason: reason) }
}

extension JSONReader {
    /// Reads a whole text as one value. Durations are seconds; members that the value does not ask for are passed over.
    ///
    /// The last key of each coding path is a number: where the value stands in the text.
    public static func decode<Value: Decodable>(
        _ type: Value.Type, from bytes: UnsafeRawBufferPointer
    ) throws(JSONFault) -> Value {
        var reader = JSONReader(bytes)
        do throws(RemotingError) {
            try reader.skipValue()
            try reader.finish()
        } catch {
            throw JSONFault(offset: reader.position, reason: error.context)
        }
        do {
            return try JSONReader(bytes).value(type)
        } catch let fault as JSONFault {
            throw fault
        } catch {
            throw JSONFault(offset: 0, reason: "\(error)")
        }
    }

    fileprivate func misfit(_ reason: String) -> JSONFault { JSONFault(offset: position, reason: reason) }

    /// Whether `null` comes next, in a text that is well formed.
    fileprivate var isNull: Bool {
        var reader = self
        return (try? reader.peek()) == UInt8(ascii: "n")
    }

    private var scalar: JSONScalar? {
        var reader = self
        guard let first = try? reader.peek(), first != UInt8(ascii: "{"), first != UInt8(ascii: "[") else { return nil }
        return try? reader.readScalar()
    }

    /// What comes next, which stays where it is.
    fileprivate func value<Value: Decodable>(_ type: Value.Type) throws -> Value {
        if type == String.self { return try text() as! Value }
        if type == Double.self { return try fraction() as! Value }
        if type == Bool.self { return try boolean() as! Value }
        if type == Duration.self { return try duration() as! Value }
        if let integer = type as? any FixedWidthInteger.Type { return try whole(integer) as! Value }
        return try Value(from: ValueDecoder(reader: self))
    }

    private func text() throws -> String {
        guard case .string(let text) = scalar else { throw misfit("expected a string") }
        if text.raw.contains(where: { $0 < 0x20 }) {
            throw misfit("a string contains an unescaped control character")
        }
        return text.string
    }

    private func boolean() throws -> Bool {
        guard case .boolean(let value) = scalar else { throw misfit("expected true or false") }
        return value
    }

    private func fraction() throws -> Double {
        guard case .number(let digits) = scalar, let number = Double(digits.string), number.isFinite else {
            throw misfit("expected a number")
        }
        return number
    }

    private func whole<Number: FixedWidthInteger>(_ type: Number.Type) throws -> Number {
        guard case .number(let digits) = scalar, let number = Number(digits.string) else {
            throw misfit("expected an integer from \(Number.min) to \(Number.max)")
        }
        return number
    }

    /// No more than a hundred years to either side.
    private func duration() throws -> Duration {
        let seconds = try fraction()
        guard abs(seconds) < 3.2e9 else { throw misfit("more than a hundred years") }
        return .nanoseconds(Int64((seconds * 1e9).rounded()))
    }
}

/// In front of a value.
private struct ValueDecoder: Decoder, SingleValueDecodingContainer {
    let reader: JSONReader

    var codingPath: [any CodingKey] { [TextOffset(intValue: reader.position)] }
    var userInfo: [CodingUserInfoKey: Any] { [:] }

    func container<Key>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
        KeyedDecodingContainer(try Members(reader))
    }
    func unkeyedContainer() throws -> any UnkeyedDecodingContainer { try Elements(reader) }
    func singleValueContainer() -> any SingleValueDecodingContainer { self }

    func decodeNil() -> Bool { reader.isNull }
    func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try reader.value(type) }

    fileprivate static func refuse() -> Never { preconditionFailure("a container in a container that is no value") }
}

private struct TextOffset: CodingKey {
    var intValue: Int?
    var stringValue: String { "byte \(intValue ?? 0)" }
    init(intValue: Int) { self.intValue = intValue }
    init?(stringValue: String) { nil }
}

/// An object whose members have been found, and not yet read.
private struct Members<Key: CodingKey>: KeyedDecodingContainerProtocol {
    private let object: JSONReader
    private var members: [(name: String, value: JSONReader)] = []
    /// The places of the members after the first `searchLimit`.
    private var places: [String: Int] = [:]

    /// Up to so many members, a linear search is faster than hashing.
    private static var searchLimit: Int { 16 }

    init(_ object: JSONReader) throws {
        self.object = object
        var reader = object
        guard (try? reader.beginObject()) == true else { throw object.misfit("expected an object") }
        members.reserveCapacity(8)
        while let name = try reader.nextKey()?.string {
            if find(name) != nil { throw reader.misfit("duplicate key \"\(name)\"") }
            if members.count >= Self.searchLimit { places[name] = members.count }
            members.append((name, reader))
            try reader.skipValue()
        }
    }

    var codingPath: [any CodingKey] { [TextOffset(intValue: object.position)] }
    var allKeys: [Key] { members.compactMap { Key(stringValue: $0.name) } }

    private func find(_ name: String) -> JSONReader? {
        if let place = places[name] { return members[place].value }
        // Most names differ in length already.
        let count = name.utf8.count
        return members.prefix(Self.searchLimit).first { $0.name.utf8.count == count && $0.name == name }?.value
    }

    func contains(_ key: Key) -> Bool { find(key.stringValue) != nil }
    func decodeNil(forKey key: Key) -> Bool { find(key.stringValue)?.isNull ?? true }

    func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
        guard let value = find(key.stringValue) else { throw object.misfit("\"\(key.stringValue)\" is missing") }
        return try value.value(type)
    }

    func decodeIfPresent<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value? {
        guard let value = find(key.stringValue), !value.isNull else { return nil }
        return try value.value(type)
    }

    func nestedContainer<Other>(keyedBy type: Other.Type, forKey key: Key) -> KeyedDecodingContainer<Other> {
        ValueDecoder.refuse()
    }
    func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedDecodingContainer { ValueDecoder.refuse() }
    func superDecoder() -> any Decoder { ValueDecoder.refuse() }
    func superDecoder(forKey key: Key) -> any Decoder { ValueDecoder.refuse() }
}

/// An array, in front of an element or behind the last.
private struct Elements: UnkeyedDecodingContainer {
    private var reader: JSONReader
    private(set) var isAtEnd: Bool
    private(set) var currentIndex = 0

    init(_ array: JSONReader) throws {
        reader = array
        guard (try? reader.beginArray()) == true else { throw array.misfit("expected a list") }
        isAtEnd = try !reader.nextElement()
    }

    var codingPath: [any CodingKey] { [TextOffset(intValue: reader.position)] }
    var count: Int? { nil }

    private mutating func advance() throws {
        try reader.skipValue()
        isAtEnd = try !reader.nextElement()
        currentIndex += 1
    }

    mutating func decodeNil() throws -> Bool {
        guard !isAtEnd, reader.isNull else { return false }
        try advance()
        return true
    }

    mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
        guard !isAtEnd else { throw reader.misfit("the list ends too early") }
        let value = try reader.value(type)
        try advance()
        return value
    }

    func nestedContainer<Key>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> { ValueDecoder.refuse() }
    func nestedUnkeyedContainer() -> any UnkeyedDecodingContainer { ValueDecoder.refuse() }
    func superDecoder() -> any Decoder { ValueDecoder.refuse() }
}
