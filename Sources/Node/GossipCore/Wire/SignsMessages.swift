import Basics

/// What a node notices of a replica, heartbeats or not: how long ago it heard of it, and for how long it listened in vain.
///
/// | bytes | meaning |
/// |---|---|
/// | varint | age of the last thing that came from its machine, milliseconds, rounded up |
/// | varint | age of the last thing that its process said, milliseconds, rounded up |
/// | varint | only with a silence: milliseconds, rounded down |
/// | varint | only with an unanswered question: milliseconds, rounded down |
///
/// A node sends the age of the last heartbeat or answer as both ages, and the age of the last answer at the listen port as the
/// silence. The receiver ignores the second age and the unanswered question.
package struct ReportedSigns: Hashable, Sendable {
    /// Since anything last came from its machine, at most; acknowledgements of its kernel count.
    package var machineAge: Duration
    /// Since its process last said anything, at most.
    package var processAge: Duration
    /// For how long the node has surely listened to its machine and heard nothing; nil when it cannot say.
    package var silence: Duration?
    /// For how long its process has surely left a question unanswered, though its machine was heard; nil when none is open.
    package var unanswered: Duration?

    /// Puts the parts together.
    package init(machineAge: Duration, processAge: Duration, silence: Duration? = nil, unanswered: Duration? = nil) {
        self.machineAge = machineAge
        self.processAge = processAge
        self.silence = silence
        self.unanswered = unanswered
    }
}

/// The answer about one replica.
///
/// | bytes | meaning |
/// |---|---|
/// | 8 | keyed hash of the replica's identity |
/// | 1 | 0 no first-hand entry (and the end); else 1, plus 2 with a silence, plus 4 with an unanswered question |
/// | rest | `ReportedSigns` |
package struct SignsReport: Hashable, Sendable {
    /// Keyed hash of the replica's identity.
    package var replica: UInt64
    /// Nil when the node has no first-hand entry.
    package var signs: ReportedSigns?

    /// Puts the parts together.
    package init(replica: UInt64, signs: ReportedSigns?) {
        self.replica = replica
        self.signs = signs
    }

    /// Bytes of the shortest report.
    static let leastBytes = 9
}

extension GossipMessage {
    /// Asks what a node notices of replicas that are quiet at the sender.
    ///
    /// | bytes | meaning |
    /// |---|---|
    /// | 8 | nonce |
    /// | varint, 8 each | hashes of the replicas asked about, at most 1,024 |
    package struct SignsRequest: Hashable, Sendable {
        /// Fresh and random; the answer must echo it.
        package var nonce: UInt64
        /// At most `WireLimits.asks`.
        package var replicas: [UInt64]

        /// Puts the parts together.
        package init(nonce: UInt64, replicas: [UInt64]) {
            self.nonce = nonce
            self.replicas = replicas
        }
    }

    /// What the sender notices of the replicas asked about, first-hand only.
    ///
    /// | bytes | meaning |
    /// |---|---|
    /// | 8 | nonce of the request |
    /// | 8 | clock, nanoseconds |
    /// | varint, `SignsReport` each | at most 1,024, 29 bytes each at the most |
    package struct Signs: Hashable, Sendable {
        /// The nonce of the frame it answers.
        package var echo: UInt64
        /// The sender's clock as it writes this: after it received the request.
        package var clock: Instant
        /// At most `WireLimits.asks`.
        package var reports: [SignsReport]

        /// Puts the parts together.
        package init(echo: UInt64, clock: Instant, reports: [SignsReport]) {
            self.echo = echo
            self.clock = clock
            self.reports = reports
        }
    }
}

extension SignsReport: WireCodable {
    private static let (isKnown, hasSilence, hasQuestion): (UInt8, UInt8, UInt8) = (1, 2, 4)

    func encode(into output: inout ByteWriter) {
        output.append(bigEndian: replica)
        guard let signs else { return output.append(0 as UInt8) }
        output.append(
            Self.isKnown | (signs.silence == nil ? 0 : Self.hasSilence)
                | (signs.unanswered == nil ? 0 : Self.hasQuestion))
        output.append(span: signs.machineAge)
        output.append(span: signs.processAge)
        if let silence = signs.silence { output.append(span: silence) }
        if let unanswered = signs.unanswered { output.append(span: unanswered) }
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        replica = try reader.readWord("replica")
        let flags = try reader.readByte("signs")
        guard flags != 0 else { return }
        guard flags & Self.isKnown != 0, flags <= Self.isKnown | Self.hasSilence | Self.hasQuestion else {
            throw GossipFormatError(.value, "signs")
        }
        signs = ReportedSigns(
            machineAge: try reader.readSpan("age of the machine"),
            processAge: try reader.readSpan("age of the process"),
            silence: flags & Self.hasSilence != 0 ? try reader.readSpan("silence") : nil,
            unanswered: flags & Self.hasQuestion != 0 ? try reader.readSpan("unanswered question") : nil)
    }
}

extension GossipMessage.SignsRequest: WireCodable {
    func encode(into output: inout ByteWriter) {
        output.append(bigEndian: nonce)
        output.append(words: replicas, atMost: WireLimits.asks, "replicas asked about")
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        nonce = try reader.readWord("nonce")
        replicas = try reader.readWords(atMost: WireLimits.asks, "replicas asked about")
    }
}

extension GossipMessage.Signs: WireCodable {
    func encode(into output: inout ByteWriter) {
        output.append(bigEndian: echo)
        output.append(clock: clock)
        output.append(list: reports, atMost: WireLimits.asks, "signs")
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        echo = try reader.readWord("echo")
        clock = try reader.readClock("clock")
        reports = try reader.readList(atMost: WireLimits.asks, of: SignsReport.leastBytes, "signs")
    }
}
