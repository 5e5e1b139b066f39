import ClusterView
import TerminalText

/// The result of one check.
struct Step: Encodable, Hashable {
    enum Kind: String, CaseIterable, Encodable {
        case list, nameServer, topic, broker, group, members, subscriptions, queues, listeners, progress
    }
    enum Outcome: String, Encodable { case ok, failed, notChecked }
    private enum CodingKeys: CodingKey { case kind, subject, result, text, fix }

    var kind: Kind
    var subject: String
    var result: Outcome
    var text: String
    var fix: String?
    /// The metrics list slaves separately, because clients work without them.
    var isSlave = false
    var isUnanswered = false
    /// What the fix is about, if that is not the subject.
    var suspect: Suspect?

    init(_ kind: Kind, _ subject: String, _ verdict: Verdict) {
        (self.kind, self.subject, suspect) = (kind, subject, verdict.suspect)
        (result, text, fix, isUnanswered) = (verdict.result, verdict.text, verdict.fix, verdict.isUnanswered)
    }

    var label: String {
        switch kind {
        case .nameServer: "NameServer \(subject)"
        case .list, .topic, .broker, .group: "\(kind.rawValue) \(subject)"
        case .members, .subscriptions, .queues, .listeners, .progress: "\(kind.rawValue) of \(subject)"
        }
    }

    func lines(_ palette: Palette) -> [String] {
        let (word, colour): (String, Palette.Colour) =
            result == .ok
            ? ("ok         ", .green) : result == .failed ? ("FAILED     ", .red) : ("not checked", .yellow)
        let advice = fix.map { ["             Fix: \(plain($0))"] } ?? []
        return ["\(palette.paint(word, colour))  \(plain("\(label): \(text)"))"] + advice
    }
}

/// What a check has found. A failure has a fix unless its cause is unknown.
struct Verdict: Hashable {
    let result: Step.Outcome
    let text: String
    let fix: String?
    var isUnanswered = false
    var suspect: Suspect?

    static func ok(_ text: String) -> Verdict { Verdict(result: .ok, text: text, fix: nil) }
    static func notChecked(_ text: String) -> Verdict { Verdict(result: .notChecked, text: text, fix: nil) }
    static func failed(_ text: String, fix: String?) -> Verdict { Verdict(result: .failed, text: text, fix: fix) }

    static func failed(_ text: String, blaming suspect: Suspect) -> Verdict {
        Verdict(result: .failed, text: text, fix: suspect.fix, suspect: suspect)
    }

    /// Not checked, for lack of an answer that a healthy server gives to an account with the documented rights.
    static func unanswered(_ text: String) -> Verdict {
        Verdict(result: .notChecked, text: text, fix: nil, isUnanswered: true)
    }

    /// Appends what could not be checked, if anything. The check then no longer passes, and a failure stays as it is.
    func lacking(_ gap: String?) -> Verdict {
        guard let gap, result != .failed else { return self }
        return Verdict(result: .notChecked, text: "\(text); \(gap)", fix: nil, isUnanswered: isUnanswered)
    }

    /// Appends remarks, which do not change the result.
    func remarking(_ remarks: [String]) -> Verdict {
        Verdict(
            result: result, text: ([text] + remarks).joined(separator: "; "), fix: fix, isUnanswered: isUnanswered,
            suspect: suspect)
    }
}

/// `printable` keeps colours, which a name must not set.
func plain(_ text: String) -> String { printable(text) }

/// The beginning of a text that another program has sent: enough for a name or the first sentence of an exception.
package func clipped(_ text: String) -> String { clipped(text, to: 200) }

/// The same with another limit, for a refusal that ends with a line to paste.
func clipped(_ text: String, to limit: Int) -> String {
    let kept = text.unicodeScalars.prefix(limit).prefix { $0 != "\n" }
    return String(kept) + (kept.endIndex < text.endIndex ? "..." : "")
}

/// `a, b and c`: sorted, without duplicates, and of a bounded length.
package func listed(_ names: some Sequence<String>) -> String {
    enumeration(shortened(Set(names).sorted()).map(clipped))
}
