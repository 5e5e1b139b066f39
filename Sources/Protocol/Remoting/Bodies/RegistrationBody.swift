// What a broker says of its topics when it registers, packed: 1,000 topics are one array of small values and one array of
// name bytes, whatever form the body came in.
//
//   JSON (RegisterBrokerBody) ─┐
//   JSON (bare wrapper)        ├─▶ RegistrationBuilder ─▶ RegistrationBody
//   zlib, binary layout        ┘

import Basics

/// One topic of a registration; its names are ranges of `RegistrationBody.names`.
package struct PackedTopic: Hashable, Sendable {
    /// Offset of the topic's name.
    package var nameStart: UInt32 = 0
    /// Bytes of the topic's name.
    package var nameLength: UInt32 = 0
    /// Offset of its key in the broker's table; the name's own offset when both are the same text.
    package var keyStart: UInt32 = 0
    /// Bytes of the key.
    package var keyLength: UInt32 = 0
    /// Default 16.
    package var readQueueNums: Int32 = 16
    /// Default 16.
    package var writeQueueNums: Int32 = 16
    /// See `PermissionBits`. Default read and write.
    package var perm: Int32 = PermissionBits.read | PermissionBits.write
    /// Bit 0: unit, bit 1: unit subscription.
    package var topicSysFlag: Int32 = 0
    /// Whether messages keep their order across broker failures.
    package var order = false
    /// Whether its attribute `message.type` is `FIFO`.
    package var isFIFO = false

    /// Whether it was declared as ordered, in the way of 4.x or of 5.x.
    package var isOrderedOrFIFO: Bool { order || isFIFO }
    /// Whether the key in the broker's table is the topic's name, as it should be.
    package var isUnderItsName: Bool { keyStart == nameStart }

    /// Sets `isFIFO` from the JSON of the attributes. No other attribute has this value, so the JSON need not be parsed.
    mutating func readAttributes(_ json: UnsafeRawBufferPointer) {
        var place = json.place(of: UInt8(ascii: "F"), from: 0)
        while place + 5 <= json.count, !isFIFO {
            isFIFO = place > 0 && UnsafeRawBufferPointer(rebasing: json[place - 1..<place + 5]) == "\"FIFO\""
            place = json.place(of: UInt8(ascii: "F"), from: place + 1)
        }
    }
}

/// A registration's body (protocol.md 2.4, 3.7), decoded.
package struct RegistrationBody: Hashable, Sendable {
    /// Which state of the broker's topics this is.
    package var dataVersion = DataVersion.zero
    /// In order of arrival, each key once: of a repeated one the last entry counts.
    ///
    /// Names are unique too, except when `hasForeignKeys`: then the last topic of a name counts.
    package var topics: ContiguousArray<PackedTopic> = []
    /// All names and keys, UTF-8, back to back.
    package var names: [UInt8] = []
    /// Whether some topic's key in the broker's table is not its name.
    package var hasForeignKeys = false
    /// nil when not given, which leaves the broker's list as it is; an empty list clears it.
    package var filterServers: [String]? = []
    /// Static topics' queue mappings, in order of arrival, each topic once.
    package var mappingInfos: [TopicQueueMapping] = []
    /// What may be remembered of the topics' text, to read the next body by; empty when it is no usual JSON.
    package var runs = TopicRuns()
    /// Topics that were not read, since they stand as in the body before (`difference`); usually none. They are not in `topics`.
    package var kept: ContiguousArray<KeptTopics> = []
    /// The moment's time in `mappingDataVersion`, which differs in each body of a 5.x broker and is not read; nil for none.
    package var unreadDigits: UnreadDigits?

    /// The body of a registration that has none: no topics, version zero, no filter servers.
    package init() {}

    /// Adds a topic whose name the body does not have yet.
    package mutating func append(_ config: TopicConfig, named name: String) {
        let (start, length) = (UInt32(names.count), UInt32(name.utf8.count))
        names += name.utf8
        topics.append(
            PackedTopic(
                nameStart: start, nameLength: length, keyStart: start, keyLength: length,
                readQueueNums: config.readQueueNums, writeQueueNums: config.writeQueueNums, perm: config.perm,
                topicSysFlag: config.topicSysFlag, order: config.order))
    }

    /// All topics, those that were not read included.
    package var topicCount: Int { kept.reduce(topics.count) { $0 + $1.count } }

    /// Calls back with a topic's name.
    @inlinable package func withName<Result>(
        of topic: PackedTopic, _ body: (UnsafeRawBufferPointer) throws -> Result
    ) rethrows -> Result {
        try withNames { try body($0.part(topic.nameStart, topic.nameLength)) }
    }

    /// Calls back with all names; cut one out with `UnsafeRawBufferPointer.part`.
    @inlinable package func withNames<Result>(_ body: (UnsafeRawBufferPointer) throws -> Result) rethrows -> Result {
        try names.withUnsafeBytes(body)
    }

    /// A topic's name as a string.
    package func name(of topic: PackedTopic) -> String {
        withName(of: topic) { String(decoding: $0, as: UTF8.self) }
    }

    /// A topic's key in the broker's table as a string; mostly its name.
    package func key(of topic: PackedTopic) -> String {
        withNames { String(decoding: $0.part(topic.keyStart, topic.keyLength), as: UTF8.self) }
    }

    /// The topics as owning values. The filter type is not kept, and of the attributes only the message type FIFO.
    package var topicConfigs: [TopicConfig] {
        topics.map { topic in
            var config = TopicConfig(
                topicName: name(of: topic), readQueueNums: topic.readQueueNums,
                writeQueueNums: topic.writeQueueNums, perm: topic.perm)
            config.topicSysFlag = topic.topicSysFlag
            config.order = topic.order
            if topic.isFIFO { config.attributes = ["message.type": "FIFO"] }
            return config
        }
    }
}

extension UnsafeRawBufferPointer {
    /// The bytes of a packed name.
    @inlinable package func part(_ start: UInt32, _ length: UInt32) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: self[Int(start)..<Int(start) + Int(length)])
    }
}
