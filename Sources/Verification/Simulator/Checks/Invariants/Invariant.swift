/// Something that must hold after every step (simulator.md). A class: some remember what they saw.
package protocol Invariant: AnyObject {
    /// Its number in simulator.md; 0 for those of the simulator itself.
    var number: Int { get }
    /// A few words.
    var name: String { get }
    /// What is wrong right now; nil = nothing.
    ///
    /// - Parameter node: the node that the last event touched; nil for the look at everything that comes once a second.
    func check(_ cluster: Cluster, node: SimulatedNode?) -> String?
    /// What is wrong once all faults have ended and the quiet time is over.
    func checkAfterHealing(_ cluster: Cluster) -> String?
}

extension Invariant {
    /// Most have nothing to say at the end.
    package func checkAfterHealing(_ cluster: Cluster) -> String? { nil }
    /// And some only then.
    package func check(_ cluster: Cluster, node: SimulatedNode?) -> String? { nil }
}

/// The base of the invariants that need gossip.
class GossipCheck {
    let watch: GossipWatch

    init(_ watch: GossipWatch) { self.watch = watch }
}

/// The base of a class that checks several of them. Its number and name are those of its last violation.
class GossipChecks: GossipCheck {
    var number = 0, name = ""

    func fail(_ number: Int, _ name: String, _ text: String) -> String {
        (self.number, self.name) = (number, name)
        return text
    }
}

/// A broken invariant.
package struct Violation: Hashable, Sendable, CustomStringConvertible {
    /// Of the invariant.
    package var number: Int
    /// Of the invariant.
    package var name: String
    /// True time.
    package var time: Int64
    /// What was seen.
    package var text: String

    /// One line.
    package var description: String { "invariant \(number) (\(name)) at \(seconds(time)): \(text)" }
}
