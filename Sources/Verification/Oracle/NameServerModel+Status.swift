import Basics
import FoundationEssentials
import Remoting

// GET_NODE_STATUS, Hearsay's own: it shows the live entries, of which other answers show only the effects.

extension NameServerModel {
    private struct Status: Decodable {
        struct Broker: Decodable {
            var cluster: String
            var name: String
            var address: String
            var haAddress: String?
            var ageMillis: Int64
            var timeoutMillis: Int64
            var dataVersion: Version
        }

        struct Version: Decodable {
            var counter: Int64?
            var timestamp: Int64
        }

        var brokers: [Broker]
    }

    /// Every broker that the node has heard itself, and none as younger than it is; gossip has no say here.
    mutating func checkStatus(_ request: RemotingCommand, _ answer: RemotingCommand) throws(Complaint) {
        if answer.code == ResponseCode.requestCodeNotSupported { return }
        try expect(answer, to: request)
        guard let status = try? JSONDecoder().decode(Status.self, from: Data(answer.body)) else {
            throw Complaint("status: a body that cannot be read")
        }
        let (said, now) = (Dictionary(grouping: status.brokers, by: \.name), now)
        for name in Set(groups.keys).union(said.keys).sorted() {
            let brokers = said[name] ?? []
            func agrees(_ group: BrokerGroup) -> Bool {
                group.live.count == brokers.count
                    && brokers.allSatisfy { broker in
                        guard let entry = group.live[BrokerPlace(cluster: broker.cluster, address: broker.address)]
                        else { return false }
                        return broker.timeoutMillis == entry.timeout.wholeMilliseconds
                            && broker.haAddress == entry.haServer
                            && broker.dataVersion.counter == entry.version.counter
                            && broker.dataVersion.timestamp == entry.version.timestamp
                            && broker.ageMillis >= now.milliseconds(since: entry.heardAt)
                    }
            }
            if withGroup(name, { $0.learn(agrees) }) { continue }
            let held = withGroup(name) {
                $0.all[0].live.map { "\($0.key.address) \(now.milliseconds(since: $0.value.heardAt)) ms" }
            }
            throw Complaint(
                "status: \(name) has \(brokers.map { "\($0.address) \($0.ageMillis) ms" }), must have \(held.sorted())")
        }
    }
}
