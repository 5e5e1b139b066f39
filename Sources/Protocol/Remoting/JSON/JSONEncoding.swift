// Codable values as JSON, for files and reports. No request of a broker or client comes here.

import Basics

extension JSONWriter {
    /// Adds a value, its members in the order in which it encodes them.
    ///
    /// Traps when the value throws. Each value must encode itself into one container, and others into it as values.
    public mutating func add(encoding value: some Encodable) {
        do {
            try ValueEncoder(twin()).encode(value)
        } catch {
            preconditionFailure("\(value) has no JSON form: \(error)")
        }
    }

    /// Adds a member with such a value, unless that is nil.
    package mutating func member(_ name: StaticString, encoding value: (some Encodable)?) {
        guard let value else { return }
        self.name(name)
        add(encoding: value)
    }

    /// Adds a member with a list of such values, unless the list is empty.
    package mutating func member(_ name: StaticString, unlessEmpty values: [some Encodable]) {
        if !values.isEmpty { member(name, encoding: values) }
    }
}

/// Writes each value as it comes; the only thing to remember is which bracket is open.
private final class ValueEncoder: Encoder, SingleValueEncodingContainer, UnkeyedEncodingContainer {
    private enum Bracket {
        case object, array
    }

    private var json: JSONWriter
    private var bracket: Bracket?

    var codingPath: [any CodingKey] { [] }
    var userInfo: [CodingUserInfoKey: Any] { [:] }
    var count: Int { 0 }

    init(_ json: consuming JSONWriter) { self.json = json }

    func encode(_ value: some Encodable) throws {
        switch value {
        case let text as String: json.add(text)
        case let number as Double: json.add(number)
        case let value as Bool: json.add(value)
        case let number as any BinaryInteger: json.add { $0.append(utf8: "\(number)") }
        case let table as [String: String] where type(of: value) == [String: String].self:
            json.object { json in
                for (name, text) in table.sorted(by: { $0.key < $1.key }) {
                    json.key(name)
                    json.add(text)
                }
            }
        default:
            let outer = bracket
            bracket = nil
            try value.encode(to: self)
            switch bracket {
            case .object: json.endObject()
            case .array: json.endArray()
            case nil: break
            }
            bracket = outer
        }
    }

    func encodeNil() { json.addNull() }

    func container<Key>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
        json.beginObject()
        bracket = .object
        return KeyedEncodingContainer(Members(encoder: self))
    }

    func unkeyedContainer() -> any UnkeyedEncodingContainer {
        json.beginArray()
        bracket = .array
        return self
    }

    func singleValueContainer() -> any SingleValueEncodingContainer { self }

    private struct Members<Key: CodingKey>: KeyedEncodingContainerProtocol {
        let encoder: ValueEncoder
        var codingPath: [any CodingKey] { [] }

        func encode(_ value: some Encodable, forKey key: Key) throws {
            encoder.json.key(key.stringValue)
            try encoder.encode(value)
        }

        func encodeNil(forKey key: Key) {
            encoder.json.key(key.stringValue)
            encoder.json.addNull()
        }

        func nestedContainer<Other>(keyedBy type: Other.Type, forKey key: Key) -> KeyedEncodingContainer<Other> {
            ValueEncoder.refuse()
        }
        func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer { ValueEncoder.refuse() }
        func superEncoder() -> any Encoder { ValueEncoder.refuse() }
        func superEncoder(forKey key: Key) -> any Encoder { ValueEncoder.refuse() }
    }

    func nestedContainer<Key>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> { ValueEncoder.refuse() }
    func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { ValueEncoder.refuse() }
    func superEncoder() -> any Encoder { ValueEncoder.refuse() }

    private static func refuse() -> Never { preconditionFailure("a container in a container that is no value") }
}
