import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// What a node holds of one replica, in full: the checks do not go by the hashes that nodes compare.
struct Registered: Equatable {
    var fields: RegistrationFields
    var topics: [String: ImageTopic] = [:]
    var mappings: [String: [UInt8]] = [:]

    /// Of a first-hand entry.
    init?(_ token: ReplicaToken, in tables: borrowing NameServer) {
        guard let summary = tables.summary(of: token) else { return nil }
        var image = ByteWriter()
        tables.encodeImages(of: [token], into: &image)
        self.init(summary, image: image)
    }

    init(_ summary: RegistrationSummary, image: borrowing ByteWriter, withExtras: Bool = false) {
        fields = RegistrationFields(summary)
        guard let images = try? RegistrationImages.decode(image.array(), replicas: 1) else { return }
        images.forEachTopic(of: 0) { name, topic in
            var value = topic
            value.marks = TopicMarks()
            if !topic.marks.isExtra || withExtras { topics[String(decoding: name, as: UTF8.self)] = value }
        }
        mappings = images.mappingTexts(of: 0)
    }

    /// The first topics that differ, for a violation.
    func differences(from other: Registered) -> [String] {
        let names = Set(topics.keys).union(other.topics.keys).sorted()
        return (fields == other.fields ? [] : ["its fields"])
            + names.filter { topics[$0] != other.topics[$0] || mappings[$0] != other.mappings[$0] }.prefix(3).map {
                "\($0) (permission \(topics[$0]?.permission ?? 0) and \(other.topics[$0]?.permission ?? 0))"
            }
    }
}

extension SimulatedNode {
    /// All that it has heard itself.
    var heardRegistrations: [ReplicaIdentity: Registered] {
        var all: [ReplicaIdentity: Registered] = [:]
        node?.inspectTables { tables in
            for token in tables.tokensWithID {
                if let summary = tables.summary(of: token) { all[summary.identity] = Registered(token, in: tables) }
            }
        }
        return all
    }

    /// The DataVersions of those.
    var heardVersions: [ReplicaIdentity: RegistrationVersion] {
        let summaries = node?.inspectTables { tables in tables.tokensWithID.compactMap { tables.summary(of: $0) } }
        return Dictionary((summaries ?? []).map { ($0.identity, $0.version) }) { $1 }
    }

    /// What it has heard itself of one replica.
    func heardRegistration(of replica: ReplicaIdentity) -> Registered? {
        node?.inspectTables { tables in tables.token(of: replica).flatMap { Registered($0, in: tables) } }
    }

    /// All that it serves by hearsay, or of one group.
    ///
    /// - Parameter withExtras: adds the topics that the group has beyond the registration.
    func learnedRegistrations(of name: String? = nil, withExtras: Bool = false) -> [(
        replica: ReplicaIdentity, content: Registered
    )] {
        var all: [(ReplicaIdentity, Registered)] = []
        node?.inspectTables { tables in
            var next: UInt64 = 0
            while let served = tables.served(from: next) {
                next = served.number + 1
                guard served.token == nil, name == nil || served.summary.identity.name == name else { continue }
                var image = ByteWriter()
                tables.encodeServedImages(of: [served.number], into: &image)
                all.append((served.summary.identity, Registered(served.summary, image: image, withExtras: withExtras)))
            }
        }
        return all
    }
}

extension NameServer {
    /// The first-hand entries that hold their id in their group. Only these are gossiped.
    var tokensWithID: [ReplicaToken] { firstHandTokens.filter { inspectHoldsID($0) } }
}

extension ImageTopic {
    init(_ topic: TopicConfig) {
        self.init(
            readQueues: topic.readQueueNums, writeQueues: topic.writeQueueNums, permission: topic.perm,
            systemFlag: topic.topicSysFlag)
    }
}

extension Hearing {
    /// gossip.md 2.3.
    func isLate(at now: Instant) -> Bool {
        now.nanoseconds - lastHeard.nanoseconds > max(interval.wholeNanoseconds * 5, timeout.wholeNanoseconds) / 4
    }
}
