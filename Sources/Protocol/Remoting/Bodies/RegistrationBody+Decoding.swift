// The four forms of a registration's body (protocol.md 2.4).

import Basics

extension RegistrationBody {
    /// Decodes the body of a REGISTER_BROKER request, whose checksum has been verified.
    ///
    /// - Parameters:
    ///   - version: the request's; decides the layout. Negative ones are refused.
    ///   - compressed: the request's ext field. A zlib stream is recognised without it, since 5.3.3 brokers forget it.
    ///   - receivedAt: the timestamp of a DataVersion that has none.
    /// - Throws: `.body`, `.missingValue`, `.limit`: the request is answered with code 1 and changes nothing.
    package static func decode(
        _ body: UnsafeRawBufferPointer, version: Int32, compressed: Bool, receivedAt: WallTime
    ) throws(RemotingError) -> RegistrationBody {
        guard version >= 0 else { throw RemotingError(.body, "request version \(version)") }
        if body.isEmpty { return RegistrationBody() }
        var decoder = RegistrationJSON(receivedAt: receivedAt)
        if version < RemotingVersion.v3_0_11 { return try decoder.decodeBareWrapper(body) }
        guard compressed || Zlib.isStream(body) else { return try decoder.decodeBody(body) }
        return try inflate(body, version, receivedAt, since: nil, readingAtMost: .max)
    }

    /// Topic lists become ten to forty times as large. What is not written to takes no memory.
    private static let usualRatio = 40

    private static func inflate(
        _ body: UnsafeRawBufferPointer, _ version: Int32, _ receivedAt: WallTime, since known: TopicRuns?,
        readingAtMost limit: Int
    ) throws(RemotingError) -> RegistrationBody {
        let hasMappings = version >= RemotingVersion.v5_0_0
        let room = min(BodyLimits.inflatedBytes, 8 * min(limit, BodyLimits.inflatedBytes))
        let largest = min(room, max(BodyLimits.inflatedFloor, body.count * BodyLimits.inflationRatio))
        let inflated = try Zlib.inflate(body, limit: largest, ratio: usualRatio)
        let result = inflated.withUnsafeBytes { bytes in
            Result { () throws(RemotingError) in
                try RegistrationBody(
                    binary: bytes, hasMappings: hasMappings, receivedAt: receivedAt, since: known,
                    readingAtMost: limit)
            }
        }
        return try result.get()
    }

    /// Reads of a registration's body only what the one before did not say, of which `known` is remembered.
    ///
    /// If any topics were kept, the others may repeat them under the same names: who takes the difference must see to that.
    ///
    /// - Parameters:
    ///   - known: of a body with the same request version.
    ///   - limit: bytes that may be read, or a quarter of JSON if that is more. A compressed body may inflate to eight times as many.
    /// - Returns: nil when it is to be decoded as a whole: it is malformed, or nearly all of it is new.
    package static func difference(
        _ body: UnsafeRawBufferPointer, since known: TopicRuns, version: Int32, readingAtMost limit: Int,
        receivedAt: WallTime
    ) -> RegistrationBody? {
        guard version >= 0, !body.isEmpty else { return nil }
        if version >= RemotingVersion.v3_0_11, Zlib.isStream(body) {
            return try? inflate(body, version, receivedAt, since: known, readingAtMost: limit)
        }
        var decoder = RegistrationJSON(receivedAt: receivedAt, known: known, readingAtMost: limit)
        if version < RemotingVersion.v3_0_11 { return try? decoder.decodeBareWrapper(body) }
        return try? decoder.decodeBody(body)
    }
}
