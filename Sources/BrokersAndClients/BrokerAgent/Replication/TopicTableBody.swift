import Basics
import Remoting

/// The body of the answer to GET_ALL_TOPIC_CONFIG (21): `{"dataVersion":{...},"topicConfigTable":{"T":{...}}}`, which is
/// also what a registration of a broker below version 37 carries (protocol.md 2.4).
///
/// Only a table with attributes has the form of 5.x, which takes longer to write and to read.
struct TopicTableBody {
    var topics: [TopicConfig]
    var dataVersion: DataVersion

    private static let bareVersion = RemotingVersion.v3_0_11 - 1
    private static let endOfV5Form = Array(#""topicQueueMappingInfoMap":{}}"#.utf8)

    init(topics: [TopicConfig], dataVersion: DataVersion) {
        self.topics = topics
        self.dataVersion = dataVersion
    }

    /// Nil when the bytes are no such body.
    init?(_ body: [UInt8], receivedAt: WallTime) {
        let decoded = body.withUnsafeBytes {
            try? RegistrationBody.decode(
                $0, version: TopicTableBody.bareVersion, compressed: false, receivedAt: receivedAt)
        }
        guard let decoded else { return nil }
        self.init(topics: decoded.topicConfigs, dataVersion: decoded.dataVersion)
        guard body.suffix(Self.endOfV5Form.count).elementsEqual(Self.endOfV5Form),
            let table = JSONMembers(body, in: "topicConfigTable")
        else { return }
        topics = topics.map { table.values[$0.topicName].flatMap(TopicConfig.init(json:)) ?? $0 }
    }

    var encoded: [UInt8] {
        if topics.contains(where: { !$0.attributes.isEmpty }),
            let registration = JSONMembers(RegistrationBody.encode(topics: topics, dataVersion: dataVersion)),
            let table = registration.values["topicConfigSerializeWrapper"]
        {
            return table
        }
        return RegistrationBody.encode(topics: topics, dataVersion: dataVersion, version: TopicTableBody.bareVersion)
    }
}
