import Basics

@testable import GossipCore

/// The tables of a node under test: who was heard when, set by hand.
struct HandTables: RehashableTables {
    struct Row {
        var summary: RegistrationSummary
        var hearing: Hearing
    }

    var rows: [UInt32: Row] = [:]
    /// By namespace and key, "n/k".
    var keyValues: [String: String] = [:]
    /// By broker: whether its write permission was wiped.
    var wiped: [String: Bool] = [:]

    func hearing(of replica: ReplicaToken) -> Hearing? { rows[replica.number]?.hearing }
    var learnedHearing: Hearing?
    func hearing(ofLearned replica: ReplicaIdentity) -> Hearing? { learnedHearing }
    func lateReplicas(at now: Instant) -> [ReplicaToken] {
        rows.filter { $0.value.hearing.lastHeard + $0.value.hearing.lateAfter <= now }.keys.map {
            ReplicaToken(number: $0)
        }
    }
    func summary(of replica: ReplicaToken) -> RegistrationSummary? { rows[replica.number]?.summary }
    /// What each replica's image takes: its registration hash, and zeros.
    var imageBytes = 8
    var learned: [ReplicaIdentity: LearnedReplica] = [:]

    func encodeImages(of replicas: [ReplicaToken], into output: inout ByteWriter) {
        for replica in replicas { encodeImage(of: rows[replica.number]?.summary, into: &output) }
    }
    /// By token.
    var marks: [UInt32: UInt64] = [:]
    func marksDigest(of replica: ReplicaToken) -> UInt64 { marks[replica.number] ?? 0 }

    /// The registrations with the replica's id or address.
    func holders(of replica: ReplicaIdentity) -> [RegistrationSummary] {
        (rows.values.map(\.summary) + learned.values.map(\.summary)).filter {
            $0.identity.name == replica.name && ($0.identity.id == replica.id || $0.identity.address == replica.address)
        }
    }

    func hasPlace(for candidate: LearnedReplica) -> Bool {
        let new = candidate.summary
        return holders(of: new.identity).allSatisfy { old in
            let isElection =
                old.identity.address != new.identity.address && old.version.stateVersion != new.version.stateVersion
            return isElection
                ? old.version.stateVersion < new.version.stateVersion : candidate.laterThan.contains(old.identity)
        }
    }

    private static let zeros = [UInt8](repeating: 0, count: 4_096)

    private func encodeImage(of summary: RegistrationSummary?, into output: inout ByteWriter) {
        output.append(bigEndian: summary?.registrationHash ?? 0)
        // In blocks: unoptimised code takes a minute to fill the longest image byte by byte.
        let (blocks, rest) = (imageBytes - 8).quotientAndRemainder(dividingBy: Self.zeros.count)
        for _ in 0..<blocks { output.append(Self.zeros) }
        output.append(Array(Self.zeros[..<rest]))
    }

    private var served: [ServedRegistration] {
        let own = rows.sorted { $0.key < $1.key }.map { number, row in
            var served = ServedRegistration(
                number: UInt64(number), token: ReplicaToken(number: number), summary: row.summary,
                imageBytes: imageBytes)
            served.isWiped = wiped[row.summary.identity.name] != nil
            served.silentSince = row.hearing.isSuspect ? row.hearing.lastSign : nil
            return served
        }
        let others = learned.values.sorted { $0.summary.identity.label < $1.summary.identity.label }
        return own
            + others.enumerated().map { index, learned in
                ServedRegistration(
                    number: 1 << 32 + UInt64(index), summary: learned.summary, imageBytes: imageBytes)
            }
    }
    func served(from number: UInt64) -> ServedRegistration? { served.first { $0.number >= number } }
    func encodeServedImages(of numbers: [UInt64], into output: inout ByteWriter) {
        let served = served
        for number in numbers { encodeImage(of: served.first { $0.number == number }?.summary, into: &output) }
    }
    /// Its registration hashes are set by hand, and depend on no key.
    mutating func rehash(with hash: KeyedHash) {}
    var keyValueTable: [String: [String: String]] {
        ["n": Dictionary(uniqueKeysWithValues: keyValues.map { (String($0.key.dropFirst(2)), $0.value) })]
    }

    func keyValueDigest(hash: KeyedHash) -> UInt64 {
        keyValues.reduce(0) { $0 ^ hash.hash(Array("\($1.key)=\($1.value)".utf8)) }
    }
    func administrationDigest(hash: KeyedHash) -> UInt64 { wiped.keys.reduce(0) { $0 ^ hash.hash(Array($1.utf8)) } }
}
