import ClusterView
import Doctor
import Remoting

/// Reads topics at their masters. Routes cannot replace this: they have no type, and a drain changes their permission.
struct CopySurvey {
    private typealias Subject = (master: Master, topic: String)

    private let access: any ClusterAccess
    private let role: String
    /// The protocol versions of the masters that have answered the greeting.
    private var versions: [Master: Int32] = [:]
    /// By topic, and then by broker group.
    private(set) var holdings: [String: [String: Holding]] = [:]

    var answering: [Master] { Array(versions.keys).distinct }
    var oldReleases: Set<Master> { Set(versions.filter { $1 < RemotingVersion.v5_0_0 }.keys) }

    /// The masters whose own proxy, if they run one, gives gRPC consumers no closed queue. 477 is the version number of 5.3.2.
    var hidingClosedQueues: Set<Master> { Set(versions.filter { (RemotingVersion.v5_0_0..<477).contains($1) }.keys) }

    /// - Parameter role: what messages call the brokers.
    init(_ wanted: [(group: BrokerGroup, topics: [String])], role: String = "master", _ access: any ClusterAccess)
        throws
    {
        (self.access, self.role) = (access, role)
        if wanted.isEmpty { return }
        var subjects: [Subject] = []
        for ((group, topics), greeted) in zip(wanted, try greet(wanted.map(\.group))) {
            switch greeted {
            case .success(let master): subjects += topics.map { (master, $0) }
            case .failure(let fault):
                for topic in topics { holdings[topic, default: [:]][group.name] = .unknown(fault) }
            }
        }
        let copies = try addConfigurations(to: findCopies(subjects))
        for copy in copies { record(.copy(copy), (copy.master, copy.config.topicName)) }
        try readRetiredQueues(of: copies.filter { !$0.isUsed })
    }

    private mutating func record(_ holding: Holding, _ subject: Subject) {
        holdings[subject.topic, default: [:]][subject.master.name] = holding
    }

    private mutating func recordFailure(_ result: CallResult, _ subject: Subject) {
        record(.unknown(Fault(result, at: subject.master.name, task: "read the topic")), subject)
    }

    private static func statistics(of topic: String) -> RemotingCommand {
        RemotingCommand(request: RequestCode.getTopicStatsInfo, fields: ["topic": topic])
    }

    /// Makes sure that each address leads to the broker for which it is listed.
    private mutating func greet(_ groups: [BrokerGroup]) throws -> [Result<Master, Fault>] {
        let masters = groups.compactMap { try? $0.master.get() }
        let outcomes: [Result<RemotingCommand, PortFailure>] = try access.dial { dialer, done in
            let greeting = Self.statistics(of: "SELF_TEST_TOPIC")
            inBatches(masters, start: { dialer.greet($0.address, with: greeting, $1) }, then: done)
        }
        var faults: [String: Fault] = [:]
        for (master, outcome) in zip(masters, outcomes) {
            faults[master.name] = fault(of: master, outcome)
            if faults[master.name] == nil { versions[master] = try? outcome.get().version }
        }
        return groups.map { faults[$0.name].map { .failure($0) } ?? $0.master }
    }

    private func fault(of master: Master, _ greeting: Result<RemotingCommand, PortFailure>) -> Fault? {
        let reason: String
        switch (greeting, Denial(try? greeting.get())) {
        case (.failure(let failure), _): reason = "\(failure.text); \(BrokerAdvice.fix(for: failure))"
        // An account may have rights on its own topics only.
        case (_, .lacks): return nil
        case (_, let denial?): return Fault(server: master.name, reason: denial.text)
        case (.success(let answer), nil):
            let name = LooseJSON(answer.body)["offsetTable"].entries?.first?.key["brokerName"].text
            guard let name, name != master.name else { return nil }
            reason = "another broker answers there: \(clipped(name)); \(BrokerAdvice.correctAddress)"
        }
        return Fault(
            server: master.name, reason: "cannot reach its \(role) at \(master.address): \(reason)", isTemporary: true)
    }

    /// Returns the copies that exist, still without their configuration.
    private mutating func findCopies(_ subjects: [Subject]) throws -> [Copy] {
        var copies: [Copy] = []
        for (subject, result) in zip(subjects, try access.send(subjects.map { ($0, Self.statistics(of: $1)) })) {
            if result.code == ResponseCode.topicNotExist {
                record(.missing(subject.master), subject)
            } else if let queues = LooseJSON(result.body)["offsetTable"].entries {
                let isUsed = queues.contains { $0.value["maxOffset"].natural != 0 }
                copies.append(Copy(master: subject.master, config: .init(topicName: subject.topic), isUsed: isUsed))
            } else {
                recordFailure(result, subject)
            }
        }
        return copies
    }

    /// Uses request 351, which needs fewer rights than the whole table. Old brokers would not even refuse it.
    private mutating func addConfigurations(to copies: [Copy]) throws -> [Copy] {
        let isNew = { [versions] (copy: Copy) in versions[copy.master, default: 0] >= RemotingVersion.v5_0_0 }
        var (complete, old) = ([Copy](), copies.filter { !isNew($0) })
        let calls = copies.filter(isNew).map {
            // With `lo`, the answer includes the mapping of a static topic.
            let fields: KeyValuePairs = ["topic": $0.config.topicName, "lo": "true"]
            return ($0.master, RemotingCommand(request: RequestCode.getTopicConfig, fields: fields))
        }
        for (var copy, result) in zip(copies.filter(isNew), try access.send(calls)) {
            if let config = result.body.flatMap(TopicConfig.init(json:)), config.topicName == copy.config.topicName {
                (copy.config, copy.isStatic) = (config, LooseJSON(result.body)["mappingDetail"].entries != nil)
                complete.append(copy)
            } else if result.code == ResponseCode.requestCodeNotSupported {
                old.append(copy)
            } else {
                recordFailure(result, (copy.master, copy.config.topicName))
            }
        }
        return complete + (try addConfigurationsFromTables(to: old))
    }

    private mutating func addConfigurationsFromTables(to copies: [Copy]) throws -> [Copy] {
        let shares = Dictionary(grouping: copies, by: \.master).sorted { $0.key.name < $1.key.name }
        let request = RemotingCommand(request: RequestCode.getAllTopicConfig)
        var complete: [Copy] = []
        for (share, result) in zip(shares, try access.send(shares.map { ($0.key, request) }, .slow)) {
            let table = result.body.flatMap { JSONMembers($0, in: "topicConfigTable") }
            for var copy in share.value {
                guard let config = table?.values[copy.config.topicName].flatMap(TopicConfig.init(json:)) else {
                    recordFailure(result, (copy.master, copy.config.topicName))
                    continue
                }
                (copy.config, copy.keepsAttributes) = (config, false)
                complete.append(copy)
            }
        }
        return complete
    }

    /// Request 202 lists only write queues. A further read queue counts as used unless the broker reports that it is not.
    private mutating func readRetiredQueues(of copies: [Copy]) throws {
        let queues = copies.flatMap { copy in
            stride(from: max(0, copy.config.writeQueueNums), to: copy.config.readQueueNums, by: 1)
                .prefix(TopicRequest.queueCounts.count).map { (copy: copy, id: $0) }
        }
        let calls = queues.map { copy, id in
            let fields: KeyValuePairs = ["topic": copy.config.topicName, "queueId": "\(id)"]
            return (copy.master, RemotingCommand(request: RequestCode.getMaxOffset, fields: fields))
        }
        for (var copy, result) in zip(queues.map(\.copy), try access.send(calls))
        where (try? result.get())?["offset"] != "0" {
            copy.isUsed = true
            record(.copy(copy), (copy.master, copy.config.topicName))
        }
    }
}
