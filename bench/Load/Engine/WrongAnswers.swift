/// The wrong responses in runs that overload a server on purpose, and whose own figures are not shown.
struct WrongAnswers {
    private(set) var count = 0
    private(set) var reasons: [String] = []

    /// Ignores a run with refusals. They are a valid reaction to overload, and a closed connection removes its broker from the routes.
    mutating func add(_ outcome: RunOutcome) {
        let wrong = outcome.intervals.joined().reduce(0) { $0 + $1.wrong }
        guard wrong > 0, !outcome.hasRefusals else { return }
        count += wrong
        reasons = Array((reasons + outcome.complaints.map(\.description)).distinct.prefix(Generator.complaintLimit))
    }

    /// The number with the reasons.
    var text: String { LimitFigure.wrongText(count, reasons: reasons) }
}
