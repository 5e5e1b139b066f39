import EventLoop
import Testing

@testable import ClusterPage

/// Readings end and answers finish when the test says so.
@Suite struct SharedReadingTests {
    private final class Console {
        var readings: [(key: String, isWanted: () -> Bool, done: (Int?) -> Void)] = []
        var answers: [String] = [], refused: [String] = []
        var left: Set<String> = []
        var shared: SharedReading<String, Int>?

        init() throws {
            shared = SharedReading(platform: try EventLoop(), shortestLife: .seconds(3_600)) {
                [unowned self] in readings.append(($0, $1, $2))
            }
        }

        func ask(_ reader: String, for key: String = "all") {
            shared?.ask(
                .init(
                    key: key, isWanted: { [unowned self] in !left.contains(reader) },
                    refuse: { [unowned self] in refused.append(reader) },
                    answer: { [unowned self] value, done in
                        answers.append("\(reader) \(value)")
                        done()
                    }))
        }
    }

    @Test func waitingQuestionsShareOneReading() throws {
        let console = try Console()
        for reader in ["a", "b"] { console.ask(reader) }
        console.ask("c", for: "other")
        console.ask("d")
        #expect(console.readings.map(\.key) == ["all"])
        console.readings[0].done(1)
        #expect(console.answers == ["a 1", "b 1", "d 1"] && console.readings.map(\.key) == ["all", "other"])
        console.readings[1].done(2)
        #expect(console.answers.last == "c 2")
    }

    @Test func aLaterQuestionUsesTheValueWhileItIsKept() throws {
        let console = try Console()
        console.ask("a")
        console.readings[0].done(1)
        console.ask("b")
        #expect(console.readings.count == 1 && console.answers == ["a 1", "b 1"])
        console.shared?.forget()
        console.ask("c")
        #expect(console.readings.count == 2)
    }

    @Test func aReadingEndsWhenNobodyWaitsForIt() throws {
        let console = try Console()
        for reader in ["a", "b"] { console.ask(reader) }
        console.left = ["a"]
        #expect(console.readings[0].isWanted())
        console.left = ["a", "b"]
        #expect(!console.readings[0].isWanted())
        console.ask("c")
        console.readings[0].done(nil)
        #expect(console.refused == ["a", "b"] && console.readings.count == 2)
        console.readings[1].done(7)
        #expect(console.answers == ["c 7"])
    }

    @Test func onlyReadersThatStillWaitCountTowardsTheBound() throws {
        let console = try Console()
        for number in 1...33 { console.ask("\(number)") }
        #expect(console.refused == ["33"])
        console.left = ["5"]
        console.ask("34")
        console.readings[0].done(1)
        #expect(console.refused == ["33", "5"] && console.answers.count == 32 && console.readings.count == 1)
    }
}
