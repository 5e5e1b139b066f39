import Basics
import ClusterView
import TerminalText

/// What `hearsay replay` has found.
package struct ReplayReport: Hashable, Sendable, Encodable {
    /// The NameServer that was asked.
    package var target: String
    /// The recorded NameServer; nil when the recording's beginning could not be read.
    package var recordedServer: String?
    /// When it was recorded, in milliseconds since 1970.
    package var recordedAtMillis: Int64?
    /// How much of the recording was gone through, in its own time.
    package var recordedMicroseconds: UInt64 = 0
    /// How long that took.
    package var elapsedMicroseconds: UInt64 = 0
    /// By request code, ascending.
    package var kinds: [ReplayTally] = []
    /// Messages that the recorded NameServer sent of its own accord (905); they are not compared.
    package var notifications = 0
    /// What could not be read or recorded, one clause each.
    package var notes: [String] = []
    /// Why nothing could be replayed; nil when something was.
    package var failure: String?

    /// Nothing done yet.
    init(target: String) { self.target = target }

    /// Notes that are kept; a recording of TLS has one for each connection.
    private static let noteLimit = 20

    mutating func note(_ note: String) {
        if notes.count < Self.noteLimit {
            notes.append(note)
        } else if notes.count == Self.noteLimit {
            notes.append("further notes are omitted")
        }
    }

    mutating func began(_ time: WallTime, _ server: String) {
        recordedAtMillis = time.milliseconds
        recordedServer = server
    }

    /// Answers that say something else, or did not come.
    package var mismatches: Int { kinds.reduce(0) { $0 + $1.mismatches } }

    /// Answers that were held against recorded ones.
    private var compared: Int { kinds.reduce(0) { $0 + $1.same + $1.different + $1.unanswered } }

    /// A replay that has failed is no result.
    package var conclusion: Conclusion {
        Conclusion(.report, failure == nil ? .all : .nothing, hasFault: mismatches > 0)
    }

    /// The report for people, without line feeds.
    package func lines(colour: Bool) -> [String] {
        if let failure { return [printable("\(target) cannot be reached: \(failure)")] }
        let palette = Palette(isOn: colour)
        let sent = kinds.reduce(0) { $0 + $1.sent }
        let recorded = DurationText.short(Int64(recordedMicroseconds / 1_000))
        let took = DurationText.short(Int64(elapsedMicroseconds / 1_000))
        var lines = [
            "\(counted(sent, "request")) recorded in \(recorded)"
                + "\(recordedServer.map { " from \($0)" } ?? ""), replayed to \(target) in \(took)"
        ]
        if compared == 0 {
            let reason = sent == 0 ? "no request was sent" : "no recorded answer was left to compare with (see --skip)"
            lines.append(palette.paint("nothing was compared: \(reason)", .yellow))
        } else if mismatches == 0 {
            lines.append(palette.paint("all answers match the recording", .green))
        } else {
            lines.append(
                palette.paint("\(counted(mismatches, "answer")) \(mismatches == 1 ? "differs" : "differ")", .red))
        }
        lines += [""] + table + examples
        // Nothing expires sooner because time goes faster.
        if elapsedMicroseconds < recordedMicroseconds / 2, recordedMicroseconds > 100_000_000 {
            lines.append(
                "note: the replay was faster than the recording, so brokers that expired there (120 s) may still "
                    + "be present")
        }
        if notifications > 0 { lines.append("note: \(notifications) notifications (905) are not compared") }
        return (lines + notes.map { "note: \($0)" }).map(printable)
    }

    private var table: [String] {
        var table = TextTable([
            .left("REQUEST"), .right("SENT"), .right("SAME"), .right("DIFFERENT"), .right("NO ANSWER"),
            .right("NOT COMPARED"), .right("P50"), .right("P99"), .right("MAX"),
        ])
        for kind in kinds {
            table.add(
                [ReplayTally.name(kind.code)]
                    + [kind.sent, kind.same, kind.different, kind.unanswered, kind.uncompared + kind.unexpected].map {
                        "\($0)"
                    } + [0.5, 0.99, 1].map { kind.latency($0).map(Self.latencyText) ?? "-" })
        }
        return table.lines
    }

    private var examples: [String] {
        let lines = kinds.flatMap { kind in
            kind.examples.flatMap { example in
                [
                    "\(ReplayTally.name(kind.code)): \(example.request)", "  recorded \(example.recorded)",
                    "  replayed \(example.replayed)",
                ]
            }
        }
        return lines.isEmpty ? [] : [""] + lines
    }

    /// `0.3 ms`.
    private static func latencyText(_ microseconds: Int) -> String {
        let hundredths = microseconds / 10
        let rest = hundredths % 100
        return "\(hundredths / 100).\(rest < 10 ? "0" : "")\(rest) ms"
    }
}
