import Basics
import Platform
import Remoting
import RouteClient

/// One client host: the production route client, which pulls some topics' routes for ever and counts what it is told.
public final class SimulatedClient: SimulatedMachine {
    /// What it was told so far.
    public struct Tally: Hashable, Sendable {
        /// Routes received.
        public var routes = 0
        /// "Topic does not exist" for topics that do.
        public var topicNotExist = 0
        /// Nobody answered.
        public var noNameServer = 0
        /// Other answers.
        public var others = 0
        /// Longest time, in nanoseconds, from one received route to the next.
        public var longestGap: Int64 = 0
    }

    /// The production client; nil while it is down.
    public private(set) var client: RouteClient?
    /// Counted over all its lives.
    public private(set) var tally = Tally()
    /// The topics it pulls.
    public let topics: [String]

    private let nameServers: [Address]
    private let options: ClusterOptions
    private var timer: (any PlatformTimer)?
    private var lastRoute: Int64 = 0

    init(host: Host, nameServers: [Address], topics: [String], options: ClusterOptions, seed: UInt64) {
        self.nameServers = nameServers
        self.topics = topics
        self.options = options
        super.init(on: host, seed: seed)
    }

    /// Starts pulling.
    public override func launch(on platform: SimulatedPlatform, seed: UInt64) {
        var clientOptions = RouteClientOptions()
        clientOptions.pollInterval = options.poll
        client = RouteClient(
            platform: platform, nameServers: nameServers, options: clientOptions, seed: random.next())
        lastRoute = host.world.time
        let first = Int64.random(in: 0..<options.poll.wholeNanoseconds, using: &random)
        let timer = platform.makeTimer { [unowned self] in pull() }
        timer.start(at: platform.now + .nanoseconds(first))
        self.timer = timer
    }

    /// The process is gone.
    public override func forget() {
        client = nil
        timer = nil
    }

    /// Its connections end in order, since nobody waits for a client.
    public override func powerOff() {
        kill()
        super.powerOff()
    }

    private func pull() {
        for topic in topics { client?.route(topic) { [weak self] in self?.count($0) } }
        timer?.start(at: host.now + options.poll)
    }

    private func count(_ result: Result<TopicRouteData, RouteClientError>) {
        switch result {
        case .success:
            tally.routes += 1
            tally.longestGap = max(tally.longestGap, host.world.time - lastRoute)
            lastRoute = host.world.time
        case .failure(.noRoute): tally.topicNotExist += 1
        case .failure(.noNameServer): tally.noNameServer += 1
        case .failure: tally.others += 1
        }
    }
}
