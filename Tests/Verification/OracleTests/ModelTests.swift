import Basics
import Remoting
import Testing

@testable import Oracle

/// What the captures do not show: time, connections, settings, answers that take a while.
@Suite struct ModelTests {
    // MARK: Time

    @Test("A silent broker is there until its timeout, and gone a moment later") func expiry() {
        var talk = Talk()
        #expect(talk.register(timeout: 10) == nil)
        #expect(talk.at(10).route(.master, isRight: true))
        #expect(talk.at(10).noRoute(isRight: false))
        // The node's own timer decides in between; once it has, that is so.
        #expect(talk.at(10.05).route(.master, isRight: true))
        #expect(talk.at(10.05).noRoute(isRight: true))
        var gone = talk.at(10.05)
        _ = gone.sees(nil)
        #expect(gone.route(.master, isRight: false))
        #expect(talk.at(10.2).route(.master, isRight: false))
        #expect(talk.at(10.2).noRoute(isRight: true))
    }

    @Test("A heartbeat counts, a question for the version too", arguments: [RequestCode.brokerHeartbeat, 322])
    func signsOfLife(code: Int32) {
        var talk = Talk()
        #expect(talk.register(timeout: 10) == nil)
        talk.now = 6
        talk.tell(code, ["clusterName": "C", "brokerAddr": "m:1", "brokerName": "a"])
        #expect(talk.at(15).noRoute(isRight: false))
        #expect(talk.at(17).route(.master, isRight: false))
    }

    @Test("Connections: the last one counts, and one that ends after a silence says little") func closes() {
        var talk = Talk()
        #expect(talk.register(on: 1) == nil && talk.register(on: 2) == nil)
        talk.model.closed(1, at: talk.instant)
        #expect(talk.noRoute(isRight: false))
        var silent = talk
        silent.model.closed(2, at: talk.instant, grace: .seconds(30))
        #expect(silent.at(20).noRoute(isRight: true) && silent.at(20).route(.master, isRight: true))
        #expect(silent.at(31).route(.master, isRight: false))
        talk.model.closed(2, at: talk.instant)
        #expect(talk.route(.master, isRight: false))
    }

    /// A broker with a timeout of 10 s, 20 s after its registration.
    private func expired(window: Duration? = .seconds(120)) -> Talk {
        var talk = Talk()
        talk.model.revivalWindow = window
        #expect(talk.register(timeout: 10) == nil)
        return talk.at(20)
    }

    @Test("A light heartbeat undoes the expiry of a short timeout", arguments: [RequestCode.brokerHeartbeat, 322])
    func revival(code: Int32) {
        var talk = expired()
        #expect(talk.route(.master, isRight: false))
        #expect(talk.after(code).route(.master, isRight: true) && talk.after(code).noRoute(isRight: false))
        #expect(talk.after(code).at(31).route(.master, isRight: false))
        // One topic is left, which would not do for a registration.
        talk.tell(216, ["topic": "B"])
        talk.tell(205, ["brokerName": "a"])
        #expect(
            talk.after(code).route(.master, perm: 4, isRight: true) && talk.after(code).route(.master, isRight: false))
        talk.tell(216, ["topic": "A"])
        #expect(talk.after(code).noRoute(isRight: true))
    }

    @Test("A wiped permission outlasts a revival, an increment and the table that follows it") func wipeAndRevival() {
        var talk = expired()
        talk.tell(205, ["brokerName": "a"])
        talk = talk.after(904)
        #expect(talk.register(topics: ["B": 4], version: 2) == nil)
        #expect(talk.register(topics: ["A": 8, "B": 4], version: 2) == nil)
        #expect(talk.route(.master, perm: 4, isRight: true) && talk.route(.master, isRight: false))
        #expect(talk.register(version: 3) == nil && talk.route(.master, isRight: true))
    }

    @Test("An expired broker stays away if it unregistered, lost its id or is too late") func noRevival() {
        var replaced = expired()
        #expect(replaced.register("n:1", timeout: 1) == nil)
        for talk in [
            expired().after(104), expired().at(121), expired(window: nil), expired(window: .seconds(10)),
            replaced.at(30),
        ] {
            #expect(talk.after(904).route(.master, isRight: false) && talk.after(904).noRoute(isRight: true))
        }
        #expect(expired().after(904, id: 1).route(.master, isRight: false))
    }

    @Test("Another name at its address puts a broker in doubt") func reusedAddress() {
        var (alone, protected) = (Talk(), Talk())
        protected.model.rules = HearsayRules(Hearsay(scan: .seconds(10)))
        #expect(alone.register() == nil && protected.register() == nil)
        alone.model.closed(1, at: alone.instant, grace: .seconds(30))
        #expect(alone.register(name: "b", on: 2, topics: [:]) == nil)
        #expect(alone.at(1).route(.master, isRight: false))
        #expect(protected.register(name: "b", on: 2, topics: [:]) == nil)
        #expect(protected.at(0.5).noRoute(isRight: false) && protected.at(1).noRoute(isRight: true))
        #expect(protected.at(1).after(904).noRoute(isRight: false))
    }

    // MARK: Tables

    @Test("A smallest slave acts where nothing can be written") func actingMaster() {
        var talk = Talk()
        talk.model.settings.supportActingMaster = true
        #expect(talk.register(acting: true) == nil && talk.register(id: 1, "s:1", acting: true) == nil)
        talk.tell(104, ["clusterName": "C", "brokerAddr": "m:1", "brokerName": "a", "brokerId": "0"])
        #expect(talk.route([0: "s:1"], acting: true, perm: 4, isRight: true))
        #expect(talk.route([1: "s:1"], acting: true, perm: 4, isRight: false))
        #expect(talk.route([0: "s:1"], acting: true, perm: 6, isRight: false))
        talk.model.settings.supportActingMaster = false
        #expect(talk.route([1: "s:1"], acting: true, perm: 4, isRight: true))
    }

    @Test("A wiped permission lasts until the broker registers something new") func permissions() {
        var talk = Talk()
        #expect(talk.register() == nil)
        talk.tell(205, ["brokerName": "a"])
        #expect(talk.register() == nil)
        #expect(talk.route(.master, perm: 4, isRight: true) && talk.route(.master, perm: 6, isRight: false))
        #expect(talk.register(version: 2) == nil)
        #expect(talk.route(.master, perm: 6, isRight: true) && talk.route(.master, perm: 4, isRight: false))
    }

    @Test("A topic that is created leaves wiped permissions as they are, though the table comes again") func creation()
    {
        var talk = Talk()
        #expect(talk.register() == nil)
        talk.tell(205, ["brokerName": "a"])
        #expect(talk.register(topics: ["X": 4], version: 2) == nil && talk.register(version: 2) == nil)
        #expect(talk.route(.master, perm: 4, isRight: true) && talk.route(.master, perm: 6, isRight: false))
    }

    @Test("A goodbye over a connection that has been replaced is too late") func lateGoodbye() {
        var talk = Talk()
        #expect(talk.register(on: 1) == nil && talk.register(on: 2) == nil)
        let goodbye: KeyValuePairs = ["clusterName": "C", "brokerAddr": "m:1", "brokerName": "a", "brokerId": "0"]
        talk.tell(104, goodbye)
        #expect(talk.noRoute(isRight: false))
        #expect(talk.judge(RemotingCommand(request: 104, fields: goodbye), nil, on: 3) == nil)
        #expect(talk.noRoute(isRight: true) && talk.route(.master, isRight: false))
    }

    @Test("Only the broker that has registered over an old connection is safe from it", arguments: ["m:1", "n:1"])
    func lateUnregistrationAfterRemoval(first: String) {
        var talk = Talk()
        #expect(talk.register(first, on: 1, timeout: 1) == nil)
        talk.now = 10
        #expect(talk.register(on: 2) == nil)
        talk = talk.after(104)
        #expect(talk.route(.master, isRight: first == "m:1") && talk.noRoute(isRight: first != "m:1"))
    }

    @Test("All pieces of a table count") func pieces() {
        var talk = Talk()
        #expect(talk.register() == nil)
        #expect(talk.register(topics: ["X": 4], version: 2) == nil)
        #expect(talk.register(topics: ["A": 16], version: 2) == nil)
        #expect(talk.route(.master, queues: 16, isRight: true) && talk.route(.master, isRight: false))
        // Under the same version again nothing changes.
        #expect(talk.register(topics: ["A": 1], version: 2) == nil)
        #expect(talk.route(.master, queues: 16, isRight: true))
    }

    @Test("One topic does not make a broker") func loneTopic() {
        var talk = Talk()
        #expect(talk.register(topics: ["A": 8]) != nil)
        let refusal = RemotingCommand.response(to: Talk.none, code: 1, remark: "register broker failed", fields: [:])
        #expect(talk.register(topics: ["A": 8], answer: refusal) == nil)
        #expect(talk.noRoute(isRight: true))
    }

    @Test("Routes name the order of a topic where they are told to") func order() {
        var talk = Talk()
        talk.tell(100, ["namespace": "ORDER_TOPIC_CONFIG", "key": "A", "value": "a:8"])
        var told = RemotingCommand.response(to: Talk.none, code: 0, fields: [:])
        #expect(talk.register(answer: told) != nil)
        told.body = KVTable(table: ["A": "a:8"]).encoded()
        #expect(talk.register(answer: told) == nil)
        #expect(talk.route(.master, isRight: true) && talk.route(.master, order: "a:8", isRight: false))
        talk.model.settings.orderMessageEnable = true
        #expect(talk.route(.master, isRight: false) && talk.route(.master, order: "a:4", isRight: false))
        #expect(talk.route(.master, order: "a:8", isRight: true))
    }

    // MARK: Gossip

    @Test("Only a later registration replaces a first-hand entry, and only a late one") func replacement() {
        let hearsay = Hearsay(scan: .seconds(10))
        var node = Talk()
        node.model.rules = HearsayRules(hearsay)
        var peer = node
        func mayReplace(at time: Double, stateVersion: Int64 = 0) -> Bool {
            var talk = node.at(time)
            let broker = ReplicaIdentity(cluster: "C", name: "a", id: 0, address: "m:1")
            return (try? talk.model.learned(broker, stateVersion: stateVersion, at: talk.instant)) != nil
        }
        #expect(node.register() == nil)
        #expect(!mayReplace(at: 40))
        hearsay.time = peer.at(10).instant
        #expect(peer.register(topics: ["A": 4, "B": 4], version: 2) == nil)
        #expect(mayReplace(at: 40) && !mayReplace(at: 20) && !mayReplace(at: 40, stateVersion: -1))
    }

    @Test("Gossip may keep and learn what somebody heard, and hide who is silent") func hearsay() {
        let hearsay = Hearsay(scan: .seconds(10))
        var (node, peer) = (Talk(), Talk())
        peer.model.rules = HearsayRules(hearsay)
        #expect(peer.register() == nil)
        #expect(node.route(.master, isRight: false))
        node.model.rules = HearsayRules(hearsay)
        #expect(node.route(.master, isRight: false))
        node.model.rules?.mayLearn = true
        #expect(node.route(.master, isRight: true) && node.noRoute(isRight: true))
        #expect(node.route(.master, queues: 9, isRight: false) && node.route([0: "x:1"], isRight: false))
        hearsay.time = Instant(nanoseconds: 300_000_000_000)
        #expect(node.route(.master, isRight: false))
        #expect(
            peer.noRoute(isRight: false) && peer.at(20).noRoute(isRight: false) && peer.at(40).noRoute(isRight: true))
    }

    // MARK: Dropped topics

    private static let withoutA: [String: Int32] = ["B": 8, "C": 8]

    /// Brokers a and b have had topic A. Broker a has registered its table without it once, at 0 s.
    private func afterDrop() -> Talk {
        var talk = Talk()
        talk.model.rules = HearsayRules(Hearsay(scan: .seconds(10)))
        #expect(talk.register() == nil && talk.register(name: "b", "n:1", on: 9) == nil)
        #expect(talk.register(topics: Self.withoutA, version: 2) == nil)
        return talk
    }

    enum NoProof: CaseIterable { case tooSoon, otherConnection, otherVersion, incrementBetween, refusalBetween }

    @Test("Only a repeated table closes a topic", arguments: NoProof.allCases) func noProof(flaw: NoProof) {
        var talk = afterDrop().at(5)
        if flaw == .incrementBetween { #expect(talk.register(topics: ["B": 8], version: 2) == nil) }
        if flaw == .refusalBetween {
            talk.tell(103, ["clusterName": "C", "brokerName": "a", "brokerAddr": "m:1", "bodyCrc32": "1"])
        }
        talk.now = flaw == .tooSoon ? 14 : 16
        let (connection, version): (UInt64, Int64) = (flaw == .otherConnection ? 2 : 1, flaw == .otherVersion ? 3 : 2)
        #expect(talk.register(on: connection, topics: Self.withoutA, version: version) == nil)
        #expect(talk.at(17).permissions(beside: true) == [6])
    }

    @Test("A dropped topic is read-only beside a writable one, until it is named again") func proof() {
        var talk = afterDrop().at(16)
        #expect(talk.register(topics: Self.withoutA, version: 2) == nil)
        talk.now = 17
        #expect(talk.permissions(beside: true) == [4])
        var (alone, registered) = (talk, talk)
        alone.tell(104, ["clusterName": "C", "brokerName": "b", "brokerAddr": "n:1", "brokerId": "0"])
        #expect(alone.permissions(beside: false) == [6])
        #expect(registered.register(topics: ["A": 8], version: 3) == nil)
        #expect(registered.permissions(beside: true) == [6])
    }

    @Test("A copy can leave a topic that only a peer was told, until it is deleted") func leftover() {
        let hearsay = Hearsay(scan: .seconds(10))
        var node = Talk()
        node.model.rules = HearsayRules(hearsay)
        var peer = node
        #expect(peer.register() == nil && node.register(topics: Self.withoutA, version: 2) == nil)
        #expect(node.route(.master, isRight: false))
        node.model.rules?.copiedAt = hearsay.time
        #expect(node.route(.master, isRight: true) && node.route(.master, queues: 9, isRight: false))
        hearsay.time = node.at(1).instant
        node.tell(216, ["topic": "A"])
        #expect(node.route(.master, isRight: false))
    }

    @Test("A master yields to a learned one of a later term", arguments: [0, 1]) func learnedRival(term: Int64) {
        var talk = Talk()
        let rival = ReplicaIdentity(cluster: "C", name: "a", id: 0, address: "n:1")
        talk.model.copies = [CopiedBroker(rival, stateVersion: term, registrationHash: 1, isExcluded: false)]
        #expect(talk.register() == nil && talk.route(.master, isRight: term == 0))
    }

    /// The node has a copy of the master at `m:1`, whose image has these queues of topic A. A peer has its registration.
    private func copied(queues: Int32?) -> Talk {
        var (peer, talk) = (Talk(), Talk())
        var rules = HearsayRules(Hearsay(scan: .seconds(10)))
        rules.mayLearn = true
        (peer.model.rules, talk.model.rules) = (rules, rules)
        #expect(peer.register() == nil)
        let master = ReplicaIdentity(cluster: "C", name: "a", id: 0, address: "m:1")
        var image = PeerImage(version: DataVersion(counter: 1, timestamp: 7, stateVersion: 0))
        image.registered["A"] = queues.map { QueueData(readQueueNums: $0, writeQueueNums: $0, perm: 6) }
        talk.model.note(image, of: master, registrationHash: 1)
        talk.model.copies = [CopiedBroker(master, stateVersion: 0, registrationHash: 1, isExcluded: false)]
        return talk
    }

    @Test("A copy has the queues of its image") func copiedQueues() {
        #expect(copied(queues: 8).route(.master, isRight: true) && copied(queues: 8).noRoute(isRight: false))
        #expect(copied(queues: 4).route(.master, isRight: false))
        #expect(copied(queues: nil).noRoute(isRight: true))
    }

    @Test("A copy holds its broker's id, so an increment is accepted") func incrementOfCopy() {
        var (alone, talk) = (Talk(), copied(queues: 8))
        #expect(alone.register(topics: ["B": 8]) != nil && talk.register(topics: ["B": 8]) == nil)
    }
}

extension [Int64: String] {
    fileprivate static var master: Self { [0: "m:1"] }
}

/// One model, and what it thinks of answers about topic A of broker a.
private struct Talk {
    var model = NameServerModel(startedAt: .zero)
    /// Seconds.
    var now = 0.0

    static let none = RemotingCommand(request: 0)

    var instant: Instant { Instant(nanoseconds: Int64(now * 1e9)) }

    func at(_ time: Double) -> Talk {
        var later = self
        later.now = time
        return later
    }

    mutating func judge(
        _ request: RemotingCommand, _ answer: RemotingCommand?, on connection: UInt64 = 1
    ) -> String? {
        do throws(Complaint) {
            try model.serve(request, answer: answer, on: connection, at: instant, WallTime(milliseconds: 1))
            return nil
        } catch {
            return error.description
        }
    }

    /// Something that nobody waits for an answer to.
    mutating func tell(_ code: Int32, _ fields: KeyValuePairs<String, String>) {
        #expect(judge(RemotingCommand(request: code, fields: fields), nil) == nil)
    }

    /// The same after a request of the broker at `m:1`.
    func after(_ code: Int32, id: Int64 = 0) -> Talk {
        var later = self
        later.tell(code, ["clusterName": "C", "brokerAddr": "m:1", "brokerName": "a", "brokerId": "\(id)"])
        return later
    }

    mutating func register(
        name: String = "a", id: Int64 = 0, _ address: String = "m:1", on connection: UInt64 = 1,
        topics: [String: Int32] = ["A": 8, "B": 8],
        version: Int64 = 1, timeout: Int = 120, acting: Bool = false, answer: RemotingCommand? = nil
    ) -> String? {
        let request = RemotingCommand(
            request: 103,
            fields: [
                "brokerName": name, "brokerAddr": address, "clusterName": "C", "brokerId": "\(id)",
                "heartbeatTimeoutMillis": "\(timeout * 1_000)", "enableActingMaster": "\(acting)",
                "haServerAddr": "ha:1",
            ], body: Self.body(topics, version))
        let fields: KeyValuePairs<String, String> = id == 0 ? [:] : ["masterAddr": "m:1", "haServerAddr": "ha:1"]
        return judge(request, answer ?? .response(to: Self.none, code: 0, fields: fields), on: connection)
    }

    private static func body(_ topics: [String: Int32], _ version: Int64) -> [UInt8] {
        let table = topics.sorted { $0.key < $1.key }.map { name, queues in
            #""\#(name)":{"perm":6,"readQueueNums":\#(queues),"topicName":"\#(name)","writeQueueNums":\#(queues)}"#
        }.joined(separator: ",")
        let text =
            #"{"topicConfigSerializeWrapper":{"dataVersion":{"counter":\#(version),"stateVersion":0,"timestamp":7},"#
            + #""topicConfigTable":{\#(table)}}}"#
        return Array(text.utf8)
    }

    /// What the model says when the topic's route is this; nil = there is none.
    mutating func sees(_ route: TopicRouteData?) -> String? {
        let request = RemotingCommand(request: 105, fields: ["topic": "A"])
        let remark =
            "No topic route info in name server for the topic: A\n"
            + "See https://rocketmq.apache.org/docs/bestPractice/06FAQ for further details."
        return judge(
            request,
            .response(
                to: request, code: route == nil ? 17 : 0, remark: route == nil ? remark : nil,
                body: route?.encoded(.standard) ?? []))
    }

    /// The permissions that broker a may have in the route, with or without the writable broker b.
    func permissions(beside hasOther: Bool) -> [Int32] {
        [4, 6].filter { permission in
            var (copy, route) = (self, TopicRouteData())
            for (name, address, perm) in [("a", "m:1", permission)] + (hasOther ? [("b", "n:1", 6)] : []) {
                route.brokerDatas.append(
                    BrokerData(cluster: "C", brokerName: name, brokerAddrs: [0: address], enableActingMaster: false))
                route.queueDatas.append(QueueData(brokerName: name, readQueueNums: 8, writeQueueNums: 8, perm: perm))
            }
            return copy.sees(route) == nil
        }
    }

    func noRoute(isRight: Bool) -> Bool {
        var copy = self
        return (copy.sees(nil) == nil) == isRight
    }

    func route(
        _ addresses: [Int64: String], acting: Bool = false, perm: Int32 = 6, queues: Int32 = 8, order: String? = nil,
        isRight: Bool
    ) -> Bool {
        var (copy, route) = (self, TopicRouteData())
        route.brokerDatas = [
            BrokerData(cluster: "C", brokerName: "a", brokerAddrs: addresses, enableActingMaster: acting)
        ]
        route.queueDatas = [QueueData(brokerName: "a", readQueueNums: queues, writeQueueNums: queues, perm: perm)]
        route.orderTopicConf = order
        return (copy.sees(route) == nil) == isRight
    }
}
