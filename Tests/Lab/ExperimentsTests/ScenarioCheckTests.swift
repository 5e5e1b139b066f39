import Basics
import Testing

@testable import Experiments

/// The section `checks`.
@Suite struct ScenarioCheckTests {
    private static let gossiping: [Arm] = [.observe, .protect, .replicate]
    private static let all = [.stock, .off] + gossiping + [.apache]

    @Test(
        arguments: [
            ("falseEvictions: 0", Figure.falseEvictions, Check.Bound.atMost(0), all, "False evictions ≤ 0 broker·s"),
            ("falseEvictions: 2m", .falseEvictions, .atMost(120), all, "False evictions ≤ 120 broker·s"),
            ("zombies: at most 3", .zombies, .atMost(3), all, "Zombies ≤ 3 broker·s"),
            ("sendsFailed: at least 10, in: [off]", .sendsFailed, .atLeast(10), [.off], "Sends failed ≥ 10"),
            (
                "sendsFailed: at most 50% of off, in: [protect]", .sendsFailed, .atMostOf(.off, factor: 0.5),
                [.protect],
                "Sends failed ≤ 50.00 % of off"
            ),
            ("sendFailureRate: 2.5%", .sendFailureRate, .atMost(2.5), all, "Failure rate ≤ 2.50 %"),
            ("sendLatencyP99: 1s", .sendLatencyP99, .atMost(1_000), all, "Send latency, p99 ≤ 1000 ms"),
            ("gossipBytes: 1MiB", .gossipBytes, .atMost(1_048_576), all, "Gossip traffic ≤ 1.0 MB"),
            // Without `in`, the arms that have the figure.
            ("timeToNotice: 40s", .timeToNotice, .atMost(40), gossiping, "Time to notice ≤ 40 s"),
            ("alarms: 3", .alarms, .atMost(3), gossiping, "Alarms ≤ 3"),
        ] as [(String, Figure, Check.Bound, [Arm], String)])
    func bounds(entry: String, figure: Figure, bound: Check.Bound, arms: [Arm], text: String) throws {
        let scenario = try ScenarioText.read(ScenarioText.minimal + "\nchecks:\n  - {\(entry)}\n")
        #expect(scenario.checks == [Check(figure: figure, arms: arms, bound: bound, text: text)])
    }

    @Test(arguments: [("median", 0.5), ("p95", 0.95), ("p1", 0.01)])
    func aQuantileOfSeveralRuns(word: String, share: Double) throws {
        let text = ScenarioText.minimal + "\nchecks:\n  - {timeToNotice: 40s, quantile: \(word)}\n"
        let check = try #require(try ScenarioText.read(text).checks.first)
        #expect(check.quantile == share && check.text == "\(word) of Time to notice ≤ 40 s")
    }

    @Test(arguments: [
        ("{falseEviction: 0}", "unknown key 'falseEviction' in checks; did you mean 'falseEvictions'?"),
        ("{in: [off]}", "the check names no figure; use one of timeToNotice, falseEvictions"),
        ("{zombies: 0, alarms: 0}", "zombies and alarms are in one entry; start a new entry (- …)"),
        ("{zombies: none}", "checks.zombies: 'none' is not a bound; use a number of seconds or a duration"),
        ("{zombies: -1}", "checks.zombies: '-1' is not a bound"),
        ("{sendsFailed: 3s}", "checks.sendsFailed: '3s' is not a bound; use a number: 0, 10, at least 1"),
        ("{sendsFailed: 50% of offf}", "names no arm of this file; did you mean 'off'?"),
        ("{sendsFailed: 50 of off}", "is not a share of another arm; for example: at most 50% of off"),
        ("{sendsFailed: at least 50% of off}", "is not a share of another arm"),
        ("{zombies: 0, in: [apache]}", "checks.in: 'apache' is not one of this file's arms"),
        ("{zombies: 0, quantile: p100}", "checks.quantile: 'p100' is not a quantile; use median, or p1 to p99"),
        ("{zombies: 0, quantile: 95}", "checks.quantile: '95' is not a quantile"),
        ("{divergence: 0, in: [off]}", "checks.in: 'off' has no divergence: its nodes do not gossip"),
    ])
    func wrongEntries(entry: String, message: String) {
        let faults = ScenarioText.faults(ScenarioText.minimal + "\nchecks:\n  - \(entry)\n")
        #expect(faults.count == 1 && faults[0].hasPrefix("s.yaml:11: ") && faults[0].contains(message), "\(faults)")
    }

    @Test(arguments: [
        ("wrongAnswers: 0", "checks.wrongAnswers: needs clients, but this file has no clients"),
        ("sendsFailed: 0", "checks.sendsFailed: needs clients, but this file has no clients.producers"),
        ("unread: 0", "checks.unread: needs clients, but this file has no clients.producers and clients.consumers"),
    ])
    func checksOfClientsThatAreNotThere(entry: String, message: String) {
        let text = "name: a\ntitle: b\nbrokers: [{group: broker-a}]\ntopics: [{name: T}]\nchecks: [{\(entry)}]\n"
        #expect(ScenarioText.faults(text) == ["s.yaml:5: \(message)"])
    }

    @Test func noArmThatComparesIsAFault() {
        let text = ScenarioText.minimal + "\narms: [off]\nchecks:\n  - alarms: 0\n"
        #expect(
            ScenarioText.faults(text)
                == ["s.yaml:12: checks.alarms: needs gossip, but no arm of this file uses gossip"])
    }
}
