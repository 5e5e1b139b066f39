import Foundation
import NodeReport
import Remoting
import TestSupport
import Testing

/// The two files are answers of a node that wrote every member by hand. The schema reads them, and writes the same bytes.
@Suite struct GoldenTests {
    private func read<Report: Decodable>(_ name: String) throws -> (text: String, report: Report) {
        let text = try String(
            contentsOfFile: Repository.path("Tests/Protocol/NodeReportTests/\(name)"), encoding: .utf8)
        return (text, try JSONDecoder().decode(Report.self, from: Data(text.utf8)))
    }

    private func member(_ name: String, _ values: (some Encodable)?) -> String {
        "\"\(name)\":" + String(decoding: JSONWriter.text { $0.add(encoding: values) }, as: UTF8.self)
    }

    @Test func status() throws {
        let (text, status): (String, NodeStatus) = try read("status.json")
        let members = [
            member("masterless", status.masterless), member("lost", status.lost), member("drained", status.drained),
            member("missingTopics", status.missingTopics), member("events", status.events),
        ]
        #expect(members.filter { !text.contains($0) } == [])
        #expect(status.masterless?.first?.why == .lost && status.events.last?.kind == .putAside)
    }

    @Test func gossip() throws {
        let (text, gossip): (String, GossipReport) = try read("gossip.json")
        #expect(
            [member("peers", gossip.peers), member("divergences", gossip.divergences)].filter { !text.contains($0) }
                == [])
        #expect(gossip.state == .ready && gossip.divergences.map(\.kind) == [.lateHere, .lateHere])
        #expect(
            gossip.broker("b", id: 0)?.source == .protected && gossip.broker("c", id: 0)?.absence?.asideMillis == 6_382)
    }

    @Test func theNamesOfALaterReleaseAreKept() throws {
        let text = #"{"wallMillis":1,"kind":"later","text":"t","cause":"newer","parameters":{"a":"1","b":"2","c":"3"}}"#
        #expect(member("e", try JSONDecoder().decode(NodeEvent.self, from: Data(text.utf8))) == "\"e\":" + text)
    }
}
