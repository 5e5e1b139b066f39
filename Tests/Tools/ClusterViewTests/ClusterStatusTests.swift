import FoundationEssentials
import ProblemCatalogue
import Testing

@testable import ClusterView

@Suite struct ClusterStatusTests {
    private static func peers(_ names: [(String, Bool)]) -> String {
        let list = names.map { name, agrees in
            #"{"name":"\#(name)","connected":true,"mode":"observe","state":"ready","agrees":\#(agrees),"#
                + #""roundTripMicros":210,"lastExchangeMillis":800}"#
        }
        return #"{"mode":"observe","state":"ready","peers":[\#(list.joined(separator: ","))]}"#
    }

    @Test func everythingAtOnce() {
        let heard = [broker("a", 0, age: 400)]
        var third = ours(3, heard, gossip: #"{"mode":"off"}"#)
        third.software = "hearsay 0.1.0"
        let status = ClusterStatus(
            cluster: "c",
            [
                ours(1, heard, gossip: Self.peers([("ns-2", false), ("ns-3", true)])),
                ours(
                    2, [],
                    gossip:
                        #"{"mode":"protect","state":"warming","peers":[{"address":"10.0.1.1:9877","problem":"another label"}]}"#
                ),
                third, apache(4, [("a", 0, "127.0.0.1:10911", "C")]), silent(5),
            ])
        #expect(
            status.lines(colour: false) == [
                "DIVERGENCE", "  ns-2 is isolated: no peer answers it, and it receives no heartbeats",
                "    effect: ns-2 receives no heartbeats from a:0",
                "    to do: check the network of ns-2 and its log, and keep clients away from it",
                "", "WARNINGS", "  ns-5 does not answer: no answer in time",
                "    to do: start it, or check the network from here to 10.0.1.5:9876", "",
                "NODE  ADDRESS        SOFTWARE        GOSSIP   STATE          UP  BROKERS  TOPICS  AGREEMENT",
                "ns-1  10.0.1.1:9876  hearsay test    observe  ready    60 m 0 s        1       7  differs from ns-2",
                "ns-2  10.0.1.2:9876  hearsay test    protect  warming  60 m 0 s        0       7  differs from ns-1, ns-3, ns-4",
                "ns-3  10.0.1.3:9876  hearsay 0.1.0   off      up       60 m 0 s        1       7  differs from ns-2",
                "ns-4  10.0.1.4:9876  RocketMQ 5.3.3  -        up              -        1       -  differs from ns-2",
                "ns-5  10.0.1.5:9876  -               -        down            -        -       -  -",
                "",
                "NODE  PEER           SESSION  ROUND TRIP  LAST EXCHANGE  GOSSIP   STATE",
                "ns-1  ns-2           up          0.21 ms      0.8 s ago  observe  ready",
                "ns-1  ns-3           up          0.21 ms      0.8 s ago  observe  ready",
                "ns-2  10.0.1.1:9877  none              -              -  -        -",
                "  ns-2 to 10.0.1.1:9877: another label",
                "",
                "BROKER  ID  ROLE    ADDRESS          TOPICS   ns-1     ns-2   ns-3    ns-4  ns-5",
                "a        0  master  127.0.0.1:10911       3  0.4 s  missing  0.4 s  listed     ?",
                "  listed: this NameServer does not report heartbeat times",
                "",
                "NOT OK: ns-2 is isolated: no peer answers it, and it receives no heartbeats (and 1 more)",
            ])
        #expect(status.conclusion.exitStatus == 1)
    }

    private static let outcomes: [([NodeReading], Int32)] = [
        ([ours(1, [broker("a", 0, age: 1)]), ours(2, [broker("a", 0, age: 1)])], 0),
        ([ours(1, [broker("a", 0, age: 1)]), ours(2, [])], 1), ([ours(1, []), silent(2)], 1), ([silent(1)], 2),
        ([ours(1, [])], 0),
        // What nodes say of each other counts though both list the same.
        ([ours(1, [], gossip: peers([("ns-2", false)])), ours(2, [])], 1),
    ]

    @Test(arguments: outcomes)
    func exitStatus(_ nodes: [NodeReading], _ status: Int32) {
        #expect(ClusterStatus(cluster: "c", nodes).conclusion.exitStatus == status)
    }

    @Test func json() throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys]
        let data = try encoder.encode(ClusterStatus(cluster: "c", [ours(1, [broker("a", 0, age: 50_000)]), silent(2)]))
        let parts = [
            #"{"brokers":[{"address":"127.0.0.1:10911","cluster":"C","id":0,"name":"a","nodes":{"ns-1":{"ageMillis":50000,"#,
            #""isLate":true,"kind":"heard","timeoutMillis":120000},"ns-2":{"kind":"unknown"}}}],"#,
            #""causes":[{"advice":"start it, or check the network from here to 10.0.1.2:9876","effects":[],"#,
            #""headline":"ns-2 does not answer: no answer in time","level":"warning","parts":["node ns-2"],"state":"unreachable"}],"#,
            #""cluster":"c","differenceGroups":[],"#,
            #""findings":[{"advice":"start it, or check the network from here to 10.0.1.2:9876","explainedBy":0,"kind":"nodeDown","#,
            #""level":"warning","severity":"critical","subject":"ns-2","text":"ns-2 does not answer: no answer in time"}],"#,
            #""isHealthy":false,"level":"warning","nodes":[{"address":"10.0.1.1:9876","brokers":1,"differsFrom":[],"isHung":false,"isUp":true,"#,
            #""name":"ns-1","peers":[],"software":"hearsay test","topics":7,"uptimeMillis":3600000},"#,
            #"{"address":"10.0.1.2:9876","error":"no answer in time","isHung":false,"isUp":false,"name":"ns-2","peers":[]}],"#,
            #""problemGroups":[{"advice":"start it, or check the network from here to 10.0.1.2:9876","explainedBy":0,"#,
            #""headline":"ns-2 does not answer: no answer in time","kind":"nodeDown","level":"warning","members":["ns-2"],"#,
            #""severity":"critical","subject":"ns-2"}],"verdict":"NOT OK: ns-2 does not answer: no answer in time"}"#,
        ]
        #expect(String(decoding: data, as: UTF8.self) == parts.joined())
    }
}
