import Basics
import FoundationEssentials

extension Sequence<UInt8> {
    /// The value that the bytes are as JSON. A number beyond `FileBounds` is an error.
    func decoded<Value: Decodable>(_ type: Value.Type) throws(ExperimentError) -> Value {
        do {
            return try JSONDecoder().decode(Bounded<Value, FileBounds>.self, from: Data(self)).value
        } catch {
            throw ExperimentError("\(error)")
        }
    }
}

// The files have durations in seconds, where `Duration` codes itself as two integers. The compiler chooses these overloads for
// all Codable types of this module.

extension KeyedDecodingContainer {
    func decode(_: Duration.Type, forKey key: Key) throws -> Duration {
        let seconds = try decode(Double.self, forKey: key)
        guard abs(seconds) < 3.2e9 else { throw ExperimentError("\(key.stringValue): more than a hundred years") }
        return .nanoseconds(Int64((seconds * 1e9).rounded()))
    }

    func decodeIfPresent(_: Duration.Type, forKey key: Key) throws -> Duration? {
        try contains(key) && !decodeNil(forKey: key) ? decode(Duration.self, forKey: key) : nil
    }

    func decodeIfPresent(_: Duration?.Type, forKey key: Key) throws -> Duration?? {
        .some(try decodeIfPresent(Duration.self, forKey: key))
    }
}

extension KeyedEncodingContainer {
    mutating func encode(_ duration: Duration, forKey key: Key) throws {
        try encode(Double(duration.attoseconds / 1_000_000_000) / 1e9, forKey: key)
    }

    mutating func encodeIfPresent(_ duration: Duration?, forKey key: Key) throws {
        if let duration { try encode(duration, forKey: key) }
    }

    /// Nil within is `null`, and nil is left out.
    mutating func encodeIfPresent(_ duration: Duration??, forKey key: Key) throws {
        guard let duration else { return }
        if let duration { try encode(duration, forKey: key) } else { try encodeNil(forKey: key) }
    }
}
