import Arguments
import Basics
import ClusterConfiguration
import ClusterView
import Doctor
import EventLoop
import NodeReport
import Remoting
import RemotingTransport
import TerminalText

/// The options of every command that inspects or changes a cluster.
struct TargetOptions: ParsableArguments {
    @OptionGroup var nameServers: NameServerOptions
    @Flag(help: "Also use the nodes that the given NameServers list.") var allNodes = false
}

/// The nodes that a command works on. `Membership` decides; this type resolves names and asks the nodes.
struct ClusterTarget {
    let options: TargetOptions
    let timeout: Duration
    /// The cluster.yaml that names the nodes, if one does.
    let file: ClusterConfiguration?
    let security: ConnectionSecurity
    let tlsGuard: TLSGuard
    /// Whether every node was asked who it is. One that has not answered then gets no further request.
    let isForChange: Bool
    /// The name that each address was resolved from, if the name has several. Certificates are checked against it.
    private(set) var hostNames: [Address: String] = [:]
    private var membership = Membership([])
    private var hasFollowed = false

    var nodes: [Membership.Node] { membership.nodes }
    var leftOut: [Membership.LeftOut] { membership.leftOut }

    /// Finds the nodes, and names those that are left out on standard error.
    ///
    /// - Parameters:
    ///   - willWiden: whether the command goes on to `widened`, and reports for itself what that leaves out.
    ///   - named: the nodes that the options name, if the caller has read them already.
    ///   - security: the same for how to connect to them.
    init(
        _ options: TargetOptions, timeout: TimeArgument, willWiden: Bool = false, isForChange: Bool = false,
        named: NamedNodes? = nil, security: ConnectionSecurity? = nil
    ) throws {
        guard timeout.duration > .zero else { throw failUsage("--timeout must be above 0") }
        let named = try named ?? options.nameServers.named()
        var options = options
        if named.isGuessed { options.allNodes = true }
        self.security =
            try security ?? ConnectionSecurity(options.nameServers.tls, options.nameServers.signing, file: named.file)
        (self.options, self.timeout, file, self.isForChange) = (options, timeout.duration, named.file, isForChange)
        tlsGuard = TLSGuard(trusting: named.file == nil ? [] : named.nodes.map(\.address))
        let byAddress = resolve(named.nodes)
        let resolved = file == nil ? byAddress : named.nodes.map { [$0] }
        for (node, found) in zip(named.nodes, resolved) where found.count > 1 {
            for one in found { hostNames[one.address] = node.address.host }
        }
        let endsEarly = !willWiden && !options.allNodes && !isForChange
        var found = try introduce(Array(resolved.joined()), endsEarly: endsEarly)[...]
        membership = Membership(zip(named.nodes, resolved).map { ($0, $1.map { _ in found.removeFirst() }) })
        if options.allNodes { try follow() }
        if !willWiden { for note in notes { printError("hearsay: \(printable(note))") } }
    }

    /// The same with the nodes that the named ones report. Without `--all-nodes`, it is only for reading.
    func widened() throws -> ClusterTarget {
        var wider = self
        try wider.follow()
        return wider
    }

    /// Ends a report with the status of its conclusion. With `--all-nodes`, a node that is left out makes it partial.
    func exit(with conclusion: Conclusion) throws {
        try conclusion.partial(if: options.allNodes && !leftOut.isEmpty).exit()
    }

    /// The left-out nodes that gossip will not bring a change to. It asks them only if that can matter.
    ///
    /// - Parameter sources: the nodes that have the change, and replicate it.
    func unreached(by change: ClusterChange, from sources: [Membership.Node]) throws -> [String] {
        if leftOut.isEmpty || sources.isEmpty { return leftOut.map(\.name) }
        return change.unreached(leftOut.map(\.name), from: sources, found: try widened().nodes)
    }

    /// What to do about nodes that a change has not reached.
    var advice: String { options.allNodes ? "run hearsay status" : "repeat the command with --all-nodes" }

    /// What follows `done` if nodes are left out.
    func extent(unreached: [String]) -> String {
        if !unreached.isEmpty { return ", but not sent to \(enumeration(shortened(unreached)))" }
        return leftOut.isEmpty ? "" : "; gossip brings it to \(enumeration(shortened(leftOut.map(\.name))))"
    }

    private mutating func follow() throws {
        guard !hasFollowed else { return }
        _ = resolve(membership.candidates)
        membership.add(try introduce(membership.candidates, endsEarly: false))
        hasFollowed = true
    }

    /// Why nodes are left out.
    var notes: [String] {
        guard hasFollowed else {
            let names = enumeration(shortened(leftOut.map(\.label)))
            return leftOut.isEmpty ? [] : ["this leaves out \(names); add --all-nodes for the whole cluster"]
        }
        let hint = signsEverywhere || security.sign == nil ? "" : "; --all-nodes signs requests to it"
        return leftOut.map {
            "\($0.label) cannot be reached or identified from here"
                + (security.verifiesNameServers ? ", or its TLS certificate cannot be verified" : "")
                + ($0.connectedMode == nil ? "" : ", but gossips with its peers") + hint
        }
    }

    /// A signature can be replayed, so it goes to a reported address only if the user or a certificate vouches for that.
    var signsEverywhere: Bool { options.allNodes || security.verifiesNameServers }

    /// One node for each address of each name. Slow answers are kept, so that connections need not wait for DNS again.
    private func resolve(_ named: [Membership.Node]) -> [[Membership.Node]] {
        let found = BlockingLookup.addresses(
            of: named.map(\.address.host), within: max(timeout, BlockingLookup.timeout))
        return named.map { node in
            let hosts = found[node.address.host] ?? []
            return hosts.count > 1 ? hosts.map { .init(address: Address(host: $0, port: node.address.port)) } : [node]
        }
    }

    /// Asks each address which node it is.
    ///
    /// - Parameter endsEarly: whether to stop when a node lists exactly these addresses, so that a hung node costs no time.
    private func introduce(_ candidates: [Membership.Node], endsEarly: Bool) throws -> [Membership.Node] {
        try SurveyRun(self, nodes: candidates).result { client, finish in
            var nodes = candidates
            gather(nodes.indices, finish) { index, done in
                NodeReader(client).introduce(index) { introduction, failure in
                    (nodes[index].introduction, nodes[index].failure) = (introduction, failure)
                    if endsEarly, introduction?.lists(candidates.map(\.address)) == true { return finish(nodes) }
                    done(nodes[index])
                }
            }
        }
    }
}
