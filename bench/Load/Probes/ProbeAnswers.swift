import Basics

/// Whether the brokers of a result answered probes. If they did not, the server's CPU time lacks the cost of probing.
package struct ProbeAnswers: Hashable, Codable, Sendable {
    /// The brokers that had an open listen port.
    var listeningBrokers = 0
    /// The brokers that answered at least one probe after they registered.
    var answeringBrokers = 0
    /// The probes of all nodes that were answered during the repetitions.
    var answers = 0
    /// Why the brokers did not listen, in a workload whose brokers usually do.
    var reason: String?

    /// The brokers did not listen. This also describes all results of releases that did not record probes.
    package static let notListening = ProbeAnswers()

    /// One line for people.
    package var text: String {
        guard answeringBrokers > 0 else {
            let cause = listeningBrokers > 0 ? "they listened, but received none" : reason
            return "the brokers answered no probes" + (cause.map { ": " + $0 } ?? "")
        }
        return "\(answeringBrokers.grouped) of \(listeningBrokers.grouped) brokers answered probes "
            + "(\(answers.grouped) probes during the measurement)"
    }

    /// The total of this repetition and the earlier ones with the same brokers.
    func adding(_ earlier: ProbeAnswers?) -> ProbeAnswers {
        var total = self
        total.answeringBrokers = max(answeringBrokers, earlier?.answeringBrokers ?? 0)
        total.answers += earlier?.answers ?? 0
        return total
    }
}
