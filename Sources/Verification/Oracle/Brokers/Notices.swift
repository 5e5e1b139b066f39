// NOTIFY_MIN_BROKER_ID_CHANGE (protocol.md 2.22): no answer, but owed for a request all the same.

import Basics
import Remoting

/// One request, and who gets it.
struct Notice: Hashable {
    var recipients: Set<String>
    var fields: [String: String]
}

/// What a node has last told brokers unasked.
package final class Notices {
    /// Those of one instant.
    private var told: [Notice] = []
    private var toldAt = Instant.zero

    /// None yet.
    package init() {}

    /// The node sends a request, before the answer to what caused it.
    package func add(_ request: RemotingCommand, to addresses: [String], at now: Instant) {
        if now != toldAt { (told, toldAt) = ([], now) }
        let fields = Dictionary((request.fields ?? []).map { ($0.name, $0.value) }) { $1 }
        told.append(Notice(recipients: Set(addresses), fields: fields))
    }

    func all(at now: Instant) -> [Notice] { now == toldAt ? told : [] }
}

extension BrokerGroup {
    var smallestID: Int64? { data?.brokerAddrs.keys.min() }

    /// 2.5 steps 4 and 14: a replica has come in front of all others. The first one of a group has not.
    func notice(of new: Registration, smallestBefore: Int64?) -> Notice? {
        guard new.id < smallestBefore ?? 0, let replicas = data?.brokerAddrs, replicas[new.id] == new.place.address
        else { return nil }
        var fields = ["minBrokerId": "\(new.id)", "minBrokerAddr": new.place.address]
        fields["haBrokerAddr"] = new.haServer
        let others = replicas.filter { $0.key != new.id || replicas.count == 1 }
        return Notice(recipients: Set(others.values), fields: fields)
    }

    /// 2.9: the smallest has left a group whose slaves act.
    func notice(ofLeaving address: String, smallestBefore: Int64?) -> Notice? {
        guard let data, data.enableActingMaster == true, let smallest = data.brokerAddrs.min(by: { $0.key < $1.key }),
            smallest.key != smallestBefore
        else { return nil }
        return Notice(
            recipients: Set(data.brokerAddrs.values),
            fields: ["minBrokerId": "\(smallest.key)", "minBrokerAddr": smallest.value, "offlineBrokerAddr": address])
    }
}

extension NameServerModel {
    /// - Parameter owed: what each of the possible states would send.
    func expectNotice(_ owed: Set<Notice?>, after request: RemotingCommand) throws(Complaint) {
        guard let told = notices?.all(at: now), !owed.contains(nil), !owed.isEmpty, !told.contains(where: owed.contains)
        else { return }
        let sent = told.map { "\($0.fields.sorted { $0.key < $1.key }) to \($0.recipients.sorted())" }
        throw Complaint(
            "\(request.code) \(describe(request)): the group is not notified of its smallest id; sent were \(sent)")
    }
}
