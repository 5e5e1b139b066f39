import Basics

extension Limits {
    enum Key: String, SectionKey {
        case connections, idleConnection, frameBytes, unsentBytes, topics, brokers, routeCacheBytes, clientLookups
        static let section = "limits"
    }

    init(_ reader: MappingReader<Key>) {
        self.init()
        connections = reader.integer(.connections, in: 1...1_000_000, default: connections)
        idleConnection = reader.duration(.idleConnection, in: .seconds(1) ... .seconds(86_400), default: idleConnection)
        frameBytes = reader.byteSize(.frameBytes, in: 64 << 10...64 << 20, default: frameBytes)
        unsentBytes = reader.byteSize(.unsentBytes, in: 1 << 20...1 << 30, default: unsentBytes)
        topics = reader.integer(.topics, in: 1...10_000_000, default: topics)
        brokers = reader.integer(.brokers, in: 1...1_000_000, default: brokers)
        routeCacheBytes = reader.byteSize(.routeCacheBytes, in: 0...4 << 30, default: routeCacheBytes)
        clientLookups = reader.integer(.clientLookups, in: 64...16_000_000, default: clientLookups)
        if unsentBytes < frameBytes {
            let (unsent, frame) = (ByteSize.text(unsentBytes), ByteSize.text(frameBytes))
            reader.report(
                .unsentBytes,
                "\(unsent) must not be less than limits.frameBytes (\(frame)), the size of the largest response")
        }
    }
}
