import Remoting

/// What `doctor`, the survey and `admin topic create` all say about adding masters to a topic.
package enum SpreadAdvice {
    /// A spread cannot be undone, so advice prints only its dry run.
    package static let options = ["--spread", "--dry-run"]
    package static let condition = "only if the order of its messages does not matter"
    package static let price =
        "A spread cannot be undone. Keys move to other queues at the spread, and at every restart of a master"
    /// For a topic that must keep its queues.
    package static let alternative = "a slave with elections (a controller or DLedger)"
}

/// The advice for changing a consumer group. Request 200 replaces all settings.
package let groupUpdate = "mqadmin updateSubGroup (it resets omitted options, so give all of the group's settings)"

extension TopicConfig {
    /// The values with which a spread is known to work. `reserve.time` may have any.
    private static let spreadable = [
        "message.type": ["UNSPECIFIED", "NORMAL", "DELAY", "TRANSACTION"], "queue.type": ["SimpleCQ"],
        "cleanup.policy": ["DELETE"],
    ]

    package var isFIFO: Bool { attributes["message.type"] == "FIFO" }

    /// The attributes that rule out a spread, as sorted `key=value`.
    package var attributesAgainstSpread: [String] {
        attributes.filter { $0 != "reserve.time" && Self.spreadable[$0]?.contains($1) != true }
            .map { "\($0)=\($1)" }.sorted()
    }
}
