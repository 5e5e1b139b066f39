// The hot path of a registration: one pass over the JSON, straight into packed topics; of a changed one, over what is new.

import Basics

/// Decodes RegisterBrokerBody and, for versions below 37, the bare wrapper (protocol.md 3.3, 3.7).
struct RegistrationJSON: ~Copyable {
    private let receivedAt: WallTime
    private var body = RegistrationBody()
    private var builder = RegistrationBuilder()
    private var mappings = MappingTable()
    /// Where the time in `mappingDataVersion` stands.
    private var unreadTime: Range<Int>?
    /// What need not be read again; nil when all is to be read.
    private var finder: RunFinder?
    private var recorder = RunRecorder()
    /// Whether each member of the table is a topic under its own name, and none comes twice.
    private var isPlain = true
    private var hasTable = false
    /// Up to where the text is known to be UTF-8, and how much of it was read.
    private var checked: UnsafePointer<UInt8>?
    private var readBytes = 0
    private let readLimit: Int
    private var isLarge = false
    /// Tests compare both ways to read a topic.
    var knowsUsualTopics = true

    /// - Parameters:
    ///   - known: what was remembered of the body before. All that is unusual is then an error, as if malformed.
    ///   - readLimit: bytes; likewise, if more have to be read, and these are over a quarter of the text so far.
    init(receivedAt: WallTime, known: TopicRuns? = nil, readingAtMost readLimit: Int = .max) {
        self.receivedAt = receivedAt
        self.readLimit = readLimit
        if let known {
            finder = RunFinder(known, separator: UInt8(ascii: ","))
            recorder.expect(known)
        }
        // What an object without the member stands for (3.3).
        body.dataVersion = DataVersion(counter: 0, timestamp: receivedAt.milliseconds)
    }

    mutating func decodeBody(_ bytes: UnsafeRawBufferPointer) throws(RemotingError) -> RegistrationBody {
        var reader = try begin(bytes)
        while let key = try reader.nextKey() { try readBodyMember(key, &reader) }
        return try finish(&reader, bytes)
    }

    mutating func decodeBareWrapper(_ bytes: UnsafeRawBufferPointer) throws(RemotingError) -> RegistrationBody {
        body.filterServers = nil
        var reader = try begin(bytes)
        while let key = try reader.nextKey() { try readWrapperMember(key, &reader) }
        return try finish(&reader, bytes)
    }

    private mutating func begin(_ bytes: UnsafeRawBufferPointer) throws(RemotingError) -> JSONReader {
        guard finder != nil else {
            builder.expect(topics: bytes.count / Self.usualTopicBytes)
            guard let reader = try JSONReader(object: bytes) else {
                throw RemotingError(.missingValue, "the body is not a JSON object")
            }
            return reader
        }
        // What is kept was checked when it was read; the rest follows in `check`.
        isLarge = bytes.count > readLimit
        var reader = JSONReader(bytes)
        checked = reader.cursor
        guard try reader.beginObject() else { throw reader.fault("expected an object") }
        return reader
    }

    /// Of the smallest topics.
    private static let usualTopicBytes = 128

    /// A quarter takes about as long to read as the whole text took to receive, which the caller has also waited for.
    private func mayRead(_ bytes: Int, _ reader: JSONReader) -> Bool { bytes <= max(readLimit, reader.position / 4) }

    /// What has been read up to here must be UTF-8, and not too much.
    private mutating func check(upTo end: UnsafePointer<UInt8>, _ reader: JSONReader) throws(RemotingError) {
        guard let start = checked else { return }
        readBytes += end - start
        guard mayRead(readBytes, reader), UnsafeRawBufferPointer(start: start, count: end - start).isUTF8 else {
            throw reader.fault("too much, or no UTF-8")
        }
        checked = end
    }

    private mutating func finish(
        _ reader: inout JSONReader, _ bytes: UnsafeRawBufferPointer
    ) throws(RemotingError) -> RegistrationBody {
        try reader.finish()
        try check(upTo: reader.end, reader)
        body.unreadDigits = unreadTime.flatMap { UnreadDigits($0, in: bytes) }
        body.mappingInfos = mappings.all
        builder.finish(into: &body)
        if isPlain, !body.hasForeignKeys { body.runs = recorder.runs }
        if let finder, !finder.kept.isEmpty {
            body.kept = finder.kept
            guard isPlain, !body.hasForeignKeys, body.topicCount <= BodyLimits.topicCount else {
                throw reader.fault("an unusual table")
            }
        }
        return body
    }

    // MARK: Body and wrapper

    private static let bodyMembers: [StaticString] = ["filterServerList", "topicConfigSerializeWrapper"]
    private static let wrapperMembers: [StaticString] = ["dataVersion", "topicConfigTable", "topicQueueMappingInfoMap"]

    private mutating func readBodyMember(_ key: JSONText, _ reader: inout JSONReader) throws(RemotingError) {
        switch key {
        case "filterServerList": body.filterServers = try reader.readStrings()
        case "topicConfigSerializeWrapper":
            guard try reader.beginObject() else { throw RemotingError(.missingValue, "topicConfigSerializeWrapper") }
            while let key = try reader.nextKey() { try readWrapperMember(key, &reader) }
        default:
            guard let known = key.spelling(among: Self.bodyMembers) else { return try reader.skipValue() }
            try readBodyMember(known, &reader)
        }
    }

    private mutating func readWrapperMember(_ key: JSONText, _ reader: inout JSONReader) throws(RemotingError) {
        switch key {
        case "dataVersion":
            guard try reader.beginObject() else { throw RemotingError(.missingValue, "dataVersion") }
            body.dataVersion = try DataVersion(members: &reader, receivedAt: receivedAt)
        case "mappingDataVersion": try skipMappingVersion(&reader)
        case "topicConfigTable":
            guard try reader.beginObject() else { throw RemotingError(.missingValue, "topicConfigTable") }
            if hasTable { isPlain = false }
            hasTable = true
            while let key = try reader.nextKey() {
                if finder != nil { if try isKept(key, &reader) { continue } }
                try readTopic(key, &reader)
            }
            recorder.finish()
        case "topicQueueMappingDetailMap": try reader.skipValue()
        case "topicQueueMappingInfoMap":
            guard try reader.beginObject() else { return }
            while let key = try reader.nextKey() {
                guard let info = try reader.readObject(TopicQueueMappingInfo.self) else { continue }
                try mappings.put(TopicQueueMapping(topic: key.string, info: info))
            }
        default:
            guard let known = key.spelling(among: Self.wrapperMembers) else { return try reader.skipValue() }
            try readWrapperMember(known, &reader)
        }
    }

    /// Skips it, whatever it is, but notes where the time in it stands.
    private mutating func skipMappingVersion(_ reader: inout JSONReader) throws(RemotingError) {
        guard try reader.peek() == UInt8(ascii: "{"), try reader.beginObject() else { return try reader.skipValue() }
        while let key = try reader.nextKey() {
            _ = try reader.peek()
            let start = reader.position
            try reader.skipValue()
            if "timestamp" ~= key { unreadTime = start..<reader.position }
        }
    }

    // MARK: Topics

    private static let topicMembers: [StaticString] = [
        "attributes", "order", "perm", "readQueueNums", "topicFilterType", "topicName", "topicSysFlag",
        "writeQueueNums",
    ]

    /// Moves behind the remembered runs that begin with this name, if there are any.
    private mutating func isKept(_ key: JSONText, _ reader: inout JSONReader) throws(RemotingError) -> Bool {
        guard !key.isEscaped, key.start[-1] == UInt8(ascii: "\"") else { return false }
        let start = key.start - 1
        let text = UnsafeRawBufferPointer(start: start, count: reader.end - start)
        guard let (runs, end) = finder?.find(key.raw, text, read: builder.topics.count) else {
            if isLarge, finder?.isHopeless == true || !mayRead(readBytes + (start - (checked ?? start)), reader) {
                throw reader.fault("too much is new")
            }
            return false
        }
        // A single byte in front of it is a comma.
        if let checked, start > checked + 1 { try check(upTo: start, reader) }
        recorder.keep(runs)
        reader.cursor = start + end
        checked = reader.cursor
        return true
    }

    private mutating func readTopic(_ key: JSONText, _ reader: inout JSONReader) throws(RemotingError) {
        let count = builder.topics.count
        if knowsUsualTopics, let usual = UsualTopic(under: key, at: reader.cursor, before: reader.end) {
            reader.cursor = usual.end
            try builder.add(usual.topic, name: key.raw)
        } else {
            try readAnyTopic(key, &reader)
        }
        if builder.topics.count == count + 1, key.start[-1] == UInt8(ascii: "\"") {
            recorder.read(key.raw, from: key.start - 1, to: reader.cursor)
        } else {
            isPlain = false
        }
    }

    /// Reads one entry of the table. One without a name is taken for absent (2.24).
    @inline(never)
    private mutating func readAnyTopic(_ key: JSONText, _ reader: inout JSONReader) throws(RemotingError) {
        guard try reader.beginObject() else { throw RemotingError(.missingValue, "topic \(key.string)") }
        var topic = PackedTopic()
        var name: JSONText?
        while let member = try reader.nextKey() {
            if try RegistrationJSON.readTopicMember(member, &topic, &name, &reader) { continue }
            guard let known = member.spelling(among: Self.topicMembers) else {
                try reader.skipValue()
                continue
            }
            _ = try RegistrationJSON.readTopicMember(known, &topic, &name, &reader)
        }
        guard let name else { return }
        if key.isEscaped || name.isEscaped {
            try addEscaped(topic, key: key, name: name)
        } else {
            try builder.add(topic, key: key.raw, name: name.raw)
        }
    }

    /// Reads the value of a member in its usual spelling; false, without reading, for any other.
    private static func readTopicMember(
        _ member: JSONText, _ topic: inout PackedTopic, _ name: inout JSONText?, _ reader: inout JSONReader
    ) throws(RemotingError) -> Bool {
        switch member {
        case "attributes":
            let start = reader.cursor
            try reader.skipValue()
            topic.readAttributes(UnsafeRawBufferPointer(start: start, count: reader.cursor - start))
        case "order": topic.order = try reader.readBoolean() ?? topic.order
        case "perm": topic.perm = try reader.readInt32() ?? topic.perm
        case "readQueueNums": topic.readQueueNums = try reader.readInt32() ?? topic.readQueueNums
        case "topicFilterType": try reader.skipValue()
        case "topicName": name = try reader.readText()
        case "topicSysFlag": topic.topicSysFlag = try reader.readInt32() ?? topic.topicSysFlag
        case "writeQueueNums": topic.writeQueueNums = try reader.readInt32() ?? topic.writeQueueNums
        default: return false
        }
        return true
    }

    private mutating func addEscaped(_ topic: PackedTopic, key: JSONText, name: JSONText) throws(RemotingError) {
        var plainKey = ByteWriter(capacity: key.count)
        var plainName = ByteWriter(capacity: name.count)
        key.unescape(into: &plainKey)
        name.unescape(into: &plainName)
        try builder.add(topic, key: plainKey.bytes, name: plainName.bytes)
    }
}
