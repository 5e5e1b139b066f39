import Basics
import Platform
import TestSupport
import Testing

/// What `Platform` promises to a shell, over libuv and in virtual time: one node, two worlds.
@Suite struct PlatformContractTests {
    // MARK: Timers

    /// In the order of deadlines, equal ones in the order of their starts, never early; restarted, cancelled and
    /// released ones as they should.
    @Test(arguments: PlatformKind.allCases)
    func timersFireInOrder(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let start = bench.platform.now
        var fired: [Int] = []
        let milliseconds: [Int64] = [9, 3, 3, 6, 1, 30, 12, 12]
        var timers: [(any PlatformTimer)?] = milliseconds.enumerated().map { number, delay in
            let deadline = start + .milliseconds(delay)
            let timer = bench.platform.makeTimer {
                fired.append(number)
                #expect(bench.platform.now >= deadline)
            }
            timer.start(at: deadline)
            return timer
        }
        timers[3]?.cancel()
        timers[6] = nil
        timers[1]?.start(at: start + .milliseconds(10))
        let last = bench.after(.milliseconds(60)) { bench.stop() }
        bench.run()
        #expect(fired == [4, 2, 0, 1, 7, 5])
        _ = (last, timers)
    }

    /// What a handler starts for now does not starve the streams: it waits for the next turn.
    @Test(arguments: PlatformKind.allCases)
    func timerStartedByATimerWaits(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        var order: [String] = []
        var second: (any PlatformTimer)?
        let first = bench.after(.zero) {
            second = bench.after(.zero) {
                order.append("second")
                bench.stop()
            }
            order.append("first")
        }
        bench.run()
        #expect(order == ["first", "second"])
        _ = (first, second)
    }

    // MARK: Opening

    /// Nobody is called inside `connect`; bytes written before the stream is up arrive; both ends know the addresses.
    @Test(arguments: PlatformKind.allCases)
    func opensLater(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let server = Recorder.echo()
        var accepted: (any ByteStream)?
        let listener = try bench.listen { stream in
            accepted = stream
            return server
        }
        let client = Recorder()
        let stream = bench.connect(listener.address, client)
        #expect(client.opened == 0 && stream.localAddress == nil && stream.remoteAddress == listener.address)
        stream.write("early")
        #expect(stream.unsentBytes == 5)
        client.onOpen = { $0.write(" late") }
        client.onBytes = { stream, bytes, _ in
            if bytes.count == 10 {
                #expect(accepted?.remoteAddress == stream.localAddress)
                #expect(accepted?.localAddress == listener.address)
                #expect(accepted?.id != stream.id && stream.id > 0)
                stream.close()
            }
            return Consumption(consumed: bytes.count == 10 ? 10 : 0)
        }
        client.onClose = { stream, _ in
            #expect(stream.localAddress == nil)
            bench.stop()
        }
        bench.run()
        #expect(client.received == [UInt8]("early late".utf8))
        #expect(client.opened == 1 && server.opened == 1 && client.reasons == [.local])
    }

    /// Nobody listens there: one call, later, with the system's error.
    @Test(arguments: PlatformKind.allCases)
    func isRefused(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let listener = try bench.listen { _ in nil }
        let address = listener.address
        listener.close()
        let client = Recorder()
        client.onClose = { _, reason in
            guard case .system(let error) = reason else { return #expect(Bool(false), "\(reason)") }
            #expect(error.name == "ECONNREFUSED")
            bench.stop()
        }
        bench.connect(address, client)
        #expect(client.reasons.isEmpty)
        bench.run()
        #expect(client.opened == 0 && client.reasons.count == 1)
    }

    /// A port that is taken cannot be listened at.
    @Test(arguments: PlatformKind.allCases)
    func portIsTaken(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let listener = try bench.listen { _ in nil }
        let error = #expect(throws: PlatformError.self) {
            try bench.platform.listen(at: listener.address, options: .init(), handler: TestAcceptor { _ in nil })
        }
        #expect(error?.name == "EADDRINUSE")
        let timer = bench.after(.zero) { bench.stop() }
        bench.run()
        _ = timer
    }

    /// Closed before it was up: never opened, closed once.
    @Test(arguments: PlatformKind.allCases)
    func closesBeforeOpening(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        let listener = try bench.listen { _ in Recorder() }
        let client = Recorder()
        client.onClose = { _, _ in bench.stop() }
        let stream = bench.connect(listener.address, client)
        stream.close()
        stream.close()
        #expect(client.reasons.isEmpty)
        bench.run()
        #expect(client.opened == 0 && client.reasons == [.local])
    }

    /// Refused by the handler, or above the limit: the peer sees the end of the stream.
    @Test(arguments: PlatformKind.allCases, [true, false])
    func refusesConnections(_ kind: PlatformKind, byLimit: Bool) throws {
        let bench = try Workbench(kind)
        var options = StreamOptions()
        options.connectionLimit = 1
        let server = Recorder()
        let listener = try bench.listen(options) { _ in byLimit ? server : nil }
        let refused = Recorder()
        refused.onClose = { _, _ in bench.stop() }
        let first = Recorder()
        first.onOpen = { _ in bench.connect(listener.address, refused) }
        if byLimit { bench.connect(listener.address, first) } else { bench.connect(listener.address, refused) }
        bench.run()
        #expect(refused.reasons == [.endOfStream])
    }

    // MARK: The other machine

    /// The silence of a machine that says nothing grows; one that is watched is asked after 2 s, and answers.
    @Test(arguments: PlatformKind.allCases)
    func asksWatchedMachines(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        var accepted: [any ByteStream] = []
        let listener = try bench.listen { stream in
            accepted.append(stream)
            return Recorder()
        }
        let clients = [Recorder(), Recorder()]
        let streams = clients.map { bench.connect(listener.address, $0) }
        #expect(streams.allSatisfy { $0.machineSilence == nil })
        for client in clients {
            client.onClose = { stream, _ in
                #expect(stream.machineSilence == nil)
                if clients.allSatisfy({ !$0.reasons.isEmpty }) { bench.stop() }
            }
        }
        var longest = Duration.zero
        bench.repeatedly {
            guard accepted.count == 2, clients.allSatisfy({ $0.opened == 1 && $0.reasons.isEmpty }) else { return }
            if longest == .zero { accepted[0].watchMachine() }
            let silence = accepted[0].machineSilence ?? .zero
            longest = max(longest, silence, .nanoseconds(1))
            guard silence + .seconds(1) < longest else { return }
            #expect(longest >= .milliseconds(1_900) && accepted[1].machineSilence ?? .zero >= .milliseconds(1_900))
            for stream in streams { stream.close() }
        }
        bench.run()
        #expect(longest > .zero)
    }

    /// Bytes are signs of life for who gets them, and so is their acknowledgement for who sent them.
    @Test(arguments: PlatformKind.allCases)
    func bytesAreSignsOfLife(_ kind: PlatformKind) throws {
        let bench = try Workbench(kind)
        var accepted: (any ByteStream)?
        let listener = try bench.listen { stream in
            accepted = stream
            return Recorder()
        }
        let stream = bench.connect(listener.address, Recorder())
        var sentAt: Instant?
        bench.repeatedly {
            guard let there = stream.machineSilence, let here = accepted?.machineSilence else { return }
            if let sentAt {
                // The kernel counts in ticks.
                if max(here, there) <= bench.platform.now - sentAt + .milliseconds(20) { bench.stop() }
            } else if min(here, there) >= .milliseconds(200) {
                sentAt = bench.platform.now
                stream.write("x")
            }
        }
        bench.run()
        #expect(sentAt != nil)
    }
}
