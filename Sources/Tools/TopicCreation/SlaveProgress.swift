import Doctor
import Remoting

/// How far the slaves that a controller or DLedger may elect have copied their masters. An election erases what they lack.
struct SlaveProgress {
    /// Such slaves copy about every 12 s, so this is almost three attempts.
    static let timeout = Duration.seconds(35)

    private let access: any ClusterAccess
    /// By broker group: the slaves' addresses, if the group has elections.
    private var slaves: [String: [String]] = [:]
    /// By topic: the masters whose settings were not read.
    private(set) var unread: [String: [Fault]] = [:]

    init(_ plans: [TopicPlan], _ servers: NameServerSurvey, _ access: any ClusterAccess) throws {
        self.access = access
        let listed = Dictionary(uniqueKeysWithValues: servers.groups.map { ($0.name, $0.slaves) })
        let copies = plans.flatMap(\.kept).filter { listed[$0.master.name] != [] }
        let settings = try access.settings(of: copies.map(\.master))
        for copy in copies {
            let (name, reading) = (copy.master.name, settings[copy.master])
            if BrokerSetting.elections.contains(where: { reading?.value?[$0] == "true" }) {
                slaves[name] = listed[name]
            }
            guard var fault = reading?.fault else { continue }
            fault.reason = "whether it has a controller or DLedger, and its slaves have the topic: \(fault.reason)"
            unread[copy.config.topicName, default: []].append(fault.unchecked)
        }
    }

    /// By topic: the slaves that lack something.
    ///
    /// - Parameter groups: by broker group, the consumer groups that its slaves must have too.
    func check(_ plans: [TopicPlan], groups: [String: Set<String>]) throws -> [String: [Fault]] {
        var faults: [String: [Fault]] = [:]
        let topics = Dictionary(grouping: plans.flatMap(\.kept), by: \.master.name)
        // A survey reads one address of each broker group.
        for rank in 0..<(slaves.values.map(\.count).max() ?? 0) {
            let wanted = topics.sorted { $0.key < $1.key }.compactMap { name, copies in
                slaves[name]?.dropFirst(rank).first.map {
                    (BrokerGroup(name: name, cluster: "", masterAddresses: [$0]), copies.map(\.config.topicName))
                }
            }
            let survey = try CopySurvey(wanted, role: "slave", access)
            let tables = try access.groupTables(of: survey.answering.filter { groups[$0.name] != nil })
            for plan in plans {
                faults[plan.name, default: []] += plan.kept.compactMap { original in
                    switch survey.holdings[plan.name]?[original.master.name] {
                    case nil: return nil
                    case .missing(let slave): return Self.lag(of: slave, "the topic")
                    case .unknown(var fault):
                        // The start of an application does not wait for a dead slave.
                        if plan.isInService { fault.isTemporary = false }
                        return fault
                    case .copy(let copy):
                        if copy.config.perm != original.config.perm { return Self.lag(of: copy.master, "the topic") }
                        guard let table = tables[copy.master]?.value else { return tables[copy.master]?.fault }
                        let lacking = groups[copy.master.name, default: []].filter { table.settings[$0] == nil }
                        return lacking.isEmpty ? nil : Self.lag(of: copy.master, "group \(listed(lacking))")
                    }
                }
            }
        }
        return faults
    }

    private static func lag(of slave: Master, _ subject: String) -> Fault {
        let reason = "its slave at \(slave.address) has not copied \(subject), so an election would undo the change"
        return Fault(server: slave.name, reason: reason, isTemporary: true)
    }
}
