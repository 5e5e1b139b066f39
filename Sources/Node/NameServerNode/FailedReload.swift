import Basics
import Platform
import ProblemCatalogue

/// A reload that has changed nothing because of an error.
struct FailedReload {
    /// A file with its line, or a setting. The error itself is only logged: it can quote a file, and anybody may read the status.
    var place: String?
    /// The first failure since the last success.
    var since: Instant
}

extension NameServerNode {
    /// Records that the configuration could not be reloaded. The next `reconfigure` that succeeds ends that.
    package func reloadFailed(at place: String?) {
        refusedReload = FailedReload(place: place, since: refusedReload?.since ?? platform.now)
    }

    /// The problem if the last reload by signal has failed, or the last automatic one of the accounts or of a certificate.
    var failedReload: (statement: Statement, since: Duration)? {
        let automatic = [
            ("access.accountsFile", access.accountsRefusedSince), ("tls.certificate", tls?.refusedSince),
            ("gossip.certificate", gossip?.certificateRefusedSince),
        ].map { place, since in since.map { FailedReload(place: place, since: $0) } }
        let failures = ([refusedReload] + automatic).compactMap { $0 }
        guard let since = failures.map(\.since).min() else { return nil }
        let places = failures.compactMap(\.place).joined(separator: ", ")
        return (Statement(.reloadFailed, name, [.detail: places.isEmpty ? nil : places]), platform.now - since)
    }
}
