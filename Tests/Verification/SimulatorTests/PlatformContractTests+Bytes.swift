import Basics
import Platform
import TestSupport
import Testing

// How bytes come and go.
extension PlatformContractTests {
    /// Every byte in order, whatever the size.
    @Test(arguments: PlatformKind.allCases, [1, 1_000, (64 << 10) + 1, 2 << 20])
    func echoes(_ kind: PlatformKind, size: Int) throws {
        let bench = try Workbench(kind)
        let sent = pattern(size)
        let listener = try bench.listen { _ in Recorder.echo() }
        let client = Recorder()
        client.onOpen = { $0.write(sent) }
        var count = 0
        client.onBytes = { stream, bytes, _ in
            count += bytes.count
            if count == size { stream.close() }
            return Consumption(consumed: bytes.count)
        }
        client.onClose = { _, _ in bench.stop() }
        bench.connect(listener.address, client)
        bench.run()
        #expect(client.received == sent)
    }

    /// Unconsumed bytes come again together with new ones, and not before `needed` are there.
    @Test(arguments: PlatformKind.allCases, [0, 3])
    func offersAgain(_ kind: PlatformKind, needed: Int) throws {
        let bench = try Workbench(kind)
        var offered: [String] = []
        let server = Recorder()
        server.onBytes = { stream, bytes, _ in
            offered.append(String(decoding: bytes, as: UTF8.self))
            if bytes.count == 3 { bench.stop() }
            return Consumption(consumed: 0, needed: needed)
        }
        let listener = try bench.listen { _ in server }
        let client = Recorder()
        var timers: [any PlatformTimer] = []
        client.onOpen = { stream in
            for (number, letter) in ["a", "b", "c"].enumerated() {
                timers.append(bench.after(.milliseconds(20 * Int64(number))) { stream.write(letter) })
            }
        }
        bench.connect(listener.address, client)
        bench.run()
        #expect(offered == (needed == 0 ? ["a", "ab", "abc"] : ["a", "abc"]))
        _ = timers
    }

    /// `pauseReading` and `resumeReading` inside `received`: the rest comes in calls of its own.
    @Test(arguments: PlatformKind.allCases)
    func takesTurns(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let server = Recorder()
        server.onBytes = { stream, bytes, _ in
            stream.pauseReading()
            stream.resumeReading()
            return Consumption(consumed: 1)
        }
        server.onClose = { _, _ in bench.stop() }
        let listener = try bench.listen { _ in server }
        let client = Recorder()
        client.onOpen = { stream in
            stream.write("abcdefgh")
            stream.closeAfterWriting()
        }
        bench.connect(listener.address, client)
        bench.run()
        #expect(server.received == [UInt8]("abcdefgh".utf8) && server.calls == 8)
        #expect(server.reasons == [.endOfStream] && client.reasons == [.local])
    }

    /// Nothing is delivered while paused, not even the end; everything is afterwards.
    @Test(arguments: PlatformKind.allCases)
    func pauses(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let server = Recorder()
        var timer: (any PlatformTimer)?
        server.onOpen = { stream in
            stream.pauseReading()
            timer = bench.after(.milliseconds(50)) {
                #expect(server.calls == 0 && server.reasons.isEmpty)
                stream.resumeReading()
                #expect(server.calls == 0)
            }
        }
        server.onClose = { _, _ in bench.stop() }
        let listener = try bench.listen { _ in server }
        let client = Recorder()
        client.onOpen = { stream in
            stream.write("all of it")
            stream.closeAfterWriting()
        }
        bench.connect(listener.address, client)
        bench.run()
        #expect(server.received == [UInt8]("all of it".utf8) && server.reasons == [.endOfStream])
        _ = timer
    }

    /// What `write` was given inside `received` follows what was appended to the output.
    @Test(arguments: PlatformKind.allCases)
    func ordersWritesBehindOutput(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let listener = try bench.listen { _ in
            let server = Recorder()
            server.onBytes = { stream, bytes, output in
                stream.write("B")
                output.append("A1" as StaticString)
                #expect(stream.unsentBytes == 1)
                stream.write("C")
                output.append("A2" as StaticString)
                stream.closeAfterWriting()
                stream.write("ignored")
                return Consumption(consumed: bytes.count)
            }
            return server
        }
        let client = Recorder()
        client.onOpen = { $0.write("x") }
        client.onClose = { _, _ in bench.stop() }
        bench.connect(listener.address, client)
        bench.run()
        #expect(client.received == [UInt8]("A1A2BC".utf8) && client.reasons == [.endOfStream])
    }
}
