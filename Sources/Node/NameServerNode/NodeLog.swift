import Basics
import GossipCore
import NameServerCore
import Platform
import Remoting
import SecureTransport

/// A node's log: one line per state change, with its cause; none per heartbeat.
final class NodeLog {
    /// Written to directly by what has lines of its own.
    var logger: Logger
    private var limiter = LogLimiter()
    private var repeats = RepeatLimiter()

    init(logger: Logger) { self.logger = logger }

    func started(at address: Address, http: Address?) {
        var metadata: Logger.Metadata = ["address": "\(address)"]
        if let http { metadata["http"] = "\(http)" }
        logger.notice("serving", metadata: metadata)
    }

    func stopping(wait: Duration, deadline: Duration) {
        logger.notice(
            "stopping",
            metadata: ["wait": "\(wait.wholeMilliseconds) ms", "deadline": "\(deadline.wholeMilliseconds) ms"])
    }

    func stoodStill(for lost: Duration, now: Instant) {
        write(
            .warning, "stoodStill",
            "this node was paused; it probes the brokers whose heartbeats it missed before it expires any",
            ["event": "stoodStill", "for": "\(lost.wholeMilliseconds) ms"], now, about: "")
    }

    func persistFailed(path: String, error: PlatformError) {
        logger.error(
            "settings cannot be stored; the change is refused",
            metadata: ["file": "\(path)", "error": "\(error)"])
    }

    // MARK: TLS

    func certificateGenerated() {
        logger.warning(
            """
            a client uses TLS, and this node presents a self-signed test certificate. Set tls.certificate and \
            tls.privateKey in cluster.yaml, or tls.server.certPath, tls.server.keyPath and tls.test.mode.enable=false
            """)
    }

    func rsaCertificateGenerated() {
        logger.info("added an RSA test certificate for TLS clients that do not support ECDSA")
    }

    func certificateRenewed(certificate: String, privateKey: String) {
        logger.notice(
            "new certificate in use for new connections",
            metadata: ["certificate": "\(certificate)", "privateKey": "\(privateKey)"])
    }

    func certificateRefused(_ error: SecureTransportError, isRenewal: Bool) {
        logger.error(
            isRenewal
                ? "the changed certificate files are invalid; the old certificate stays in use. Fix the files"
                : "no certificate could be generated; TLS connections are closed", metadata: ["error": "\(error)"])
    }

    /// A change of the tables. A storm of one kind is cut down, and what was left out is counted.
    func event(_ event: TableEvent, now: Instant) {
        let level = Self.level(of: event.kind)
        guard level >= logger.logLevel else { return }
        // Whoever is turned down tries again, twice a minute and all day.
        let isRepeated = [.refused, .conflict, .lateUnregister].contains(event.kind)
        write(
            level, event.kind.rawValue, event.text, Self.metadata(event.kind.rawValue, event.broker), now,
            about: isRepeated ? "\(event.broker?.label ?? "") \(Self.withoutDigits(event.text))" : nil)
    }

    private static func metadata(_ kind: String, _ replica: ReplicaIdentity?) -> Logger.Metadata {
        guard let replica else { return ["event": kind] }
        return [
            "event": kind, "broker": replica.name, "id": "\(replica.id)", "cluster": replica.cluster,
            "address": replica.address,
        ]
    }

    // MARK: Gossip

    /// What gossip found; alarms say what to do.
    func gossip(_ event: GossipEvent, now: Instant) {
        var metadata = Self.metadata(event.kind.rawValue, event.replica)
        if let peer = event.peer { metadata["peer"] = "\(peer)" }
        if let kind = event.divergence { metadata["divergence"] = "\(kind.name)" }
        let isRepeated = [.refused, .stalled].contains(event.kind)
        write(
            event.level == .warning ? .warning : .info, "gossip-\(event.kind.rawValue)", event.text, metadata, now,
            about: isRepeated ? "\(event.peer ?? "") \(Self.withoutDigits(event.text))" : nil)
    }

    /// A connection from somebody who may not gossip with this node.
    func gossipRefused(_ address: Address?, _ problem: String, now: Instant) {
        write(
            .warning, "gossip-connection", "gossip connection refused: \(problem)",
            ["event": "refused", "address": "\(address?.description ?? "unknown")"], now,
            about: "\(address?.host ?? "") \(Self.withoutDigits(problem))")
    }

    func peerNotResolved(_ error: PlatformError, now: Instant) {
        write(
            .warning, "gossip-dns", "gossip with a peer waits for DNS: \(error)", ["event": "dns"], now,
            about: error.operation)
    }

    func discoveryFailed(_ name: Address, _ error: PlatformError, now: Instant) {
        write(
            .warning, "gossip-discovery",
            "the DNS lookup of gossip.discovery failed; the known peers are kept, and the lookup will be retried",
            ["event": "discovery", "name": "\(name)", "error": "\(error)"], now, about: "\(name)")
    }

    /// Frames between nodes can be read and forged by others, because the operator wants it so.
    func gossipInsecure() {
        logger.warning(
            """
            gossip is not encrypted (gossip.insecure: true): anyone who can reach the gossip port can keep dead \
            brokers in the routes
            """,
            metadata: ["event": "insecure"])
    }

    /// Ages and counts change with every line.
    private static func withoutDigits(_ text: String) -> String {
        String(decoding: text.utf8.filter { !(UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }, as: UTF8.self)
    }

    /// Writes a line, unless there were too many of its kind.
    ///
    /// - Parameter subject: what it is about, for lines that say nothing new when they come again: they do so ever more seldom.
    func write(
        _ level: LogLevel, _ kind: String, _ text: String, _ metadata: @autoclosure () -> Logger.Metadata,
        _ now: Instant,
        about subject: String? = nil
    ) {
        guard level >= logger.logLevel else { return }
        var repeated: String?
        if let subject {
            let (passes, leftOut) = repeats.admit("\(kind) \(subject)", now: now)
            guard passes else { return }
            if leftOut > 0 { repeated = "\(leftOut)" }
        }
        let (passes, suppressed) = limiter.admit(kind, now: now)
        if suppressed > 0 {
            logger.log(
                level: level, "similar messages were suppressed",
                metadata: ["event": "\(kind)", "count": "\(suppressed)"])
        }
        guard passes else { return }
        var metadata = metadata()
        metadata["repeated"] = repeated
        logger.log(level: level, text, metadata: metadata)
    }

    /// What an operator should look at is a warning; the rest is the cluster's ordinary life.
    private static func level(of kind: TableEvent.Kind) -> LogLevel {
        switch kind {
        case .refused, .conflict, .contested, .expired, .connectionClosed, .closing, .held, .lateUnregister, .putAside,
            .autoDrained, .replaced:
            .warning
        case .registered, .reregistered, .uncontested, .unregistered, .writePermissionWiped, .writePermissionAdded,
            .topicDeleted, .autoUndrained,
            .topicRegistered, .keyValueChanged, .propertiesChanged, .released, .broughtBack, .learned, .learnedDropped:
            .info
        }
    }
}
