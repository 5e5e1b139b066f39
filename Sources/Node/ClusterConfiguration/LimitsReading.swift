import Basics

extension Limits {
    enum Key: String, SectionKey {
        case connections, idleConnection, frameBytes, unsentBytes, topics, brokers, clientLookups
        static let section = "limits"
    }

    /// The default of `idleConnection`, in whole seconds as RocketMQ's key has it. A shorter limit would close the connection of a
    /// silent broker, and so remove the broker before its timeout.
    package static func idleConnection(following expiry: Duration) -> Duration {
        max(Limits().idleConnection, .seconds((expiry.wholeMilliseconds + 999) / 1_000))
    }

    /// What an operator must know about a limit that was set; nil if it leaves a silent broker its whole timeout.
    package static func conflict(idleConnection: Duration, expiry: Duration) -> String? {
        guard idleConnection < expiry else { return nil }
        return
            "\(idleConnection.text) is shorter than timings.expiry (\(expiry.text)), so the connection of a silent broker "
            + "is closed first, which can remove the broker early. Leave the limit out, and it follows timings.expiry"
    }

    init(_ reader: MappingReader<Key>, expiry: Duration) {
        self.init()
        connections = reader.integer(.connections, in: 1...1_000_000, default: connections)
        idleConnection = reader.duration(
            .idleConnection, in: .seconds(1) ... .seconds(86_400), default: Self.idleConnection(following: expiry))
        if let conflict = Self.conflict(idleConnection: idleConnection, expiry: expiry) {
            reader.remark(.idleConnection, conflict)
        }
        frameBytes = reader.byteSize(.frameBytes, in: 64 << 10...64 << 20, default: frameBytes)
        unsentBytes = reader.byteSize(.unsentBytes, in: 1 << 20...1 << 30, default: unsentBytes)
        topics = reader.integer(.topics, in: 1...10_000_000, default: topics)
        brokers = reader.integer(.brokers, in: 1...1_000_000, default: brokers)
        clientLookups = reader.integer(.clientLookups, in: 64...16_000_000, default: clientLookups)
        if unsentBytes < frameBytes {
            let (unsent, frame) = (ByteSize.text(unsentBytes), ByteSize.text(frameBytes))
            reader.report(
                .unsentBytes,
                "\(unsent) must not be less than limits.frameBytes (\(frame)), the size of the largest response")
        }
    }
}
