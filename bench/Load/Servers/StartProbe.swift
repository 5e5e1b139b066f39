import Basics
import Glibc
import Remoting

/// Asks an address again and again until somebody answers: how long a server takes to start.
package enum StartProbe {
    /// Between two attempts.
    private static let pause: UInt32 = 200

    /// Nanoseconds from now to the first whole answer; nil when none came within the limit.
    package static func firstAnswer(of address: Address, limit: Duration) -> Int64? {
        firstAnswer(of: address, since: monotonicTime(), limit: limit)
    }

    /// Nanoseconds from `begin` to the first whole answer; nil when none came within the limit.
    static func firstAnswer(of address: Address, since begin: Int64, limit: Duration) -> Int64? {
        let question = RemotingCommand(request: RequestCode.getBrokerClusterInfo).encoded()
        guard let endpoint = try? Endpoint(address) else { return nil }
        while monotonicTime() - begin < limit.wholeNanoseconds {
            if (try? Exchange.answer(to: question, at: endpoint)) != nil { return monotonicTime() - begin }
            usleep(pause)
        }
        return nil
    }

    /// Waits until a node reports an unknown topic as such. Until it has met its peers, it answers "not ready".
    static func servesLookups(_ address: Address, within limit: Duration) -> Bool {
        let lookup = RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": "unknown"]).encoded()
        guard let endpoint = try? Endpoint(address) else { return false }
        let end = monotonicTime() + limit.wholeNanoseconds
        while monotonicTime() < end {
            if let answer = try? Exchange.answer(to: lookup, at: endpoint), isUnknownTopic(answer) { return true }
            usleep(50 * pause)
        }
        return false
    }

    private static func isUnknownTopic(_ answer: [UInt8]) -> Bool {
        answer.withUnsafeBytes { bytes in
            guard case .frame(let frame)? = try? Frame.first(in: bytes) else { return false }
            var header = CommandHeader()
            guard (try? header.decode(frame)) != nil else { return false }
            return header.code == ResponseCode.topicNotExist
        }
    }
}
