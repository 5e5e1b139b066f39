import Basics
import Remoting

/// All requests of a run, encoded once. Sending one means copying its head, setting the opaque (and what a 5.x registration says
/// anew each time), and pointing at its body.
package final class RequestBook {
    /// One request: a head of a few hundred bytes and a body that it may share with others.
    struct Entry {
        let head: UnsafeRawBufferPointer
        /// Where the opaque stands in the head: ten digits in a JSON header, four bytes in a binary one.
        let opaqueOffset: Int
        let isBinary: Bool
        /// Without what `head` has of it.
        let body: UnsafeRawBufferPointer
        /// Where `body` is in the book's file; nil if it is in ordinary memory.
        let bodyPlace: BodyFile.Place?
        /// Bytes of the whole body.
        let bodySize: Int
        /// What is new in each request; nil for nothing.
        let moment: RegistrationMoment?
        let expectation: Expectation
        /// Whether it is a broker's request or a deletion, which goes to every node of a cluster.
        var goesToAll = false
        var count: Int { head.count + body.count }
    }

    /// A body that several requests share; it lives as long as the book and never changes.
    package struct Body: @unchecked Sendable {
        let bytes: UnsafeRawBufferPointer
        /// What a registration with it says as `bodyCrc32`.
        package let crc32: Int32
        /// Of a 5.x registration: the time that is another in each.
        var time: (digits: UnreadDigits, crc32: UInt32)?
        /// Where it is in the book's file; nil if it is in ordinary memory.
        var place: BodyFile.Place?
        /// Bytes.
        package var count: Int { bytes.count }
    }

    /// Names one request of this book.
    package typealias RequestID = Int32

    private(set) var entries: [Entry] = []
    private(set) var checks: [BodyCheck] = []
    /// The fleets' topics that its requests look up.
    var askedTopics: Set<String> = []
    private var memory: [UnsafeMutableRawBufferPointer] = []
    /// Created for the first large body; nil if that failed.
    lazy var file = BodyFile()
    private let header: HeaderForm

    /// Length word and header word of a frame.
    private let prefixBytes = 8
    /// The opaque that templates are encoded with: ten digits, as every opaque of `InFlight` has.
    private static let placeholder: Int32 = 1_000_000_000

    private static let codesForAll = [
        RequestCode.registerBroker, RequestCode.unregisterBroker, RequestCode.brokerHeartbeat,
        RequestCode.queryDataVersion, RequestCode.deleteTopicInNameServer,
    ]

    /// An empty book whose requests have headers of this form.
    package init(header: HeaderForm) { self.header = header }

    deinit { for block in memory { block.deallocate() } }

    /// No body.
    package static let noBody = Body(bytes: UnsafeRawBufferPointer(start: nil, count: 0), crc32: 0)

    /// Keeps a body.
    package func keep(_ bytes: [UInt8]) -> Body {
        let filed = bytes.count < BodyFile.smallestBody ? nil : bytes.withUnsafeBytes { file?.add($0) }
        let kept = filed?.bytes ?? copy(bytes[...])
        return Body(bytes: kept, crc32: bytes.withUnsafeBytes(Checksum.bodyCRC32), place: filed?.place)
    }

    /// Keeps the body of registrations. If brokers of this version write the time into it, each request will have another.
    package func keep(registration bytes: [UInt8], version: Int32) -> Body {
        let (decoded, crc32) = bytes.withUnsafeBytes { body in
            let decoded = try? RegistrationBody.decode(
                body, version: version, compressed: Zlib.isStream(body), receivedAt: WallTime(milliseconds: 0))
            return (decoded, Checksum.crc32(body))
        }
        guard let digits = decoded?.unreadDigits else { return keep(bytes) }
        // The template is itself one that could be sent.
        var bytes = bytes
        var time = Int64(String(decoding: bytes[digits.place], as: UTF8.self)) ?? 0
        let stamp = RegistrationMoment.next(after: &time, digits, crc32)
        bytes.withUnsafeMutableBytes { body in
            guard let start = body.baseAddress else { return }
            RegistrationMoment.write(stamp.time, count: digits.place.count, to: start + digits.place.lowerBound)
        }
        var body = keep(bytes)
        body.time = (digits, crc32)
        return body
    }

    /// Keeps a check of answers' bodies, for `Expectation.body`.
    func keep(_ check: BodyCheck) -> Int {
        checks.append(check)
        return checks.count - 1
    }

    /// Adds a request.
    ///
    /// The command's own body must be empty: `body` is sent behind the head.
    func add(_ command: RemotingCommand, body: Body = RequestBook.noBody, expecting expectation: Expectation)
        -> RequestID
    {
        var command = command
        command.opaque = Self.placeholder
        command.body = []
        var frame = command.encoded(as: header.serializeType)
        let size = UInt32(frame.count - 4 + body.count)
        for index in 0..<4 { frame[index] = UInt8(truncatingIfNeeded: size >> (24 - 8 * UInt32(index))) }
        let opaqueOffset = opaqueOffset(in: frame)
        var (moment, headBody) = (RegistrationMoment?.none, 0)
        if let time = body.time {
            moment = RegistrationMoment(
                timeOffset: frame.count + time.digits.place.lowerBound, checksumOffset: checksumOffset(in: frame),
                digits: time.digits, crc32: time.crc32)
            headBody = time.digits.place.upperBound
            frame += body.bytes[..<headBody]
        }
        entries.append(
            Entry(
                head: copy(frame[...]), opaqueOffset: opaqueOffset, isBinary: header == .binary,
                body: UnsafeRawBufferPointer(rebasing: body.bytes[headBody...]),
                bodyPlace: body.place?.advanced(by: headBody), bodySize: body.count, moment: moment,
                expectation: expectation, goesToAll: Self.codesForAll.contains(command.code)))
        return RequestID(entries.count - 1)
    }

    /// Bytes of one request.
    package func size(of request: RequestID) -> Int { entries[Int(request)].count }
    /// Bytes of its body.
    package func bodySize(of request: RequestID) -> Int { entries[Int(request)].bodySize }
    /// The whole frame, for tests and for those who send it themselves.
    func frame(_ request: RequestID) -> [UInt8] {
        [UInt8](entries[Int(request)].head) + [UInt8](entries[Int(request)].body)
    }

    private func opaqueOffset(in frame: [UInt8]) -> Int {
        // Frame prefix, code, language, version: protocol.md 1.4.
        if header == .binary { return prefixBytes + 5 }
        return end(of: "\"opaque\":", in: frame)
    }

    private func checksumOffset(in frame: [UInt8]) -> Int {
        // Behind a name of the binary header: four bytes of length, then the text.
        header == .binary ? end(of: "bodyCrc32", in: frame) + 4 : end(of: "\"bodyCrc32\":\"", in: frame)
    }

    private func end(of text: String, in frame: [UInt8]) -> Int {
        let key = Array(text.utf8)
        let found = (0...frame.count - key.count).first {
            frame[$0] == key[0] && frame[$0..<$0 + key.count].elementsEqual(key)
        }
        guard let found else { preconditionFailure("a header without \(text)") }
        return found + key.count
    }

    private func copy(_ bytes: ArraySlice<UInt8>) -> UnsafeRawBufferPointer {
        let block = UnsafeMutableRawBufferPointer.allocate(byteCount: max(1, bytes.count), alignment: 64)
        bytes.withUnsafeBytes { block.copyMemory(from: $0) }
        memory.append(block)
        return UnsafeRawBufferPointer(rebasing: block[..<bytes.count])
    }
}
