import NodeReport

extension NodeEvent {
    /// The parameters of an event in a node's status; see `EventFacts`.
    ///
    /// Nodes of 0.10.0 send them only with their history. For the status of such a node, those that the tools need are read from
    /// the texts of that release, which can no longer change. No other code may interpret an event's text.
    var facts: [String: String] {
        if let parameters { return parameters }
        func value(_ name: String, after start: String, before ends: String...) -> [String: String] {
            guard let first = text.firstRange(of: start) else { return [:] }
            let rest = text[first.upperBound...]
            let end = ends.flatMap { rest.ranges(of: $0) }.map(\.lowerBound).max()
            return end.map { [name: String(rest[..<$0])] } ?? [:]
        }
        return switch kind {
        case .keyValueChanged: value("key", after: "configuration ", before: " set", " deleted")
        case .topicDeleted: value("topic", after: "topic ", before: " deleted from ")
        case .writePermissionWiped, .writePermissionAdded: value("group", after: " topics of ", before: " by request")
        case .learnedDropped where text.hasSuffix("now registers with this node"): ["sentence": "learnedRegistered"]
        default: [:]
        }
    }
}
