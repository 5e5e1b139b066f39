/// What a node is doing, for whoever must tell after a crash: two numbers, at a place that stays as long as the node.
package struct RequestUnderWay: Hashable, Sendable {
    /// RocketMQ's request code, or one of the values below.
    package var code = RequestUnderWay.idle
    /// The number of the connection that it came over; 0 for HTTP, and while there is none.
    package var connection: UInt64 = 0

    /// A request that is not decoded yet, or whose code makes no sense.
    static let unread: Int32 = -1
    /// A peer's gossip.
    static let gossip: Int32 = -2
    /// An HTTP request.
    static let http: Int32 = -3
    /// Nothing that came from outside.
    static let idle: Int32 = -4
}
