import Basics
import NameServerCore
import NameServerNode
import Simulator
import TestSupport
import Testing

@Suite struct NodeLogTests {
    /// Whoever embeds a node hands in a logger of their own, and hears what matters enough, with what belongs to it.
    @Test(arguments: [(LogLevel.info, ["serving", "stopping"]), (.warning, [])])
    func theEmbeddingProgramHearsTheNode(level: LogLevel, messages: [String]) throws {
        let heard = Locked<[LogEvent]>([])
        let world = World(seed: 1)
        var options = NodeOptions(properties: NamesrvProperties())
        options.properties.kvConfigPath = ""
        options.listen = Address(host: "10.0.0.1", port: 9_876)
        let node = try NameServerNode(
            platform: SimulatedPlatform(on: world.makeHost("ns-1", ip: "10.0.0.1"), seed: 1), options: options,
            logger: Logger(logLevel: level) { event in heard.withLock { $0.append(event) } })
        try node.start()
        node.shutdown {}
        let events = heard.withLock { $0 }
        #expect(events.map(\.message) == messages)
        #expect(events.first?.metadata == (messages.isEmpty ? nil : ["address": "10.0.0.1:9876"]))
    }

    /// Should it crash, the last lines say what was being handled. Here a log line looks, which is written meanwhile.
    @Test func theRequestUnderWayIsKnown() throws {
        let place = Place()
        let seen = Locked<[RequestUnderWay]>([])
        let logger = Logger { _ in
            guard let request = place.pointer?.pointee else { return }
            seen.withLock { $0.append(request) }
        }
        let node = try NodeUnderTest(logger: logger)
        place.pointer = node.requestUnderWay
        let client = try RawConnection(port: node.port)
        #expect(try client.call(205, ["brokerName": "broker-a"]).code == 0)
        let request = try #require(seen.withLock { $0.first })
        #expect(request.code == 205)
        #expect(request.connection > 0)
    }
}

/// Written before the node hears anything, read on its thread.
private final class Place: Sendable {
    nonisolated(unsafe) var pointer: UnsafePointer<RequestUnderWay>?
}
