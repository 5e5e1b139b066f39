// Registration images as bytes, from one node to another.
//
// | bytes | meaning |
// |---|---|
// | varint | names |
// | each: varint, bytes | length, UTF-8: the topics' names, each once, in order of first use |
// | per replica: varint | topics |
// | each: varint | which name, counted from 0 |
// | 4 zigzag varints | readQueueNums, writeQueueNums, perm, topicSysFlag |
// | byte | order, 0 or 1; from protocol version 8 on plus `TopicMarks` |
// | only with static topics: varint | mappings, ordered by replica and name |
// | each: 3 varints, bytes | which replica, which name, length, JSON |
//
// Which replicas these are, and how many, is said elsewhere. Equal images in equal order have equal bytes: there is one
// form only, and the decoder accepts no other.

import Basics

/// What an image may hold. A topic outside the limits is no part of its replica's image, on any node.
package enum ImageLimits {
    /// Topics of one replica: as many as a registration may have.
    package static let topics = 262_144
    /// Bytes of a topic's name.
    package static let nameBytes = 1...1_024
    /// Names of one run: four of the largest replicas that share no topic.
    package static let names = 1 << 20
}

/// Bytes that are no run of images.
package struct ImageFormatError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The kinds of fault.
    package enum Code: Hashable, Sendable {
        /// The bytes end too early, or go on behind the end.
        case length
        /// A number is written in more bytes than it needs, or does not fit its type.
        case number
        /// One of `ImageLimits` is exceeded.
        case limit
        /// A name comes twice, is not used, out of order or no UTF-8.
        case name
    }

    /// What is wrong.
    package var code: Code
    /// Where, for people; never holds bytes of the peer.
    package var context: String

    /// Code and context in one line.
    package var description: String { "registration images: \(code): \(context)" }
}

/// Writes one run, replica by replica.
struct ImageEncoder: ~Copyable {
    private var names = ByteWriter(capacity: 4_096)
    private var replicas = ByteWriter(capacity: 4_096)
    /// Which place in the run each name has, by the caller's number for it.
    private var places: [UInt32: UInt64] = [:]
    private var replicaCount = 0
    private var mappings: [RegistrationImages.Mapping] = []

    /// Begins a replica; that many `add` follow.
    mutating func beginReplica(topics: Int) {
        replicaCount += 1
        replicas.append(varint: UInt64(topics))
    }

    /// Adds the mapping of a topic that was added for the last replica.
    mutating func add(_ mapping: ImageMapping, number: UInt32) {
        guard let place = places[number] else { preconditionFailure("a mapping without its topic") }
        mappings.append(.init(replica: replicaCount - 1, name: UInt32(place), mapping: mapping))
    }

    /// Adds a topic of the replica.
    ///
    /// - Parameter number: stands for the name in this run: the same name, the same number.
    mutating func add(_ topic: ImageTopic, number: UInt32, name: @autoclosure () -> UnsafeRawBufferPointer) {
        let place = places[number] ?? UInt64(places.count)
        if place == places.count {
            places[number] = place
            let name = name()
            names.append(varint: UInt64(name.count))
            names.append(name)
        }
        replicas.append(varint: place)
        topic.encode(into: &replicas)
    }

    /// Appends the run.
    consuming func finish(into output: inout ByteWriter) {
        output.append(varint: UInt64(places.count))
        output.append(names.bytes)
        output.append(replicas.bytes)
        guard !mappings.isEmpty else { return }
        output.append(varint: UInt64(mappings.count))
        for entry in mappings.sorted(by: { ($0.replica, $0.name) < ($1.replica, $1.name) }) {
            for number in [entry.replica, Int(entry.name), entry.mapping.json.count] {
                output.append(varint: UInt64(number))
            }
            entry.mapping.json.withUnsafeBytes { output.append($0) }
        }
    }
}

extension ImageTopic {
    fileprivate func encode(into output: inout ByteWriter) {
        output.append(zigzag: Int64(readQueues))
        output.append(zigzag: Int64(writeQueues))
        output.append(zigzag: Int64(permission))
        output.append(zigzag: Int64(systemFlag))
        output.append(marks.bits | (isOrdered ? 1 : 0))
    }

    /// Bytes that the values take, without the name's place.
    var encodedBytes: Int {
        func length(_ number: Int32) -> Int {
            let zigzag = UInt32(bitPattern: (number << 1) ^ (number >> 31))
            return max(1, (32 - zigzag.leadingZeroBitCount + 6) / 7)
        }
        return length(readQueues) + length(writeQueues) + length(permission) + length(systemFlag) + 1
    }
}

extension RegistrationImages {
    /// Reads a run.
    ///
    /// - Parameter replicas: how many images it must hold.
    package static func decode(
        _ bytes: UnsafeRawBufferPointer, replicas: Int
    ) throws(ImageFormatError) -> RegistrationImages {
        var reader = ImageReader(reader: ByteReader(bytes))
        var images = RegistrationImages()
        try reader.readNames(into: &images)
        for _ in 0..<replicas { try reader.readReplica(into: &images) }
        guard reader.namesUsed == images.nameEnds.count else {
            throw ImageFormatError(code: .name, context: "\(images.nameEnds.count - reader.namesUsed) unused")
        }
        if reader.reader.remaining > 0 { try reader.readMappings(into: &images) }
        guard reader.reader.remaining == 0 else {
            throw ImageFormatError(code: .length, context: "\(reader.reader.remaining) bytes behind the end")
        }
        return images
    }

    /// Reads a run.
    package static func decode(_ bytes: [UInt8], replicas: Int) throws(ImageFormatError) -> RegistrationImages {
        let result = bytes.withUnsafeBytes { bytes in
            Result { () throws(ImageFormatError) in try decode(bytes, replicas: replicas) }
        }
        return try result.get()
    }
}

private struct ImageReader {
    var reader: ByteReader
    /// Names that a topic has named so far.
    var namesUsed = 0
    private var replica: UInt32 = 0
    /// The last replica that named each name, counted from 1.
    private var lastUse: ContiguousArray<UInt32> = []

    init(reader: ByteReader) { self.reader = reader }

    mutating func readNames(into images: inout RegistrationImages) throws(ImageFormatError) {
        let count = try readCount("names", limit: ImageLimits.names)
        // Each takes at least two bytes, so no memory is asked for that the bytes do not pay for.
        guard count <= reader.remaining / 2 else {
            throw ImageFormatError(code: .length, context: "\(count) names in \(reader.remaining) bytes")
        }
        images.nameEnds.reserveCapacity(count)
        for _ in 0..<count {
            let length = try readCount("bytes of a name", limit: ImageLimits.nameBytes.upperBound)
            guard length >= ImageLimits.nameBytes.lowerBound else {
                throw ImageFormatError(code: .limit, context: "an empty name")
            }
            guard let name = reader.readBytes(length) else { throw ended("name") }
            guard isValidUTF8(name) else { throw ImageFormatError(code: .name, context: "no UTF-8") }
            images.names.append(contentsOf: name)
            images.nameEnds.append(images.names.count)
        }
        guard images.hasDistinctNames else { throw ImageFormatError(code: .name, context: "one name twice") }
        lastUse = ContiguousArray(repeating: 0, count: count)
    }

    mutating func readReplica(into images: inout RegistrationImages) throws(ImageFormatError) {
        replica += 1
        let count = try readCount("topics", limit: ImageLimits.topics)
        guard count <= reader.remaining / 6 else {
            throw ImageFormatError(code: .length, context: "\(count) topics in \(reader.remaining) bytes")
        }
        for _ in 0..<count {
            let place = try readCount("a name's place", limit: ImageLimits.names)
            guard place <= namesUsed, place < lastUse.count, lastUse[place] != replica else {
                throw ImageFormatError(code: .name, context: "name \(place) of \(lastUse.count), \(namesUsed) used")
            }
            if place == namesUsed { namesUsed += 1 }
            lastUse[place] = replica
            images.entries.append(.init(name: UInt32(place), topic: try readTopic()))
        }
        images.ends.append(images.entries.count)
    }

    mutating func readMappings(into images: inout RegistrationImages) throws(ImageFormatError) {
        let count = try readCount("mappings", limit: ImageLimits.names)
        guard count > 0 else { throw ImageFormatError(code: .length, context: "bytes behind the end") }
        var topics: (replica: Int, names: Set<UInt32>) = (-1, [])
        for _ in 0..<count {
            let replica = try readCount("a mapping's replica", limit: ImageLimits.names)
            let name = UInt32(try readCount("a mapping's name", limit: ImageLimits.names))
            guard let json = reader.readBytes(try readCount("bytes of a mapping", limit: .max >> 8)) else {
                throw ended("mapping")
            }
            if replica > topics.replica, replica < images.count { topics = (replica, images.nameNumbers(of: replica)) }
            let isNext = images.mappings.last.map { ($0.replica, $0.name) < (replica, name) } ?? true
            guard isNext, replica == topics.replica, topics.names.contains(name) else {
                throw ImageFormatError(code: .name, context: "a mapping out of order, or without its topic")
            }
            images.mappings.append(.init(replica: replica, name: name, mapping: ImageMapping(json: Array(json))))
        }
    }

    private mutating func readTopic() throws(ImageFormatError) -> ImageTopic {
        var topic = ImageTopic(
            readQueues: try readNumber(), writeQueues: try readNumber(), permission: try readNumber(),
            systemFlag: try readNumber())
        guard let order = reader.readInteger(UInt8.self) else { throw ended("order") }
        guard let marks = TopicMarks(bits: order & ~1) else {
            throw ImageFormatError(code: .number, context: "order \(order)")
        }
        (topic.isOrdered, topic.marks) = (order & 1 == 1, marks)
        return topic
    }

    private mutating func readNumber() throws(ImageFormatError) -> Int32 {
        do throws(VarintError) {
            if let number = Int32(exactly: try reader.readZigzag()) { return number }
        } catch {
            throw failed(error, "number")
        }
        throw ImageFormatError(code: .number, context: "more than 32 bits")
    }

    private mutating func readCount(_ what: StaticString, limit: Int) throws(ImageFormatError) -> Int {
        let count: UInt64
        do throws(VarintError) {
            count = try reader.readVarint()
        } catch {
            throw failed(error, what)
        }
        guard count <= UInt64(limit) else {
            throw ImageFormatError(code: .limit, context: "\(what): \(count), at most \(limit)")
        }
        return Int(count)
    }

    private func failed(_ error: VarintError, _ what: StaticString) -> ImageFormatError {
        error == .truncated ? ended(what) : ImageFormatError(code: .number, context: "\(what)")
    }

    private func ended(_ what: StaticString) -> ImageFormatError {
        ImageFormatError(code: .length, context: "\(what) is missing at byte \(reader.position)")
    }
}

private func isValidUTF8(_ bytes: UnsafeRawBufferPointer) -> Bool {
    bytes.allSatisfy { $0 < 0x80 } || String(validating: bytes, as: UTF8.self) != nil
}

extension RegistrationImages {
    /// Whether no name comes twice: an open-addressed table of name numbers, since a sort would take many times as long.
    fileprivate var hasDistinctNames: Bool {
        var bits = 4
        while 1 << bits < nameEnds.count * 2 { bits += 1 }
        var slots = ContiguousArray<UInt32>(repeating: .max, count: 1 << bits)
        return names.withUnsafeBytes { bytes in
            for number in nameEnds.indices {
                let name = name(number, in: bytes)
                var hasher = Hasher()
                hasher.combine(bytes: name)
                var slot = hasher.finalize() & (slots.count - 1)
                while slots[slot] != .max {
                    if self.name(Int(slots[slot]), in: bytes).isSame(as: name) { return false }
                    slot = (slot + 1) & (slots.count - 1)
                }
                slots[slot] = UInt32(number)
            }
            return true
        }
    }
}
