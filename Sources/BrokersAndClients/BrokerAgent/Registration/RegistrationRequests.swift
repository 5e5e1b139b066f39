import Basics
import Remoting

/// Builds the requests a broker sends to NameServers (protocol.md 2.4, 2.9, 2.12, 6.3).
struct RegistrationRequests {
    let identity: BrokerIdentity
    /// The last full registration: every NameServer gets the same at one moment.
    private var cached: (dataVersion: DataVersion, moment: WallTime, request: RemotingCommand)?

    init(identity: BrokerIdentity) { self.identity = identity }

    /// REGISTER_BROKER (103) with every topic.
    ///
    /// - Parameter moment: the time at which it is sent. No two of a 5.x broker are the same, since it writes that into them.
    mutating func full(_ topics: TopicTable, at moment: WallTime) -> RemotingCommand {
        if let cached, cached.dataVersion == topics.dataVersion, cached.moment == moment || identity.release == .v4 {
            return cached.request
        }
        let request = register(body(topics.all, topics.dataVersion, moment))
        cached = (topics.dataVersion, moment, request)
        return request
    }

    /// REGISTER_BROKER (103) with some topics and the DataVersion of all. Deleted ones among them are left out.
    func incremental(_ names: [String], of topics: TopicTable, at moment: WallTime) -> RemotingCommand {
        register(body(names.compactMap { topics[$0] }, topics.dataVersion, moment))
    }

    private func body(_ topics: [TopicConfig], _ version: DataVersion, _ moment: WallTime) -> [UInt8] {
        RegistrationBody.encode(
            topics: topics, dataVersion: version, version: release,
            mappingDataVersion: DataVersion(counter: 0, timestamp: moment.milliseconds))
    }

    /// BROKER_HEARTBEAT (904).
    func heartbeat() -> RemotingCommand {
        request(
            RequestCode.brokerHeartbeat,
            [
                "clusterName": identity.cluster, "brokerAddr": "\(identity.address)", "brokerName": identity.name,
                "brokerId": "\(identity.brokerID)",
            ])
    }

    /// UNREGISTER_BROKER (104).
    func unregister() -> RemotingCommand {
        request(
            RequestCode.unregisterBroker,
            [
                "brokerName": identity.name, "brokerAddr": "\(identity.address)", "clusterName": identity.cluster,
                "brokerId": "\(identity.brokerID)",
            ])
    }

    /// GET_BROKER_CLUSTER_INFO (106), or a question to the master: neither has fields.
    func question(_ code: Int32) -> RemotingCommand { request(code, [:]) }

    private func register(_ body: [UInt8]) -> RemotingCommand {
        let checksum = body.withUnsafeBytes { Checksum.bodyCRC32($0) }
        var command = request(
            RequestCode.registerBroker,
            [
                "brokerAddr": "\(identity.address)", "brokerId": "\(identity.brokerID)", "brokerName": identity.name,
                "clusterName": identity.cluster, "haServerAddr": "\(identity.haAddress)", "compressed": "false",
                "bodyCrc32": "\(checksum)",
            ], body)
        if let acting = identity.enableActingMaster { command["enableActingMaster"] = "\(acting)" }
        if let timeout = identity.heartbeatTimeout {
            command["heartbeatTimeoutMillis"] = "\(timeout.wholeMilliseconds)"
        }
        if let zone = identity.zone {
            command["__ZONE_NAME"] = zone
            command["__ZONE_MODE"] = "true"
        }
        return command
    }

    private func request(
        _ code: Int32, _ fields: KeyValuePairs<String, String>, _ body: [UInt8] = []
    ) -> RemotingCommand {
        var command = RemotingCommand(request: code, fields: fields, body: body)
        command.version = release
        return command
    }

    private var release: Int32 { identity.release.remotingVersion }
}
