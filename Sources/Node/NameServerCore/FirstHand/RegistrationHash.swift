import Basics
import Remoting

// The hash by which nodes compare what a replica registered. It is a XOR over the topics and once the other fields, so
// that a changed registration costs its difference, and neither the order of the topics nor the way to them matters.

/// What a replica registered of one topic, before anybody changed it here.
package struct ImageTopic: Hashable, Sendable {
    /// `readQueueNums`.
    package var readQueues: Int32
    /// `writeQueueNums`.
    package var writeQueues: Int32
    /// `perm`, with the write bit that an acting master's route does not show.
    package var permission: Int32
    /// `topicSysFlag`.
    package var systemFlag: Int32
    /// `order`.
    package var isOrdered: Bool
    package var marks = TopicMarks()

    /// Puts the values together.
    package init(
        readQueues: Int32, writeQueues: Int32, permission: Int32, systemFlag: Int32 = 0, isOrdered: Bool = false
    ) {
        self.readQueues = readQueues
        self.writeQueues = writeQueues
        self.permission = permission
        self.systemFlag = systemFlag
        self.isOrdered = isOrdered
    }

    /// The keyed hash of the topic: of its name, a zero byte, the four numbers big-endian and the order as 0 or 1. It is 0
    /// for a topic that the registration does not have.
    package func hash(name: UnsafeRawBufferPointer, under hash: KeyedHash) -> UInt64 {
        if marks.isExtra { return 0 }
        let length = name.count + Self.hashedBytes
        return withUnsafeTemporaryAllocation(byteCount: length, alignment: 8) { scratch in
            scratch.copyMemory(from: name)
            let end = name.count
            scratch[end] = 0
            scratch.storeBytes(of: readQueues.bigEndian, toByteOffset: end + 1, as: Int32.self)
            scratch.storeBytes(of: writeQueues.bigEndian, toByteOffset: end + 5, as: Int32.self)
            scratch.storeBytes(of: permission.bigEndian, toByteOffset: end + 9, as: Int32.self)
            scratch.storeBytes(of: systemFlag.bigEndian, toByteOffset: end + 13, as: Int32.self)
            scratch[end + 17] = isOrdered ? 1 : 0
            return hash.hash(UnsafeRawBufferPointer(rebasing: scratch[..<length]))
        }
    }

    /// Bytes that are hashed behind the name. Their number is fixed, so no two topics look the same.
    private static let hashedBytes = 18
}

/// What a replica registered of a static topic's logical queues.
struct ImageMapping: Hashable, Sendable {
    /// A `TopicQueueMappingInfo`.
    var json: [UInt8]

    /// Nil if a peer sent something else.
    var info: TopicQueueMappingInfo? { try? TopicQueueMappingInfo.decode(json) }
    /// At least the bytes that it takes in a run.
    var encodedBytes: Int { json.count + 16 }

    /// The keyed hash of the topic's name, a byte 1 and the JSON.
    func hash(name: UnsafeRawBufferPointer, under hash: KeyedHash) -> UInt64 { hash.hash(Array(name) + [1] + json) }
}

/// What a registration says of the replica itself, as far as other nodes compare it.
package struct RegistrationFields: Hashable, Sendable {
    /// See `RegistrationSummary.haAddress`.
    package var haAddress: String?
    /// See `RegistrationSummary.zone`.
    package var zone: String?
    /// See `RegistrationSummary.actingMaster`.
    package var actingMaster: Bool?
    /// See `RegistrationSummary.timeoutMillis`.
    package var timeoutMillis: Int64

    /// Puts the fields together.
    package init(haAddress: String?, zone: String?, actingMaster: Bool?, timeoutMillis: Int64) {
        self.haAddress = haAddress
        self.zone = zone
        self.actingMaster = actingMaster
        self.timeoutMillis = timeoutMillis
    }

    /// The fields of a summary.
    package init(_ summary: RegistrationSummary) {
        self.init(
            haAddress: summary.haAddress, zone: summary.zone, actingMaster: summary.actingMaster,
            timeoutMillis: summary.timeoutMillis)
    }

    /// The keyed hash of the fields: both texts behind their length in four bytes (all ones: none), the acting master as
    /// 0 (not given), 1 (false) or 2, the timeout in eight bytes.
    package func hash(under hash: KeyedHash) -> UInt64 {
        var bytes = ByteWriter()
        for text in [haAddress, zone] {
            bytes.append(bigEndian: text.map { UInt32($0.utf8.count) } ?? .max)
            if let text { bytes.append(utf8: text) }
        }
        bytes.append(actingMaster.map { $0 ? 2 : 1 } ?? 0)
        bytes.append(bigEndian: timeoutMillis)
        return hash.hash(bytes.bytes)
    }
}

extension RegistrationImages {
    /// The registration hash of one replica: its topics' hashes and that of its fields, all XORed.
    package func registrationHash(of replica: Int, _ fields: RegistrationFields, under hash: KeyedHash) -> UInt64 {
        var sum = fields.hash(under: hash)
        forEachTopic(of: replica) { name, topic in sum ^= topic.hash(name: name, under: hash) }
        forEachMapping(of: replica) { name, mapping in sum ^= mapping.hash(name: name, under: hash) }
        return sum
    }
}
