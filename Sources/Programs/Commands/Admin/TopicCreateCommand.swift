import Arguments
import Basics
import ClusterView
import Doctor
import EventLoop
import Glibc
import Remoting
import TerminalText
import TopicCreation

/// `hearsay admin topic create`.
struct TopicCreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create topics on the masters of a cluster.",
        discussion: """
            Existing topics and consumer groups are not changed. Exits with 0 when the masters have the topics and the \
            NameServers have their routes. If there is nothing to write and a topic is writable, a lost or new server is only \
            a warning. After status 1, the same command completes the work. See docs/topics.md.

              hearsay admin topic create Orders Payments --group billing --wait 2m
            """)

    @Argument(help: "The topics.") var names: [String]
    @Option(help: "The RocketMQ cluster. Required if there are several.") var cluster: String?
    @Option(help: "A broker group that gets the topics. Can be repeated. Default: all.") var broker: [String] = []
    @Option(help: "Queues on each master. Default: as in existing copies, or 8.") var queues: Int?
    @Option(help: "The message type. Default: as in existing copies, or normal.") var type: TopicRequest.MessageType?
    @Option(help: "A consumer group to create on every master; ordered for a FIFO topic. Can be repeated.")
    var group: [String] = []
    @Option(help: "How long to wait for NameServers and masters to start.") var wait: TimeArgument?
    @Option(help: "Fail with fewer masters, and create nothing.") var masters = 1
    @Flag(help: "Also add masters to a topic that is in use. This cannot be undone, and breaks the order of keys.")
    var spread = false
    @Flag(
        help:
            "Go on if another RocketMQ cluster has the topic, a group of a FIFO topic is unordered, or a broker denies a check of --spread."
    )
    var force = false
    @OptionGroup var polling: PollPeriodOption
    @OptionGroup var change: ChangeOptions

    func run() throws {
        let admin = change.admin
        var request = TopicRequest(names: names, groups: group, brokers: broker)
        (request.cluster, request.queues, request.type, request.masters) = (cluster, queues, type, masters)
        (request.wait, request.pollPeriod) = (wait?.duration, polling.pollPeriod.duration)
        (request.spreads, request.isForced, request.isDryRun) = (spread, force, change.dryRun)
        let (access, output) = (try TargetAccess(admin), admin.json ? printError : printLine)
        var outcome: TopicCreation.Outcome
        do {
            outcome = try TopicCreation(request, access: access) { output(printable($0)) }.run()
        } catch let mistake as TopicRequest.Mistake {
            throw failUsage(printable(mistake.description))
        }
        // Brokers register the topic with every node, so one that could not be checked counts only with --all-nodes.
        let unchecked = (access.target?.notes ?? []).map { "not checked: \($0)" }
        for line in unchecked + outcome.problems { printError("hearsay: \(printable(line))") }
        if admin.nodes.allNodes, !unchecked.isEmpty {
            (outcome.complete, outcome.problems) = ([], unchecked + outcome.problems)
        }
        let conclusion = Conclusion(.task, .all, hasFault: !outcome.problems.isEmpty)
        if admin.json { printJSON(merging: outcome, conclusion) }
        try conclusion.exit()
    }
}

extension TopicRequest.MessageType: ExpressibleByArgument {
    /// RocketMQ writes the types in capitals.
    package init?(argument: String) { self.init(rawValue: argument.lowercased()) }
}

/// Reaches the NameServers as the other admin commands do, and the brokers as `doctor` does.
private final class TargetAccess: ClusterAccess {
    /// The named nodes and those that they report, as they were last found.
    private(set) var target: ClusterTarget?
    private let admin: AdminOptions
    private let named: NamedNodes
    private let security: ConnectionSecurity
    private let start = ContinuousClock.now

    init(_ admin: AdminOptions) throws {
        let options = admin.nodes.nameServers
        (self.admin, named) = (admin, try options.named())
        security = try ConnectionSecurity(options.tls, options.signing, file: named.file)
    }

    var elapsed: Duration { ContinuousClock.now - start }

    func sleep(_ duration: Duration) { usleep(UInt32(clamping: duration.wholeNanoseconds / 1_000 + 1)) }

    func findNameServers() throws -> [(name: String, address: Address, isHearsay: Bool)] {
        let found = try ClusterTarget(
            admin.nodes, timeout: admin.timeout, willWiden: true, named: named, security: security
        ).widened()
        target = found
        return found.nodes.map { ($0.name, $0.address, $0.introduction != nil) }
    }

    func askNameServers(_ requests: [RemotingCommand], at positions: [Int]) throws -> [[CallResult]] {
        try target?.answers(requests, at: positions) ?? []
    }

    func dial<Value>(_ task: (Dialer, @escaping (Value) -> Void) -> Void) throws -> Value {
        guard let target else { preconditionFailure("brokers are known only from NameServers") }
        let run = try SurveyRun(target, nodes: [])
        let dialer = Dialer(
            platform: run.loop, secured: security.usesTLS ? try security.brokers(over: run.loop) : nil,
            sign: security.sign, timeout: target.timeout, lookUp: NameWait(on: run.loop).lookUp)
        return run.result { task(dialer, $1) }
    }
}
