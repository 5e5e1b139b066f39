import Basics
import Glibc
import NameServerNode
import Remoting

/// From where a client asks for routes.
enum ClientPlace: Hashable, CustomStringConvertible {
    case inside, outside
    case zone(String)

    /// The places that a cluster with these traits has clients at.
    static func all(_ traits: Set<Trait>) -> [ClientPlace] {
        [.inside] + (traits.contains(.views) ? [.outside] : []) + (traits.contains(.zones) ? [.zone("zone-0")] : [])
    }

    /// For messages.
    var description: String {
        switch self {
        case .inside: "at the main port"
        case .outside: "behind the view"
        case .zone(let name): "in \(name)"
        }
    }
}

/// An answer to request 105.
final class RouteAnswer {
    /// As the node has sent it.
    let frame: [UInt8]
    let code: Int32
    let body: [UInt8]
    /// Empty if the node refused or knows none.
    let route: TopicRouteData

    /// Nil if the bytes are no command.
    init?(frame: [UInt8]) {
        guard let answer = Questioner.decode(frame) else { return nil }
        (self.frame, code, body) = (frame, answer.code, answer.body)
        route = (code == ResponseCode.success ? try? TopicRouteData.decode(body) : nil) ?? TopicRouteData()
    }
}

/// Looks routes up at one life of a node or a shadow, through the same code as a client's request.
final class RouteReader {
    let server: NameServerNode
    private let main: Questioner
    private let view: Questioner?
    /// The last lookups, because encoding and decoding take longer than the lookup, and most answers are as before.
    private var last: [ClientPlace: [String: (request: [UInt8], answer: RouteAnswer)]] = [:]

    /// Connects to the main port, and to the view if the cluster has one.
    ///
    /// - Parameter number: differs between the readers of one node, from 1.
    init(_ server: NameServerNode, on host: Host, _ options: ClusterOptions, number: UInt64) {
        self.server = server
        main = Questioner(of: server, on: host, number: 2 * number)
        view =
            options.traits.contains(.views)
            ? Questioner(of: server, on: host, number: 2 * number + 1, viewPort: Gateway.viewPort) : nil
    }

    /// Sends request 105.
    ///
    /// - Parameter likely: an answer that may be the same, and then saves decoding.
    func lookUp(_ topic: String, from place: ClientPlace, likely: RouteAnswer? = nil) -> RouteAnswer {
        let known = last[place]?[topic]
        let request = known?.request ?? Self.request(for: topic, from: place)
        let frame = (place == .outside ? view : main)?.exchange(request) ?? []
        if let known, known.answer.frame.isSame(as: frame) { return known.answer }
        guard let answer = likely?.frame.isSame(as: frame) == true ? likely : RouteAnswer(frame: frame) else {
            preconditionFailure("a lookup of \(topic) \(place) is not answered at once")
        }
        last[place, default: [:]][topic] = (request, answer)
        return answer
    }

    private static func request(for topic: String, from place: ClientPlace) -> [UInt8] {
        var request = RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
        if case .zone(let name) = place { (request["__ZONE_MODE"], request["__ZONE_NAME"]) = ("true", name) }
        return request.encoded()
    }
}

extension [UInt8] {
    /// Like `==`, which compares one byte at a time.
    func isSame(as other: [UInt8]) -> Bool { count == other.count && memcmp(self, other, count) == 0 }
}

extension TopicRouteData {
    /// The groups that a producer sends to: those with a master, the write bit and a write queue.
    var writableGroups: [String] {
        queueDatas.filter { queues in
            queues.perm & PermissionBits.write != 0 && queues.writeQueueNums > 0
                && brokerDatas.contains { $0.brokerName == queues.brokerName && $0.brokerAddrs[0] != nil }
        }.map(\.brokerName)
    }
}
