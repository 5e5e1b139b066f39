// The NameServer's decisions, without sockets, files or clocks.
//
//     request bytes ──CommandHeader──▶ handle ──▶ one answer frame, in the caller's buffer
//     closed connection ─────────────▶ connectionClosed     │
//     timer ─────────────────────────▶ scan                 └──▶ directives: close, notify, persist, log
//
// `NameServer` only dispatches. `RegistrationPipeline` takes the brokers' requests into the `BrokerRegistry`, `RouteResponder`
// answers clients from it, and `KeyValueStore` has the key-values. The directory Interface has the other public members.

import Basics
import FailureDetector
import NodeReport
import Remoting
import Serving

/// One node's tables and its answer to every request (protocol.md section 2, behaviour of 5.3.3).
///
/// Not thread-safe, never blocks, reads no clock. Requests take effect in the order in which they are handed in, so what
/// belongs to an older registration can never undo a newer one that was handed in before it.
package struct NameServer: ~Copyable {
    /// RocketMQ's settings, as changed by 318 since the start.
    package var properties: NamesrvProperties { _read { yield registry.properties } }
    /// The bounds in force.
    package var limits: NameServerLimits { registry.limits }
    /// The counts of requests and of their outcomes.
    package var counters: Counters { registry.counters.adding(requestCounters) }
    /// What `registry` does not count.
    var requestCounters = Counters()

    var requests = RequestCounts()
    package var name: String
    let software: String
    /// The commit that the program was built from, for the status; nil if it is not known.
    package var commit: String?
    package let startedAt: Instant
    /// The black list as it was at the start; 318 cannot change it.
    let refusedKeys: Set<String>

    var registry: BrokerRegistry
    var registrations = RegistrationPipeline()
    var keyValues: KeyValueStore
    var responder = RouteResponder()
    /// Decides whether the node is ready. The shell starts it and hands it the events; until then nothing is refused.
    package var serving: ServingState

    /// The address views; `change(views:)` sets them.
    package var views: [AddressView] { responder.views }
    var callers = CallerLog()
    var topicScan = TopicScan()
    /// See `renewTopicSummary`.
    var keptSummary: TopicSummary?
    var viewWatch = ViewWatch()

    /// Decides which brokers are in the routes, and when they leave the tables.
    package var detector: FailureDetector { _read { yield registry.detector } }

    /// The shell's settings in force, for the node's status.
    package var sharedSettings: [NodeStatus.Setting] = []

    /// The shell's warnings, for the node's status.
    package var warnings: [NodeWarning] = []
    /// The node's findings for its next status, and those of them that are not about the tables.
    package var reportedFindings: (all: [NodeFinding], own: [NodeFinding])?
    /// For the first-hand brokers that do not register from the IP address that they advertise: the one that they do.
    package var otherSources: [BrokerID: String] = [:]

    /// Grows with every change of what is served, and with every event.
    package var revision: UInt64 { registry.tables.now + registry.events.lastSequence }

    /// An empty node.
    ///
    /// - Parameters:
    ///   - name: the node's label in its status.
    ///   - software: program and version in its status.
    ///   - kv: the key-value configuration read at start.
    ///   - detector: without brokers.
    ///   - startedAt: from which `waitSecondsForService` counts.
    package init(
        name: String = "namesrv", software: String = "hearsay", properties: NamesrvProperties,
        limits: NameServerLimits = NameServerLimits(), kv: KVConfigFile = KVConfigFile(),
        detector: consuming FailureDetector = FailureDetector(), startedAt: Instant
    ) {
        registry = BrokerRegistry(properties: properties, limits: limits, detector: detector)
        self.name = name
        self.software = software
        self.startedAt = startedAt
        serving = ServingState(.serving, now: startedAt)
        refusedKeys = properties.refusedKeys
        keyValues = KeyValueStore(kv)
        callers.limits = .init(limits)
    }

    /// Serves one command and writes at most one answer frame to `output`.
    ///
    /// A response gets no answer, nor does a oneway request. Directives are appended, in the order in which they are to
    /// be carried out.
    ///
    /// - Parameters:
    ///   - body: the frame's body; empty is no body.
    ///   - connection: a number that the shell gives to one connection only; 0 binds nothing.
    package mutating func handle(
        _ header: borrowing CommandHeader, body: UnsafeRawBufferPointer, from connection: UInt64,
        as caller: Caller = Caller(), now: Instant, wallTime: WallTime, output: inout ByteWriter,
        directives: inout [Directive]
    ) -> Handled {
        if header.isResponse { return .done }
        requestCounters.requests += 1
        let arrival = Arrival(
            connection: connection, now: now, wallTime: wallTime, opaque: header.opaque, isOneway: header.isOneway,
            caller: caller)
        let start = output.count
        let errors = requestCounters.errors
        var handled = Handled.done
        do { handled = try dispatch(header, body, arrival, &output, &directives) } catch {
            fail(error, arrival, &output)
        }
        if case .wait = handled { requestCounters.requests -= 1 }
        if case .done = handled { requests.add(header.code, hasFailed: requestCounters.errors != errors) }
        checkAnswer(from: start, arrival, &output)
        return handled
    }

    /// Discards the answer to a oneway request, and replaces an answer that is too long for a frame by an error.
    mutating func checkAnswer(from start: Int, _ arrival: Arrival, _ output: inout ByteWriter) {
        let length = output.count - start
        if arrival.isOneway {
            output.truncate(to: start)
        } else if length > limits.answerBytes {
            output.truncate(to: start)
            fail(
                RequestError("the answer of \(length) bytes is longer than the \(limits.answerBytes) of a frame"),
                arrival, &output)
        }
    }

    private mutating func dispatch(
        _ header: borrowing CommandHeader, _ body: UnsafeRawBufferPointer, _ arrival: Arrival,
        _ output: inout ByteWriter, _ directives: inout [Directive]
    ) throws(RequestError) -> Handled {
        switch header.code {
        case RequestCode.getRouteInfoByTopic: routeInfo(header, arrival, &output)
        case RequestCode.registerBroker:
            return try registrations.registerBroker(header, body, arrival, keyValues, &registry, &output, &directives)
        case RequestCode.brokerHeartbeat:
            try registrations.brokerHeartbeat(header, arrival, &registry, &output, &directives)
        case RequestCode.queryDataVersion:
            try registrations.queryDataVersion(header, body, arrival, &registry, &output, &directives)
        case RequestCode.getBrokerMemberGroup: members(header, arrival, &output)
        case RequestCode.unregisterBroker:
            let broker = try registrations.unregisterBroker(header, arrival, &registry, &output, &directives)
            if keyValues.drains[broker.name] != nil { registry.events.stopped.forget(group: broker.name) }
            if broker.id == 0, serving.isStarting { directives.append(.masterUnregistered(broker.name)) }
        case RequestCode.getBrokerClusterInfo: responder.answerClusters(arrival, registry, &output)
        case RequestCode.wipeWritePermOfBroker:
            changeWritePermission(header, grants: false, arrival, &output, &directives)
        case RequestCode.addWritePermOfBroker:
            changeWritePermission(header, grants: true, arrival, &output, &directives)
        case RequestCode.deleteTopicInNameServer: try deleteTopic(header, arrival, &output, &directives)
        case RequestCode.registerTopicInNameServer: try registerTopic(header, body, arrival, &output, &directives)
        case RequestCode.getSystemTopicListFromNameServer: responder.answerSystemTopics(arrival, registry, &output)
        case RequestCode.getAllTopicListFromNameServer, RequestCode.getTopicsByCluster, RequestCode.getUnitTopicList,
            RequestCode.getHasUnitSubTopicList, RequestCode.getHasUnitSubUnunitTopicList:
            try TopicLists.answer(header, arrival, &registry, &output)
        case RequestCode.putKVConfig: return try keyValues.write(putting: header, arrival, limits, &output)
        case RequestCode.getKVConfig: try keyValues.answerValue(header, arrival, &output)
        case RequestCode.deleteKVConfig: return keyValues.write(deleting: header, arrival, &output)
        case RequestCode.getKVListByNamespace: try keyValues.answerList(header, arrival, &output)
        case RequestCode.updateNameServerConfig: try updateProperties(header, body, arrival, &output, &directives)
        case RequestCode.getNameServerConfig: printProperties(arrival, &output)
        case RequestCode.getNodeStatus: StatusReport.answer(header, arrival, &self, &output)
        case RequestCode.getDrain: try DrainReport.answer(header, arrival, &self, &output)
        case RequestCode.getCallers: try CallerReport.answer(header, arrival, &self, &output)
        case RequestCode.getRouteInView: try routeInView(header, arrival, &output)
        case RequestCode.explainTopic: try TopicExplanation.answer(header, arrival, self, &output)
        default:
            requestCounters.unknownRequests += 1
            throw RequestError(" request type \(header.code) not supported", code: ResponseCode.requestCodeNotSupported)
        }
        return .done
    }

    /// Answers with an error, and counts it.
    mutating func fail(_ error: RequestError, _ arrival: Arrival, _ output: inout ByteWriter) {
        requestCounters.errors += 1
        output.answer(arrival, code: error.code, remark: error.remark, fields: error.hasFields ? .empty : .absent)
    }

    // MARK: Lookups

    /// GET_ROUTEINFO_BY_TOPIC (105), which clients send every 30 seconds for each topic (protocol.md 2.6, 2.7).
    private mutating func routeInfo(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        if isCounted(header, arrival) { requestCounters.lookups += 1 }
        let name = header.field("topic")
        if mayRefuseLookups {
            let audience = Audience(view: arrival.caller.view, zone: header.wantedZone)
            let name = name ?? .init(start: nil, count: 0)
            if refusesLookup(of: name, for: audience, on: arrival.connection, now: arrival.now) {
                if registry.routedTopic(named: name) == nil {
                    noteMiss(header.string("topic") ?? "", arrival, isRefused: true)
                }
                return refuseLookup(arrival, &output)
            }
        }
        guard let name, let topic = registry.routedTopic(named: name) else {
            return missingRoute(header, arrival, &output)
        }
        responder.answerRoute(
            of: topic, header, arrival, awaited: serving.awaitedGroups, registry, keyValues, &callers, &requestCounters,
            &output)
    }

    /// Whether a lookup is traffic. Those of Hearsay's tools are not: an open console repeats hundreds of them.
    @inline(__always)
    private func isCounted(_ header: borrowing CommandHeader, _ arrival: Arrival) -> Bool {
        if arrival.caller.slot != 0 { return true }
        return header.field("hearsayInspects") == nil
    }

    /// GET_BROKER_MEMBER_GROUP (901).
    private mutating func members(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        if mayRefuseLookups, let group = header.field("brokerName"),
            refusesMembers(of: group, on: arrival.connection, now: arrival.now)
        {
            return refuseLookup(arrival, &output)
        }
        responder.answerMembers(header, arrival, registry, &output)
    }

    /// GET_ROUTE_IN_VIEW (29007): 105 with the ext field `view`. It is not counted as a client's lookup.
    private mutating func routeInView(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter)
        throws(RequestError)
    {
        var arrival = arrival
        arrival.caller = Caller()
        arrival.caller.view = try responder.view(named: header.string("view") ?? "")
        routeInfo(header, arrival, &output)
    }

    private mutating func missingRoute(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter
    ) {
        if isCounted(header, arrival) { requestCounters.lookupMisses += 1 }
        let topic = header.string("topic") ?? "null"
        if header.field("topic") != nil { noteMiss(topic, arrival, isRefused: false) }
        output.answer(
            arrival, code: ResponseCode.topicNotExist,
            remark: "No topic route info in name server for the topic: \(topic)\n"
                + "See https://rocketmq.apache.org/docs/bestPractice/06FAQ for further details.")
    }

    private mutating func noteMiss(_ topic: String, _ arrival: Arrival, isRefused: Bool) {
        let isRemembered = topicScan.memory.topics[topic] != nil
        topic.withBytes {
            callers.missed(
                $0, by: arrival.caller.slot, isRemembered: isRemembered, isRefused: isRefused, now: arrival.now)
        }
    }

    private mutating func refuseLookup(_ arrival: Arrival, _ output: inout ByteWriter) {
        requestCounters.refusedLookups += 1
        // While `needWaitForService` holds, the remark is Apache's.
        let hasLost = serving.hasLostBrokers && waitForService(now: arrival.now) == nil
        let remark = hasLost ? "name server not ready: this node has lost all brokers" : "name server not ready"
        fail(RequestError(remark), arrival, &output)
    }
}
