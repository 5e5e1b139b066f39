import Basics
import Platform
import TestSupport
import Testing

@testable import EventLoop

/// Hundreds of brokers may send megabytes at the same moment; what else the loop has to do gets its share.
@Suite struct BulkReadingTests {
    private static let frameBytes = 1 << 20
    private static let streams = 12

    /// A server whose handlers wait for whole frames, and tells of each that came.
    private func listen(on loop: EventLoop, frame: @escaping () -> Void) throws -> any Listener {
        try loop.listen { _ in
            let handler = TestHandler()
            handler.onBytes = { _, bytes, output in
                guard bytes[0] == 1 else {
                    output.append(bytes)
                    return Consumption(consumed: bytes.count)
                }
                guard bytes.count >= Self.frameBytes else {
                    return Consumption(consumed: 0, needed: Self.frameBytes)
                }
                frame()
                return Consumption(consumed: Self.frameBytes)
            }
            return handler
        }
    }

    private func clients(of address: Address) -> [TestThread<Void>] {
        (0..<Self.streams).map { _ in
            TestThread {
                let client = RawClient(address)
                client.send([UInt8](repeating: 1, count: Self.frameBytes))
                _ = client.receive(1)
                client.close()
            }
        }
    }

    /// A timer that is due in every turn counts the turns: no turn hands out more than one large frame.
    @Test func largeFramesShareATurn() throws {
        try withLoop { loop in
            var (frames, inThisTurn, most) = (0, 0, 0)
            let listener = try listen(on: loop) {
                frames += 1
                inThisTurn += 1
                most = max(most, inThisTurn)
                if frames == Self.streams { loop.stop() }
            }
            var turn: (any PlatformTimer)?
            turn = loop.makeTimer {
                inThisTurn = 0
                turn?.start(at: loop.now)
            }
            turn?.start(at: loop.now)
            let clients = clients(of: listener.address)
            loop.run()
            for client in clients { client.join() }
            #expect(frames == Self.streams)
            // A frame may have been all but whole when the share was used up by another.
            #expect(most <= 2)
            turn = nil
        }
    }

    /// The frames are sent at once. A registration of 1,000 topics has about 180,000 bytes.
    @Test(arguments: [[180_000, 180_000, 180_000], [70_000, 1_500_000, 180_000]])
    func framesReuseOneBlock(sizes: [Int]) throws {
        let frames = sizes.map { size in repeatElement(pattern(1_000), count: size / 1_000).flatMap { $0 } }
        try withLoop { loop in
            var blocks: [UnsafeRawPointer?] = []
            let listener = try loop.listen { _ in
                let handler = TestHandler()
                handler.onBytes = { _, bytes, _ in
                    let frame = frames[blocks.count]
                    guard bytes.count >= frame.count else { return Consumption(consumed: 0, needed: frame.count) }
                    let isIntact = Array(bytes) == frame
                    #expect(isIntact)
                    blocks.append(bytes.baseAddress)
                    if blocks.count == frames.count { loop.stop() }
                    return Consumption(consumed: frame.count)
                }
                return handler
            }
            let sender = TestHandler()
            sender.onOpen = { $0.write(frames.flatMap { $0 }) }
            loop.connect(to: listener.address, sender)
            loop.run()
            #expect(blocks[1] == blocks[2] && loop.core.pointee.spare?.count == sizes.max())
        }
    }

    /// A small request is answered though large frames keep arriving: it waits for no share.
    @Test func smallReadsGoOn() throws {
        try withLoop { loop in
            var (frames, echoes) = (0, 0)
            var echoesAtFrame: [Int] = []
            let listener = try listen(on: loop) {
                frames += 1
                echoesAtFrame.append(echoes)
            }
            let small = TestHandler()
            small.onOpen = { $0.write("?") }
            small.onBytes = { stream, bytes, output in
                echoes += bytes.count
                if frames == Self.streams { loop.stop() } else { output.append(bytes) }
                return Consumption(consumed: bytes.count)
            }
            loop.connect(to: listener.address, small)
            let clients = clients(of: listener.address)
            loop.run()
            for client in clients { client.join() }
            #expect(Set(echoesAtFrame).count > Self.streams / 2, "\(echoesAtFrame)")
        }
    }
}
