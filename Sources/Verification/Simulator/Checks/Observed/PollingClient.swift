import Basics
import Remoting

/// What a running RocketMQ client knows after its polls (protocol.md 7.2).
///
/// It has one table of addresses for all its topics. A changed route overwrites the addresses of its groups there. An error changes
/// nothing, whether it is "not ready" or "no such topic".
struct PollingClient {
    private var routes: [String: RouteAnswer] = [:]
    private var addresses: [String: [Int64: String]] = [:]

    /// Takes the answer to a lookup of the topic.
    mutating func take(_ answer: RouteAnswer, for topic: String) {
        guard answer.code == ResponseCode.success, routes[topic]?.body.isSame(as: answer.body) != true else { return }
        routes[topic] = answer
        for group in answer.route.brokerDatas { addresses[group.brokerName] = group.brokerAddrs }
    }

    /// The topic's last route, with the addresses that the client dials.
    func route(of topic: String) -> TopicRouteData {
        var route = routes[topic]?.route ?? TopicRouteData()
        for (index, group) in route.brokerDatas.enumerated() {
            route.brokerDatas[index].brokerAddrs = addresses[group.brokerName] ?? [:]
        }
        return route
    }

    /// The groups of the topic's last route whose addresses another route has overwritten.
    func overwrittenGroups(of topic: String) -> [String] {
        (routes[topic]?.route.brokerDatas ?? []).filter { addresses[$0.brokerName] != $0.brokerAddrs }.map(\.brokerName)
    }
}
