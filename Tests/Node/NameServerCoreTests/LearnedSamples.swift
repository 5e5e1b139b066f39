import Basics
import NameServerCore
import Remoting

/// A registration as a peer tells it, with the defaults of `Registration`.
struct Hearsay {
    var cluster = "C"
    var name = "broker-a"
    var id: Int64 = 0
    var address = "10.0.0.1:10911"
    var haAddress: String?
    var zone: String?
    var actingMaster: Bool?
    var timeoutMillis: Int64 = 120_000
    var stateVersion: Int64 = 0
    var topics: [(name: String, topic: ImageTopic)] = [
        ("A", ImageTopic(readQueues: 8, writeQueues: 8, permission: 6)),
        ("B", ImageTopic(readQueues: 4, writeQueues: 4, permission: 6)),
    ]
    var origin = "ns-2"
    var isProvisional = false
    var isFromHandover = false
    /// Besides its own learned entry, which `CoreNode.learn` adds.
    var laterThan: [ReplicaIdentity] = []
    /// From when it is learned.
    var usableFor = Duration.seconds(60)

    static let key = KeyedHash(low: 1, high: 2)

    static func topic(
        _ name: String, _ read: Int32 = 4, _ write: Int32 = 4, perm: Int32 = 6, flag: Int32 = 0
    ) -> (name: String, topic: ImageTopic) {
        (name, ImageTopic(readQueues: read, writeQueues: write, permission: perm, systemFlag: flag))
    }

    func with(_ change: (inout Hearsay) -> Void) -> Hearsay {
        var copy = self
        change(&copy)
        return copy
    }

    var identity: ReplicaIdentity { ReplicaIdentity(cluster: cluster, name: name, id: id, address: address) }

    func registration(at now: Instant) -> LearnedRegistration {
        let images = RegistrationImages([topics])
        var summary = RegistrationSummary(
            identity: identity, haAddress: haAddress, zone: zone, actingMaster: actingMaster,
            timeoutMillis: timeoutMillis,
            version: RegistrationVersion(stateVersion: stateVersion, timestamp: 1_700_000_000_000, counter: 1),
            registrationHash: 0, topicCount: topics.count)
        summary.registrationHash = images.registrationHash(of: 0, RegistrationFields(summary), under: Hearsay.key)
        var replica = LearnedReplica(
            summary: summary, origin: origin, state: .leased(until: now + usableFor, isProvisional: isProvisional))
        (replica.laterThan, replica.isFromHandover) = (laterThan, isFromHandover)
        return LearnedRegistration(replica: replica, image: images.encoded(replica: 0))
    }
}

/// A replica with its image: a run of one.
struct LearnedRegistration {
    var replica: LearnedReplica
    var image: [UInt8]

    var summary: RegistrationSummary {
        get { replica.summary }
        set { replica.summary = newValue }
    }
}

extension LearnedState {
    static func leased(until end: Instant, isProvisional: Bool) -> LearnedState {
        isProvisional ? .handedOver(until: end) : .witnessed(until: end)
    }
}

extension CoreNode {
    /// A node that keeps images, as learning needs.
    static func tracking(
        properties: NamesrvProperties = NamesrvProperties(), limits: NameServerLimits = NameServerLimits()
    ) -> CoreNode {
        CoreNode(properties: properties, limits: limits, tracking: Hearsay.key)
    }

    @discardableResult
    func learn(_ hearsay: Hearsay = Hearsay()) -> LearnOutcome { learn(hearsay.registration(at: now)) }

    func learn(_ registration: LearnedRegistration) -> LearnOutcome {
        learn([registration.replica], images: registration.image)[0]
    }

    func learn(_ replicas: [LearnedReplica], images: [UInt8]) -> [LearnOutcome] {
        var replicas = replicas
        for (index, replica) in replicas.enumerated() where core.learned(replica.summary.identity) != nil {
            replicas[index].laterThan.append(replica.summary.identity)
        }
        return core.learn(replicas, images: images, now: now, wallTime: wallTime, directives: &directives)
    }

    /// Takes over all that the source serves, as a node that starts does.
    ///
    /// - Parameter isFirst: false for a further source, whose images gossip gives no lease if the broker is first-hand by now.
    @discardableResult
    func takeHandover(
        from source: CoreNode, isFirst: Bool = true, only isTaken: (ReplicaIdentity) -> Bool = { _ in true }
    )
        -> [LearnOutcome]
    {
        var (next, outcomes) = (UInt64(0), [LearnOutcome]())
        while let served = source.core.served(from: next) {
            next = served.number + 1
            guard isTaken(served.summary.identity) else { continue }
            var image = ByteWriter()
            source.core.encodeServedImages(of: [served.number], into: &image)
            precondition(image.count <= served.imageBytes, "an image is longer than its bound")
            var replica = LearnedReplica(
                summary: served.summary, origin: "ns-1", state: .handedOver(until: now + .seconds(120)))
            (replica.silentSince, replica.isFromHandover, replica.isWiped) = (served.silentSince, true, served.isWiped)
            let registered = served.token.flatMap { source.core.summary(of: $0) }
            replica.isAsRegistered = registered?.registrationHash == served.summary.registrationHash
            if !isFirst, core.token(of: served.summary.identity) != nil {
                replica.state = .withdrawn(hasUnregistered: false)
            }
            outcomes += learn([replica], images: image.array())
        }
        return outcomes
    }

    /// The bound that a handover announces for an image; 0 if the entry is not served.
    func imageBytes(of token: ReplicaToken) -> Int { core.served(from: UInt64(token.number))?.imageBytes ?? 0 }

    func setState(_ state: LearnedState, of replica: ReplicaIdentity) {
        core.setState(state, ofLearned: replica, now: now, wallTime: wallTime, directives: &directives)
    }

    func forget(_ replica: ReplicaIdentity) { setState(.withdrawn(hasUnregistered: false), of: replica) }

    func forgetAll() { for replica in core.learned { forget(replica.summary.identity) } }

    /// What the core has dropped since the last `takeDirectives`.
    var drops: [(ReplicaIdentity, LearnedDrop)] {
        directives.compactMap { if case .learnedDropped(let replica, let drop) = $0 { (replica, drop) } else { nil } }
    }

    var eventTexts: [String] {
        directives.compactMap { if case .event(let event) = $0 { event.text } else { nil } }
    }

    func zonedRoute(_ topic: String, zone: String) -> String {
        call(
            RequestCode.getRouteInfoByTopic, ["topic": topic, "__ZONE_MODE": "true", "__ZONE_NAME": zone]
        ).text
    }

    func members(_ name: String) -> String {
        call(RequestCode.getBrokerMemberGroup, ["clusterName": "C", "brokerName": name]).text
    }

    func topics(ofCluster cluster: String) -> String {
        call(RequestCode.getTopicsByCluster, ["cluster": cluster]).text
    }

    /// Body and remark of every request whose answer may show hearsay, for these topics, groups, clusters and zones.
    func everything(topics: [String], groups: [String], clusters: [String], zones: [String] = ["z0"]) -> [String] {
        var answers: [String] = []
        for topic in topics {
            for version: Int32 in [0, 479] {
                let route = route(topic, version: version)
                answers.append("\(route.code) \(route.remark ?? "") \(route.text)")
            }
            for zone in zones { answers.append(zonedRoute(topic, zone: zone)) }
        }
        answers += groups.map { members($0) }
        answers += clusters.map { self.topics(ofCluster: $0) }
        answers += [
            RequestCode.getBrokerClusterInfo, RequestCode.getAllTopicListFromNameServer,
            RequestCode.getSystemTopicListFromNameServer, RequestCode.getUnitTopicList,
            RequestCode.getHasUnitSubTopicList, RequestCode.getHasUnitSubUnunitTopicList,
        ].map { call($0).text }
        return answers
    }
}
