import Commands
import Glibc
import TerminalText

/// Reports finished runs on standard error, with the time until the whole command ends.
struct RunProgress {
    private static let interval = Duration.seconds(5)
    private static let eraseLine = "\r\u{1B}[K"

    /// Of a survey: what the present runs are for, and the simulated time of the phases after them.
    var phase: (title: String, later: Duration)?
    private let isQuiet: Bool
    private let began = ContinuousClock.now
    private var nextLine = ContinuousClock.now
    private var done = Duration.zero

    init(isQuiet: Bool) { self.isQuiet = isQuiet }

    /// On a terminal, a survey rewrites one line, so that its first findings stay on the screen.
    private var rewrites: Bool { !isQuiet && phase != nil && isatty(2) == 1 }

    /// `cost` is the simulated time of this run, and `left` that of the others up to `count`.
    mutating func finished(_ number: Int, of count: Int, cost: Duration, left: Duration) {
        done += cost
        let left = left + (phase?.later ?? .zero)
        guard !isQuiet, rewrites || ContinuousClock.now >= nextLine || number == count else { return }
        nextLine = .now + Self.interval
        let seconds = (began.duration(to: .now) * (left / done)).components.seconds + 1
        let time = seconds < 120 ? "\(seconds) s" : "\((seconds + 30) / 60) min"
        var line = (phase.map { "\($0.title): " } ?? "") + "\(number) of \(count) runs"
        if left > .zero { line += (phase == nil ? ", " : "; the whole survey has ") + "about \(time) left" }
        if rewrites { writeAll(2, Self.eraseLine + forTerminal(line)) } else { printError(line) }
    }

    func end() {
        if rewrites { writeAll(2, Self.eraseLine) }
    }
}
