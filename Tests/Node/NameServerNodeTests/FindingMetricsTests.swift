import TestSupport
import Testing

/// `hearsay_finding`, from which alerts take their subjects.
@Suite struct FindingMetricsTests {
    private func samples(_ prefix: String, at node: NodeUnderTest) throws -> [String] {
        try node.get("/metrics").text.split(separator: "\n").filter { $0.hasPrefix(prefix) }.map(String.init)
    }

    /// Registers a master, asks for its topics, and unregisters it.
    private func lose(_ broker: String, of cluster: String, topics: [String], over connection: RawConnection) throws {
        let master = Registration.replica(0, "127.0.0.1:1") {
            ($0.broker, $0.cluster, $0.topics) = (broker, cluster, topics.map { RegisteredTopic($0) })
        }
        #expect(try connection.register(master).code == 0)
        for topic in topics { #expect(try connection.call(105, ["topic": topic]).code == 0) }
        let fields: KeyValuePairs<String, String?> = [
            "clusterName": cluster, "brokerName": broker, "brokerId": "0", "brokerAddr": "127.0.0.1:1",
        ]
        #expect(try connection.call(104, fields).code == 0)
        for topic in topics { #expect(try connection.call(105, ["topic": topic]).code == 17) }
    }

    @Test func anOutageHasItsSubjectsAfterTheBrokerHasLeft() throws {
        let node = try NodeUnderTest()
        let connection = try RawConnection(port: node.port)
        defer { withExtendedLifetime(connection) {} }
        try lose("shop-d", of: #"Sh"op"#, topics: ["Ledger", "Search"], over: connection)
        let expected = ["Ledger", "Search"].map {
            #"hearsay_finding{problem="topicOutage",level="critical",subject="shop-d",topic="\#($0)",broker="shop-d","#
                + #"rocketmq_cluster="Sh\"op"} 1"#
        }
        #expect(try poll { try samples("hearsay_finding", at: node) == expected })
    }

    @Test func manyTopicsOfOneBrokerHideNoOtherBroker() throws {
        let node = try NodeUnderTest()
        let connection = try RawConnection(port: node.port)
        defer { withExtendedLifetime(connection) {} }
        try lose("large", of: "A", topics: (0..<250).map { "topic-\($0)" }, over: connection)
        try lose("small", of: "B", topics: ["Search", "Users"], over: connection)
        let omitted = #"hearsay_findings_omitted{problem="topicOutage"} 152"#
        #expect(try poll { try samples("hearsay_findings_omitted", at: node) == [omitted] })
        let shown = try samples("hearsay_finding{", at: node)
        #expect(Set(shown).count == 100 && shown.count == 100)
        #expect(shown.count { $0.contains(#"broker="small""#) } == 2)
    }
}
