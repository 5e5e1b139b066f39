/// What one node's gossip did since it started.
public struct GossipCounters: Hashable, Sendable {
    /// Exchanges completed, as either side.
    public var exchanges = 0
    /// Frames sent.
    public var framesSent = 0
    /// Frames received and understood.
    public var framesReceived = 0
    /// Bytes of the frames sent.
    public var bytesSent = 0
    /// Bytes of the frames received.
    public var bytesReceived = 0
    /// Frames that were no frames, or said what nobody may say; their link was closed.
    public var malformedFrames = 0
    /// Answers that nothing asked for: late, repeated or forged.
    public var unsolicitedAnswers = 0
    /// Connections turned down: other label, other key, unknown name.
    public var refusedLinks = 0
    /// Exchanges that got no answer in time.
    public var missedExchanges = 0
    /// Differences worked out.
    public var reconciliations = 0
    /// Sketches that did not decode, so that the list was asked for.
    public var failedDecodings = 0
    /// Removals put off.
    public var holds = 0
    /// Registrations learned.
    public var learned = 0
    /// Writes of other nodes taken over.
    public var operations = 0
    /// Writes not taken over because the key may have been deleted since.
    public var quarantinedOperations = 0
    /// Writes not taken over because of a limit.
    public var refusedOperations = 0
    /// Requests put off because the peer's share of this node's work was used up.
    public var busyAnswers = 0
    /// Warnings that the tables of this node and of a peer differ.
    public var alarms = 0
    /// The key-values that the node has copied at its start.
    package var copiedKeyValues = 0

    /// Each counter with its name, in the order of a node's status.
    public var named: [(name: String, value: Int)] {
        [
            ("exchanges", exchanges), ("framesSent", framesSent), ("framesReceived", framesReceived),
            ("bytesSent", bytesSent), ("bytesReceived", bytesReceived), ("malformedFrames", malformedFrames),
            ("unsolicitedAnswers", unsolicitedAnswers), ("refusedLinks", refusedLinks),
            ("missedExchanges", missedExchanges), ("reconciliations", reconciliations),
            ("failedDecodings", failedDecodings), ("holds", holds), ("learned", learned), ("busyAnswers", busyAnswers),
            ("operations", operations), ("quarantinedOperations", quarantinedOperations),
            ("refusedOperations", refusedOperations), ("alarms", alarms),
        ]
    }
}
