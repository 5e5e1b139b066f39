import ProblemCatalogue

/// One of the names that nodes send and store. It is no enum, because the names of a later release must be kept.
package protocol ReportedName: RawRepresentable<String>, Codable, Hashable, Sendable, CustomStringConvertible {}

extension ReportedName {
    package var description: String { rawValue }
}

/// The kind of an event. The public `TableEvent.Kind` and `GossipEvent.Kind` convert by their raw values.
package struct EventKind: ReportedName {
    package var rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }

    // The tables.
    package static let registered = Self(rawValue: "registered")
    package static let reregistered = Self(rawValue: "reregistered")
    package static let refused = Self(rawValue: "refused")
    package static let conflict = Self(rawValue: "conflict")
    package static let contested = Self(rawValue: "contested")
    package static let uncontested = Self(rawValue: "uncontested")
    package static let unregistered = Self(rawValue: "unregistered")
    package static let lateUnregister = Self(rawValue: "lateUnregister")
    package static let expired = Self(rawValue: "expired")
    package static let connectionClosed = Self(rawValue: "connectionClosed")
    package static let closing = Self(rawValue: "closing")
    package static let held = Self(rawValue: "held")
    package static let released = Self(rawValue: "released")
    package static let putAside = Self(rawValue: "putAside")
    package static let broughtBack = Self(rawValue: "broughtBack")
    package static let autoDrained = Self(rawValue: "autoDrained")
    package static let autoUndrained = Self(rawValue: "autoUndrained")
    package static let writePermissionWiped = Self(rawValue: "writePermissionWiped")
    package static let writePermissionAdded = Self(rawValue: "writePermissionAdded")
    package static let topicDeleted = Self(rawValue: "topicDeleted")
    package static let topicRegistered = Self(rawValue: "topicRegistered")
    package static let keyValueChanged = Self(rawValue: "keyValueChanged")
    package static let propertiesChanged = Self(rawValue: "propertiesChanged")
    package static let learned = Self(rawValue: "learned")
    package static let learnedDropped = Self(rawValue: "learnedDropped")
    package static let replaced = Self(rawValue: "replaced")
    // Gossip.
    package static let peerUp = Self(rawValue: "peerUp")
    package static let peerDown = Self(rawValue: "peerDown")
    package static let diverged = Self(rawValue: "diverged")
    package static let healed = Self(rawValue: "healed")
    // The history. A closed problem is no longer reported, although it was not fixed.
    package static let started = Self(rawValue: "started")
    package static let stopped = Self(rawValue: "stopped")
    package static let crashed = Self(rawValue: "crashed")
    package static let state = Self(rawValue: "state")
    package static let configured = Self(rawValue: "configured")
    package static let problemBegan = Self(rawValue: "problemBegan")
    package static let problemEnded = Self(rawValue: "problemEnded")
    package static let problemClosed = Self(rawValue: "problemClosed")
    // Only tools make these.
    package static let heartbeatsStopped = Self(rawValue: "heartbeatsStopped")
    package static let heartbeatsResumed = Self(rawValue: "heartbeatsResumed")
    package static let nodeUp = Self(rawValue: "nodeUp")
    package static let nodeDown = Self(rawValue: "nodeDown")
    package static let note = Self(rawValue: "note")
}

/// The kind of a divergence (`DivergenceKind.name`), or of a problem.
package struct EventCause: ReportedName, DefaultValue {
    package var rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }

    package init() { rawValue = "" }
    package init(_ problem: Problem) { rawValue = problem.kind.rawValue }

    package var problem: Problem? { Problem(rawValue: rawValue) }

    package static let missingHere = Self(rawValue: "missingHere")
    package static let missingThere = Self(rawValue: "missingThere")
    package static let lateHere = Self(rawValue: "lateHere")
    package static let lateThere = Self(rawValue: "lateThere")
    package static let content = Self(rawValue: "content")
    /// Other nodes receive the heartbeats that have stopped.
    package static let partition = Self(rawValue: "partition")
}

/// The state of a node.
package struct NodePhase: ReportedName {
    package var rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }

    package static let warming = Self(rawValue: "warming")
    package static let ready = Self(rawValue: "ready")
    package static let isolated = Self(rawValue: "isolated")
    /// Tools show this for a node that is not ready although its state says so.
    package static let unready = Self(rawValue: "unready")
}

/// Why a broker is in the report of gossip.
package struct BrokerSource: ReportedName {
    package var rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }

    package static let protected = Self(rawValue: "protected")
    package static let learned = Self(rawValue: "learned")
}

/// See `MasterAbsence`.
package struct MasterlessReason: ReportedName {
    package var rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }

    package static let lost = Self(rawValue: "lost")
    package static let acting = Self(rawValue: "acting")
    package static let readOnly = Self(rawValue: "readOnly")
}

/// Whether a topic can be written, or why it has no route.
package struct TopicCondition: ReportedName {
    package var rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }

    package static let writable = Self(rawValue: "writable")
    package static let notWritable = Self(rawValue: "notWritable")
    package static let notReady = Self(rawValue: "notReady")
    package static let neverRegistered = Self(rawValue: "neverRegistered")
    package static let deleted = Self(rawValue: "deleted")
    package static let dropped = Self(rawValue: "dropped")
    package static let brokerLeft = Self(rawValue: "brokerLeft")
    package static let unknown = Self(rawValue: "unknown")
}

/// See the failure detector's `ProbeStatus`.
package struct ProbeState: ReportedName {
    package var rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }

    package static let noAnswer = Self(rawValue: "noAnswer")
    package static let sharedAddress = Self(rawValue: "sharedAddress")
    package static let accessControl = Self(rawValue: "accessControl")
    package static let closesConnection = Self(rawValue: "closesConnection")
    package static let rejectsCertificate = Self(rawValue: "rejectsCertificate")
    package static let disabled = Self(rawValue: "disabled")
}
