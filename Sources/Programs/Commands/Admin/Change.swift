import Arguments
import ClusterView
import Remoting

/// The options of every command that changes something.
struct ChangeOptions: ParsableArguments {
    @Flag(help: "Make the same checks and print the plan, but change nothing.") var dryRun = false
    @OptionGroup var admin: AdminOptions
}

/// What one command changes at the NameServers. `ChangeRun` takes its steps.
protocol Change {
    /// Looks at the nodes, and decides what to write. It throws a usage error for a wrong name.
    mutating func plan(at target: ClusterTarget) throws -> ChangePlan
    /// Reads what a node's answer to the write reports, if anything.
    func values(in answer: RemotingCommand) throws -> [String: String]?
    /// Runs when every node has the change, or gets it by gossip. Returns why the change is not complete all the same.
    mutating func verify(at target: ClusterTarget, output: (String) -> Void) throws -> String?
    /// Further members of the JSON.
    var details: (any Encodable)? { get }
}

extension Change {
    func values(in answer: RemotingCommand) throws -> [String: String]? { nil }
    mutating func verify(at target: ClusterTarget, output: (String) -> Void) throws -> String? { nil }
    var details: (any Encodable)? { nil }
}

/// What a command has decided after its look at the nodes.
struct ChangePlan {
    /// One request for every node.
    struct Write {
        let action: PlannedChange.Action
        let subject: String
        var request: RemotingCommand
        /// Whether all nodes have shown that they have its result.
        let isDone: Bool
    }

    /// Why a node gets no request.
    struct Obstacle {
        let reason: String
        /// Whether the node is surely not running.
        var isDown = false
    }

    var writes: [Write] = []
    /// What the change leads to. They are printed before any write.
    var lines: [String] = []
    /// Why nothing may be written.
    var refusals: [String] = []
    /// By the node's position.
    var obstacles: [Int: Obstacle] = [:]
    /// The nodes that have denied the look. Only Hearsay's do that.
    private(set) var denying: Set<Int> = []

    /// - Parameter look: each node's answer to the request that has read its state.
    init(after look: [ClusterTarget.Answer] = []) {
        for (index, answer) in look.enumerated() {
            if answer.code == nil { obstacles[index] = Obstacle(reason: answer.reason) }
            if answer.code == ResponseCode.noPermission { denying.insert(index) }
        }
    }
}
