// The inflated form of a compressed registration.

import Basics

extension RegistrationBody {
    /// | size | field | size | field |
    /// |---|---|---|---|
    /// | 4 + n | DataVersion, JSON | 4 + n | filter servers, JSON array |
    /// | 4 | topics | 4 | mappings (request version 413 and above only) |
    /// | 4 + n | … each: `TopicTest 8 8 6 SINGLE_TAG {}` | 4 + n | … each: TopicQueueMappingInfo, JSON |
    ///
    /// (protocol.md 2.4.) A negative count is none; bytes behind the last field are ignored.
    /// - Parameters:
    ///   - known: what was remembered of the body before; what it has is not read again. All that is unusual is then an error, as
    ///     if malformed.
    ///   - limit: bytes of topics; likewise, if more have to be read.
    init(
        binary bytes: UnsafeRawBufferPointer, hasMappings: Bool, receivedAt: WallTime, since known: TopicRuns?,
        readingAtMost limit: Int
    ) throws(RemotingError) {
        self.init()
        var reader = ByteReader(bytes)
        guard let version = try DataVersion.decode(try RegistrationBody.block(&reader), receivedAt: receivedAt) else {
            throw RemotingError(.missingValue, "dataVersion")
        }
        dataVersion = version
        try readTopics(&reader, known, limit)
        filterServers = RegistrationBody.filterServers(try RegistrationBody.block(&reader))
        guard hasMappings else { return }
        var mappings = MappingTable()
        let mappingCount = try RegistrationBody.count(&reader, limit: BodyLimits.mappingCount)
        for _ in 0..<mappingCount {
            let info = try TopicQueueMappingInfo.decode(try RegistrationBody.block(&reader))
            guard let info, let topic = info.topic else { continue }
            try mappings.put(TopicQueueMapping(topic: topic, info: info))
        }
        mappingInfos = mappings.all
    }

    private mutating func readTopics(
        _ reader: inout ByteReader, _ known: TopicRuns?, _ limit: Int
    ) throws(RemotingError) {
        var builder = RegistrationBuilder()
        var finder: RunFinder?
        var recorder = RunRecorder()
        let topicCount = try RegistrationBody.count(&reader, limit: BodyLimits.topicCount)
        let expected = min(topicCount, reader.remaining / TopicEntry.usualBytes)
        builder.expect(topics: known == nil ? expected : expected / 16)
        if let known {
            finder = RunFinder(known, separator: nil)
            recorder.expect(known)
        }
        var (left, room) = (topicCount, limit)
        while left > 0 {
            let text = UnsafeRawBufferPointer(rebasing: reader.bytes[reader.position...])
            let block = try RegistrationBody.block(&reader)
            if let (runs, end) = finder?.find(TopicEntry.name(of: block), text, read: builder.topics.count) {
                let count = runs.reduce(0) { $0 + $1.topics }
                guard count <= left, reader.readBytes(end - 4 - block.count) != nil else {
                    throw RemotingError(.body, "more topics than were counted")
                }
                recorder.keep(runs)
                left -= count
                continue
            }
            room -= block.count
            guard room >= 0 else { throw RemotingError(.limit, "more than \(limit) bytes of topics") }
            let (topic, name) = try TopicEntry(block).parse()
            try builder.add(topic, name: name)
            if let start = text.baseAddress { recorder.read(name, from: start, to: start + 4 + block.count) }
            left -= 1
        }
        recorder.finish()
        builder.finish(into: &self)
        kept = finder?.kept ?? []
        // Not so when a name came twice.
        if recorder.runs.topicCount == topicCount, self.topicCount == topicCount {
            runs = recorder.runs
        } else if !kept.isEmpty {
            throw RemotingError(.body, "a duplicate topic")
        }
    }

    private static func count(_ reader: inout ByteReader, limit: Int) throws(RemotingError) -> Int {
        guard let count = reader.readInteger(Int32.self) else { throw RemotingError(.body, "a count is missing") }
        guard count <= limit else { throw RemotingError(.limit, "\(count) entries, at most \(limit)") }
        return max(0, Int(count))
    }

    private static func block(_ reader: inout ByteReader) throws(RemotingError) -> UnsafeRawBufferPointer {
        guard let length = reader.readInteger(Int32.self), let bytes = reader.readBytes(Int(length)) else {
            throw RemotingError(.body, "a text is missing at byte \(reader.position)")
        }
        return bytes
    }

    /// A list that cannot be read is an empty one: the reference only logs it.
    private static func filterServers(_ bytes: UnsafeRawBufferPointer) -> [String] {
        guard bytes.isUTF8 else { return [] }
        do {
            var reader = JSONReader(bytes)
            let servers = try reader.readStrings()
            try reader.finish()
            return servers ?? []
        } catch {
            return []
        }
    }
}

/// `TopicTest 8 8 6 SINGLE_TAG {"a":"b"}`: at least five fields with one space between them; the sixth has the attributes.
private struct TopicEntry {
    private let text: UnsafeRawBufferPointer
    private var position = 0

    /// Of the smallest entries that brokers send, with the length in front.
    static let usualBytes = 32

    init(_ text: UnsafeRawBufferPointer) { self.text = text }

    /// The name alone, whatever follows.
    static func name(of text: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: text[..<text.place(of: UInt8(ascii: " "), from: 0)])
    }

    func parse() throws(RemotingError) -> (PackedTopic, name: UnsafeRawBufferPointer) {
        var fields = self
        guard let name = fields.next(), let read = fields.nextNumber(), let write = fields.nextNumber(),
            let perm = fields.nextNumber(), let filterType = fields.next(),
            filterType == "SINGLE_TAG" || filterType == "MULTI_TAG", name.isUTF8
        else { throw RemotingError(.body, "topic entry \(String(decoding: text.prefix(80), as: UTF8.self))") }
        var topic = PackedTopic()
        topic.readQueueNums = read
        topic.writeQueueNums = write
        topic.perm = perm
        if text.count - fields.position > 2 {
            topic.readAttributes(UnsafeRawBufferPointer(rebasing: text[fields.position...]))
        }
        return (topic, name)
    }

    @inline(__always)
    private mutating func next() -> UnsafeRawBufferPointer? {
        guard position <= text.count else { return nil }
        let end = text.place(of: UInt8(ascii: " "), from: position)
        defer { position = end + 1 }
        return UnsafeRawBufferPointer(rebasing: text[position..<end])
    }

    @inline(__always)
    private mutating func nextNumber() -> Int32? {
        // As brokers write it: at most nine digits, which cannot overflow.
        var (value, end) = (Int32(0), position)
        let limit = min(position + 9, text.count - 1)
        while end < limit, text[end].isDigit {
            value = value &* 10 &+ Int32(text[end] &- UInt8(ascii: "0"))
            end += 1
        }
        guard end > position, text[end] == UInt8(ascii: " ") else {
            return next().flatMap(IntegerText.strict).flatMap { Int32(exactly: $0) }
        }
        position = end + 1
        return value
    }
}
