import TestSupport
import TestTraits
import Testing

/// Counts the failed sends of Apache's C++ producer, which has one table of addresses for all its topics.
///
/// Only broker-b has `payments`, and both groups have `orders`. The producer looks a topic up at its first send to it, so the tests
/// need not wait for its poll.
@Suite(.slow, .ownThread, .cppClient) struct ProducerRouteTests {
    private func cluster(_ modes: [String], hasSlave: Bool = true, expiry: Int = 120_000) throws -> GossipCluster {
        try GossipCluster.started(
            GossipCluster.Plan(
                modes: modes, groupsWithSlave: hasSlave ? ["broker-b"] : [], ownTopics: ["broker-b": "payments"],
                rhythm: Rhythm(heartbeat: 300, scan: 200, expiry: expiry, routePoll: 300),
                gossip: ["unreachableAfter: 5s"]))
    }

    /// Sends 20 messages to `payments`, causes the fault, and sends 20 to `orders` and 20 more to `payments`.
    private func expectNoFailedSend(_ cluster: GossipCluster, after fault: () throws -> Void) throws {
        let topics = ["payments", "orders", "payments"]
        let producer = try CppClient.producer(cluster.nodes[0], topics: topics, count: 60, pause: 0, holdingAt: 1)
        try producer.waitUntilSent(19)
        try fault()
        try producer.release(1)
        try producer.waitUntilDone()
        #expect(producer.numbers("retry").count { $0 >= 20 } == 0, "\(producer.process.outputLines)")
        #expect(try cluster.broker("broker-b:0").messageCount("payments", queues: 4) >= 40)
        #expect(try cluster.broker("broker-a:0").messageCount("orders", queues: 4) == 20)
    }

    @Test func aMasterThatIsCutFromAllNodesKeepsItsOwnTopic() throws {
        let cluster = try cluster(["protect", "protect"])
        try expectNoFailedSend(cluster) {
            for node in cluster.nodes { cluster.link("broker-b:0", node.name).cut() }
            try cluster.wait("the node excludes the master") {
                try !cluster.nodes[0].view().events("putAside", of: "broker-b:0").isEmpty
            }
        }
    }

    @Test func aRestartedNodeDoesNotTakeAMasterFromARunningProducer() throws {
        let cluster = try cluster(["off", "off"])
        let node = cluster.nodes[0]
        try expectNoFailedSend(cluster) {
            cluster.link("broker-b:0", node.name).cut()
            try node.kill()
            try node.start()
            try cluster.wait("the slave has registered, and the node waits for its master") {
                try node.view().brokers.count == 2 && node.logCount("waits up to", "broker-b") > 0
            }
        }
    }

    @Test func nodesThatRestartBesideASilentMasterKeepItsOwnTopic() throws {
        let cluster = try cluster(["protect", "protect"], hasSlave: false)
        try expectNoFailedSend(cluster) {
            for node in cluster.nodes { cluster.link("broker-b:0", node.name).cut() }
            for node in cluster.nodes {
                try cluster.wait("the nodes exclude the master") {
                    try cluster.nodes.allSatisfy { try !$0.view().events("putAside", of: "broker-b:0").isEmpty }
                }
                try node.kill()
                try node.start()
                try cluster.wait("the node has the master's topic") { try node.connect().queues("payments") != nil }
            }
        }
    }

    @Test func aBrokerThatRestartsDuringACutGetsItsSends() throws {
        let cluster = try cluster(["protect", "protect", "protect"], hasSlave: false, expiry: 3_000)
        let (node, broker) = (cluster.nodes[0], cluster.broker("broker-b:0"))
        cluster.link(broker.name, node.name).cut()
        try broker.kill()
        try cluster.wait("the node removes the broker") { try node.view().brokers[broker.name] == nil }
        try broker.start()
        try cluster.wait("the node learns the broker") { try node.connect().queues("payments") != nil }

        let producer = try CppClient.producer(node, topics: ["orders", "payments"], count: 40, pause: 0)
        try producer.waitUntilDone()
        #expect(producer.numbers("retry").count { $0 >= 20 } == 0, "\(producer.process.outputLines)")
        #expect(try broker.messageCount("payments", queues: 4) == 20)
        // The node cannot reach the broker itself, so it sends producers elsewhere where it can.
        #expect(try cluster.broker("broker-a:0").messageCount("orders", queues: 4) == 20)
        #expect(try cluster.command("status", "--strict").status == .exit(1))
    }
}
