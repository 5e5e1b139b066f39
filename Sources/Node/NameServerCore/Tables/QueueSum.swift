import Remoting

/// A summary of one group's queues, by which tools compare nodes. It is a sum, so a change costs only its difference.
struct QueueSum: Equatable {
    private(set) var digest: UInt64 = 0
    /// How many entries have the write bit.
    private(set) var writable = 0
    /// How many entries are `isDropped`.
    private(set) var dropped = 0

    /// Whether the group has topics, and none with the write bit.
    var isReadOnly: Bool { digest != 0 && writable == 0 }

    /// - Parameter key: `TopicReport.key` of the topic.
    mutating func add(_ settings: QueueSettings, key: UInt32) {
        digest &+= Self.hash(key, settings)
        if settings.permission & PermissionBits.write != 0 { writable += 1 }
        if settings.isDropped { dropped += 1 }
    }

    mutating func subtract(_ settings: QueueSettings, key: UInt32) {
        digest &-= Self.hash(key, settings)
        if settings.permission & PermissionBits.write != 0 { writable -= 1 }
        if settings.isDropped { dropped -= 1 }
    }

    private static func hash(_ key: UInt32, _ settings: QueueSettings) -> UInt64 {
        func mix(_ hash: UInt64, _ value: Int32) -> UInt64 {
            let product = (hash ^ UInt64(UInt32(bitPattern: value))) &* 0x9E37_79B9_7F4A_7C15
            return product ^ product >> 29
        }
        return mix(
            mix(mix(mix(UInt64(key) << 32, settings.readQueues), settings.writeQueues), settings.permission),
            settings.systemFlag)
    }
}
