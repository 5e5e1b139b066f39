import ClusterView
import NodeReport
import Remoting
import TestSupport
import Testing

@testable import ClusterPage

/// The list of events combines the nodes' history with what the page has seen itself.
@Suite struct EventListingTests {
    private func history(_ node: String, _ events: [String]) -> (node: String, answer: CallResult) {
        let body = Array(#"{"events":[\#(events.joined(separator: ","))],"traffic":[]}"#.utf8)
        return (node: node, answer: .success(RemotingCommand(request: ResponseCode.success, body: body)))
    }

    private func event(_ time: Int, _ kind: String, _ text: String, broker: String? = nil) -> String {
        let about = broker.map { #","broker":"\#($0)","id":0"# } ?? ""
        return #"{"wallMillis":\#(time),"kind":"\#(kind)","text":"\#(text)"\#(about)}"#
    }

    @Test func onlyPolledLinesThatNoNodeRecordsAreAdded() throws {
        let stopped = event(1_000, "heartbeatsStopped", "", broker: "a")
        let registered = event(500, "registered", "a:0 registered", broker: "a")
        let seen = [
            registered, stopped, event(2_000, "nodeDown", "down"), event(90_000, "heartbeatsStopped", "", broker: "b"),
        ]
        let polled = try #require(NodeAnswer<NodeHistory>("ns-1", history("ns-1", seen).answer).content)
        let listing = EventListing(
            [history("ns-1", [registered, stopped])], polled: ClusterHistory([("ns-1", polled.events)]).groups, since: 0
        )
        let expected = [
            "ns-1: a:0 registered", "ns-1 receives no heartbeats from a:0", "ns-1: down",
        ]
        #expect(try JSONMeaning(listing.json)["events"]?.elements.compactMap { $0["headline"]?.text } == expected)
    }

    @Test(arguments: [(300, false), (301, true)]) func aCutListKeepsTheLatestAndSaysSo(count: Int, isCut: Bool) throws {
        let events = (1...count).map { event($0, "keyValueChanged", "change \($0)") }
        let listing = try JSONMeaning(EventListing([history("ns-1", events)], polled: [], since: 0).json)
        #expect(listing["isCut"] == .boolean(isCut) && listing["events"]?.elements.count == EventListing.lineLimit)
        #expect(listing["events"]?.elements.last?["wallMillis"]?.integer == Int64(count))
    }
}
