import Basics

/// For how many runs in a row each NameServer has refused lookups as not ready.
///
/// Java clients stay with a NameServer that answers, so one that stays unready fails its clients. After a restart it is ready
/// before the third run of the timer.
package struct UnreadyServers {
    /// As many runs as the alert `HearsayDoctorFailing` needs.
    static let limit = 3

    /// By address.
    private(set) var runs: [String: Int]

    package init(runs: [String: Int] = [:]) { self.runs = runs }

    /// The counts after a run in which these NameServers have refused.
    func counting(_ refusing: [Address]) -> UnreadyServers {
        UnreadyServers(runs: Dictionary(refusing.map { ("\($0)", min(runs["\($0)"] ?? 0, 1 << 30) + 1) }) { $1 })
    }

    /// Nil below the limit.
    func lastingRuns(of address: Address) -> Int? { runs["\(address)"].flatMap { $0 >= Self.limit ? $0 : nil } }
}
