import Basics
import Remoting
import Testing

@testable import BrokerAgent

/// What a registration looks like is what a broker of that release sends (protocol.md 3.7, 6.3).
@Suite struct RegistrationRequestsTests {
    private static let moments = [1_800_000_000_000, 1_800_000_030_000].map { WallTime(milliseconds: $0) }

    private func heartbeats(of identity: BrokerIdentity) -> [RemotingCommand] {
        let topics = TopicTable(identity: identity, limit: 100, wallTime: WallTime(milliseconds: 1_700_000_000_000))
        var requests = RegistrationRequests(identity: identity)
        return Self.moments.map { requests.full(topics, at: $0) }
    }

    private let identity = BrokerIdentity(
        name: "broker-a", brokerID: 0, address: Address(host: "127.0.0.1", port: 10_911))

    @Test("A 5.x broker writes the moment's time into each, and nothing else differs") func momentDiffers() {
        let commands = heartbeats(of: identity)
        let bodies = commands.map { String(decoding: $0.body, as: UTF8.self) }
        #expect(bodies[0] != bodies[1] && commands[0]["bodyCrc32"] != commands[1]["bodyCrc32"])
        let moment = #""mappingDataVersion":{"counter":0,"stateVersion":0,"timestamp":18000000"#
        #expect(bodies[0].contains(moment + "00000}"))
        #expect(bodies[0].replacing(moment + "00000}", with: moment + "30000}") == bodies[1])
    }

    @Test("A 4.x broker repeats itself byte by byte") func oldOnesRepeat() {
        var identity = identity
        identity.enableActingMaster = nil
        let commands = heartbeats(of: identity)
        #expect(commands[0] == commands[1])
        #expect(commands[0].version == RemotingVersion.v4_9_8 && commands[0]["enableActingMaster"] == nil)
        let body = String(decoding: commands[0].body, as: UTF8.self)
        #expect(!body.contains("mappingDataVersion") && !body.contains("attributes"))
    }
}
