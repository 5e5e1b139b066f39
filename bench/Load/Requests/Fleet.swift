import Basics
import Remoting

/// Stand-in brokers as data: their names, topics and registrations.
///
/// Brokers stand in sets of `spread`; the brokers of a set have the same topics, so that each topic stands on `spread` brokers.
package struct Fleet: Hashable, Codable, Sendable {
    /// Brokers, 1 to 10,000.
    package var brokers = 8
    /// Topics of each broker, 1 to 60,000.
    package var topics = 1_000
    /// Brokers of one topic.
    package var spread = 1
    /// Whether registration bodies are deflated.
    package var isCompressed = false
    /// Of all requests.
    package var header = HeaderForm.json
    /// Of all registrations.
    package var style = BrokerStyle.v5
    /// Tells fleets of one server apart; part of every name.
    package var label = "bench"
    /// The `host:port` at which each broker answers probes; nil if the brokers do not listen.
    var listenAddresses: [String]?

    /// Limits of what a run may ask for: the largest that users report (10,000 brokers; 60,000 topics fill one 16 MiB frame).
    package static let brokerLimit = 10_000
    /// See `brokerLimit`.
    package static let topicLimit = 60_000

    /// Distinguishes this process from others that load the same server.
    private static let run = UInt32.random(in: 0..<36 * 36 * 36 * 36 * 36)
    /// `run` as part of every name. It always has five characters, so that all runs send bodies of one size.
    static let runName = String(("0000" + String(run, radix: 36)).suffix(5))

    /// The defaults above, with these numbers.
    package init(brokers: Int = 8, topics: Int = 1_000, spread: Int = 1, label: String = "bench") {
        self.brokers = brokers
        self.topics = topics
        self.spread = spread
        self.label = label
    }

    /// Says what is beyond its limit.
    package func check() throws(LoadError) {
        guard (1...Self.brokerLimit).contains(brokers) else {
            throw LoadError(.usage, "\(brokers) brokers: must be 1 to \(Self.brokerLimit)")
        }
        guard (1...Self.topicLimit).contains(topics) else {
            throw LoadError(.usage, "\(topics) topics: must be 1 to \(Self.topicLimit)")
        }
        guard (1...Self.brokerLimit).contains(spread) else {
            throw LoadError(.usage, "\(spread) brokers per topic: must be 1 to \(Self.brokerLimit)")
        }
    }

    /// Queue entries that all registrations together make: one for each topic of each broker.
    package var queueEntries: Int { brokers * topics }
    /// Sets of brokers with topics of their own.
    package var sets: Int { (brokers + spread - 1) / spread }

    /// The brokers of a set.
    package func members(of set: Int) -> Range<Int> { set * spread..<min(brokers, (set + 1) * spread) }

    /// A topic's name.
    package func topic(_ index: Int, of set: Int) -> String { "\(label)-\(Self.runName)-\(set)-\(index)" }

    /// A broker's name.
    package func name(of broker: Int) -> String { "\(label)-\(Self.runName)-\(broker)" }

    /// A broker's address. Unless the broker listens, it is made up in the reserved network 240.0.0.0/4, with 14 bits of `run`:
    /// a registration at the address of a real broker, or of another run's, would displace that one.
    package func address(of broker: Int) -> String {
        let host = 0xF000_0000 | (Self.run & 0x3FFF) << 14 | UInt32(broker)
        return listenAddresses?[broker] ?? "\(host >> 24).\(host >> 16 & 255).\(host >> 8 & 255).\(host & 255):10911"
    }

    /// The DataVersion of the state with this counter.
    func dataVersion(_ counter: Int) -> DataVersion {
        DataVersion(counter: Int64(counter), timestamp: 1_700_000_000_000, stateVersion: 0)
    }

    /// A registration body of a set's brokers: the first `changed` topics have other queues than the rest.
    ///
    /// - Parameters:
    ///   - state: the DataVersion's counter; bodies of different states differ.
    ///   - moment: what a 5.x broker says of when it sends it, in milliseconds since 1970.
    func body(ofSet set: Int, state: Int = 1, changed: Int = 0, moment: Int64 = 1_700_000_000_000) -> [UInt8] {
        let configs = (0..<topics).map { index in
            var config = TopicConfig(topicName: topic(index, of: set))
            config.readQueueNums = index < changed ? 9 : 8
            config.writeQueueNums = config.readQueueNums
            return config
        }
        return RegistrationBody.encode(
            topics: configs, dataVersion: dataVersion(state), compressed: isCompressed, version: style.version,
            mappingDataVersion: DataVersion(counter: 0, timestamp: moment))
    }

    /// A request of this fleet's version.
    func command(
        _ code: Int32, _ fields: [(String, String)] = [], bodySize: Int = 0
    ) -> RemotingCommand {
        var command = RemotingCommand(request: code)
        command.version = style.version
        if !fields.isEmpty {
            command.fields = fields.map { RemotingCommand.Field(name: $0.0, value: $0.1) }
        }
        return command
    }

    /// REGISTER_BROKER with the fields that a broker of this style sends (protocol.md 6.3); the body is added by `RequestBook`.
    func registration(of broker: Int, bodyCRC32: Int32) -> RemotingCommand {
        var fields = [
            ("brokerId", "0"), ("bodyCrc32", "\(bodyCRC32)"), ("clusterName", "\(label)-cluster"),
            ("brokerAddr", address(of: broker)), ("haServerAddr", address(of: broker)),
            ("compressed", isCompressed ? "true" : "false"), ("brokerName", name(of: broker)),
        ]
        if style == .v5 { fields.append(("enableActingMaster", "false")) }
        return command(RequestCode.registerBroker, fields)
    }

    /// REGISTER_BROKER with a body, as one frame.
    package func registrationFrame(of broker: Int, body: [UInt8]) -> [UInt8] {
        var command = registration(of: broker, bodyCRC32: body.withUnsafeBytes(Checksum.bodyCRC32))
        command.body = body
        return command.encoded(as: header.serializeType)
    }

    /// The four fields that name a replica in UNREGISTER_BROKER and QUERY_DATA_VERSION.
    func identity(of broker: Int) -> [(String, String)] {
        [
            ("brokerName", name(of: broker)), ("brokerAddr", address(of: broker)),
            ("clusterName", "\(label)-cluster"), ("brokerId", "0"),
        ]
    }

    /// BROKER_HEARTBEAT (904).
    func lightHeartbeat(of broker: Int) -> RemotingCommand {
        command(RequestCode.brokerHeartbeat, identity(of: broker))
    }

    /// GET_ROUTEINFO_BY_TOPIC as clients ask.
    func lookup(_ topic: String) -> RemotingCommand {
        command(RequestCode.getRouteInfoByTopic, [("topic", topic)])
    }
}
