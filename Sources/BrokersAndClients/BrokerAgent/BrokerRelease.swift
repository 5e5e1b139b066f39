import Remoting

/// The generation of RocketMQ whose brokers one stands in for: on their connections they do not behave alike.
package enum BrokerRelease: Int, CaseIterable, Hashable, Sendable {
    /// RocketMQ 4.9.
    case v4 = 4
    /// RocketMQ 5.
    case v5 = 5

    /// What its commands carry as `version`.
    package var remotingVersion: Int32 {
        switch self {
        case .v4: RemotingVersion.v4_9_8
        case .v5: RemotingVersion.v5_3_3
        }
    }

    /// What a broker says to a request with a code that it does not know; nil when it says nothing.
    ///
    /// On the connections that it dialled, to NameServers, it knows none.
    package func refusal(of request: RemotingCommand) -> RemotingCommand? {
        // 4.x answers what wants no answer, too.
        if request.isOneway && self != .v4 { return nil }
        return .response(
            to: request, code: ResponseCode.requestCodeNotSupported,
            remark: " request type \(request.code) not supported")
    }
}
