import TestSupport
import TestTraits
import Testing

/// Whether `status`, `doctor`, `explain` and `events` say what clients get.
@Suite(.slow, .ownThread) struct ServedClientsTests {
    private func run(_ cluster: GossipCluster, _ words: String...) throws -> Command {
        try Command(words + ["--config", cluster.file, "--timeout", "20s"])
    }

    @Test func aMasterThatStaysAwayIsAWarningUntilItIsDrained() throws {
        let cluster = try GossipCluster.started(
            GossipCluster.Plan(modes: ["protect", "protect"], ownTopics: ["broker-a": "own"]))
        try cluster.broker("broker-b:0").terminate()
        try cluster.wait("the warning") { try run(cluster, "status").output.contains("broker-b:0 at") }
        #expect(try run(cluster, "status", "--strict").status == .exit(1))
        #expect(try run(cluster, "status", "--fail-on", "critical").status == .exit(0))
        let doctor = try run(cluster, "doctor", "orders")
        #expect(doctor.status == .exit(1) && doctor.output.contains("the master of broker-b has left"), "\(doctor)")
        #expect(doctor.output.contains("hearsay drain broker-b"), "\(doctor)")
        #expect(try !run(cluster, "doctor", "own").output.contains("broker-b has left"))
        for command in ["drain", "undrain"] { #expect(try run(cluster, command, "broker-b").status == .exit(0)) }
        try cluster.wait("the end of the warning") { try run(cluster, "status", "--strict").status == .exit(0) }
    }

    @Test func aForcedDrainIsInTheVerdictAndTheEvents() throws {
        let cluster = try GossipCluster.started(GossipCluster.Plan(modes: ["off"], ownTopics: ["broker-b": "payments"]))
        let client = try cluster.nodes[0].connect()
        func verdict(_ start: String, _ end: String) throws {
            try cluster.wait("the verdict \(start)...\(end)") {
                for topic in ["orders", "payments"] { _ = try client.route(topic) }
                let line = try run(cluster, "status").lines.last ?? ""
                return line.hasPrefix(start) && line.hasSuffix(end)
            }
        }
        try verdict("OK: ", "; 2 of 2 topics in use take sends")
        try cluster.broker("broker-b:0").kill()
        try verdict("NOT OK: ", "; 1 of 2 topics in use take sends")
        try cluster.wait("the outage's event") { try run(cluster, "events").output.contains("cannot be written") }
        #expect(try run(cluster, "drain", "broker-b", "--force").status == .exit(0))
        try verdict("OK: ", "; 1 of 2 topics in use take sends; broker-b is drained")
        try cluster.wait("the event") { try run(cluster, "events").output.contains("Sends to its topics still fail") }
    }

    @Test func aHungMasterIsCalledHungAndPartlyListed() throws {
        var plan = GossipCluster.Plan(modes: ["protect"], ownTopics: ["broker-b": "payments"])
        (plan.rhythm.expiry, plan.gossip) = (60_000, ["unreachableAfter: 5s"])
        let cluster = try GossipCluster.started(plan)
        try cluster.wait("an answered probe") {
            try run(cluster, "status", "--json").output.contains(#""probe":"probed""#)
        }
        try cluster.broker("broker-b:0").pause()
        try cluster.wait("the exclusion") { try run(cluster, "explain", "broker-b").output.contains("excluded") }
        let explanation = try run(cluster, "explain", "broker-b")
        let row = /partly +still in the routes of payments, which has no other working broker; otherwise excluded/
        #expect(explanation.status == .exit(1) && explanation.output.contains(row), "\(explanation)")
        try cluster.wait("the advice") {
            try run(cluster, "status", "--json").output.contains("the process may hang")
        }
    }

    @Test(arguments: [false, true]) func aStrayClusterFailsDoctorUnlessItIsListed(isListed: Bool) throws {
        let node = try NameServerProcess(sections: isListed ? "access: {register: {clusters: [Shop, Test]}}" : "")
        let address = "127.0.0.1:\(node.port)"
        let brokers = try ["Shop", "Test"].map {
            try NodeProcess(
                ProductsDirectory.executable("hearsay"),
                arguments: [
                    "broker", "--name", "of-\($0)", "--cluster", $0, "--topic", "Orders", "--listen", "127.0.0.1:0",
                    "-n", address,
                ])
        }
        let client = try node.connect()
        try #require(
            try poll(within: .seconds(60)) {
                _ = try client.route("Orders")
                return try Command(["status", "--json", "-n", address]).output.contains("RocketMQ clusters Shop")
            })
        let doctor = try Command(["doctor", "Orders", "-n", address, "--timeout", "20s"])
        #expect(
            doctor.status == .exit(isListed ? 0 : 1) && doctor.output.contains("clusters Shop") != isListed, "\(doctor)"
        )
        withExtendedLifetime(brokers) {}
    }
}
