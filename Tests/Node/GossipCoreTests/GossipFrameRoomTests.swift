import Basics
import Testing

@testable import GossipCore

@Suite("Gossip: what does not fit into one frame")
struct GossipFrameRoomTests {
    @Test(arguments: [100_000, 200_000])
    func aLongImageIsLearnedWithAsManyFramesAsItFills(bytes: Int) {
        let cluster = CoreCluster(["a", "b"], mode: .replicate)
        let (a, b) = (cluster["a"], cluster["b"])
        b.tables.imageBytes = bytes
        cluster.run(.seconds(3))
        cluster.register(1, at: b)
        #expect(cluster.run(until: { !a.learned.isEmpty }, limit: .seconds(6)))
        #expect(a.images.count == bytes)
        // One more names the item.
        #expect(cluster.framesByKind[GossipMessage.Kind.item.rawValue] == bytes / WireLimits.frameBytes + 2)
    }

    @Test(arguments: [0, 1]) func theLongestImageIsStillSent(above: Int) throws {
        let cluster = CoreCluster(["a", "b"])
        cluster.run(.seconds(3))
        let b = cluster["b"]
        b.tables.imageBytes = WireLimits.imageBytes + above
        cluster.register(1, at: b)
        let request = GossipMessage.ItemRequest(
            nonce: 1, clock: .zero, items: b.core.inspectedItems.items, imageOffset: 0)
        b.core.reconciler.answer(request, from: b.core.peers[0], b.tables, now: cluster.clock(b))
        guard case .send(_, let frame) = b.core.takeOutbox().first,
            case .item(let answer) = try GossipMessage.decode(frame)
        else {
            Issue.record("no answer")
            return
        }
        #expect(answer.image?.total == (above == 0 ? WireLimits.imageBytes : nil))
    }

    /// The tables change the length of the image, so each part shows when it was encoded.
    @Test func anImageIsEncodedOnceForAllItsPartsUnlessItsMarksChange() throws {
        let cluster = CoreCluster(["a", "b"])
        cluster.run(.seconds(3))
        let b = cluster["b"]
        cluster.register(1, at: b)
        func total(from offset: Int, whileItHas bytes: Int) throws -> Int? {
            b.tables.imageBytes = bytes
            let request = GossipMessage.ItemRequest(
                nonce: 1, clock: .zero, items: b.core.inspectedItems.items, imageOffset: offset)
            b.core.reconciler.answer(request, from: b.core.peers[0], b.tables, now: cluster.clock(b))
            guard case .send(_, let frame) = b.core.takeOutbox().first,
                case .item(let answer) = try GossipMessage.decode(frame)
            else { return nil }
            return answer.image?.total
        }
        #expect(try total(from: 0, whileItHas: 200_000) == 200_000)
        #expect(try total(from: 60_000, whileItHas: 200_001) == 200_000)
        #expect(try total(from: 0, whileItHas: 200_002) == 200_002)
        for token in b.tables.rows.keys { b.tables.marks[token] = 7 }
        #expect(try total(from: 60_000, whileItHas: 200_003) == 200_003)
        // The last part frees it.
        #expect(try total(from: 190_000, whileItHas: 200_004) == 200_003)
        #expect(try total(from: 190_000, whileItHas: 200_005) == 200_005)
    }
}
