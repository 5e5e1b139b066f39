/// A type with a value for a member that cannot be read.
package protocol DefaultValue { init() }

extension String: DefaultValue {}
extension Bool: DefaultValue {}
extension Int: DefaultValue {}
extension Int64: DefaultValue {}
extension Array: DefaultValue {}
extension Dictionary: DefaultValue {}
extension Optional: DefaultValue { package init() { self = nil } }

/// A member that has its type's default value if it is missing, or if it has another type.
@propertyWrapper
package struct Lenient<Value: Decodable & Hashable & Sendable & DefaultValue>: Decodable, Hashable, Sendable {
    package var wrappedValue: Value

    package init(wrappedValue: Value) { self.wrappedValue = wrappedValue }
}

extension Lenient: Encodable where Value: Encodable {
    package func encode(to encoder: any Encoder) throws { try wrappedValue.encode(to: encoder) }
}

extension KeyedDecodingContainer {
    func decode<Value>(_: Lenient<Value>.Type, forKey key: Key) -> Lenient<Value> {
        Lenient(wrappedValue: (try? decode(Value.self, forKey: key)) ?? Value())
    }
}

extension KeyedEncodingContainer {
    mutating func encode<Value: Encodable>(_ member: Lenient<Value?>, forKey key: Key) throws {
        try encodeIfPresent(member.wrappedValue, forKey: key)
    }
}
