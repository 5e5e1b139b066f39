import AccessControl
import Basics
import GossipCore
import NameServerCore
import Platform
import Remoting
import RemotingTransport
import SecureTransport

/// One accepted connection of a broker, client or tool.
///
/// Requests of one connection are handled in order. While a large registration is on its way into the tables, or waits for
/// room to be decoded, or a change waits for the disk, the connection is paused: later requests stay unread, so none
/// overtakes. One read may bring thousands of requests; they are served in turns, between which the loop serves others and
/// sees whether the peer reads.
final class ClientConnection: StreamHandler {
    /// Answer bytes after which a turn is over: a client's usual batch stays one write, and what the answers of one turn
    /// take beyond it is one answer.
    private static let turnBytes = 256 << 10
    /// Time after which a turn is over: what others may have to wait, beside the one request under way.
    private static let turnTime = Duration.milliseconds(2)
    /// How exactly it is known who has been idle for longest: busy connections pay a comparison a request.
    private static let tellingInterval = Duration.milliseconds(100)
    /// Bytes of a lookup's answer that was copied, not made with much work.
    private static let shortAnswer = 4 << 10

    let id: UInt64
    /// Outlives its connections. Checking that would cost a fifth of a lookup once the node has a weak reference: then
    /// each check goes to memory of its own.
    private unowned(unsafe) let node: NameServerNode
    /// What answers are written to: the accepted stream, or TLS over it.
    private var stream: any ByteStream
    /// TLS over the accepted stream, once its first byte has asked for it.
    private var secured: SecureStream?
    /// The answer that waits, already encoded.
    private var heldAnswer: [UInt8] = []
    /// Disk writes and registrations under way that this connection waits for; few bytes, since idle connections have it, too.
    private var waitCount: Int32 = 0
    /// The first bytes tell a PROXY header, and whether the connection is plain.
    private var isGreeting = true
    private var isDraining = false
    private(set) var isClosed = false
    /// Requests of these classes are served without a look at who sends them.
    private var unconditional: RequestClasses
    /// Whether the requests of brokers need only a look at their cluster.
    private var needsOnlyCluster = false
    /// The RocketMQ cluster that the last request of a broker has named, if it may not register.
    private var refusedCluster: RefusedCluster?
    /// Whether its view has `clientsOnly`. Then only route lookups are served without that look.
    private var isClientsOnly = false
    /// Whether its first lookup will make it a caller. Hearsay's own tools, which ask for every topic, are none.
    private var awaitsFirstLookup = true
    /// Whether it has listed all topics.
    private var hasListed = false
    /// The port of its address view; 0 for the main port.
    private let viewPort: UInt16
    private var caller = Caller()
    private var proxied: ProxiedSource?
    /// Where it stands among those that the node has room for; nil once it must go.
    var place: ConnectionRoom.Place?
    /// From when on a request moves it behind all others there; at first, when it began.
    private var tellsAt: Instant

    init(node: NameServerNode, stream: any ByteStream, viewPort: UInt16) {
        self.node = node
        self.stream = stream
        tellsAt = node.platform.now
        id = stream.id
        unconditional = node.access.policy.unconditional(for: RequestOrigin(peer: stream.remoteAddress))
        self.viewPort = viewPort
        if viewPort != 0 || node.access.policy.rules.clusters != nil { policyChanged() }
    }

    func streamOpened(_ stream: any ByteStream) {}

    func stream(
        _ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter
    ) -> Consumption {
        if let secured, stream !== secured { return secured.stream(stream, received: bytes, output: &output) }
        // Each read of the property retains the node, so the path of a request gets it as a parameter.
        let node = node
        node.underWay.pointee = RequestUnderWay(code: RequestUnderWay.unread, connection: id)
        defer { node.underWay.pointee = RequestUnderWay() }
        var skipped = 0
        do throws(RemotingError) {
            if isGreeting {
                switch try ProxyHeader.recognise(bytes) {
                case .absent: break
                case .incomplete(let needed): return Consumption(consumed: 0, needed: needed)
                case .header(let length, let source):
                    skipped = length
                    proxied = ProxiedSource(source)
                    policyChanged()
                }
                // Nothing behind the header yet: which protocol it is remains to be seen.
                guard skipped < bytes.count else { return Consumption(consumed: 0, needed: skipped + 1) }
                isGreeting = false
                if let tls = node.tls {
                    // No plain frame begins so: its length would exceed every limit.
                    if bytes[skipped] == SecureStream.firstByte {
                        return secure(stream, tls, bytes, behind: skipped, &output)
                    }
                    if tls.options.mode == .enforcing { return refuse(stream, bytes, behind: skipped, .plainText) }
                }
            }
            var turn = Turn()
            var consumption = try Consumption.frames(
                in: UnsafeRawBufferPointer(rebasing: bytes[skipped...]), limit: node.options.frameLimit
            ) { frame throws(RemotingError) in
                let mayGoOn = try handle(frame, at: node, &turn, output: &output)
                return mayGoOn && output.count < Self.turnBytes && waitCount == 0 && !isClosed
            }
            if turn.lookups > 0, node.latency.answered(lookups: turn.lookups, since: turn.start) {
                node.latency.measured(since: turn.start, now: node.platform.now)
            }
            consumption.consumed += skipped - turn.unread
            if consumption.consumed < bytes.count, consumption.needed == 0, waitCount == 0 {
                // The turn is over: the rest is offered again after the others, once the peer has taken its answers.
                stream.pauseReading()
                stream.resumeReading()
            }
            return consumption
        } catch {
            // protocol.md 1.14: malformed input is not answered. Answers to earlier frames leave first.
            return refuse(stream, bytes, behind: skipped, .malformed(error))
        }
    }

    /// Closes the connection and logs why.
    ///
    /// - Parameter header: the length of a PROXY header at the start of `bytes`; nil if they need not be looked at.
    @inline(never)
    private func refuse(
        _ stream: any ByteStream, _ bytes: UnsafeRawBufferPointer, behind header: Int?, _ reason: ConnectionRefusal
    ) -> Consumption {
        let foreign = header.flatMap { ConnectionRefusal(foreignBytes: UnsafeRawBufferPointer(rebasing: bytes[$0...])) }
        // A health check or a port scanner sends no request of RocketMQ.
        var isLogged = true
        if case .plainText = reason, let request = Frame.withoutBody(in: .init(rebasing: bytes[(header ?? 0)...])) {
            request.withUnsafeBytes { request in
                guard case .frame(let frame)? = try? Frame.first(in: request), (try? node.header.decode(frame)) != nil
                else { return }
                // With --tls, Hearsay's commands first check without TLS that this is no replication port.
                isLogged = node.header.field("hearsayUsesTLS") == nil
                reportRefusal(reason.text(node.options))
            }
        }
        if isLogged { node.logRefusal(foreign ?? reason, of: proxied?.address ?? stream.remoteAddress) }
        stream.closeAfterWriting()
        return Consumption(consumed: bytes.count)
    }

    /// Reports the refused request in the node's `header`, if it is a registration or a client's lookup.
    private func reportRefusal(_ reason: String, isForCluster: Bool = false) {
        if node.header.code == RequestCode.registerBroker {
            node.core.registrationRefused(on: id)
            if isForCluster { return node.refusedBrokers.note(from: clientHost, .cluster) }
            let isOutside = !node.access.policy.admits(.register, from: origin)
            node.refusedBrokers.note(from: clientHost, isOutside ? .address(origin) : .other(reason))
        } else if node.header.code == RequestCode.getRouteInfoByTopic, node.header.field("hearsayInspects") == nil {
            node.findings.refused(client: clientHost, because: reason)
        }
    }

    /// Puts TLS between the accepted stream and this connection; its first record begins behind a PROXY header.
    private func secure(
        _ outer: any ByteStream, _ tls: RemotingTLS, _ bytes: UnsafeRawBufferPointer, behind header: Int,
        _ output: inout ByteWriter
    ) -> Consumption {
        let records = UnsafeRawBufferPointer(rebasing: bytes[header...])
        guard let context = tls.contextForClient() else { return refuse(outer, bytes, behind: nil, .noCertificate) }
        var limits = SecureOptions()
        limits.plaintextLimit = 2 * node.options.frameLimit
        let secured = SecureStream.accept(outer, on: node.platform, context: context, secure: limits)
        secured.setHandler(self)
        self.secured = secured
        stream = secured
        secured.streamOpened(outer)
        var consumption = secured.stream(outer, received: records, output: &output)
        consumption.consumed += header
        return consumption
    }

    /// The frames of one read, or those for which there was time.
    private struct Turn {
        var isBegun = false
        var start = Instant.zero
        /// As of the last time the clocks were read.
        var now = Instant.zero
        var wallTime = WallTime(milliseconds: 0)
        /// Whether no time to speak of has passed since.
        var isCurrent = false
        /// Lookups answered so fast that nobody looked at the clock.
        var lookups = 0
        /// Bytes of the last frame when it must be handed in again.
        var unread = 0
    }

    /// Answers a frame; says whether the turn, which begins with its first frame, has time for another.
    @inline(__always)
    private func handle(_ frame: Frame, at node: NameServerNode, _ turn: inout Turn, output: inout ByteWriter)
        throws(RemotingError) -> Bool
    {
        node.underWay.pointee.code = RequestUnderWay.unread
        try node.header.decode(frame)
        node.underWay.pointee.code = max(RequestUnderWay.unread, node.header.code)
        let code = node.header.code
        if unconditional.isSuperset(of: node.classes[code]),
            code == RequestCode.getRouteInfoByTopic || !isClientsOnly
        {
            return serve(frame, at: node, &turn, &output)
        }
        return serveIfAllowed(frame, &turn, &output)
    }

    /// Serves a request whose sender must be looked at, and writes down what was administered.
    @inline(never)
    private func serveIfAllowed(_ frame: Frame, _ turn: inout Turn, _ output: inout ByteWriter) -> Bool {
        if needsOnlyCluster, node.classes[node.header.code] == RequestClasses(.register),
            node.header.code != RequestCode.registerTopicInNameServer,
            node.access.policy.rules.admitsCluster(of: node.header)
        {
            refusedCluster = nil
            return serve(frame, at: node, &turn, &output)
        }
        let (access, origin) = (node.access, origin)
        if node.header.isResponse { return true }
        if !turn.isCurrent { readClocks(&turn) }
        // Looking at signatures takes time.
        turn.isCurrent = false
        var accessKey: String?
        let refusal = access.refusal(
            of: node.header, body: frame.body, from: origin, clusters: clusters(of: frame), accessKey: &accessKey,
            output: &output)
        if let refusal {
            reportRefusal(refusal.remark, isForCluster: refusal.reason == .cluster)
            return hasTime(&turn)
        }
        guard RequestClass(of: node.header.code) == .administer else { return serve(frame, at: node, &turn, &output) }
        var record = AuditRecord(node.header, body: frame.body, from: origin, accessKey: accessKey)
        let (start, heldStart) = (output.count, heldAnswer.count)
        let mayGoOn = serve(frame, at: node, &turn, &output)
        if node.keyValues?.audit(record, of: self) == true { return mayGoOn }
        record.result = heldAnswer.withUnsafeBytes { held in
            // An answer that waits for the disk is no longer in the output.
            AuditRecord.result(of: output.count > start ? output.bytes[start...] : held[heldStart...])
        }
        access.audit.write(record)
        return mayGoOn
    }

    /// The RocketMQ clusters that a broker's request speaks for; none for other requests, and if all clusters may register.
    private func clusters(of frame: Frame) -> [String] {
        let rules = node.access.policy.rules
        guard rules.clusters != nil, RequestClass(of: node.header.code) == .register else { return [] }
        guard node.header.code == RequestCode.registerTopicInNameServer else {
            guard let name = node.header.string("clusterName") else { return [] }
            refusedCluster = rules.admits(cluster: name) ? nil : RefusedCluster(name)
            return [name]
        }
        // 217 names only broker groups, and a stray broker may have the name of one that is allowed.
        if let name = refusedCluster?.name, !rules.admits(cluster: name), !node.core.hasBroker(on: id) { return [name] }
        guard needsOnlyCluster || node.access.policy.admits(.register, from: origin) else { return [] }
        let queues = (try? TopicRouteData.decode(frame.body))?.queueDatas ?? []
        return Set(queues.map(\.brokerName)).compactMap { node.core.cluster(ofGroup: $0) }.sorted()
    }

    /// Where requests come from.
    private var origin: RequestOrigin {
        var origin = RequestOrigin(
            peer: stream.remoteAddress, forwarding: proxied.map { .proxied($0.address) } ?? .direct)
        origin.dialled = stream.localAddress
        origin.isOwnHost = origin.dialled?.host == origin.peer.host
        if caller.view != .mainPort { origin.portClasses = node.core.views[Int(caller.view)].classes }
        if caller.view == .mainPort, viewPort != 0 { origin.portClasses = [] }
        origin.isClientsOnly = isClientsOnly
        return origin
    }

    /// The policy or the views have changed, or who speaks here has become known.
    func policyChanged() {
        let view = node.core.views.firstIndex { $0.port == viewPort }
        caller.view = view.map { ViewIndex($0) } ?? .mainPort
        isClientsOnly = view.map { node.core.views[$0].clientsOnly } ?? false
        unconditional = node.access.policy.unconditional(for: origin)
        needsOnlyCluster =
            node.access.policy.rules.clusters != nil && unconditional.remove(RequestClasses(.register)) != nil
            && !isClientsOnly
        if view == nil, viewPort != 0 { abandon() }
    }

    /// Closes the connection if the node's TLS settings would no longer accept it.
    ///
    /// - Parameter hasNewAuthority: whether the clients' certificates were verified against another authority, or none.
    func tlsChanged(hasNewAuthority: Bool) {
        guard !isGreeting else { return }
        if let secured {
            guard node.tls?.options.clientCertificates == .require else { return }
            if hasNewAuthority || secured.session?.certificateSubject == nil { abandon() }
        } else if node.tls?.options.mode == .enforcing {
            node.logRefusal(.plainText, of: proxied?.address ?? remoteAddress)
            abandon()
        }
    }

    /// Counts this connection's lookups from now on, or tries again with the next one.
    @inline(never)
    private func becomeCaller(now: Instant) {
        guard node.header.field("hearsayInspects") == nil else {
            awaitsFirstLookup = false
            return
        }
        caller.slot = node.core.addCaller(
            at: proxied?.address ?? stream.remoteAddress, language: node.header.language,
            version: node.header.version, view: caller.view, now: now)
        if secured != nil { node.core.noteTLS(of: caller) }
        if hasListed { node.core.noteListing(by: caller, now: now) }
        awaitsFirstLookup = caller.slot == 0
    }

    /// Serves a request that may be served.
    @inline(__always)
    private func serve(_ frame: Frame, at node: NameServerNode, _ turn: inout Turn, _ output: inout ByteWriter) -> Bool
    {
        if !turn.isCurrent { readClocks(&turn) }
        if turn.now >= tellsAt {
            tellsAt = turn.now + Self.tellingInterval
            node.makeRoom(for: self)
        }
        let code = node.header.code
        if code == RequestCode.getRouteInfoByTopic {
            if awaitsFirstLookup { becomeCaller(now: turn.now) }
        } else if code == RequestCode.getAllTopicListFromNameServer {
            hasListed = true
            node.core.noteListing(by: caller, now: turn.now)
        } else if code >= RequestCode.getNodeStatus {
            awaitsFirstLookup = false
            if node.refusesWithoutStore(&output) { return true }
            if !node.header.isResponse, !node.header.isOneway, node.answerStatus(to: origin, &output) { return true }
        } else if code <= RequestCode.deleteKVConfig || code == RequestCode.getKVListByNamespace {
            if node.refusesWithoutStore(&output) || node.refusesUnorderedWrite(of: self, &output) { return true }
        }
        let answerStart = output.count
        let handled = node.core.handle(
            node.header, body: frame.body, from: id, as: caller, now: turn.now, wallTime: turn.wallTime,
            output: &output, directives: &node.directives)
        // A lookup takes a fraction of a microsecond, and a read holds some four hundred at most; who asks for more does not.
        turn.isCurrent =
            node.header.code == RequestCode.getRouteInfoByTopic && output.count - answerStart < Self.shortAnswer
        switch handled {
        case .done:
            if !node.directives.isEmpty, node.advance(for: self) { hold(&output, from: answerStart) }
        case .store(let write):
            if let keyValues = node.keyValues {
                beginWaiting()
                keyValues.add(write, of: self)
                if keyValues.damage != nil, node.header.field("hearsayEndsImport") != nil {
                    node.advance { node.gossip?.hand { core, _, _ in core.endRepair() } }
                }
            } else {
                node.core.finish(write, output: &output, directives: &node.directives)
                node.advance()
            }
        case .decode(let pending):
            beginWaiting()
            node.registrations.add(pending, of: self)
        case .wait(let bytes):
            turn.unread = frame.length
            beginWaiting()
            node.registrations.wait(self, for: bytes)
        }
        if waitCount > 0 {
            node.latency.waits(RequestKind(node.header.code), on: id, since: turn.start)
            return false
        }
        if turn.isCurrent {
            turn.lookups += 1
            return true
        }
        let hasTime = hasTime(&turn)
        node.latency.record(
            RequestKind(node.header.code), turn.now.nanoseconds - turn.start.nanoseconds)
        return hasTime
    }

    private func hasTime(_ turn: inout Turn) -> Bool {
        readClocks(&turn)
        return turn.now - turn.start < Self.turnTime
    }

    private func readClocks(_ turn: inout Turn) {
        turn.now = node.platform.now
        // A turn is two milliseconds, and the wall clock has no finer steps than one.
        if !turn.isBegun { (turn.start, turn.wallTime) = (turn.now, node.platform.wallTime) }
        turn.isBegun = true
        turn.isCurrent = true
    }

    var remoteAddress: Address { stream.remoteAddress }
    /// The host that a PROXY header names, or else the peer's. It is only for messages.
    var clientHost: String { (proxied?.address ?? remoteAddress).host }
    var isSecure: Bool { secured != nil }

    /// The large registration that this connection waited for is over.
    func answered(_ answer: UnsafeRawBufferPointer) {
        guard !isClosed else { return }
        heldAnswer += answer
        endWaiting()
    }

    /// The registration for which there was no room may be handed in again.
    func roomCame() { endWaiting() }

    private func hold(_ output: inout ByteWriter, from start: Int) {
        heldAnswer += UnsafeRawBufferPointer(rebasing: output.bytes[start...])
        output.truncate(to: start)
    }

    /// What was answered did not come true.
    func replaceHeldAnswer(with answer: UnsafeRawBufferPointer) { heldAnswer = Array(answer) }

    /// Whether it waits for the disk or a large registration.
    var isWaiting: Bool { waitCount > 0 }

    /// One more thing the next answer waits for.
    func beginWaiting() {
        waitCount += 1
        if waitCount == 1 { stream.pauseReading() }
    }

    /// One thing less; the last one sends the held answer and reads on.
    func endWaiting() {
        waitCount -= 1
        guard waitCount == 0, !isClosed else { return }
        node.latency.leaves(id, now: node.platform.now)
        heldAnswer.withUnsafeBytes { stream.write($0) }
        heldAnswer = []
        if isDraining { stream.closeAfterWriting() } else { stream.resumeReading() }
    }

    /// Closes once nothing of this connection waits any more.
    func drain() {
        isDraining = true
        if waitCount == 0 { stream.closeAfterWriting() }
    }

    /// Closes now.
    func abandon() { stream.close() }

    func streamClosed(_ stream: any ByteStream, reason: CloseReason) {
        if let secured, stream !== secured {
            // Its own close comes back here.
            return secured.streamClosed(stream, reason: reason)
        }
        let isGRPC = secured?.wantsHTTP2 == true
        secured = nil
        isClosed = true
        node.core.callerClosed(caller)
        if waitCount > 0 { node.latency.leaves(id, now: node.platform.now) }
        node.connectionCounts.closed(for: reason)
        switch reason {
        case _ where isGRPC: node.logRefusal(.grpc, of: proxied?.address ?? stream.remoteAddress)
        case .slowPeer: node.logRefusal(.slowReader, of: stream.remoteAddress)
        // A client that just exits was not refused. One that rejects the handshake sends an alert first.
        case .secure(.truncated), .secure(.peerLeft): break
        case .secure(let failure):
            node.logRefusal(.tlsFailed(failure), of: stream.remoteAddress)
            switch failure {
            case .noPeerCertificate, .peerCertificate:
                let reason = ConnectionRefusal.tlsFailed(failure).text(node.options)
                node.refusedBrokers.noteHandshake(from: clientHost, because: reason)
            default: break
            }
        default: break
        }
        node.connectionClosed(self)
    }
}

/// A name on the heap, because few connections have one.
private final class RefusedCluster {
    /// The longest name that is kept, in bytes.
    private static let nameBytes = 1_024

    let name: String

    init(_ name: String) { self.name = String(decoding: name.utf8.prefix(Self.nameBytes), as: UTF8.self) }
}

/// What a PROXY header says; on the heap, for few connections have one.
private final class ProxiedSource {
    /// Nil when it names none.
    let address: Address?

    init(_ address: Address?) { self.address = address }
}
