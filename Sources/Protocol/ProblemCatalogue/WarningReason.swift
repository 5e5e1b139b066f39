/// The `reason` of a warning in a node's status.
package enum WarningReason: String, Sendable {
    case storage, shutOut, noBrokers, notReady

    /// The problem, as far as the reason alone shows it.
    package var problem: Problem {
        switch self {
        case .storage: .storage
        case .shutOut: .shutOut
        case .noBrokers: .noBrokers
        case .notReady: .notReady
        }
    }
}
