/// What one node's gossip did since it started.
package struct GossipCounters: Hashable, Sendable {
    /// Exchanges completed, as either side.
    package var exchanges = 0
    /// Frames sent.
    package var framesSent = 0
    /// Frames received and understood.
    package var framesReceived = 0
    /// Bytes of the frames sent.
    package var bytesSent = 0
    /// Bytes of the frames received.
    package var bytesReceived = 0
    /// Frames that were no frames, or said what nobody may say; their link was closed.
    package var malformedFrames = 0
    /// Answers that nothing asked for: late, repeated or forged.
    package var unsolicitedAnswers = 0
    /// Connections turned down: other label, other key, unknown name.
    package var refusedLinks = 0
    /// Exchanges that got no answer in time.
    package var missedExchanges = 0
    /// Differences worked out.
    package var reconciliations = 0
    /// Sketches that did not decode, so that the list was asked for.
    package var failedDecodings = 0
    /// Removals put off.
    package var holds = 0
    /// Registrations learned.
    package var learned = 0
    /// Writes of other nodes taken over.
    package var operations = 0
    /// Writes not taken over because the key may have been deleted since.
    package var quarantinedOperations = 0
    /// Writes not taken over because of a limit.
    package var refusedOperations = 0
    /// Requests put off because the peer's share of this node's work was used up.
    package var busyAnswers = 0
    /// Warnings that the tables of this node and of a peer differ.
    package var alarms = 0

    /// Each counter with its name, in the order of a node's status.
    package var named: [(name: String, value: Int)] {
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
