import Basics
import Glibc
import Platform
import TestSupport
import Testing

@testable import EventLoop
@testable import SecureTransport

@Suite struct LargeFrameTests {
    /// Sends three frames at once. Returns, for each, whether the loop had a spare block while the handler read it, and at
    /// last whether it has one afterwards.
    private func spares(frameBytes: Int) throws -> [Bool] {
        let frame = repeatElement(pattern(1_000), count: frameBytes / 1_000).flatMap { $0 }
        var spares: [Bool] = []
        try withLoop { loop in
            let listener = try loop.listenSecure(TLSContext(side: .server, credentials: keys(1))) { _ in
                let handler = TestHandler()
                handler.onBytes = { stream, bytes, _ in
                    guard bytes.count >= frameBytes else { return Consumption(consumed: 0, needed: frameBytes) }
                    let isIntact = memcmp(bytes.baseAddress!, frame, frameBytes) == 0
                    #expect(isIntact)
                    let whole = bytes.count / frameBytes
                    spares += repeatElement(loop.core.pointee.spare != nil, count: whole)
                    if spares.count == 3 { stream.closeAfterWriting() }
                    return Consumption(consumed: whole * frameBytes)
                }
                handler.onClose = { _, _ in
                    spares.append(loop.core.pointee.spare != nil)
                    loop.stop()
                }
                return handler
            }
            let caller = TestHandler()
            caller.onOpen = { $0.write(frame + frame + frame) }
            loop.connectSecure(to: listener.address, try TLSContext(side: .client, credentials: keys(1)), caller)
        }
        return spares
    }

    @Test(arguments: [200_000, 1_200_000]) func theFramesUseOneBlock(frameBytes: Int) throws {
        #expect(try spares(frameBytes: frameBytes) == [false, false, false, true])
    }

    @Test(arguments: [10_000, 4_300_000]) func smallAndHugeBlocksAreFreed(frameBytes: Int) throws {
        #expect(try spares(frameBytes: frameBytes) == [false, false, false, false])
    }

    /// `withLoop` also checks that no bytes stay counted.
    @Test(arguments: [false, true]) func partialFramesShareOneBudget(usesTLS: Bool) throws {
        let part = [UInt8](repeating: 1, count: 20_000)
        var (received, reasons) = (0, [String]())
        try withLoop { loop in
            loop.ownedBytesLimit = 200_000
            // Each acknowledgement brings the next part, so that the sender has no unsent bytes.
            let (server, caller) = (TestHandler(), TestHandler())
            server.onBytes = { stream, bytes, _ in
                received = bytes.count
                if received > 300_000 { stream.close() } else { stream.write(".") }
                return Consumption(consumed: 0, needed: received + part.count)
            }
            server.onClose = { _, reason in
                if case .system(let error) = reason { reasons.append(error.name) }
                loop.stop()
            }
            caller.onOpen = { $0.write(part) }
            caller.onBytes = { stream, bytes, _ in
                stream.write(part)
                return Consumption(consumed: bytes.count)
            }
            if usesTLS {
                let listener = try loop.listenSecure(TLSContext(side: .server, credentials: keys(1))) { _ in server }
                loop.connectSecure(to: listener.address, try TLSContext(side: .client, credentials: keys(1)), caller)
            } else {
                loop.connect(to: try loop.listen { _ in server }.address, caller)
            }
        }
        #expect(reasons == ["ENOMEM"] && received > 150_000)
    }
}
