import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// What a node holds of one replica, in full: the checks do not go by the hashes that nodes compare.
struct Registered: Equatable {
    var fields: RegistrationFields
    var topics: [String: ImageTopic] = [:]

    init(_ summary: RegistrationSummary, image: borrowing ByteWriter) {
        fields = RegistrationFields(summary)
        (try? RegistrationImages.decode(image.array(), replicas: 1))?.forEachTopic(of: 0) {
            topics[String(decoding: $0, as: UTF8.self)] = $1
        }
    }
}

extension SimulatedNode {
    /// All that it has heard itself.
    var heardRegistrations: [ReplicaIdentity: Registered] {
        var all: [ReplicaIdentity: Registered] = [:]
        node?.inspectTables { tables in
            for token in tables.firstHandTokens {
                guard let summary = tables.summary(of: token) else { continue }
                var image = ByteWriter()
                tables.encodeImages(of: [token], into: &image)
                all[summary.identity] = Registered(summary, image: image)
            }
        }
        return all
    }

    /// All that it serves by hearsay.
    var learnedRegistrations: [(replica: ReplicaIdentity, content: Registered)] {
        var all: [(ReplicaIdentity, Registered)] = []
        node?.inspectTables { tables in
            var next: UInt64 = 0
            while let served = tables.served(from: next) {
                next = served.number + 1
                guard served.token == nil else { continue }
                var image = ByteWriter()
                tables.encodeServedImages(of: [served.number], into: &image)
                all.append((served.summary.identity, Registered(served.summary, image: image)))
            }
        }
        return all
    }
}

extension Hearing {
    /// gossip.md 2.3.
    func isLate(at now: Instant) -> Bool {
        now.nanoseconds - lastHeard.nanoseconds > max(interval.wholeNanoseconds * 5, timeout.wholeNanoseconds) / 4
    }

    /// Kernels ask every 2 s, nodes look every 3 s, and the checks once a second.
    func hearsMachine(at now: Instant) -> Bool {
        isConnected && signs.map { now.nanoseconds - $0.machineHeard.nanoseconds < 7_000_000_000 } == true
    }
}
