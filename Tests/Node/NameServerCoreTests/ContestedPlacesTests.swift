import Basics
import NameServerCore
import Remoting
import Testing

/// Two brokers that claim one name and id are told of once, for as long as both run; a broker that moves, and a master that is
/// followed by another, are none.
@Suite struct ContestedPlacesTests {
    /// What one of two brokers does: "a" and "b" are registrations from their addresses, over connections of their own.
    enum Act: Sendable {
        case a, b
        /// As a slave, under id 1.
        case aAsSlave
        /// With a newer stateVersion than the others.
        case bNewer
        case aCloses, bCloses, aSaysGoodbye
        /// Silence of this many seconds.
        case silence(Int)
    }

    private static let first = Registration()
    private static let second = Registration().with { $0.address = "10.0.0.2:10911" }

    private func play(_ acts: [Act], _ node: CoreNode, second: Registration = second) {
        for act in acts {
            node.pass(.seconds(30))
            switch act {
            case .a: node.register(Self.first, from: 1)
            case .b: node.register(second, from: 2)
            case .aAsSlave: node.register(Self.first.with { $0.id = "1" }, from: 1)
            case .bNewer: node.register(second.with { $0.version.stateVersion = 9 }, from: 2)
            case .aCloses: node.close(1)
            case .bCloses: node.close(2)
            case .aSaysGoodbye: node.unregister(from: 1)
            case .silence(let seconds): node.pass(.seconds(seconds - 30))
            }
            node.scan()
        }
    }

    private func told(_ node: CoreNode) -> [String] {
        node.directives.compactMap {
            guard case .event(let event) = $0, [.contested, .uncontested].contains(event.kind) else { return nil }
            return event.text
        }
    }

    // MARK: Both run

    private static let warning =
        "broker-a:0 is claimed by 2 brokers, at 10.0.0.1:10911 and at 10.0.0.2:10911: clients are sent to the one that "
        + "registered last. Give each a unique brokerName or brokerId"

    struct End: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var acts: [Act]
        /// Who stays, and how many seconds after the first registration of the second one.
        var stays: String
        var seconds: Int
    }

    static let ends: [End] = [
        .init(
            testDescription: "the second one's connection closes", acts: [.bCloses], stays: "10.0.0.1:10911",
            seconds: 210),
        .init(
            testDescription: "the first one's connection closes", acts: [.aCloses], stays: "10.0.0.2:10911",
            seconds: 210),
        .init(
            testDescription: "the first one says goodbye", acts: [.aSaysGoodbye], stays: "10.0.0.2:10911", seconds: 210),
        .init(
            testDescription: "the first one falls silent", acts: [.b, .b, .b, .b], stays: "10.0.0.2:10911", seconds: 300
        ),
        .init(
            testDescription: "the first one becomes a slave", acts: [.aAsSlave], stays: "10.0.0.2:10911", seconds: 210),
    ]

    @Test("Said once when it begins and once when it is over, with who stays", arguments: ends) func tells(_ end: End) {
        let node = CoreNode()
        play([.a, .b, .a, .b], node)
        #expect(told(node) == [Self.warning])
        play([.a, .b, .a, .b], node)
        #expect(told(node).count == 1)
        #expect(node.core.figures(now: node.now).contested == 1)
        #expect(
            node.call(RequestCode.getNodeStatus).text.contains(
                #""contested":[{"name":"broker-a","id":0,"sinceMillis":180000,"addresses":["10.0.0.1:10911","10.0.0.2:10911"]}]"#
            ))
        play(end.acts, node)
        #expect(
            told(node).dropFirst() == [
                "broker-a:0 is claimed only by the broker at \(end.stays), after \(end.seconds) s"
            ])
        #expect(node.core.figures(now: node.now).contested == 0)
        #expect(!node.call(RequestCode.getNodeStatus).text.contains("\"contested\":["))
    }

    @Test("One name in two clusters is one name") func namesClusters() {
        let node = CoreNode()
        play([.a, .b, .a, .b, .a], node, second: Self.second.with { $0.cluster = "D" })
        #expect(told(node).count == 1)
        #expect(told(node)[0].contains("at 10.0.0.1:10911 (cluster C) and at 10.0.0.2:10911 (cluster D)"))
    }

    @Test("A third one is said, too") func namesThird() {
        let node = CoreNode()
        play([.a, .b, .a, .b], node)
        let third = Registration().with { $0.address = "10.0.0.3:10911" }
        for _ in 0..<3 {
            node.register(third, from: 3)
            play([.a, .b], node)
        }
        #expect(told(node).count == 2)
        #expect(told(node).last?.hasPrefix("broker-a:0 is claimed by 3 brokers, at ") == true)
    }

    /// RocketMQ turns the older one down with each of its registrations.
    @Test("Where the stateVersion decides it is said once as well") func tellsTurnedDown() {
        let node = CoreNode()
        play([.a, .bNewer], node)
        _ = node.takeDirectives()
        play([.a, .bNewer, .a, .bNewer, .a, .bNewer, .a], node)
        #expect(node.eventKinds == [.conflict, .contested])
        #expect(
            told(node) == [
                "broker-a:0 is claimed by 2 brokers, at 10.0.0.1:10911 and at 10.0.0.2:10911: clients are sent to the last one, "
                    + "whose stateVersion is newer. Give each a unique brokerName or brokerId"
            ])
        #expect(node.group() == [0: "10.0.0.2:10911"])
        play([.aCloses], node)
        #expect(told(node).last?.hasPrefix("broker-a:0 is claimed only by the broker at 10.0.0.2:10911") == true)
    }

    // MARK: One after the other

    static let successions: [[Act]] = [
        // Restarted at another address, after a crash and after a loss of power.
        [.a, .a, .aCloses, .b, .b, .b], [.a, .a, .b, .b, .b, .b, .b, .b],
        // The connection's end comes late, and so does a registration.
        [.a, .b, .b, .aCloses, .b], [.a, .b, .a, .aCloses, .b, .b],
        // Another master, and the old one is a slave from now on; it may learn so late, or be told.
        [.a, .b, .aAsSlave, .b, .aAsSlave, .b], [.a, .b, .a, .aAsSlave, .b, .aAsSlave, .b],
        [.a, .bNewer, .a, .aAsSlave, .bNewer, .aAsSlave],
        // It moves and comes back.
        [.a, .b, .bCloses, .a, .a], [.a, .b, .silence(130), .a, .b],
    ]

    @Test("A move and a change of masters are no claim by two", arguments: successions) func staysSilent(_ acts: [Act])
    {
        let node = CoreNode()
        play(acts, node)
        #expect(told(node) == [])
        play([.silence(300)], node)
        #expect(told(node) == [])
        #expect(node.core.figures(now: node.now).contested == 0)
    }
}
