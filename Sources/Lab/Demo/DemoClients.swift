import Basics
import ClusterPage
import JavaClient
import Platform
import Remoting
import RouteClient

/// A producer that asks the second node, and a consumer group whose nth member asks the nth node. Each lists all nodes, and moves
/// on when its node fails.
///
/// Their periods are divided by the demo's speed. Their timeouts are not, so that a busy host makes no send fail.
final class DemoClients {
    /// nil while nothing is counted.
    var tally: Tally?
    let sends: OpenLoop

    /// Messages a second: at normal speed, as many as all producers of the experiment send.
    private static let rate = Double(6 * DemoCluster.speed)
    private static let pollInterval = Duration.seconds(30) / DemoCluster.speed

    private static let producersNode = 1

    private let producersRoute: JavaRoute
    private var members: [(route: JavaRoute, consumer: JavaConsumer, queues: [MessageQueue], node: Int?)] = []

    init(platform: any Platform, nodes: [Address]) {
        func route(asking node: Int) -> JavaRoute {
            let route = JavaRoute(
                platform: platform, topic: DemoCluster.topic, nameServers: nodes, pollInterval: Self.pollInterval)
            route.nextNode = node
            route.start(phase: 0.5)
            return route
        }
        producersRoute = route(asking: Self.producersNode)
        let producer = JavaProducer(platform: platform, route: producersRoute, avoidsFaults: false, seed: 0)
        sends = OpenLoop(platform: platform, rate: Self.rate, phase: 0, seed: 0) {
            producer.send(OutgoingMessage(topic: DemoCluster.topic, body: Array("\($0)".utf8)), completion: $1)
        }
        sends.onEnd = { [unowned self] message, result, _ in
            tally?.sent(message, isAccepted: (try? result.get()) != nil, now: platform.now)
        }
        sends.start()
        for (index, route) in nodes.indices.map(route).enumerated() {
            let consumer = JavaConsumer(
                platform: platform, route: route, group: DemoCluster.consumerGroup, readsFromSlaves: false,
                clientID: "member-\(index + 1)", clockRate: 1, seed: UInt64(index), scaled: { $0 / DemoCluster.speed })
            consumer.onQueues = { [unowned self] in members[index].queues = $0 }
            consumer.onMessage = { [unowned self] in
                if let message = Int(String(decoding: $0.body, as: UTF8.self)) {
                    tally?.consumed(message, now: platform.now)
                }
            }
            route.onAnswer = { [unowned self] _, node in members[index].node = nodes.firstIndex { $0 == node } }
            members.append((route, consumer, [], nil))
            consumer.start(firstPoll: Self.pollInterval / 2)
        }
    }

    /// Makes each client ask its own node at its next poll.
    func returnToOwnNodes() {
        producersRoute.nextNode = Self.producersNode
        for (index, member) in members.enumerated() { member.route.nextNode = index }
    }

    /// See `DemoReport.members`.
    var lookups: [DemoReport.Member] {
        members.map { DemoReport.Member(node: $0.node, route: $0.route.data?.brokerDatas.map(\.brokerName).sorted()) }
    }

    /// See `DemoReport.owners`.
    var owners: [String: [[Int]]] {
        DemoCluster.groups.reduce(into: [:]) { owners, group in
            owners[group] = (0..<Int32(DemoCluster.queuesPerGroup)).map { id in
                members.indices.filter { members[$0].queues.contains { $0.brokerName == group && $0.queueID == id } }
                    .map { $0 + 1 }
            }
        }
    }

    /// Whether every member has the whole route and a share, and every queue has one owner.
    var areSettled: Bool {
        members.allSatisfy { $0.route.data?.brokerDatas.count == DemoCluster.groups.count && !$0.queues.isEmpty }
            && owners.values.joined().allSatisfy { $0.count == 1 }
    }
}
