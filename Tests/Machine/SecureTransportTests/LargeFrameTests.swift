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
                    spares.append(loop.core.pointee.spare != nil)
                    if spares.count == 3 { stream.closeAfterWriting() }
                    return Consumption(consumed: frameBytes)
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

    @Test func theFramesUseOneBlock() throws {
        #expect(try spares(frameBytes: 1_200_000) == [false, false, false, true])
    }

    @Test(arguments: [200_000, 4_300_000]) func smallAndHugeBlocksAreFreed(frameBytes: Int) throws {
        #expect(try spares(frameBytes: frameBytes) == [false, false, false, false])
    }
}
