import Basics
import Simulator
import Testing

@testable import Experiments

/// From when to when a process counts as running, in virtual time.
@Suite struct ProcessStatesTests {
    /// Each word is one step, and takes a second. `wait` takes the limit of a start.
    @Test(arguments: [
        ("quick up signal down", "1 up, 3 down"),
        ("slow up idle print idle signal idle down", "3 up, 5 down"),
        ("slow up mark print down slow up print", "2 up, 4 down, 7 up"),
        ("slow up signal print down", ""),
        ("slow up down quick up", "4 up"),
        ("slow up paused wait up print paused up", "184 up, 185 paused, 186 up"),
        ("slow up paused mark up", "3 paused, 4 up"),
        ("slow up wait", "181 timeout"),
    ])
    func history(steps: String, expected: String) {
        let world = World(seed: 1)
        defer { world.tearDown() }
        let platform = SimulatedPlatform(on: world.makeHost("here", ip: "127.0.0.1"), seed: 1)
        let (party, origin) = (Party.broker(0), platform.now)
        var (output, history) = ("", [String]())
        let states = ProcessStates(platform: platform) { _ in output }
        func note(_ text: String) { history.append("\(Int((platform.now - origin) / .seconds(1) + 0.5)) \(text)") }
        states.onState = { note($1.rawValue) }
        states.onTimeout = { _ in note("timeout") }
        for step in steps.split(separator: " ") {
            switch step {
            case "quick": states.willStart(party, readiness: .atOnce)
            case "slow":
                output = "logback's status"
                states.willStart(party, readiness: .prints("boot success"))
            case "print": output += "\nThe broker boot success."
            case "mark": states.markReady(party)
            case "signal": states.willEnd(party)
            default: if let state = HistoryEvent.ProcessState(rawValue: String(step)) { states.take(state, of: party) }
            }
            world.run(for: step == "wait" ? ProcessStates.startLimit : .seconds(1))
        }
        #expect(history.joined(separator: ", ") == expected)
    }
}
