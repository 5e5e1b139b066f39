import ClusterConfiguration

/// A workload that somebody has written down; bench/workloads has one with every key.
package struct WorkloadFile {
    /// What is measured.
    package var workload: Workload
    /// Its brokers, and what goes on beside it.
    package var settings: WorkloadSettings

    private enum Key: String, SectionKey {
        case send, brokers, topics, spread, changed, clients, bystanders, compressed, binary, style, beside, newTopics
        static let section = "the file"
    }

    private enum BesideKey: String, SectionKey {
        case send, rate
        static let section = "beside"
    }

    /// More kinds of traffic than there are workloads.
    private static let besideLimit = 16

    /// Reads a YAML file; throws all its faults, each with its line.
    ///
    /// - Parameter topics: the option `--topics`, which replaces the file's number.
    package static func read(_ path: String, topics: Int? = nil) throws(LoadError) -> WorkloadFile {
        do throws(ConfigurationErrors) {
            let bytes = try ConfigurationFile.read(path)
            return try ConfigurationFile.namingStrayCharacters(in: bytes, name: path) {
                () throws(ConfigurationErrors) in
                let document = try ConfigurationFile.document(in: bytes, name: path)
                let log = FaultLog(file: path)
                let file = WorkloadFile(MappingReader(document, line: document?.line ?? 1, log: log), topics: topics)
                try log.check()
                return file
            }
        } catch {
            throw LoadError(.usage, "\(error)")
        }
    }

    private static func workload<Section>(_ reader: MappingReader<Section>, _ key: Section) -> Workload {
        if !reader.isGiven(key) { reader.report(key, "is missing; write a workload, such as hit or heartbeat") }
        return reader.choice(key, default: .hit)
    }

    private init(_ root: MappingReader<Key>, topics: Int?) {
        workload = Self.workload(root, .send)
        var fleet = workload.usualFleet
        fleet.brokers = root.integer(.brokers, in: 1...Fleet.brokerLimit, default: fleet.brokers)
        fleet.topics = root.integer(.topics, in: 1...Fleet.topicLimit, default: fleet.topics)
        fleet.spread = root.integer(.spread, in: 1...Fleet.brokerLimit, default: fleet.spread)
        fleet.isCompressed = root.boolean(.compressed, default: false)
        fleet.header = root.boolean(.binary, default: false) ? .binary : .json
        fleet.style = root.choice(.style, default: fleet.style)
        settings = WorkloadSettings(fleet: fleet)
        if let text = root.text(.changed) {
            let topics = max(fleet.topics, topics ?? 0)
            if let changed = ChangedTopics(text, topics: topics) {
                settings.changed = changed
            } else {
                root.report(.changed, "\(quoted(text)) \(ChangedTopics.requirement(topics: topics))")
            }
        }
        settings.clients = root.integer(.clients, in: WorkloadSettings.clientRange, default: settings.clients)
        settings.setBystanders(root.integer(.bystanders, in: 0...Fleet.brokerLimit, default: 0))
        if let text = root.text(.newTopics) {
            settings.newTopics = Double(text).flatMap { WorkloadSettings.newTopicRange.contains($0) ? $0 : nil }
            if settings.newTopics == nil {
                root.report(.newTopics, "\(quoted(text)) \(WorkloadSettings.newTopicRequirement)")
            } else if workload != .fleet {
                root.report(.newTopics, "needs send: fleet")
            }
        }
        settings.beside = root.list(.beside, of: BesideKey.self, limit: Self.besideLimit).compactMap(Self.background)
    }

    private static func background(_ entry: MappingReader<BesideKey>) -> WorkloadSettings.Background? {
        let workload = workload(entry, .send)
        if !entry.keys.contains(.rate) { entry.report(.rate, "is missing; write the requests per second") }
        guard let text = entry.text(.rate) else { return nil }
        guard let rate = Double(text), Rate.isValid(rate) else {
            entry.report(.rate, "\(quoted(text)) \(Rate.requirement)")
            return nil
        }
        return .init(workload: workload, perSecond: rate)
    }
}
