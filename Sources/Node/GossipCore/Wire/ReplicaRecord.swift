import Basics

/// A replica as its node heard it first-hand: who, what and when, without topics.
///
/// | bytes | meaning |
/// |---|---|
/// | text, 0 to 1,024 | cluster |
/// | text, 0 to 1,024 | broker name |
/// | zigzag | broker id |
/// | text, 0 to 1,024 | address |
/// | 0, or 1 and text | address for slaves, 0 to 1,024 |
/// | 0, or 1 and text | zone, 0 to 1,024 |
/// | 1 | acting master: 0 not given, 1 false, 2 true |
/// | zigzag | timeout, milliseconds |
/// | zigzag, zigzag | DataVersion: state version, timestamp |
/// | 0, or 1 and zigzag | DataVersion: counter |
/// | 8 | registration hash |
/// | varint, varint | topics in the image, topics of the residue; at most 2^24 each |
/// | 2 varints | `ReportedHearing` |
/// | text, varint, 1 | only with `targetFlag`: the probe target's IP address, its port from 1 on, and 1 for TLS |
///
/// Whether its connection is open, and `targetFlag`, stand in a byte before the record.
package struct ReplicaRecord: Hashable, Sendable {
    /// What it registered.
    package var summary: RegistrationSummary
    /// When it was heard.
    package var hearing: ReportedHearing
    /// Whether the image lacks write bits because of an operator's wipe. Only a handover carries it.
    var isWiped = false
    /// Where the witness probes it. Only item answers and handovers carry it.
    package var probeTarget: ProbeEndpoint? {
        get { extras.probeTarget }
        set { extras.probeTarget = newValue }
    }
    /// For how long it has been asked in vain. Only a handover carries it.
    package var silence: Duration? {
        get { extras.silence }
        set { extras.silence = newValue }
    }

    private struct Extras: Hashable {
        var probeTarget: ProbeEndpoint?, silence: Duration?
    }

    /// At most one. An array takes 8 bytes in place, which keeps the memory bound of `GossipMessage.decode`.
    private var storedExtras: [Extras] = []
    private var extras: Extras {
        get { storedExtras.first ?? Extras() }
        set { storedExtras = newValue == Extras() ? [] : [newValue] }
    }

    /// Puts the parts together.
    package init(summary: RegistrationSummary, hearing: ReportedHearing) {
        self.summary = summary
        self.hearing = hearing
    }

    /// Bytes of the shortest record.
    static let leastBytes = 23

    /// The bit that announces a probe target.
    static let targetFlag: UInt8 = 0x10
    var flags: UInt8 { probeTarget == nil ? 0 : Self.targetFlag }

    /// Bytes of this record, exactly.
    var encodedSize: Int { summary.encodedSize + hearing.agesSize + (probeTarget?.encodedSize ?? 0) }

    func encode(into output: inout ByteWriter) {
        summary.encode(into: &output)
        hearing.encodeAges(into: &output)
        probeTarget?.encode(into: &output)
    }

    init(decoding reader: inout ByteReader, isConnected: Bool, flags: UInt8 = 0) throws(GossipFormatError) {
        summary = try RegistrationSummary(decoding: &reader)
        hearing = try ReportedHearing(decodingAges: &reader, isConnected: isConnected)
        if flags & Self.targetFlag != 0 { probeTarget = try ProbeEndpoint(decoding: &reader) }
    }
}

extension ProbeEndpoint: WireCodable {
    /// Whether it has a port and an IP address without a zone. A zone names an interface of one host only.
    var isCarriable: Bool {
        address.port > 0 && !address.host.utf8.contains(UInt8(ascii: "%")) && IPAddress(host: address.host) != nil
    }

    var ifCarriable: ProbeEndpoint? { isCarriable ? self : nil }

    var encodedSize: Int { WireSize.text(address.host) + WireSize.varint(UInt64(address.port)) + 1 }

    func encode(into output: inout ByteWriter) {
        output.append(text: address.host, atMost: WireLimits.hostBytes, "probe host")
        output.append(varint: UInt64(address.port))
        output.append(flag: isSecure)
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        let host = try reader.readText(atMost: WireLimits.hostBytes, "probe host")
        let port = UInt16(try reader.readCount(atMost: Int(UInt16.max), "probe port"))
        self.init(Address(host: host, port: port), isSecure: try reader.readFlag("probe TLS"))
        guard isCarriable else { throw GossipFormatError(.value, "probe target") }
    }
}

extension RegistrationSummary {
    /// Whether it may travel: its texts and counts are within `WireLimits`. Encoding one that may not traps.
    ///
    /// The default limits of the tables are the same; where an operator raised them, such a replica is not compared.
    package var isCarriable: Bool {
        let named = max(identity.cluster.utf8.count, identity.name.utf8.count, identity.address.utf8.count)
        let counts = 0...WireLimits.topicCount
        return max(named, haAddress?.utf8.count ?? 0, zone?.utf8.count ?? 0) <= WireLimits.nameBytes
            && counts.contains(topicCount)
            && counts.contains(residueCount)
    }

    /// Bytes on the wire, exactly.
    var encodedSize: Int {
        let texts = WireSize.text(identity.cluster) + WireSize.text(identity.name) + WireSize.text(identity.address)
        let optionals = WireSize.optionalText(haAddress) + WireSize.optionalText(zone) + 1
        let versions =
            WireSize.zigzag(version.stateVersion) + WireSize.zigzag(version.timestamp) + 1
            + (version.counter.map(WireSize.zigzag) ?? 0)
        let counts = WireSize.varint(UInt64(topicCount)) + WireSize.varint(UInt64(residueCount))
        return texts + optionals + versions + counts + WireSize.zigzag(identity.id) + WireSize.zigzag(timeoutMillis) + 8
    }

    func encode(into output: inout ByteWriter) {
        output.append(text: identity.cluster, atMost: WireLimits.nameBytes, "cluster")
        output.append(text: identity.name, atMost: WireLimits.nameBytes, "broker")
        output.append(zigzag: identity.id)
        output.append(text: identity.address, atMost: WireLimits.nameBytes, "address")
        output.append(optionalText: haAddress, atMost: WireLimits.nameBytes, "address for slaves")
        output.append(optionalText: zone, atMost: WireLimits.nameBytes, "zone")
        output.append(actingMaster.map { $0 ? 2 : 1 } ?? 0 as UInt8)
        output.append(zigzag: timeoutMillis)
        output.append(zigzag: version.stateVersion)
        output.append(zigzag: version.timestamp)
        output.append(flag: version.counter != nil)
        if let counter = version.counter { output.append(zigzag: counter) }
        output.append(bigEndian: registrationHash)
        output.append(count: topicCount, atMost: WireLimits.topicCount, "topics")
        output.append(count: residueCount, atMost: WireLimits.topicCount, "residue")
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        let identity = ReplicaIdentity(
            cluster: try reader.readText(atMost: WireLimits.nameBytes, "cluster"),
            name: try reader.readText(atMost: WireLimits.nameBytes, "broker"), id: try reader.readSigned("broker id"),
            address: try reader.readText(atMost: WireLimits.nameBytes, "address"))
        let haAddress = try reader.readOptionalText(atMost: WireLimits.nameBytes, "address for slaves")
        let zone = try reader.readOptionalText(atMost: WireLimits.nameBytes, "zone")
        let acting = try reader.readByte("acting master")
        guard acting <= 2 else { throw GossipFormatError(.value, "acting master") }
        let timeout = try reader.readSigned("timeout")
        let version = RegistrationVersion(
            stateVersion: try reader.readSigned("state version"), timestamp: try reader.readSigned("timestamp"),
            counter: try reader.readFlag("counter") ? try reader.readSigned("counter") : nil)
        self.init(
            identity: identity, haAddress: haAddress, zone: zone, actingMaster: acting == 0 ? nil : acting == 2,
            timeoutMillis: timeout, version: version, registrationHash: try reader.readWord("registration hash"),
            topicCount: try reader.readCount(atMost: WireLimits.topicCount, "topics"),
            residueCount: try reader.readCount(atMost: WireLimits.topicCount, "residue"))
    }
}
