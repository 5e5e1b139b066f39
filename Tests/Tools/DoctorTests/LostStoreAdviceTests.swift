import Remoting
import Testing

@testable import Doctor

/// The route lists Orders on b, whose master no longer has it.
@Suite struct LostStoreAdviceTests {
    /// - Parameter type: of the topic at the master a; nil if b is its only master.
    private func fixes(type: String?, change: (inout TopicRouteData) -> Void = { _ in }) throws -> [String] {
        let (site, a, b) = (Site(), Port(.broker(), routes: [:]), Port(.broker(), routes: [:]))
        (a.name, b.name) = ("a", "b")
        a.rewrite = { request, answer in
            let body = #"{"topicName":"Orders","attributes":{"message.type":"\#(type ?? "")"}}"#
            if request.code == 351 { answer = .response(to: request, code: 0, body: Array(body.utf8)) }
        }
        b.rewrite = { request, answer in
            if request["topic"] == "Orders" { answer = .response(to: request, code: 17) }
        }
        let masters = [("b", try site.open(b)), ("a", try site.open(a))]
        try site.addNameServer("Orders", on: type == nil ? [masters[0]] : masters, change: change)
        return try site.examine(.producer(of: ["Orders"])).steps.compactMap(\.fix)
    }

    @Test(arguments: [("NORMAL", true), ("FIFO", false), (nil, false)] as [(String?, Bool)])
    func theRepairFitsTheTopicAndEndsWithACheck(type: String?, spreads: Bool) throws {
        let fix = try #require(try fixes(type: type).first)
        #expect(fix.contains("--spread") == spreads && fix.contains("mqadmin") != spreads && !fix.contains("slave"))
        #expect(
            fix.contains(/hearsay doctor Orders( -n \S+)? --group <GROUP> && hearsay undrain b( -n \S+)?$/), "\(fix)")
    }

    @Test func theAdviceBeginsWithTheSlave() throws {
        let fixes = try fixes(type: "NORMAL") { $0.brokerDatas[0].brokerAddrs[1] = "10.0.9.9:10911" }
        #expect(fixes.contains { $0.contains("its store, first save the store of the slave at 10.0.9.9:10911") })
    }

    @Test func underAForcedDrainEachFixIsTheRepair() throws {
        let fixes = try fixes(type: nil) { $0.queueDatas[0].perm = 4 }
        #expect(fixes.count == 2 && fixes.allSatisfy { $0.contains("lost its store") }, "\(fixes)")
    }
}
