import Arguments
import ClusterView

/// For commands that must know how long a client can stay unnoticed.
struct PollPeriodOption: ParsableArguments {
    @Option(help: "How often your clients fetch their routes (pollNameServerInterval).")
    var pollPeriod = TimeArgument(CallerReport.pollPeriod)

    func validate() throws {
        guard pollPeriod.duration > .zero, pollPeriod.duration <= .seconds(3_600) else {
            throw ValidationError("--poll-period must be above 0 and at most 1h")
        }
    }
}
