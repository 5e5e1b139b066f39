// Limits for the numbers in what a program decodes, so that the code behind the decoder can add and subtract them, and convert
// them to other units, without a check at each use. The limits go by type, so they also cover members that are added later.
// Integers of up to 32 bits have none.

/// Decodes a value, and applies `Bounds` to each number in it.
package struct Bounded<Value: Decodable, Bounds: NumberBounds>: Decodable {
    package let value: Value

    package init(from decoder: any Decoder) throws {
        guard scalarTypes.contains(ObjectIdentifier(Value.self)) else {
            value = try Value(from: BoundedDecoder<Bounds>(base: decoder))
            return
        }
        guard let bounded = Bounds.bound(try Value(from: decoder)) else {
            throw NumberOutOfRange(key: decoder.codingPath.last?.stringValue ?? "")
        }
        value = bounded
    }
}

/// The limits for one kind of input.
package protocol NumberBounds {
    /// The members that have no limit.
    static var unboundedKeys: Set<String> { get }

    /// The value to use for a text, a boolean or a number; nil refuses the input.
    static func bound<Scalar>(_ value: Scalar) -> Scalar?
}

/// For Hearsay's documents in a node's answer. A number beyond a limit counts as that limit, because a refusal would hide all else
/// that the node reports, and brokers choose some of the numbers.
package enum AnswerBounds: NumberBounds {
    /// For `Int64`, which is a time or a duration. In milliseconds, this is the year 2096, and the sum of two fits in nanoseconds.
    package static let times: ClosedRange<Int64> = 0...4_000_000_000_000
    /// For `Int` and `UInt64`. It is a million a second for a year, and the sum of all that one frame can hold fits.
    package static let counts = 0...1 << 45
    /// Broker ids and hashes.
    package static let unboundedKeys: Set = ["id", "digest", "registered"]

    package static func time(_ value: Int64) -> Int64 { min(max(value, times.lowerBound), times.upperBound) }

    package static func bound<Scalar>(_ value: Scalar) -> Scalar? {
        switch value {
        case let number as Int64: time(number) as? Scalar
        case let number as Int: min(max(number, counts.lowerBound), counts.upperBound) as? Scalar
        case let number as UInt64: min(number, UInt64(counts.upperBound)) as? Scalar
        default: value
        }
    }
}

/// For the JSON files that Hearsay's programs write. A number beyond the limit means that the file is damaged.
package enum FileBounds: NumberBounds {
    /// For both signs. It is far above every measurement, and 30,000 times the limit still fits.
    package static let limit = 1 << 48
    /// Seeds, and the bounds of checks, which users choose and which are only compared.
    package static let unboundedKeys: Set = ["seed", "atMost", "atLeast", "factor"]

    package static func bound<Scalar>(_ value: Scalar) -> Scalar? {
        let isWithin =
            switch value {
            case let number as Int: number.magnitude <= limit
            case let number as Int64: number.magnitude <= limit
            case let number as UInt64: number <= limit
            // A decoder returns infinity and NaN only for a format that has words for them.
            case let number as Double: !number.isFinite || abs(number) <= Double(limit)
            default: true
            }
        return isWithin ? value : nil
    }
}

private struct NumberOutOfRange: Error, CustomStringConvertible {
    let key: String

    var description: String { "\(key): the number is out of range" }
}

// MARK: The decoder

/// The types that a decoder reads by itself.
private let scalarTypes = Set(
    ([
        Bool.self, String.self, Double.self, Float.self, Int.self, Int8.self, Int16.self, Int32.self, Int64.self,
        UInt.self, UInt8.self, UInt16.self, UInt32.self, UInt64.self,
    ] as [Any.Type]).map(ObjectIdentifier.init))

/// Its containers decode each value as a `Bounded`.
private struct BoundedDecoder<Bounds: NumberBounds>: Decoder, SingleValueDecodingContainer {
    let base: any Decoder

    var codingPath: [any CodingKey] { base.codingPath }
    var userInfo: [CodingUserInfoKey: Any] { base.userInfo }

    func container<Key>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
        KeyedDecodingContainer(Members<Key, Bounds>(base: try base.container(keyedBy: type)))
    }

    func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
        Elements<Bounds>(base: try base.unkeyedContainer())
    }

    func singleValueContainer() -> any SingleValueDecodingContainer { self }
    func decodeNil() -> Bool { (try? base.singleValueContainer().decodeNil()) ?? false }
    func decode<Value: Decodable>(_: Value.Type) throws -> Value { try Bounded<Value, Bounds>(from: base).value }
}

private struct Members<Key: CodingKey, Bounds: NumberBounds>: KeyedDecodingContainerProtocol {
    let base: KeyedDecodingContainer<Key>

    var codingPath: [any CodingKey] { base.codingPath }
    var allKeys: [Key] { base.allKeys }

    func contains(_ key: Key) -> Bool { base.contains(key) }
    func decodeNil(forKey key: Key) throws -> Bool { try base.decodeNil(forKey: key) }

    func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
        // Any text is a key of a dictionary, so a topic that is named "id" is no exception.
        let isUnbounded = Bounds.unboundedKeys.contains(key.stringValue) && Key(stringValue: "") == nil
        return try isUnbounded
            ? base.decode(type, forKey: key) : base.decode(Bounded<Value, Bounds>.self, forKey: key).value
    }

    func nestedContainer<Nested>(keyedBy type: Nested.Type, forKey key: Key) throws -> KeyedDecodingContainer<Nested> {
        try superDecoder(forKey: key).container(keyedBy: type)
    }

    func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
        try superDecoder(forKey: key).unkeyedContainer()
    }

    func superDecoder() throws -> any Decoder { BoundedDecoder<Bounds>(base: try base.superDecoder()) }

    func superDecoder(forKey key: Key) throws -> any Decoder {
        BoundedDecoder<Bounds>(base: try base.superDecoder(forKey: key))
    }
}

private struct Elements<Bounds: NumberBounds>: UnkeyedDecodingContainer {
    var base: any UnkeyedDecodingContainer

    var codingPath: [any CodingKey] { base.codingPath }
    var count: Int? { base.count }
    var isAtEnd: Bool { base.isAtEnd }
    var currentIndex: Int { base.currentIndex }

    mutating func decodeNil() throws -> Bool { try base.decodeNil() }

    mutating func decode<Value: Decodable>(_: Value.Type) throws -> Value {
        try base.decode(Bounded<Value, Bounds>.self).value
    }

    mutating func nestedContainer<Nested>(keyedBy type: Nested.Type) throws -> KeyedDecodingContainer<Nested> {
        try superDecoder().container(keyedBy: type)
    }

    mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
        try superDecoder().unkeyedContainer()
    }

    mutating func superDecoder() throws -> any Decoder { BoundedDecoder<Bounds>(base: try base.superDecoder()) }
}
