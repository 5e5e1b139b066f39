import Basics
import ProblemCatalogue
import Serving
import Testing

@testable import GossipCore

/// Copies have the settings of running nodes. They dial those nodes, and no address leads to them.
@Suite("Gossip: copies of nodes")
struct GossipCopyTests {
    private static let names = ["a", "b", "c"]

    private func runningCluster() -> CoreCluster {
        let cluster = CoreCluster(Self.names, mode: .replicate)
        for node in cluster.nodes { cluster.register(1, at: node, timeout: .seconds(900)) }
        cluster.run(.seconds(5))
        return cluster
    }

    /// Starts copies that have a broker and a key-value of their own.
    @discardableResult
    private func copy(_ names: [String], in cluster: CoreCluster, incarnations first: UInt64 = 100) -> [CoreNode] {
        zip(names, first...).map { name, incarnation in
            let copy = CoreNode(cluster[name].settings, incarnation: incarnation, offset: .zero, now: cluster.now)
            copy.core.assume(.ready)
            cluster.nodes.append(copy)
            cluster.register(2, at: copy, timeout: .seconds(900))
            cluster.put("drained", at: "broker-1", copy)
            return copy
        }
    }

    private func isMeshed(_ nodes: some Collection<CoreNode>) -> Bool {
        nodes.allSatisfy { node in
            node.core.peers.allSatisfy { peer in
                peer.link != nil && nodes.contains { $0.core.incarnation == peer.incarnation }
            }
        }
    }

    private func expectNothingOfCopies(in cluster: CoreCluster, for time: Duration) {
        let originals = cluster.nodes.prefix(3)
        let isTouched = {
            originals.contains { node in
                node.core.peers.contains { $0.incarnation ?? 0 >= 100 } || !node.applied.isEmpty
                    || node.learned[CoreCluster.identity(2)] != nil
            }
        }
        #expect(!cluster.run(until: isTouched, limit: time))
    }

    private func duplicates(at node: CoreNode) -> Set<String> {
        Set(
            node.core.divergences.table.sorted.filter { $0.isReported && $0.statement?.problem == .duplicateNode }
                .compactMap { $0.statement?.values[.subject] })
    }

    @Test(arguments: [[], ["a"], ["c"]] as [Set<String>])
    func theyAreRefusedAndReportedOnBothSides(behindNAT: Set<String>) {
        let cluster = runningCluster()
        cluster.unreachable = behindNAT
        let originals = cluster.nodes
        let links = originals.map { $0.core.peers.map(\.link) }
        let copies = copy(Self.names, in: cluster)
        expectNothingOfCopies(in: cluster, for: .seconds(30))
        #expect(originals.map { $0.core.peers.map(\.link) } == links)
        for (original, copy) in zip(originals, copies) where !behindNAT.contains(original.name) {
            #expect(duplicates(at: original) == Set(original.settings.peers))
            #expect(duplicates(at: copy) == [copy.name] && copy.learned.isEmpty)
        }
        for copy in copies { copy.isDown = true }
        cluster.run(.seconds(135))
        #expect(originals.allSatisfy { duplicates(at: $0).isEmpty })
    }

    /// The nodes return one after the other, so the first one meets only copies.
    @Test(arguments: [["a"], ["c"], ["a", "b"], ["c", "b", "a"]])
    func theyDoNotReplaceNodesThatRestart(names: [String]) {
        let cluster = runningCluster()
        copy(Self.names, in: cluster)
        cluster.run(.seconds(10))
        for name in names { cluster[name].isDown = true }
        for (name, incarnation) in zip(names, UInt64(10)...) {
            expectNothingOfCopies(in: cluster, for: .seconds(20))
            cluster.restart(cluster[name], incarnation: incarnation)
            cluster[name].isDown = false
        }
        expectNothingOfCopies(in: cluster, for: .seconds(20))
        #expect(isMeshed(cluster.nodes.prefix(3)))
    }

    @Test(arguments: names) func aNodeThatStartsWithThemFindsItsPeers(name: String) {
        let cluster = runningCluster()
        cluster.restart(cluster[name], incarnation: 10)
        copy(Self.names.filter { $0 != name }, in: cluster)
        expectNothingOfCopies(in: cluster, for: .seconds(20))
        #expect(isMeshed(cluster.nodes.prefix(3)))
    }

    /// Until then nothing distinguishes the copy from a node with a new address.
    @Test(arguments: names) func oneThatStartsWhileItsNodeIsDownGivesWay(name: String) {
        let cluster = runningCluster()
        cluster[name].isDown = true
        cluster.run(.seconds(20))
        copy([name], in: cluster)
        cluster.run(.seconds(10))
        cluster.restart(cluster[name], incarnation: 10)
        cluster[name].isDown = false
        #expect(cluster.run(until: { isMeshed(cluster.nodes.prefix(3)) }, limit: .seconds(1)))
        #expect(!cluster.run(until: { !isMeshed(cluster.nodes.prefix(3)) }, limit: .seconds(20)))
    }

    @Test(arguments: [["a"], ["c"], names], [false, true])
    func theyAreTheClusterOnceTheAddressesLeadToThem(names: [String], areOriginalsDown: Bool) {
        let cluster = runningCluster()
        let copies = copy(names, in: cluster)
        cluster.run(.seconds(30))
        for name in names { cluster[name].isDown = areOriginalsDown }
        // A dial reaches the first node of a name.
        cluster.nodes = copies + cluster.nodes.prefix(3)
        let members = Self.names.map { cluster[$0] }
        #expect(cluster.run(until: { isMeshed(members) }, limit: .seconds(10)))
        #expect(!cluster.run(until: { !isMeshed(members) }, limit: .seconds(20)))
    }

    @Test(arguments: ["a", "c"]) func anAdmittedOneIsNoLongerReported(name: String) {
        let cluster = runningCluster()
        let successor = copy([name], in: cluster)[0]
        cluster.run(.seconds(30))
        #expect(successor.core.progress(now: cluster.clock(successor)).isRefused)
        // The last node cannot take its refusal back.
        let peers = successor.settings.peers.map { cluster[$0] }
        for node in [cluster[name], peers[1]] { node.isDown = true }
        cluster.nodes = [successor] + cluster.nodes.prefix(3)
        #expect(cluster.run(until: { successor.core.peers[0].link != nil }, limit: .seconds(10)))
        #expect(duplicates(at: peers[0]).isEmpty && duplicates(at: successor).isEmpty)
        #expect(!successor.core.progress(now: cluster.clock(successor)).isRefused)
    }

    /// Otherwise a broker that registers before DNS answers could end the start, and the node would get no handover.
    @Test func aNodeWaitsBrieflyForDiscoveryToNameItsPeers() {
        let cluster = CoreCluster(["a"], mode: .protect, ready: false) { $0.acceptsUnlistedPeers = true }
        let handover = { cluster["a"].core.progress(now: cluster.clock(cluster["a"])).handover }
        #expect(handover() == .running(sources: []))
        cluster.run(.seconds(2))
        #expect(handover() == .unavailable)
    }

    /// Node a lists no peer, and discovery gives it one address after the other.
    @Test func aDiscoveredOneSucceedsItsOriginalOnlyWhenThatIsGone() {
        let cluster = CoreCluster(["a", "b"], mode: .protect) {
            if $0.node == "a" { ($0.peers, $0.acceptsUnlistedPeers) = ([], true) }
        }
        let (a, original) = (cluster["a"], cluster["b"])
        cluster.discover(original, at: a)
        cluster.run(.seconds(5))
        let successor = copy(["b"], in: cluster)[0]
        cluster.run(.seconds(10))
        cluster.discover(successor, at: a)
        let isAdmitted = { a.core.peers[0].incarnation == successor.core.incarnation }
        #expect(!cluster.run(until: isAdmitted, limit: .seconds(20)))
        original.isDown = true
        #expect(cluster.run(until: isAdmitted, limit: .seconds(15)))
        #expect(duplicates(at: a).isEmpty)
    }

    /// The higher name dials within 0.75 s of its start. Only an address that has just stopped answering adds `addressWait`.
    @Test(
        arguments: [
            (downSeconds: 0, hasClosed: true, wasBehindNAT: false, isReachable: true, limit: 800),
            (20, true, false, true, 800), (0, false, false, true, 800), (3, false, false, true, 800),
            (0, true, true, false, 800), (3, false, true, false, 800), (20, false, true, false, 800),
            (20, true, false, false, 800), (0, true, false, false, 1_350), (3, false, false, false, 1_350),
        ], names)
    func aRestartIsNotDelayed(
        row: (downSeconds: Int, hasClosed: Bool, wasBehindNAT: Bool, isReachable: Bool, limit: Int), name: String
    ) {
        let cluster = CoreCluster(Self.names)
        let node = cluster[name]
        cluster.unreachable = row.wasBehindNAT ? [name] : []
        cluster.run(.seconds(5))
        if row.hasClosed { for link in node.links.keys.sorted() { cluster.close(link, node) } }
        (node.links, node.isDown) = ([:], true)
        cluster.unreachable = row.isReachable ? [] : [name]
        cluster.run(.seconds(row.downSeconds))
        cluster.restart(node, incarnation: 10)
        node.isDown = false
        #expect(cluster.run(until: { isMeshed(cluster.nodes) }, limit: .milliseconds(row.limit)))
        cluster.run(.seconds(20))
        #expect(cluster.nodes.allSatisfy { duplicates(at: $0).isEmpty })
    }

    @Test func theLateHandshakeOfAnEndedProcessIsNoDuplicate() {
        let cluster = runningCluster()
        let (a, late) = (cluster["a"], LinkID(1_000))
        let link = a.core.peers[0].link
        let timings = NodeTimings(
            heartbeat: .seconds(30), scan: .seconds(10), expiry: .seconds(120), period: .seconds(1))
        let hello = GossipMessage.Hello(
            label: "test", node: "b", incarnation: 100, clock: .zero, uptime: .zero, mode: .replicate, state: .ready,
            salt: 7, timings: timings, software: "")
        a.core.linkOpened(late, contact: nil, now: cluster.clock(a))
        cluster.hand(.hello(hello), to: a, on: late)
        cluster.run(.seconds(10))
        #expect(a.core.peers[0].link == link && a.core.links.open[late] == nil && duplicates(at: a).isEmpty)
    }
}
