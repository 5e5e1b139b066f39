import ClusterPage
import TerminalText

/// Prints the steps of the demo in the console's words. On a terminal the current counts stay below the last step.
final class DemoScreen {
    let exitsAtEnd: Bool
    private let doctorCommand: String
    private let terminal = Terminal()
    private var printed: DemoReport.Step?
    /// The number of lines at the bottom that the next report replaces.
    private var liveLines = 0

    init(exitsAtEnd: Bool, doctorCommand: String) {
        (self.exitsAtEnd, self.doctorCommand) = (exitsAtEnd, doctorCommand)
    }

    func show(_ report: DemoReport, page: String?) {
        guard printed != .ended else { return }
        let width = min(120, terminal?.size.columns ?? 120) - 1
        func print(_ texts: String...) { (texts.flatMap { wrapped($0, to: width) } + [""]).forEach(printLine) }
        if liveLines > 0 { writeAll(1, "\r\u{1B}[\(liveLines)A\u{1B}[J") }
        if printed == nil {
            print(report.text("about"), "Console: \(page ?? "off; choose a free port with --page")")
            print(report.text("models"), "  \(report.text("command"))")
            ["To check the consumers from another terminal:", "  \(doctorCommand)", ""].forEach(printLine)
        }
        if report.step != printed { print(report.text(report.step.rawValue)) }
        printed = report.step
        var table = TextTable(
            [.left(report.text("messages"))] + ["apache", "withGossip"].map { .right(report.text($0)) })
        for count in DemoReport.Count.allCases {
            let cells = report.counts.map { "\($0[count.rawValue, default: 0])" } + ["-", "-"]
            table.add([report.text(count.rawValue)] + cells.prefix(2))
        }
        let lines = terminal == nil && printed != .ended ? [] : table.lines
        for line in lines { printLine(String(line.prefix(width))) }
        liveLines = lines.count
        if printed == .ended, !exitsAtEnd { print("", report.text("next"), "\(page ?? "")   Ctrl-C stops everything.") }
    }
}
