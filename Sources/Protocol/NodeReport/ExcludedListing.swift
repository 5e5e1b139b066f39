/// The routes that still list an excluded broker at the main port. Its own and RocketMQ's other system topics do not count.
package struct ExcludedListing: Codable, Hashable, Sendable {
    package static let nameLimit = 10

    package var id: Int64
    /// The first of `count` topics by name.
    package var topics: [String]
    package var count: Int
    /// Whether no other broker takes the sends of any of them.
    package var isLastBroker: Bool

    package init(id: Int64, topics: [String], count: Int, isLastBroker: Bool) {
        (self.id, self.topics, self.count, self.isLastBroker) = (id, topics, count, isLastBroker)
    }
}
