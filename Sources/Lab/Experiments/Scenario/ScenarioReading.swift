// A scenario's file becomes values here: the sections about who takes part. FaultReading.swift reads what goes wrong,
// CheckReading.swift what must hold. All faults of a file are reported together, each with its line.

import Basics
import ClusterConfiguration
import TerminalText

extension Scenario {
    /// How much of everything there may be. A machine runs it all at once, and a person reads the report.
    enum Limits {
        static let nodes = 25
        static let groups = 16
        static let replicas = 4
        static let topics = 64
        static let clients = 32
        /// Machines, and sites.
        static let locations = 64
        /// Entries of the file.
        static let faults = 200
        /// Faults that these come to when they repeat.
        static let plannedFaults = 1_000
        static let checks = 100
        /// See `messagesPerArm`. An arm of this size needs about 400 MiB.
        static let messages = 500_000
        static let titleLength = 200
        static let questionLength = 2_000
    }

    /// Reads and validates a file of at most 1 MiB.
    ///
    /// - Parameter changes: what is to stand at some places of it instead (`Variation.place`).
    /// - Throws: every fault found, each with its line.
    package static func load(path: String, with changes: [Setting] = []) throws(ConfigurationErrors) -> Scenario {
        let bytes = try ConfigurationFile.read(path)
        var scenario = try parse(bytes: bytes, fileName: path, with: changes)
        scenario.yaml = String(decoding: bytes, as: UTF8.self)
        return scenario
    }

    /// Validates the text of a file; `fileName` is what messages call it.
    package static func parse(bytes: [UInt8], fileName: String, with changes: [Setting] = [])
        throws(ConfigurationErrors)
        -> Scenario
    {
        try withTypingHints(for: bytes, fileName: fileName) {
            () throws(ConfigurationErrors) in try read(bytes, fileName, changes)
        }
    }

    /// If `read` fails, the error also names a stray character in the file, such as a no-break space.
    static func withTypingHints<Value>(
        for bytes: [UInt8], fileName: String, _ read: () throws(ConfigurationErrors) -> Value
    ) throws(ConfigurationErrors) -> Value {
        let prose = [ScenarioKey.title, .question].map(\.rawValue)
        return try ConfigurationFile.namingStrayCharacters(in: bytes, name: fileName, prose: prose, read)
    }

    private static func read(_ bytes: [UInt8], _ fileName: String, _ changes: [Setting]) throws(ConfigurationErrors)
        -> Scenario
    {
        var document = try ConfigurationFile.document(in: bytes, name: fileName)
        return try read(&document, fileName: fileName, with: changes).scenario
    }

    /// Writes the changes into the document, and validates it.
    static func read(
        _ document: inout YAMLNode?, fileName: String, with changes: [Setting], topicLimit: Int = Limits.topics
    ) throws(ConfigurationErrors)
        -> (scenario: Scenario, words: PartyWords)
    {
        let log = FaultLog(
            file: fileName + (changes.isEmpty ? "" : " (with \(changes.map(\.text).joined(separator: ", ")))"))
        if document?.isClusterConfiguration == true {
            log.report(
                document?.line ?? 1,
                "this file configures a cluster, and is not a scenario. Write a scenario with hearsay experiment new NAME, "
                    + "or model the running cluster with \(ShellCommand("hearsay experiment survey", options: ["--config", fileName]))"
            )
            try log.check()
        }
        document?.nestDottedKeys(deepSection: ScenarioKey.clients.rawValue, log)
        for change in changes {
            do {
                try document?.set(change.key.split(separator: ".")[...], to: change.value)
            } catch {
                log.report(document?.line ?? 1, "\(change.key): \(error.message)")
            }
        }
        let retired = document?.removeRetiredSettings() ?? []
        var result = ScenarioReader(document, log).read(topicLimit: topicLimit)
        result.scenario.warnings += retired.map { "\($0.setting.key) has no effect: \($0.setting.reason)" }
        try log.check()
        return result
    }
}

extension YAMLNode {
    /// Whether it has a section that only a cluster.yaml has, and lacks the title that every scenario has.
    fileprivate var isClusterConfiguration: Bool {
        guard case .mapping(let entries) = content, !entries.contains(where: { $0.key == "title" }) else {
            return false
        }
        return entries.contains { entry in
            if case .sequence = entry.value.content { entry.key == "nodes" } else { entry.key == "cluster" }
        }
    }
}

enum ScenarioKey: String, SectionKey {
    case name, title, question, timeScale, duration, seed
    case nodes, brokers, topics, clients, timings, gossip, nameserver, arms, faults, checks, vary
    case machines, sites, measure, answer, probes
    static let section = "the file"
}

private enum BrokerKey: String, SectionKey {
    case group, replicas, heartbeat, elections
    static let section = "brokers"
}

private enum TopicKey: String, SectionKey {
    case name, groups, queues
    static let section = "topics"
}

private enum ClientsKey: String, SectionKey {
    case producers, consumers, firstNodes
    static let section = "clients"
}

private enum ProducerKey: String, SectionKey {
    case client, count, rate, topic, avoidFaults, asks, proxy, keyed
    static let section = "clients.producers"
}

private enum FirstNodes: String, CaseIterable {
    case random, even
}

private enum ClientModel: String, CaseIterable {
    case java, hearsay
}

private enum ConsumerKey: String, SectionKey {
    case client, group, count, topic, readFromSlaves, asks
    static let section = "clients.consumers"
}

private enum GossipKey: String, SectionKey {
    case period, closeGrace, witnesses, outageShare, gateUnknownTopics
    case unreachableAfter
    static let section = "gossip"
}

private enum ProbesKey: String, SectionKey {
    case drainAfter
    static let section = "probes"
}

/// Reads the whole tree.
private struct ScenarioReader {
    let root: MappingReader<ScenarioKey>
    let log: FaultLog

    init(_ document: YAMLNode?, _ log: FaultLog) {
        root = MappingReader<ScenarioKey>(document, line: document?.line ?? 1, log: log)
        self.log = log
    }

    func read(topicLimit: Int) -> (scenario: Scenario, words: PartyWords) {
        let timings = Timings(root.mapping(.timings))
        let nodes = (1...root.integer(.nodes, in: 1...Scenario.Limits.nodes, default: 3)).map { "ns-\($0)" }
        let replicas = replicas(expiry: timings.expiry)
        let topics = topics(groups: replicas.filter { $0.id == 0 }.map(\.group), limit: topicLimit)
        let clientSection = root.mapping(.clients, of: ClientsKey.self)
        let gossip = root.mapping(.gossip, of: GossipKey.self)
        let period = gossip.duration(.period, in: .milliseconds(100) ... .seconds(60), default: .seconds(1))
        let timeScale = root.integer(.timeScale, in: 1...100, default: 10)
        if period / timeScale < .milliseconds(100) {
            gossip.report(
                .period,
                "a live run is \(timeScale) times faster (timeScale), and the real period must be at least 100ms; "
                    + "use \((.milliseconds(100) * timeScale).text) or more, or a smaller timeScale")
        }
        var scenario = Scenario(
            name: root.requiredName(.name, .word)?.value ?? "",
            title: line(.title, limit: Scenario.Limits.titleLength, isRequired: true),
            question: line(.question, limit: Scenario.Limits.questionLength, isRequired: false),
            timeScale: timeScale,
            duration: root.duration(.duration, in: .seconds(1) ... .seconds(86_400), default: .seconds(600)),
            seed: UInt64(root.integer(.seed, in: 0...Int.max, default: 1)),
            nodes: nodes.map(Scenario.Node.init),
            replicas: replicas, topics: topics, clients: clients(clientSection, topics, nodes),
            timings: Scenario.Timings(
                heartbeat: timings.heartbeat, scan: timings.scan, expiry: timings.expiry, routePoll: timings.routePoll,
                gossipPeriod: period),
            gossipSettings: gossipSettings(gossip),
            nodeProperties: NameServerProperty.properties(root.mapping(.nameserver)).map {
                Scenario.Setting(key: $0.name, value: $0.value)
            },
            arms: arms(), faults: [], checks: [])
        scenario.spreadsClients = clientSection.choice(.firstNodes, default: FirstNodes.random) == .even
        scenario.variations = Variation.all(in: root.node(.vary), log: log)
        scenario.answer = root.choices(.answer, limit: 2)
        let probes = root.mapping(.probes, of: ProbesKey.self)
        if probes.isGiven(.drainAfter) {
            scenario.drainAfter = probes.duration(.drainAfter, in: ProbeConfiguration.drainRange, default: .seconds(8))
        }
        if case let count = scenario.messagesPerArm, count > Scenario.Limits.messages {
            root.report(
                .clients,
                "one arm would have about \(count) messages (sends, reads and route lookups), and the limit is "
                    + "\(Scenario.Limits.messages); lower duration, or the rate or count of the clients")
        }
        var words = PartyWords(scenario)
        for name in words.clashes {
            root.report(.brokers, "group \(quoted(name)) has a reserved name")
        }
        let locations = LocationReading(root: root, scenario: scenario)
        locations.read(into: &words)
        scenario.measured = locations.measured(words)
        scenario.faults = FaultReading(scenario: scenario, words: words, log: log).read(
            root.list(.faults, limit: Scenario.Limits.faults))
        scenario.warnings = locations.warnings(scenario.faults, words)
        if scenario.warnings.isEmpty { scenario.warnings = scenario.bridgedPartitions }
        scenario.checks = CheckReading(scenario: scenario).read(root.list(.checks, limit: Scenario.Limits.checks))
        return (scenario, words)
    }

    /// A text for people; line breaks become blanks.
    private func line(_ key: ScenarioKey, limit: Int, isRequired: Bool) -> String {
        guard root.node(key) != nil else {
            if isRequired { log.report(root.line, "\(key.rawValue) is missing") }
            return ""
        }
        let text = root.text(key).map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") } ?? ""
        if text.count > limit { root.report(key, "has \(text.count) characters; at most \(limit)") }
        return text
    }

    private func replicas(expiry: Duration) -> [Scenario.Replica] {
        var lines: [String: Int] = [:]
        return root.list(.brokers, of: BrokerKey.self, limit: Scenario.Limits.groups, required: true).flatMap {
            reader in
            let count = reader.integer(.replicas, in: 1...Scenario.Limits.replicas, default: 1)
            let heartbeat = heartbeat(reader, expiry: expiry)
            let elections =
                reader.isGiven(.elections) ? reader.choice(.elections, default: Scenario.Elections.controller) : nil
            if let elections, count < elections.fewestReplicas {
                reader.report(.elections, "\(elections.rawValue) needs replicas: \(elections.fewestReplicas) or more")
            }
            guard let group = reader.requiredName(.group) else { return [Scenario.Replica]() }
            if let first = lines.updateValue(group.line, forKey: group.value) {
                log.report(group.line, "broker group \(quoted(group.value)) is already used on line \(first)")
                return []
            }
            return (0..<count).map {
                Scenario.Replica(group: group.value, id: Int64($0), heartbeat: heartbeat, elections: elections)
            }
        }
    }

    /// The group's own registration period, if it has one.
    private func heartbeat(_ reader: MappingReader<BrokerKey>, expiry: Duration) -> Duration? {
        guard reader.isGiven(.heartbeat) else { return nil }
        let heartbeat = reader.duration(.heartbeat, in: .seconds(1) ... .seconds(3_600), default: .seconds(1))
        if heartbeat >= expiry {
            reader.report(.heartbeat, "\(heartbeat.text) must be shorter than timings.expiry (\(expiry.text))")
        }
        return heartbeat
    }

    private func topics(groups: [String], limit: Int) -> [Scenario.Topic] {
        var lines: [String: Int] = [:]
        return root.list(.topics, of: TopicKey.self, limit: limit, required: true).compactMap {
            reader in
            let queues = reader.integer(.queues, in: 1...64, default: 4)
            let holders = reader.values(.groups, limit: Scenario.Limits.groups) { (text) throws(ValueFault) in
                if groups.contains(text) { return text }
                throw ValueFault("is not a broker group\(hint(text, groups))")
            }
            guard let name = reader.requiredName(.name, .topic) else { return nil }
            if let first = lines.updateValue(name.line, forKey: name.value) {
                log.report(name.line, "topic \(quoted(name.value)) is already used on line \(first)")
            }
            return Scenario.Topic(
                name: name.value, groups: (holders.isEmpty ? groups : holders).sorted(), queues: queues)
        }
    }

    private func clients(_ section: MappingReader<ClientsKey>, _ topics: [Scenario.Topic], _ nodes: [String])
        -> [Scenario.Client]
    {
        let counts = 0...Scenario.Limits.clients
        let producers = kinds(section, .producers, of: ProducerKey.self).flatMap { reader in
            let isJava = reader.choice(.client, default: ClientModel.hearsay) == .java
            let role = Scenario.Client.Role.producer(
                rate: rate(reader), avoidsFaults: reader.boolean(.avoidFaults, default: !isJava))
            let isKeyed = reader.boolean(.keyed, default: false)
            if isKeyed, !isJava { reader.report(.keyed, "needs client: java") }
            let client = Scenario.Client(
                name: "producer", role: role, topic: topic(reader, .topic, topics), nodes: asked(reader, .asks, nodes),
                isProxy: reader.boolean(.proxy, default: false), isJava: isJava, isKeyed: isKeyed)
            return Array(repeating: client, count: reader.integer(.count, in: counts, default: 1))
        }
        var groupTopics: [String: String] = [:]
        let consumers = kinds(section, .consumers, of: ConsumerKey.self).flatMap { reader in
            let isJava = reader.choice(.client, default: ClientModel.hearsay) == .java
            if !isJava, reader.isGiven(.group) { reader.report(.group, "needs client: java") }
            // A slave of RocketMQ 5.x refuses pulls unless slaveReadEnable is set.
            let role = Scenario.Client.Role.consumer(readsFromSlaves: reader.boolean(.readFromSlaves, default: !isJava))
            let client = Scenario.Client(
                name: "consumer", role: role, topic: topic(reader, .topic, topics), nodes: asked(reader, .asks, nodes),
                isJava: isJava, group: isJava ? reader.requiredName(.group, .topic)?.value : nil)
            if let group = client.group,
                groupTopics.updateValue(client.topic, forKey: group) ?? client.topic != client.topic
            {
                reader.report(.topic, "all members of group \(quoted(group)) must have the same topic")
            }
            return Array(repeating: client, count: reader.integer(.count, in: counts, default: 1))
        }
        return numbered(producers, section, .producers) + numbered(consumers, section, .consumers)
    }

    /// One kind of client, or a list of kinds.
    private func kinds<Key: SectionKey>(_ section: MappingReader<ClientsKey>, _ key: ClientsKey, of type: Key.Type)
        -> [MappingReader<Key>]
    {
        guard let node = section.node(key) else { return [] }
        guard case .sequence = node.content else { return [section.mapping(key, of: type)] }
        return section.list(key, of: type, limit: Scenario.Limits.clients)
    }

    private func numbered(_ clients: [Scenario.Client], _ section: MappingReader<ClientsKey>, _ key: ClientsKey)
        -> [Scenario.Client]
    {
        if clients.count > Scenario.Limits.clients {
            section.report(key, "has \(clients.count) clients; the limit is \(Scenario.Limits.clients)")
        }
        return clients.prefix(Scenario.Limits.clients).enumerated().map { index, client in
            var client = client
            client.name += "-\(index + 1)"
            return client
        }
    }

    /// The nodes in a client's NameServer list; nil for all.
    private func asked<Key>(_ reader: MappingReader<Key>, _ key: Key, _ nodes: [String]) -> [Int]? {
        guard let node = reader.node(key) else { return nil }
        let names = node.listedNames
        if names.isEmpty { reader.report(key, "must name a node or a list of nodes, such as [ns-1, ns-2]") }
        for name in names where !nodes.contains(name) {
            reader.report(key, "\(quoted(name)) is not a node\(hint(name, nodes))")
        }
        return nodes.indices.filter { names.contains(nodes[$0]) }
    }

    /// Messages a second of scenario time.
    private func rate(_ reader: MappingReader<ProducerKey>) -> Double {
        guard reader.node(.rate) != nil, let text = reader.text(.rate) else { return 1 }
        guard let rate = Double(text), (0.01...1_000).contains(rate) else {
            reader.report(.rate, "\(quoted(text)) is not a rate; use messages per second, 0.01 to 1000")
            return 1
        }
        return rate
    }

    /// The topic named, or else the first.
    private func topic<Key>(_ reader: MappingReader<Key>, _ key: Key, _ topics: [Scenario.Topic]) -> String {
        guard reader.node(key) != nil, let text = reader.text(key) else { return topics.first?.name ?? "" }
        let names = topics.map(\.name)
        if !names.contains(text) {
            reader.report(key, "\(quoted(text)) is not a topic of this file\(hint(text, names))")
        }
        return text
    }

    private func gossipSettings(_ reader: MappingReader<GossipKey>) -> [Scenario.Setting] {
        reader.keys.compactMap { key in
            let value: String
            switch key {
            case .period: return nil
            case .closeGrace:
                value = reader.duration(key, in: .zero ... .seconds(30), default: .seconds(1)).text
            case .unreachableAfter:
                value = reader.duration(key, in: .seconds(5) ... .seconds(3_600), default: .seconds(34)).text
            case .witnesses: value = String(reader.integer(key, in: 1...Scenario.Limits.nodes - 1, default: 1))
            case .outageShare: value = String(reader.integer(key, in: 0...100, default: 50))
            case .gateUnknownTopics: value = String(reader.boolean(key, default: false))
            }
            return Scenario.Setting(key: key.rawValue, value: value)
        }
    }

    private func arms() -> [Arm] {
        let arms: [Arm] = root.choices(.arms, limit: Arm.allCases.count)
        return arms.isEmpty ? [.stock, .off, .observe, .protect, .replicate] : arms
    }
}

/// `; did you mean 'near'?`, or what there is.
func hint(_ text: String, _ known: [String]) -> String {
    if let near = nearestName(to: text, among: known) { return "; did you mean '\(near)'?" }
    return known.isEmpty ? "" : "; known names: \(known.prefix(20).joined(separator: ", "))"
}
