import Basics
import ClusterView
import EventLoop
import Glibc
import LocalCluster
import Platform
import Remoting
import Supervisor

// One arm, run on real processes:
//
//   files, links ──▶ nodes up ──▶ brokers up ──▶ all agree ──▶ clients ready = time 0 ──▶ faults ──▶ end

/// One arm on one event loop.
final class LiveRun {
    /// Why the arm was not run to its end; nil while all is well.
    private(set) var failure: String?

    let loop: EventLoop
    let setting: LiveSetting
    let arm: Arm
    let scenario: Scenario
    let ground: any LiveGround
    let processes: LocalProcesses<Party>
    let links: LocalLinks<Party>
    let calls: OperatorCalls
    let stopRequest: StopRequest
    var cluster: LiveCluster
    /// Faults that have begun and not ended, by index.
    var active: Set<Int> = []
    /// How many faults keep a party down.
    var holds: [Party: Int] = [:]
    /// How many faults keep it still.
    var pauses: [Party: Int] = [:]
    /// How wrong the wall clocks are.
    var clocks: [Party: Duration] = [:]
    private(set) lazy var programs: any LivePrograms =
        if let rocketMQ = setting.rocketMQ { RocketMQPrograms(rocketMQ, in: self) } else { StandInPrograms(in: self) }
    private(set) lazy var states = ProcessStates(platform: loop) { [processes] in
        processes.outputs[$0].map(WorkDirectory.tail) ?? ""
    }
    /// Links of somebody who has left without a word; they are cut for good.
    var abandoned: [Link] = []

    private let onEvent: (HistoryEvent) -> Void
    /// By how much stalls of the machine have put the schedule off.
    private var lost = Duration.zero
    private var observer: Observer?
    private var routes: RouteWatch?
    private var contents: [ContentWatch] = []
    private var silence: SilenceWatch?
    private var schedule: LiveSchedule
    /// Time 0.
    private var origin: Instant?
    /// What happened before it.
    private var early: [(at: Instant, kind: HistoryEvent.Kind)] = []
    private var phase = Phase.starting(.nodes)
    /// When the current startup step began.
    private var stepBegan = Instant.distantFuture
    /// The brokers that are still to start, with their times.
    private var unstarted: [(offset: Int, element: Instant)] = []
    /// When the nodes last did not agree.
    private var unsettledAt = Instant.zero
    private var nextStatusAt = Instant.zero
    private var isStopping = false
    private lazy var timer = loop.makeTimer { [weak self] in self?.advance() }
    private lazy var stopTimer = loop.makeTimer { [weak self] in self?.stopIfRequested() }
    private(set) lazy var stalls = StallWatch(
        platform: loop, sendTimeout: .seconds(3) / min(scenario.timeScale, ClientRun.clockRateLimit)
    ) { [weak self] late in
        let lost = late.wholeMilliseconds
        self?.record(
            .note("\(StallWatch.note) for \(lost) ms of real time; figures near this time are unreliable"))
    }

    private enum Phase: Equatable {
        case starting(StartupStep)
        case faults
    }

    /// Between two lines that say what the start waits for.
    private static let statusInterval = Duration.seconds(10)
    /// Between two looks whether the cluster is ready, or a signal has come.
    private static let lookInterval = Duration.milliseconds(50)
    /// Between SIGTERM and SIGKILL at the end; nothing that happens then is of interest.
    private static let grace = Duration.milliseconds(500)
    /// Lateness of a step that is an ordinary timer's; also the time a packet filter takes to change.
    private static let tolerance = Duration.milliseconds(200)
    /// Of each node during one scan interval, at the least.
    private static let observations = 4

    init(
        _ loop: EventLoop, _ setting: LiveSetting, _ arm: Arm, _ scenario: Scenario, _ stopRequest: StopRequest,
        _ onEvent: @escaping (HistoryEvent) -> Void
    ) {
        (self.loop, self.setting, self.arm, self.scenario, self.onEvent) = (loop, setting, arm, scenario, onEvent)
        self.stopRequest = stopRequest
        var random = SeededGenerator(seed: setting.seed)
        let supervisor = Supervisor(platform: loop)
        processes = LocalProcesses(supervisor)
        let ground: any LiveGround =
            setting.usesNamespaces ? NamespaceGround(loop, scenario, setting) : LoopbackGround(loop, scenario)
        self.ground = ground
        links = LocalLinks(seed: random.next())
        calls = OperatorCalls(platform: ground.platform(of: nil))
        schedule = LiveSchedule(scenario)
        cluster = LiveCluster(
            scenario: scenario, arm: arm, directory: "\(setting.workDirectory)/\(arm.rawValue)", places: LivePlaces(),
            advertised: [], seed: random.next())
        loop.onSignal(SIGCHLD) { supervisor.childEnded() }
        processes.onState = { [weak self] party, state in self?.states.take(.init(state), of: party) }
        states.onState = { [weak self] party, state in self?.record(.process(party, state)) }
        states.onTimeout = { [weak self] party in
            self?.fail(party, "is not ready \(ProcessStates.startLimit.components.seconds) s after its start")
        }
        processes.onSurprise = { [weak self] party, ending in self?.fail(party, "exited unexpectedly: \(ending)") }
        calls.onTrouble = { [weak self] in self?.record(.note($0)) }
    }

    /// Begins; everything else follows on the loop, until it stops.
    func start() {
        do {
            try prepare()
            for text in cluster.notes { record(.note(text)) }
            for node in scenario.nodes.indices { try start(.node(node)) }
            (stepBegan, nextStatusAt) = (loop.now, loop.now + Self.statusInterval)
            startObserver()
            timer.start(at: loop.now)
            stopIfRequested()
        } catch {
            fail("\(error)")
        }
    }

    // MARK: Telling

    /// Tells that something happened now.
    func record(_ kind: HistoryEvent.Kind) {
        let now = loop.now
        if case .process(.node(let node), _) = kind { silence?.forget(node) }
        guard let origin else { return early.append((now, kind)) }
        onEvent(HistoryEvent(time: seconds(now - origin), kind))
    }

    private func seconds(_ real: Duration) -> Double {
        Double(real.wholeNanoseconds) * Double(scenario.timeScale) / 1_000_000_000
    }

    private func beginTime() {
        let now = loop.now
        origin = now
        for (at, kind) in early { onEvent(HistoryEvent(time: seconds(at - now), kind)) }
        early = []
        stalls.start()
        if let interval = setting.routeInterval { return watchRoutes(every: interval) }
        contents = ContentWatch.start(
            on: ground.platform(of: nil), scenario: scenario, nodes: cluster.nodes, interval: observationInterval
        ) { [weak self] in self?.record($0) }
        silence = SilenceWatch(platform: loop, nodes: scenario.nodes.count) { [weak self] in
            self?.isAnswering($0)
        } onSilence: { [weak self] node in
            self?.fail(.node(node), "has not answered for \(SilenceWatch.limit) s, although no fault stops it")
        }
    }

    /// Nil while a fault stops the node.
    private func isAnswering(_ node: Int) -> Bool? {
        holds[.node(node), default: 0] + pauses[.node(node), default: 0] > 0 ? nil : observer?.isAnswered(by: node)
    }

    // MARK: Getting ready

    /// With more nodes, overload is a likely cause of a timeout: the cost of gossip grows with the square of their number.
    private static let lightNodeCount = 9

    private var observationInterval: Duration {
        max(min(.milliseconds(250), cluster.real(scenario.timings.scan) / Self.observations), .milliseconds(20))
    }

    private func startObserver() {
        let observer = Observer(
            platform: ground.platform(of: nil), scenario: scenario, nodes: cluster.nodes, areApache: arm == .apache,
            interval: observationInterval,
            time: { 0 }, onEvent: { [weak self] in self?.observed($0.kind) })
        self.observer = observer
        observer.start()
    }

    private func observed(_ kind: HistoryEvent.Kind) {
        // A broker registers a moment before it reports that it is ready. It must not count as dead and listed meanwhile.
        if case .sight(_, let broker, .registered) = kind { states.markReady(.broker(broker)) }
        record(kind)
    }

    /// From now on looks at nothing but routes.
    private func watchRoutes(every interval: Duration) {
        observer?.stop()
        routes = RouteWatch(
            platform: ground.platform(of: nil), scenario: scenario, nodes: cluster.nodes, interval: interval
        ) { [weak self] in self?.record($0) }
    }

    private func advance() {
        if isStopping { return }
        if phase == .faults { return followSchedule() }
        do {
            try getReady()
        } catch {
            return fail("\(error)")
        }
        guard case .starting(let step) = phase else { return followSchedule() }
        let timeout =
            step.timeout(in: cluster) + (step == .agreement ? cluster.real(scenario.longestHeartbeat) * 2 : .zero)
        // A process that is starting has its own time limit.
        if loop.now - max(stepBegan, states.lastStarting) > timeout {
            let advice = ". So many real nodes may overload this host; try --set timeScale=1 or --driver simulated"
            return fail(
                "timed out after \(timeout.components.seconds) s waiting until \(goal(of: step)); "
                    + "outputs are in \(cluster.directory)\(scenario.nodes.count > Self.lightNodeCount ? advice : "")")
        }
        if loop.now >= nextStatusAt {
            nextStatusAt = loop.now + Self.statusInterval
            setting.onStatus("\(scenario.name): \(arm.rawValue): waiting until \(goal(of: step))")
        }
        timer.start(at: loop.now + Self.lookInterval)
    }

    private func getReady() throws(ExperimentError) {
        let before = phase
        switch phase {
        case .starting(.nodes) where observer?.isAnswered == true && states.starting.isEmpty:
            unstarted = scenario.brokerPhases(seed: setting.seed).map { loop.now + cluster.real($0) }.enumerated()
                .sorted { $0.1 < $1.1 }
            phase = .starting(.agreement)
        case .starting(.agreement) where observer?.agrees(on: scenario.replicas.indices) != true:
            while let (broker, time) = unstarted.first, time <= loop.now {
                unstarted.removeFirst()
                try start(.broker(broker))
            }
            unsettledAt = loop.now
        // The clients start with a new period, so that all arms meet a fault at the same moment between two registrations.
        case .starting(.agreement) where period(at: loop.now) > period(at: max(unsettledAt, stepBegan)):
            programs.startClients()
            phase = .starting(.routes)
        case .starting(.routes) where programs.awaitedOfClients() == nil:
            beginTime()
            phase = .faults
        default: break
        }
        if phase != before { stepBegan = loop.now }
    }

    /// How many periods of registrations have passed in the current step.
    private func period(at instant: Instant) -> Int {
        Int((instant - stepBegan) / cluster.real(scenario.timings.heartbeat))
    }

    private func goal(of step: StartupStep) -> String {
        let starting = scenario.everybody.filter(states.starting.contains).map(scenario.name)
        if !starting.isEmpty {
            return "\(starting.joined(separator: ", ")) \(starting.count == 1 ? "is" : "are") ready"
        }
        return switch step {
        case .nodes: "all nodes answer"
        case .agreement where observer?.agrees(on: scenario.replicas.indices) == true:
            "the next heartbeat period begins"
        case .agreement: "all nodes list all brokers" + (arm.gossips ? " and agree" : "")
        case .routes: programs.awaitedOfClients() ?? "the clients are ready"
        }
    }

    // MARK: The schedule

    private func followSchedule() {
        guard let origin else { return }
        while !isStopping, let step = schedule.take(by: passed(since: origin)) {
            // What comes next keeps its distance: a fault that a stall has made late lasts as long as it should.
            let late = loop.now - origin - lost - cluster.real(step.time)
            if late > Self.tolerance { lost += late }
            guard let index = step.fault else { return end() }
            record(step.isEnd ? .faultEnded(index) : .faultBegan(index))
            if step.isEnd { endFault(index) } else { beginFault(index) }
        }
        if let time = schedule.nextTime { timer.start(at: origin + lost + cluster.real(time)) }
    }

    /// Of the schedule; rounded up, so that a timer that fires exactly on time finds its step.
    private func passed(since origin: Instant) -> Duration {
        (loop.now - origin - lost + .microseconds(1)) * scenario.timeScale
    }

    private func fail(_ party: Party, _ problem: String) {
        fail("\(scenario.name(of: party)) \(problem). \(WorkDirectory.lastLines(of: processes.outputs[party] ?? ""))")
    }

    // MARK: The end

    private func end() {
        stopWatching()
        record(.ended)
        stop()
    }

    /// Ends the arm because it cannot go on.
    func fail(_ reason: String) {
        if failure == nil, !isStopping { failure = reason }
        stop()
    }

    private func stopIfRequested() {
        if stopRequest.hasCome { stop() } else { stopTimer.start(at: loop.now + Self.lookInterval) }
    }

    private func stop() {
        guard !isStopping else { return }
        isStopping = true
        timer.cancel()
        stalls.stop()
        states.stop()
        stopWatching()
        calls.stop()
        processes.stop(grace: Self.grace) { [self] in
            links.close()
            ground.close()
            loop.stop()
        }
    }

    /// A consumer tells its last count when it stops, so that comes before the end.
    private func stopWatching() {
        observer?.stop()
        observer = nil
        routes?.stop()
        routes = nil
        for watch in contents { watch.stop() }
        contents = []
        silence?.stop()
        programs.stopClients()
    }
}
