import Basics
import Platform
import TestSupport
import Testing

// How connections end.
extension PlatformContractTests {
    /// `close` inside a callback: the answers of that call are dropped, nothing follows but one `streamClosed`, later.
    @Test(arguments: PlatformKind.allCases)
    func closesInsideReceived(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let server = Recorder()
        server.onBytes = { stream, bytes, output in
            output.append("dropped" as StaticString)
            stream.close()
            stream.write("ignored")
            stream.pauseReading()
            stream.resumeReading()
            stream.closeAfterWriting()
            #expect(server.reasons.isEmpty)
            return Consumption(consumed: 1, needed: 100)
        }
        let listener = try bench.listen { _ in server }
        let client = Recorder()
        client.onOpen = { $0.write("xyz") }
        client.onClose = { _, _ in bench.stop() }
        bench.connect(listener.address, client)
        bench.run()
        #expect(client.received.isEmpty && server.calls == 1 && server.reasons == [.local])
    }

    /// `closeAfterWriting` sends everything first.
    @Test(arguments: PlatformKind.allCases)
    func closesAfterWriting(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let sent = pattern(2 << 20)
        let listener = try bench.listen { _ in
            let server = Recorder()
            server.onOpen = { stream in
                stream.write(sent)
                stream.closeAfterWriting()
            }
            return server
        }
        let client = Recorder()
        client.onClose = { _, _ in bench.stop() }
        bench.connect(listener.address, client)
        bench.run()
        #expect(client.received == sent && client.reasons == [.endOfStream])
    }

    /// Silence for the idle timeout closes, a little later than that at the latest; bytes put it off.
    @Test(arguments: PlatformKind.allCases)
    func closesIdleStreams(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        var options = StreamOptions()
        options.idleTimeout = .milliseconds(160)
        let server = Recorder()
        var lastByte = Instant.zero
        server.onBytes = { _, bytes, _ in
            lastByte = bench.platform.now
            return Consumption(consumed: bytes.count)
        }
        server.onClose = { _, _ in
            // In steps of a sixteenth.
            #expect(bench.platform.now - lastByte >= .milliseconds(150))
            bench.stop()
        }
        let listener = try bench.listen(options) { _ in server }
        let client = Recorder()
        var timers: [any PlatformTimer] = []
        client.onOpen = { stream in
            for number in 0..<4 {
                timers.append(bench.after(.milliseconds(50 * Int64(number))) { stream.write("x") })
            }
        }
        bench.connect(listener.address, client)
        bench.run()
        #expect(server.reasons == [.idle] && server.received.count == 4)
        _ = timers
    }

    /// A listener's new idle timeout holds for whoever comes then; all count against its limit.
    @Test(arguments: PlatformKind.allCases)
    func changesTheIdleTimeout(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        var options = StreamOptions()
        options.connectionLimit = 2
        let (earlier, later) = (Recorder(), Recorder())
        var accepted = 0
        let listener = try bench.listen(options) { _ in
            accepted += 1
            return accepted == 1 ? earlier : later
        }
        let clients = [Recorder(), Recorder(), Recorder()]
        earlier.onOpen = { _ in
            listener.idleTimeout = .milliseconds(100)
            bench.connect(listener.address, clients[1])
        }
        clients[1].onOpen = { _ in bench.connect(listener.address, clients[2]) }
        later.onClose = { _, _ in
            #expect(earlier.reasons == [])
            bench.stop()
        }
        bench.connect(listener.address, clients[0])
        bench.run()
        #expect(later.reasons == [.idle])
        #expect(accepted == 2 && listener.idleTimeout == .milliseconds(100))
    }

    /// A peer that does not take its bytes: above the mark the stream stops reading, above the limit it ends.
    @Test(arguments: PlatformKind.allCases)
    func endsSlowPeers(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        var options = StreamOptions()
        options.unsentLimit = 1 << 20
        let server = Recorder()
        server.onOpen = { stream in
            // Until the kernels' buffers are full, in pieces that each fit below the limit.
            for _ in 0..<400 where server.reasons.isEmpty { stream.write([UInt8](repeating: 1, count: 256 << 10)) }
        }
        server.onClose = { _, _ in bench.stop() }
        let listener = try bench.listen(options) { _ in server }
        let client = Recorder()
        client.onOpen = { $0.pauseReading() }
        bench.connect(listener.address, client)
        bench.run()
        #expect(server.reasons == [.slowPeer])
    }
}
