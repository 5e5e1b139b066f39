/// A scenario as JSON. Durations are seconds of scenario time; parties stand by name.
struct ScenarioRecord: Codable {
    struct ClientRecord: Codable {
        var name: String
        var role: String
        var topic: String
        /// Of a producer.
        var rate: Double?
        /// Of a producer.
        var avoidsFaults: Bool?
        /// Of a consumer.
        var readsFromSlaves: Bool?
        /// The nodes in its NameServer list, unless it has all.
        var asks: [String]?
        /// Only if true.
        var isProxy: Bool?
        /// Only if true.
        var isJava: Bool?
        /// Only if true.
        var isKeyed: Bool?
        var group: String?
    }

    struct PlannedFaultRecord: Codable {
        var number: Int
        var text: String
        var start: Duration
        /// `null` for a fault without end.
        var end: Duration??
        var fault: FaultRecord
    }

    struct CheckRecord: Codable {
        /// Which one it is says which members it has.
        struct Bound: Codable {
            var atMost: Double?
            var atLeast: Double?
            var atMostOf: String?
            var factor: Double?
        }

        var text: String
        var figure: String
        var arms: [String]
        var bound: Bound
        /// Only where one is named.
        var quantile: Double?
    }

    var name: String
    var title: String
    var question: String
    var timeScale: Int
    var duration: Duration
    var seed: UInt64
    var nodes: [String]
    var replicas: [Scenario.Replica]
    var topics: [Scenario.Topic]
    var clients: [ClientRecord]
    var timings: Scenario.Timings
    var gossipSettings: [Scenario.Setting]
    var nodeProperties: [Scenario.Setting]
    var arms: [String]
    var faults: [PlannedFaultRecord]
    var checks: [CheckRecord]
    /// Only if the file names figures that answer its question.
    var answer: [String]?
    /// Only if the figures cover some nodes and clients and not all.
    var measured: [String]?
    /// Only if nodes drain silent brokers.
    var drainAfter: Duration?
    /// Only if true.
    var spreadsClients: Bool?
    /// Only if RocketMQ's own brokers and clients ran.
    var realPrograms: Scenario.RealPrograms?
    /// Only if there are any.
    var warnings: [String]?
    /// The text of the scenario's file.
    var yaml: String?
}

extension ScenarioRecord {
    init(_ scenario: Scenario) {
        let names = PartyNames(scenario)
        self.init(
            name: scenario.name, title: scenario.title, question: scenario.question,
            timeScale: scenario.timeScale, duration: scenario.duration, seed: scenario.seed,
            nodes: scenario.nodes.map(\.name), replicas: scenario.replicas, topics: scenario.topics,
            clients: scenario.clients.map { ClientRecord($0, names) }, timings: scenario.timings,
            gossipSettings: scenario.gossipSettings, nodeProperties: scenario.nodeProperties,
            arms: scenario.arms.map { $0.rawValue },
            faults: scenario.faults.map {
                PlannedFaultRecord(
                    number: $0.number, text: $0.text, start: $0.start, end: .some($0.end),
                    fault: FaultRecord($0.fault, names))
            }, checks: scenario.checks.map(CheckRecord.init),
            answer: scenario.answer.isEmpty ? nil : scenario.answer.map { $0.rawValue },
            measured: scenario.measured?.map { names.name($0) }, drainAfter: scenario.drainAfter,
            spreadsClients: scenario.spreadsClients ? true : nil,
            realPrograms: scenario.realPrograms, warnings: scenario.warnings.isEmpty ? nil : scenario.warnings,
            yaml: scenario.yaml)
    }

    func scenario() throws(ExperimentError) -> Scenario {
        guard timeScale > 0 else {
            throw ExperimentError("timeScale: expected an integer from 1 to \(Int.max)")
        }
        var scenario = Scenario(
            name: name, title: title, question: question, timeScale: timeScale, duration: duration, seed: seed,
            nodes: nodes.map(Scenario.Node.init), replicas: replicas, topics: topics,
            clients: try clients.converted { (client: ClientRecord) throws(ExperimentError) in try client.client() },
            timings: timings, gossipSettings: gossipSettings, nodeProperties: nodeProperties,
            arms: try arms.converted { (arm: String) throws(ExperimentError) in try arm.word("arm") }, faults: [],
            checks: try checks.converted { (check: CheckRecord) throws(ExperimentError) in try check.check() },
            yaml: yaml)
        // Faults name parties, and so need everything else.
        let names = PartyNames(scenario)
        scenario.faults = try faults.converted { (planned: PlannedFaultRecord) throws(ExperimentError) in
            PlannedFault(
                number: planned.number, start: planned.start, end: planned.end.flatMap { $0 },
                fault: try planned.fault.fault(names), text: planned.text)
        }
        for index in clients.indices { scenario.clients[index].nodes = try clients[index].asks?.converted(names.node) }
        (scenario.drainAfter, scenario.warnings) = (drainAfter, warnings ?? [])
        (scenario.realPrograms, scenario.spreadsClients) = (realPrograms, spreadsClients ?? false)
        scenario.measured = try measured?.converted(names.party)
        scenario.answer = try (answer ?? []).converted { (name: String) throws(ExperimentError) in
            try name.word("figure")
        }
        return scenario
    }
}

extension ScenarioRecord.ClientRecord {
    init(_ client: Scenario.Client, _ names: PartyNames) {
        switch client.role {
        case .producer(let rate, let avoidsFaults):
            self.init(
                name: client.name, role: "producer", topic: client.topic, rate: rate, avoidsFaults: avoidsFaults)
        case .consumer(let readsFromSlaves):
            self.init(
                name: client.name, role: "consumer", topic: client.topic, readsFromSlaves: readsFromSlaves)
        }
        asks = client.nodes?.map { names.node($0) }
        isProxy = client.isProxy ? true : nil
        isJava = client.isJava ? true : nil
        (isKeyed, group) = (client.isKeyed ? true : nil, client.group)
    }

    func client() throws(ExperimentError) -> Scenario.Client {
        let role: Scenario.Client.Role
        switch self.role {
        case "producer":
            role = .producer(
                rate: try required(rate, "rate"),
                avoidsFaults: try required(avoidsFaults, "avoidsFaults"))
        case "consumer":
            role = .consumer(readsFromSlaves: try required(readsFromSlaves, "readsFromSlaves"))
        case let other: throw ExperimentError("\"\(other)\" is not a valid role")
        }
        return Scenario.Client(
            name: name, role: role, topic: topic, isProxy: isProxy == true, isJava: isJava == true,
            isKeyed: isKeyed == true, group: group)
    }
}

extension ScenarioRecord.CheckRecord {
    init(_ check: Check) {
        let bound =
            switch check.bound {
            case .atMost(let value): Bound(atMost: value)
            case .atLeast(let value): Bound(atLeast: value)
            case .atMostOf(let arm, let factor): Bound(atMostOf: arm.rawValue, factor: factor)
            }
        self.init(
            text: check.text, figure: check.figure.rawValue, arms: check.arms.map { $0.rawValue },
            bound: bound, quantile: check.quantile)
    }

    func check() throws(ExperimentError) -> Check {
        let bound: Check.Bound =
            if let most = self.bound.atMost {
                .atMost(most)
            } else if let least = self.bound.atLeast {
                .atLeast(least)
            } else {
                .atMostOf(
                    try required(self.bound.atMostOf, "atMostOf").word("arm"),
                    factor: try required(self.bound.factor, "factor"))
            }
        return Check(
            figure: try figure.word("figure"),
            arms: try arms.converted { (arm: String) throws(ExperimentError) in try arm.word("arm") }, bound: bound,
            text: text,
            quantile: quantile)
    }
}
