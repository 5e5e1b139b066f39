import NodeReport
import ProblemCatalogue
import Remoting

/// The state of one broker and of its links, and that state in words.
struct BrokerDiagnosis: Sendable {
    /// The fact that a broker does not work, as a finding.
    struct Failure: Sendable {
        var statement: Statement
        var sinceMillis: Int64?
        var cluster: String?
    }

    let key: ReplicaKey
    let address: String?
    let state: PartState
    /// The nodes that have it in their tables.
    let listedAt: [String]
    let hasWitness: Bool
    /// Whether any node has it, or remembers it.
    let isKnown: Bool
    /// By node; see `BrokerRule.links`.
    var links: [String: PartState]
    /// Nil unless it is gone, silent or out of sight, or its port is silent, and a node remembers it.
    private(set) var failure: Failure?
    /// For a master whose group has only slaves left: how that is reported.
    private(set) var vacancy: Problem?
    /// Nil if there is nothing to blame the broker for.
    private(set) var brokenPart: BrokenPart?

    /// - Parameters:
    ///   - isHolder: see `BrokerRule.rank`.
    ///   - hasOnlySlaves: whether nodes serve slaves of its group, and none serves a master.
    init(_ rule: BrokerRule, _ state: PartState, isHolder: Bool, hasOnlySlaves: @autoclosure () -> Bool) {
        (key, self.state, hasWitness, links) = (rule.key, state, !rule.witnesses.isEmpty, rule.links)
        (address, isKnown) = (rule.address, !rule.sightings.isEmpty)
        listedAt = rule.sightings.filter { !$0.isRemoved }.map(\.node)
        if state == .running { return }
        failure = failure(rule)
        let lastAddress =
            listedAt.isEmpty ? rule.address.map { BrokenPart.LastAddress(broker: "\(rule.key)", address: $0) } : nil
        if !isHolder, !hasWitness, failure != nil {
            // Its id is another broker's now, so the words must name its address.
            failure?.statement.problem = .replacedMaster
            failure?.statement.values[.address] = rule.address
            brokenPart = failure.map { BrokenPart(state, ["broker \(key) \(rule.address ?? "")"], $0.statement) }
            brokenPart?.lastAddress = lastAddress
            return
        }
        if isHolder, key.id == 0, !state.isAlive, state != .undecided, hasOnlySlaves() {
            vacancy = vacancy(rule.readings)
        }
        let noun = state == .contested ? "name" : state == .portSilent ? "port" : "broker"
        brokenPart =
            state == .undecided ? .undecided : statement(rule).map { BrokenPart(state, ["\(noun) \(key)"], $0) }
        if !state.isAlive, state != .undecided { brokenPart?.lastAddress = lastAddress }
    }

    /// The `vacancy` in words.
    func statement(ofVacancy problem: Problem) -> Statement {
        Statement(
            problem, key.name, [.topics: failure?.statement.values[.topics], .hung: failure?.statement.values[.hung]])
    }

    /// The nodes whose link has this state, sorted.
    func nodes(whoseLinkIs state: PartState) -> [String] { links.filter { $0.value == state }.keys.sorted() }

    private func failure(_ rule: BrokerRule) -> Failure? {
        func failure(_ problem: Problem, _ sighting: Sighting?, since: Int64? = nil) -> Failure? {
            sighting.map {
                let place: [Statement.Parameter: String?] = [.host: $0.address.map { "\(host(of: $0))" }]
                return Failure(
                    statement: Statement(problem, "\(key)", place), sinceMillis: since ?? $0.age, cluster: $0.cluster)
            }
        }
        if state == .portSilent { return failure(.silentPort, rule.witnesses.first, since: rule.portSilence) }
        guard [.gone, .silent, .outOfSight].contains(state) else { return nil }
        let known = rule.sightings.filter { $0.kind != .listed && $0.kind != .unregistered }.sorted { $0.age < $1.age }
        guard state != .gone, let entry = known.first(where: { !$0.isRemoved }) else {
            return failure(.lostBroker, known.last(where: \.isRemoved))
        }
        if known.contains(where: { $0.kind == .excluded }) {
            var excluded = failure(.excludedBroker, entry)
            excluded?.statement.values[.topics] = orderedTopics(rule.readings)
            if known.contains(where: { $0.entry?.aside == "processHung" }) {
                excluded?.statement.values[.hung] = "true"
            }
            return excluded
        }
        return entry.isLate ? failure(.silentBroker, entry) : nil
    }

    /// The ordered topics in which any node keeps its queues although it is excluded, in words; nil if there are none.
    private func orderedTopics(_ readings: [NodeReading]) -> String? {
        let findings = readings.flatMap { $0.status?.openFindings.items ?? [] }.filter {
            $0.problem == .excludedBroker && $0.broker == key.name && $0.id == key.id
        }
        return findings.isEmpty ? nil : findings.merged.statement.values[.topics]
    }

    /// Nil for a group that is meant to be read-only.
    private func vacancy(_ readings: [NodeReading]) -> Problem? {
        let masterless = readings.flatMap { $0.status?.masterless ?? [] }
        let reasons = masterless.filter { $0.name == key.name }.map(\.why)
        if reasons.contains(.readOnly) { return nil }
        if reasons.contains(.acting) || readings.contains(where: { $0.groups?[key.name]?.enableActingMaster == true }) {
            return .actingMaster
        }
        return switch (state, failure?.statement.problem) {
        case (.drainedAndStopped, _): .stoppedMaster
        case (.outOfSight, _): .masterOutOfReach
        case (_, .lostBroker): .masterLost
        case (_, .excludedBroker): .masterSilent
        default: .masterless
        }
    }

    /// Of the true statements, the one whose advice helps most.
    private func statement(_ rule: BrokerRule) -> Statement? {
        switch state {
        case .contested:
            let addresses = Set(rule.contests.flatMap(\.addresses)).sorted()
            return Statement(
                key.id == 0 ? .contested : .contestedSlave, "\(key)",
                [.number: "\(addresses.count)", .addresses: addresses.listed])
        case .reassigned: return nil
        case .refused:
            let refusals = rule.refusals
            var statement = refusals.first?.finding.statement
            let isEverywhere = refusals.count == rule.readings.count { $0.status != nil }
            statement?.values[.nodes] = isEverywhere ? nil : refusals.map(\.node).listed
            return statement
        case .outOfSight: return Statement(.brokerOutOfSight, "\(key)")
        case .drainedAndStopped where key.id == 0: return Statement(.stoppedMaster, key.name)
        default: break
        }
        if let vacancy, vacancy != .actingMaster { return statement(ofVacancy: vacancy) }
        if state == .stopped || state == .drainedAndStopped { return Statement(.stoppedBroker, "\(key)") }
        if let failure { return failure.statement }
        if let vacancy { return Statement(vacancy, key.name) }
        // Fast failover drains a master before its heartbeat is late.
        let isDrained = rule.readings.contains { $0.obstacle(of: key.name) == .autoDrained }
        return isDrained ? Statement(.autoDrained, key.name) : Statement(.silentBroker, "\(key)")
    }
}
