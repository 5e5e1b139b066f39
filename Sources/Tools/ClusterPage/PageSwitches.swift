import Basics

/// Something that a page can switch: a link, or a process.
package enum PageSwitch: Hashable, Sendable {
    /// Nothing that one party sends reaches the other any more.
    case cut(from: String, to: String)
    /// It does again.
    case heal(from: String, to: String)
    /// All links work again.
    case healAll
    /// A process stands still.
    case pause(String)
    /// It goes on.
    case resume(String)
    /// A process ends at once, without a word.
    case kill(String)
    /// It is started again.
    case restart(String)
    /// All nodes restart, with gossip or under Apache's rule. Only `hearsay demo` offers it.
    case gossip(Bool)
}

extension PageSwitch: CustomStringConvertible {
    /// What was done, as an event.
    package var description: String {
        switch self {
        case .cut(let from, let to): "fault injection: cut the link \(from) → \(to)"
        case .heal(let from, let to): "fault injection: restored the link \(from) → \(to)"
        case .healAll: "fault injection: restored all links"
        case .pause(let name): "fault injection: paused \(name)"
        case .resume(let name): "fault injection: resumed \(name)"
        case .kill(let name): "fault injection: killed \(name)"
        case .restart(let name): "fault injection: started \(name)"
        case .gossip(let isOn): "turned gossip \(isOn ? "on" : "off")"
        }
    }

    /// nil if the nodes' own events report the change.
    var facts: EventFacts? {
        switch self {
        case .cut(let from, let to): .linkCut(from: from, to: to)
        case .heal(let from, let to): .linkRestored(from: from, to: to)
        case .healAll: .linksRestored
        case .pause(let name): .processPaused(name: name)
        case .resume(let name): .processResumed(name: name)
        case .kill(let name): .processKilled(name: name)
        case .restart(let name): .processStarted(name: name)
        case .gossip: nil
        }
    }
}

/// How everything that can be switched is.
package struct SwitchPositions: Hashable, Sendable {
    /// One process.
    package struct Party: Hashable, Sendable {
        /// `up`, `paused` or `down`.
        package enum State: String, Sendable {
            /// It runs.
            case up
            /// It stands still.
            case paused
            /// There is none.
            case down
        }

        /// A node's name, or a broker's and its id: `broker-a:0`.
        package var name: String
        /// Whether it is a NameServer.
        package var isNode: Bool
        /// Whether it runs.
        package var state: State

        /// Puts the parts together.
        package init(name: String, isNode: Bool, state: State) {
            (self.name, self.isNode, self.state) = (name, isNode, state)
        }
    }

    /// One direction between two parties.
    package struct Link: Hashable, Sendable {
        /// Who sends.
        package var from: String
        /// Who is to receive.
        package var to: String

        /// One direction.
        package init(from: String, to: String) { (self.from, self.to) = (from, to) }
    }

    /// Nodes first, in configured order.
    package var parties: [Party] = []
    /// Every direction that can be cut.
    package var links: [Link] = []
    /// Those that are.
    package var cuts: [Link] = []
    /// nil except in `hearsay demo`.
    package var demo: DemoReport?

    /// Nothing to switch.
    package init() {}
}

/// Carries out what is switched on a page.
package protocol PageSwitches: AnyObject {
    /// How everything is.
    var positions: SwitchPositions { get }
    /// To be called whenever that has changed.
    var onChange: (() -> Void)? { get set }
    /// Switches something that `positions` has; answers why not, in a sentence for people, or nil when it is done.
    func set(_ change: PageSwitch) -> String?
}

extension PageSwitches {
    /// Whether a browser at `address` may use the switches, and whether they may listen there.
    ///
    /// Only the demo allows more than loopback, which a container's published port needs. Its cluster has no real clients or data.
    func areAllowed(at address: Address) -> Bool { address.isLoopback || positions.demo != nil }
}
