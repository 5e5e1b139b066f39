import Arguments
import Load

/// The brokers of a run and how they speak.
struct FleetOptions: ParsableArguments {
    @Option(help: "Number of brokers, up to 10,000; one connection each in broker workloads.") var brokers: Int?
    @Option(help: "Topics per broker, up to 60,000.") var topics: Int?
    @Option(help: "Number of brokers that share each topic.") var spread: Int?
    @Option(help: "Topics that differ from one changed registration to the next: 0, 1, 1%, all. Default: 1.")
    var changed: String?
    @Option(help: "Number of client connections for lookups. Default: 8.") var clients: Int?
    @Option(help: "Additional registered brokers, with ten topics each. Default: 0.") var bystanders: Int?
    @Flag(help: "Compress registration bodies.") var compressed = false
    @Flag(help: "Write ROCKETMQ binary headers instead of JSON.") var binary = false
    @Option(help: "Register as a broker of 4.9 or 5.3 does. Default: 5.3.") var style: BrokerStyle?

    /// The settings of a workload; what was not asked for takes these defaults.
    func settings(_ defaults: Fleet) throws(LoadError) -> WorkloadSettings {
        try settings(WorkloadSettings(fleet: defaults))
    }

    func settings(_ defaults: WorkloadSettings) throws(LoadError) -> WorkloadSettings {
        var settings = defaults
        if let brokers { settings.fleet.brokers = brokers }
        if let topics { settings.fleet.topics = topics }
        if let spread { settings.fleet.spread = spread }
        if compressed { settings.fleet.isCompressed = true }
        if binary { settings.fleet.header = .binary }
        if let style { settings.fleet.style = style }
        if let clients { settings.clients = clients }
        try settings.fleet.check()
        if let changed {
            let topics = settings.fleet.topics
            guard let value = ChangedTopics(changed, topics: topics) else {
                throw LoadError(.usage, "--changed \(changed): \(ChangedTopics.requirement(topics: topics))")
            }
            settings.changed = value
        }
        if let bystanders { settings.setBystanders(bystanders) }
        try settings.bystanders?.check()
        let range = WorkloadSettings.clientRange
        guard range.contains(settings.clients) else {
            throw LoadError(.usage, "--clients \(settings.clients): must be 1 to \(range.upperBound.grouped)")
        }
        return settings
    }
}

extension BrokerStyle: ExpressibleByArgument {}
