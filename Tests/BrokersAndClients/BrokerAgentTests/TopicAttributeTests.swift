import Remoting
import Testing

@testable import BrokerAgent

@Suite struct TopicAttributeTests {
    private static let changes: [(String, Int32, String?)] = [
        ("", 0, "FIFO"), ("+message.type=DELAY", 0, "DELAY"), ("-message.type", 0, nil),
        ("+message.type=delay", 1, "FIFO"), ("+message.type=MIXED", 29, "FIFO"), ("+colour=red", 1, "FIFO"),
        ("+message.type=DELAY,+queue.type=BatchCQ", 1, "FIFO"), ("message.type=DELAY", 1, "FIFO"), ("+", 1, "FIFO"),
    ]

    @Test(arguments: changes) func toolsAndSlavesReadWhatWasSet(change: String, code: Int32, type: String?) throws {
        var script = BrokerScript()
        #expect(script.ask(351, ["topic": "T"])?.code == 17)
        _ = script.ask(17, ["topic": "T", "attributes": "+message.type=FIFO,+queue.type=SimpleCQ"])
        #expect(script.ask(17, ["topic": "T", "attributes": change])?.code == code)
        let topic = try found(TopicConfig(json: script.ask(351, ["topic": "T"])?.body ?? []))
        #expect(topic.attributes["message.type"] == type && topic.attributes["queue.type"] == "SimpleCQ")
        let table = TopicTableBody(script.ask(21)?.body ?? [], receivedAt: script.wallTime)
        #expect(table?.topics == script.core.topics.all && table?.dataVersion == script.core.topics.dataVersion)
    }
}
