/// RocketMQ's DataVersion: which state of its topics a broker speaks of. Equal when all three numbers are.
package struct RegistrationVersion: Hashable, Sendable {
    /// The term of the broker's controller; 0 without one.
    package var stateVersion: Int64
    /// When the state was made, in milliseconds since 1970 by the broker's clock.
    package var timestamp: Int64
    /// Raised with every change; nil when the broker sent `null`.
    package var counter: Int64?

    /// Puts the three together.
    package init(stateVersion: Int64, timestamp: Int64, counter: Int64?) {
        self.stateVersion = stateVersion
        self.timestamp = timestamp
        self.counter = counter
    }
}

/// A replica's last registration without its topics: what nodes tell each other to name it, compare it and explain it.
package struct RegistrationSummary: Hashable, Sendable {
    /// Who registered.
    package var identity: ReplicaIdentity
    /// Where a slave copies from; nil when not given.
    package var haAddress: String?
    /// RocketMQ's `__ZONE_NAME`; nil when not given.
    package var zone: String?
    /// Milliseconds of silence it is granted, its own `heartbeatTimeoutMillis` or the node's default.
    package var timeoutMillis: Int64
    /// Explains a difference, decides none.
    package var version: RegistrationVersion
    /// `enableActingMaster` as given: nil marks a 4.x broker.
    package var actingMaster: Bool?
    /// Keyed hash of the registration image: topics as registered and the fields above but for the version.
    package var registrationHash: UInt64
    /// Topics in the image.
    package var topicCount: Int
    /// Topics that the node's table still holds for the group though the replica no longer registers them; never shared.
    package var residueCount: Int

    /// Puts the parts together.
    package init(
        identity: ReplicaIdentity, haAddress: String? = nil, zone: String? = nil, actingMaster: Bool? = nil,
        timeoutMillis: Int64, version: RegistrationVersion, registrationHash: UInt64, topicCount: Int,
        residueCount: Int = 0
    ) {
        self.identity = identity
        self.version = version
        self.haAddress = haAddress
        self.zone = zone
        self.actingMaster = actingMaster
        self.timeoutMillis = timeoutMillis
        self.registrationHash = registrationHash
        self.topicCount = topicCount
        self.residueCount = residueCount
    }
}
