import Basics
import Testing

@testable import BrokerAgent

/// Plays a schedule whose questions are answered, or not, after times of the test's own.
private struct ThreadScript {
    var script: ScheduleScript
    /// What was sent, with the time in seconds.
    var sent: [(time: Int64, what: String)] = []

    init(_ release: BrokerRelease, servers: Int = 1, isSlave: Bool = false) {
        script = ScheduleScript(servers: servers, timings: .init(release: release), isSlave: isSlave)
        take(script.play(.started, at: 0))
    }

    /// Lets time pass; NameServers answer at once, the master after `masterTakes` milliseconds.
    mutating func run(until end: Int64, masterTakes: Int64 = 0) {
        while script.due <= end { take(script.play(.tick, at: max(script.due, now)), masterTakes: masterTakes, end) }
    }

    mutating func tick(at time: Int64) { take(script.play(.tick, at: time)) }

    private var now: Int64 { script.now.milliseconds(since: .zero) }

    private mutating func take(_ lines: [String], masterTakes: Int64 = 0, _ end: Int64 = .max) {
        var lines = lines[...]
        while let line = lines.popFirst() {
            let words = line.split { " #".contains($0) }
            switch words[0] {
            case "full":
                sent.append((now / 1_000, "103"))
                lines += script.accept(Int(words[1])!, UInt64(words[2])!, master: "m:1")
            case "refresh":
                sent.append((now / 1_000, "106"))
                lines += script.play(.refreshed(server: Int(words[1])!, nil))
            case "ask":
                // A thread that is busy all the time would not come to an end.
                lines += script.play(.masterAnswered, at: now + (now < end ? masterTakes : 0))
            default: break
            }
        }
    }
}

@Suite("The thread on which a broker registers") struct BrokerThreadTests {
    @Test("5.x asks one NameServer every 5 s, 4.x nothing", arguments: BrokerRelease.allCases)
    func atRest(release: BrokerRelease) {
        var thread = ThreadScript(release)
        thread.run(until: 42_000)
        let times: [Int64] = release == .v4 ? [0, 10, 40] : [0, 10, 10, 15, 20, 25, 30, 35, 40, 40]
        #expect(thread.sent.map(\.time) == times)
        #expect(thread.sent.count { $0.what == "103" } == 3)
    }

    @Test("after a standstill all that was missed is made up for, in the order in which it was due")
    func standstill() {
        var thread = ThreadScript(.v5)
        thread.run(until: 38_000)
        thread.sent = []
        thread.tick(at: 78_000)
        #expect(
            thread.sent.map(\.what) == ["103", "106", "106", "106", "106", "106", "106", "103", "106", "106"])
        thread.sent = []
        thread.run(until: 81_000)
        #expect(thread.sent.map(\.time) == [80], "and then the old rhythm goes on")
    }

    @Test("a clock that slept for a year does not keep it busy for long")
    func sleep() {
        var thread = ThreadScript(.v5)
        thread.run(until: 38_000)
        thread.sent = []
        thread.tick(at: 365 * 86_400_000)
        #expect(thread.sent.count <= 2 * (BrokerThread.catchUpLimit + 1))
    }

    @Test(
        "a slave whose master is silent registers late",
        // What was measured: up to 39 s and 46 s between two registrations.
        arguments: [(BrokerRelease.v4, 36...42 as ClosedRange<Int64>), (.v5, 42...50)])
    func silentMaster(release: BrokerRelease, longest: ClosedRange<Int64>) {
        var thread = ThreadScript(release, isSlave: true)
        thread.run(until: 100_000)
        thread.run(until: 220_000, masterTakes: 3_000)
        let times = thread.sent.filter { $0.what == "103" }.map(\.time)
        let gaps = zip(times.dropFirst(), times).map { $0 - $1 }
        #expect(gaps.prefix(3) == [10, 30, 30] && longest.contains(gaps.max()!), "\(gaps)")
    }

    @Test("a lost connection is dialled anew within 3 s by 5.x, with the next registration by 4.x")
    func redial() {
        for release in BrokerRelease.allCases {
            var script = ScheduleScript(servers: 2, timings: .init(release: release))
            _ = script.play(.started, at: 0)
            _ = script.accept(0, 1, at: 1)
            _ = script.accept(1, 2, at: 1)
            _ = script.play(.connectionClosed(server: 1, reason: "x"), at: 7_000)
            #expect(script.due == (release == .v4 ? 10_001 : 9_150))
            #expect(script.play(.tick, at: 9_150) == (release == .v4 ? [] : ["connect 1"]))
            #expect(script.play(.connectionOpened(server: 1), at: 9_151) == [], "it registers when that is due")
            #expect(script.due == 10_001)
        }
    }

    @Test("the question for the cluster's brokers stays with one NameServer until their connection ends")
    func chosen() {
        var script = ScheduleScript(servers: 3, timings: .init())
        _ = script.play(.started, at: 0)
        for server in 0..<3 { _ = script.accept(server, UInt64(server + 1), at: 0) }
        var lines = script.play(.tick, at: 10_000)
        for server in 0..<3 { lines = script.accept(server, UInt64(server + 4), at: 10_000) }
        let first = Int(lines[0].split(separator: " ")[1])!
        #expect(script.play(.refreshed(server: first, nil), at: 10_001) == [])
        #expect(script.play(.tick, at: 15_000) == ["refresh \(first)"])
        #expect(
            script.play(.refreshed(server: first, .unreachable("no answer in time")), at: 18_000)
                == ["state \(first) registered>unreachable"])
        #expect(script.play(.tick, at: 20_000).last == "refresh \((first + 1) % 3)")
    }
}
