import Basics
import Platform
import Simulator
import TestSupport
import Testing

/// What TCP does about a link that carries nothing for a while and then does again: everything comes, late and in order.
@Suite struct SilenceTests {
    /// What Linux 6.18 did between two network namespaces whose packets were dropped: who did something how many seconds into the
    /// silence, and how many seconds later it was noticed at the other end. `scripts/tcp-silence` measures it.
    struct Late: Sendable {
        enum Action { case write, close, writeWatched, connect }
        var action: Action
        /// How long the silence was.
        var silence: Double
        var begun: Double
        var took: Double
    }

    static let measured: [Late] = [
        Late(action: .write, silence: 20, begun: 0.5, took: 26.81),
        Late(action: .write, silence: 20, begun: 3, took: 26.62),
        Late(action: .write, silence: 20, begun: 9, took: 13.45),
        Late(action: .write, silence: 20, begun: 12, took: 13.52),
        Late(action: .write, silence: 20, begun: 15, took: 6.68),
        Late(action: .write, silence: 20, begun: 18, took: 3.36),
        Late(action: .write, silence: 40, begun: 0.5, took: 54.84),
        Late(action: .write, silence: 40, begun: 9, took: 54.54),
        Late(action: .write, silence: 40, begun: 15, took: 26.78),
        Late(action: .write, silence: 40, begun: 18, took: 26.85),
        Late(action: .close, silence: 20, begun: 0.5, took: 26.81),
        Late(action: .close, silence: 20, begun: 15, took: 6.68),
        Late(action: .close, silence: 40, begun: 3, took: 54.39),
        Late(action: .close, silence: 40, begun: 18, took: 26.85),
        // On a watched connection attempts are never more than 5 s apart.
        Late(action: .writeWatched, silence: 20, begun: 0.5, took: 22.20),
        Late(action: .writeWatched, silence: 20, begun: 9, took: 11.91),
        Late(action: .writeWatched, silence: 20, begun: 15, took: 6.93),
        Late(action: .writeWatched, silence: 40, begun: 0.5, took: 42.81),
        Late(action: .writeWatched, silence: 40, begun: 9, took: 32.52),
        Late(action: .connect, silence: 20, begun: 0.5, took: 35.52),
        Late(action: .connect, silence: 20, begun: 5.5, took: 19.51),
        Late(action: .connect, silence: 20, begun: 10.5, took: 11.18),
        Late(action: .connect, silence: 20, begun: 13, took: 7.15),
        Late(action: .connect, silence: 20, begun: 15.5, took: 5.13),
        Late(action: .connect, silence: 20, begun: 18, took: 2.06),
        Late(action: .connect, silence: 40, begun: 0.5, took: 69.18),
        Late(action: .connect, silence: 40, begun: 20.5, took: 35.62),
    ]

    /// Within the twenty-fifth part, and a tenth of a second.
    @Test(arguments: measured)
    func isAsLateAsOnLinux(_ row: Late) throws {
        let pair = try Pair(server: Recorder())
        let cutAt = pair.world.time
        var noticed: Int64?
        let notice = { noticed = noticed ?? pair.world.time }
        func consume(_: any ByteStream, _ bytes: UnsafeRawBufferPointer, _: inout ByteWriter) -> Consumption {
            notice()
            return Consumption(consumed: bytes.count)
        }
        (pair.client.onBytes, pair.server.onBytes) = (consume, consume)
        pair.server.onClose = { _, _ in notice() }
        pair.accepted.watchMachine()
        pair.cut(true)
        pair.world.run(for: .milliseconds(Int64(row.begun * 1_000)))
        switch row.action {
        case .write: pair.stream.write("x")
        case .close: pair.stream.close()
        case .writeWatched: pair.accepted.write("x")
        case .connect:
            let caller = Recorder()
            caller.onOpen = { _ in notice() }
            _ = pair.connect(caller, timeout: .seconds(100))
        }
        pair.world.run(until: cutAt + Int64(row.silence * 1e9))
        #expect(noticed == nil)
        pair.cut(false)
        pair.world.run(for: .seconds(60))
        let took = Double(try #require(noticed) - cutAt) / 1e9 - row.begun
        #expect(abs(took - row.took) <= row.took / 25 + 0.1, "\(took) s")
        #expect(took + row.begun > row.silence)
    }

    /// A registration, and the end of a stream that its sender gave up later: the end comes behind the bytes. If the first packet
    /// alone is answered, it is a reset, for nobody is there to take the answer.
    @Test(arguments: [(bytes: 5, answers: false), (5, true), (3_000, false), (3_000, true)])
    func lateBytesThenLateEnd(bytes: Int, answers: Bool) throws {
        let pair = try Pair(server: answers ? .echo() : Recorder())
        var ended: Int64 = 0
        pair.server.onClose = { _, _ in ended = pair.world.time }
        pair.cut(true)
        pair.stream.write(pattern(bytes))
        pair.world.run(for: .seconds(6))
        pair.stream.close()
        pair.world.run(for: .seconds(14))
        pair.cut(false)
        while pair.server.received.isEmpty, pair.world.step() {}
        let arrived = pair.world.time
        #expect(pair.server.received == pattern(bytes))
        pair.world.run(for: .seconds(1))
        let isReset = bytes < 1_000 && answers
        let reason = try #require(pair.server.reasons.first)
        if isReset {
            guard case .system(let error) = reason else { return #expect(Bool(false), "\(reason)") }
            #expect(error.name == "ECONNRESET")
        } else {
            #expect(reason == .endOfStream)
        }
        // A lone packet's acknowledgement waits for 40 ms.
        #expect((ended - arrived > 30_000_000) == (bytes < 1_000 && !answers))
    }

    /// Who called first may be accepted last: what counts is when the handshake ends, and so it is with the streams' numbers.
    @Test func acceptsInTheOrderOfHandshakes() throws {
        let pair = try Pair(server: Recorder())
        pair.cut(true)
        pair.world.run(for: .milliseconds(500))
        let first = pair.connect(Recorder(), timeout: .seconds(60))
        pair.world.run(for: .milliseconds(17_500))
        let second = pair.connect(Recorder(), timeout: .seconds(60))
        pair.world.run(for: .seconds(2))
        pair.cut(false)
        pair.world.run(for: .seconds(30))
        #expect(pair.acceptedLater.map(\.remoteAddress) == [second.localAddress, first.localAddress])
        #expect(pair.acceptedLater[0].id < pair.acceptedLater[1].id)
    }

    /// While something waits for its acknowledgement there are no questions: the silence ends with the next attempt to send it.
    @Test func unacknowledgedBytesPutQuestionsOff() throws {
        let pair = try Pair(server: Recorder())
        let idle = Recorder()
        let other = pair.connect(idle)
        pair.world.run(for: .seconds(1))
        for stream in [pair.stream!, other] { stream.watchMachine() }
        pair.cut(true)
        pair.world.run(for: .milliseconds(500))
        pair.stream.write("x")
        pair.world.run(for: .milliseconds(19_500))
        pair.cut(false)
        pair.world.run(for: .milliseconds(2_001))
        #expect(try #require(other.machineSilence) <= .milliseconds(2_001))
        #expect(try #require(pair.stream.machineSilence) > .seconds(22))
        pair.world.run(for: .milliseconds(500))
        #expect(try #require(pair.stream.machineSilence) < .milliseconds(500))
    }

    /// Questions and answers get lost as all packets do: a bad link looks like short silences.
    @Test func lossLooksLikeShortSilences() throws {
        let pair = try Pair(server: Recorder())
        pair.accepted.watchMachine()
        for (from, to) in [(pair.here, pair.there), (pair.there, pair.here)] {
            pair.world.setConditions(from: from, to: to) { $0.lossPerMille = 200 }
        }
        var longest = Duration.zero
        for _ in 0..<1_000 {
            pair.world.run(for: .seconds(1))
            longest = max(longest, try #require(pair.accepted.machineSilence))
        }
        #expect(longest >= .seconds(5) && longest < .seconds(30), "\(longest)")
    }

    /// The kernel of a process that has closed its end still answers questions: its machine is heard before the late end comes. It
    /// forgets the connection after 108 s without an acknowledgement, and then resets it.
    @Test(arguments: [20, 110])
    func orphansAnswer(silence: Int64) throws {
        let pair = try Pair(server: Recorder())
        pair.accepted.watchMachine()
        pair.cut(true)
        pair.world.run(for: .milliseconds(500))
        pair.stream.close()
        pair.world.run(for: .seconds(silence) - .milliseconds(500))
        pair.cut(false)
        pair.world.run(for: .milliseconds(2_010))
        if silence < 108 {
            #expect(try #require(pair.accepted.machineSilence) <= .milliseconds(2_001))
            #expect(pair.server.reasons.isEmpty)
            pair.world.run(for: .seconds(10))
            #expect(pair.server.reasons == [.endOfStream])
        } else {
            guard case .system(let error)? = pair.server.reasons.first else { return #expect(Bool(false)) }
            #expect(error.name == "ECONNRESET")
        }
    }

    /// Our own kernel hangs up after two minutes without a sign of the other machine, whether or not something waits to be sent.
    @Test(arguments: [false, true])
    func watchingEnds(withBytes: Bool) throws {
        let pair = try Pair(server: Recorder())
        pair.accepted.watchMachine()
        pair.cut(true)
        if withBytes { pair.accepted.write("x") }
        pair.world.run(for: .seconds(120))
        #expect(pair.server.reasons.isEmpty && pair.accepted.machineSilence ?? .zero >= .seconds(120))
        pair.world.run(for: .seconds(8))
        guard case .system(let error)? = pair.server.reasons.first else { return #expect(Bool(false)) }
        #expect(error.name == "ETIMEDOUT" && pair.client.reasons.isEmpty)
    }

    /// Who slept for longer than that asks first.
    @Test func watchingOutlivesSleep() throws {
        let pair = try Pair(server: Recorder())
        pair.accepted.watchMachine()
        pair.world.run(for: .seconds(10))
        pair.there.pause(.machine(clockRuns: true))
        pair.world.run(for: .seconds(600))
        pair.there.resume(timersFirst: true, wallCatchesUp: true)
        #expect(try #require(pair.accepted.machineSilence) >= .seconds(600))
        pair.world.run(for: .seconds(3))
        #expect(pair.server.reasons.isEmpty && pair.accepted.machineSilence ?? .seconds(99) <= .milliseconds(2_010))
    }

    /// Where only acknowledgements are lost, what was written first arrives, once, and the rest when they are back.
    @Test func lostAcknowledgementsHoldBytesBack() throws {
        let pair = try Pair(server: Recorder())
        pair.world.cut(from: pair.there, to: pair.here, true)
        for letter in ["a", "b", "c"] {
            pair.stream.write(letter)
            pair.world.run(for: .seconds(1))
        }
        #expect(pair.server.received == [UInt8]("a".utf8))
        pair.world.cut(from: pair.there, to: pair.here, false)
        pair.world.run(for: .seconds(10))
        #expect(pair.server.received == [UInt8]("abc".utf8))
    }

    /// What a machine that loses power had not brought out never comes, even from a connection that was closed before.
    @Test(arguments: [false, true])
    func powerLossTakesWhatWaits(isClosed: Bool) throws {
        let pair = try Pair(server: Recorder())
        pair.cut(true)
        pair.stream.write("x")
        if isClosed { pair.stream.close() }
        pair.world.run(for: .seconds(5))
        pair.here.powerOff()
        pair.here.powerOn()
        pair.cut(false)
        pair.world.run(for: .seconds(60))
        #expect(pair.server.received.isEmpty && pair.server.reasons.isEmpty)
    }
}
