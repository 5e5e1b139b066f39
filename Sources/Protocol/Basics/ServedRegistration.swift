/// A replica that a node serves, heard or learned, as it is handed to a node that starts.
package struct ServedRegistration: Hashable, Sendable {
    /// The number of its entry in the tables.
    package var number: UInt64
    /// Of one that the node hears itself; nil for a learned one.
    package var token: ReplicaToken?
    /// What it registered, with the topics that were registered one by one.
    package var summary: RegistrationSummary
    /// At least the bytes of its image.
    package var imageBytes: Int
    /// Its topics are entering the tables right now: what the image has is not all.
    package var isUnderWay: Bool
    /// Since when it has been asked in vain; nil if it answers, or is not probed.
    package var silentSince: Instant?
    /// Whether an operator's wipe of the write permission is in force.
    package var isWiped = false

    /// Puts the parts together.
    package init(
        number: UInt64, token: ReplicaToken? = nil, summary: RegistrationSummary, imageBytes: Int,
        isUnderWay: Bool = false
    ) {
        self.number = number
        self.token = token
        self.summary = summary
        self.imageBytes = imageBytes
        self.isUnderWay = isUnderWay
    }
}
