/// An event in a node's status or history.
package struct NodeEvent: Codable, Hashable, Sendable {
    /// In the status, it counts up from 1 since the node's start.
    package var sequence: UInt64?
    /// Milliseconds since 1970-01-01 UTC, by the node's clock.
    package var wallMillis: Int64
    package var kind: EventKind
    /// These four are nil unless it is about a broker.
    package var broker: String?
    package var id: Int64?
    package var cluster: String?
    package var address: String?
    package var text: String
    /// In the history: the problem or divergence that began or ended, and the peer, view or topic that it is about.
    package var cause: EventCause?
    package var subject: String?
    /// The names and numbers in `text`.
    package var parameters: [String: String]?

    package init(
        sequence: UInt64? = nil, wallMillis: Int64, kind: EventKind, broker: String? = nil, id: Int64? = nil,
        text: String, cause: EventCause? = nil, subject: String? = nil, parameters: [String: String]? = nil
    ) {
        (self.sequence, self.wallMillis, self.kind, self.broker, self.id) = (sequence, wallMillis, kind, broker, id)
        (self.text, self.cause, self.subject, self.parameters) = (text, cause, subject, parameters)
    }
}

/// The answer to GET_HISTORY (29003). Both lists have the oldest first.
package struct NodeHistory: Decodable, Sendable {
    package var events: [NodeEvent]
    /// Time, lookups, registrations, and within how many milliseconds.
    package var traffic: [[Int64]]
    /// Where to go on, when there are more events.
    package var next: Int?
}
