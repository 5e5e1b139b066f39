import Basics
import GossipCore
import NameServerCore
import Platform
import Remoting

/// What a node finds of its key-values at the start.
///
/// | file | content |
/// |---|---|
/// | kvConfig.json | all keys, for RocketMQ and for people |
/// | kvConfig.json.bak | its content before |
/// | kvConfig.json.journal | its checksum, and what was written since: `KeyValueRecord` |
/// | kvConfig.json.stamps, .stamps.bak | of replicated key-values: `KeyValueStamps` |
struct KeyValueFiles {
    /// The largest journal read: its limit, and what may be added at one time.
    private static let journalLimit = 128 << 20

    let path: String
    private(set) var found: KeyValueRecovery
    /// Contents that were not, or not all, understood, and where they are to be kept.
    private(set) var aside: [(path: String, content: [UInt8])] = []
    /// Whether they are to be written anew though nothing has changed.
    private(set) var isUnfit = false
    /// Whether kvConfig.json itself was not fully understood.
    private(set) var isDamaged = false
    /// What keeps the node from being ready, and the length of the journal if that has the damage.
    let damage: Damage?
    private(set) var damagedJournalBytes: Int?
    private let limit: Int

    /// Whether there is neither a kvConfig.json nor a change in its journal.
    var isAbsent: Bool { found.hash == 0 && found.changes.isEmpty }

    static func journal(of path: String) -> String { path + ".journal" }
    static func stamps(of path: String) -> String { path + ".stamps" }

    /// The files without which a node does not start, as they are.
    struct Reading {
        /// Nil for a file that does not exist.
        let content: [UInt8]?, journal: [UInt8]?
        let found: KeyValueRecovery
        /// Why kvConfig.json has no key-values.
        private(set) var fault: RemotingError?
        private(set) var damage: Damage?

        /// - Throws: when a file exists and cannot be read, or has damage that is not allowed.
        init(_ path: String, limit: Int, allowsDamage: Bool, on platform: any Platform) throws(PlatformError) {
            let journalPath = KeyValueFiles.journal(of: path)
            content = try platform.files.read(path, limit: limit)
            journal = try platform.files.read(journalPath, limit: KeyValueFiles.journalLimit)
            var file: KVConfigFile?
            do throws(RemotingError) {
                if let content { file = try KVConfigFile(decoding: content) }
            } catch {
                fault = error
            }
            found = KeyValueRecovery(content, file, journal: journal) {
                try? platform.files.read(path + ".bak", limit: limit)
            }
            // Apache's NameServer reads a blank file, and `null`, as an empty store.
            if let fault, ![[], Array("null".utf8)].contains(content?.filter { !" \t\r\n".utf8.contains($0) }) {
                damage = Damage(path: path, reason: "it does not parse (\(fault))", isInJournal: false)
            } else if found.isJournalDamaged, ![.foreign, .deleted].contains(found.standing) {
                damage = Damage(path: journalPath, reason: "it is broken before its last write", isInJournal: true)
            }
            if let damage, !allowsDamage {
                throw PlatformError(operation: "read \(damage.path)", name: "damaged", message: damage.refusal)
            }
        }
    }

    /// A file that has lost key-values.
    struct Damage {
        let path: String
        let reason: String
        let isInJournal: Bool

        fileprivate var refusal: String {
            let repair =
                isInJournal
                ? "Move it away, start the node, and repeat the changes of the last seconds before it stopped"
                : "Correct it, or replace it with a backup from hearsay admin kv export, or with its .bak file"
            return "\(reason), and no peer can send the key-values. \(repair). For a pod, mount its volume in another "
                + "pod to do that"
        }
    }

    /// Reads kvConfig.json and its journal, and says what is wrong with them.
    ///
    /// - Throws: as `Reading` does.
    init(_ path: String, limit: Int, allowsDamage: Bool, on platform: any Platform, _ log: NodeLog)
        throws(PlatformError)
    {
        let reading = try Reading(path, limit: limit, allowsDamage: allowsDamage, on: platform)
        (self.path, self.limit, found, damage) = (path, limit, reading.found, reading.damage)
        let journalPath = Self.journal(of: path)
        let asidePath = "\(path).broken-\(platform.wallTime.milliseconds)"
        if let content = reading.content {
            if reading.fault != nil {
                aside.append((asidePath, content))
                if damage == nil { log.keyValuesBlank(path: path) }
            } else if let byte = KVConfigFile.firstInvalidByte(in: content) {
                aside.append((asidePath, content))
                log.keyValuesNotText(path: path, aside: asidePath, byte: byte)
            }
        }
        isUnfit = !aside.isEmpty
        isDamaged = isUnfit
        if let damage { log.storeDamaged(damage) }
        if damage?.isInJournal == true, let journal = reading.journal {
            aside.append(("\(journalPath).broken-\(platform.wallTime.milliseconds)", journal))
            damagedJournalBytes = journal.count
        }
        if found.standing == .changed { log.keyValuesChanged(path: path) }
        if found.standing == .foreign || found.standing == .deleted && found.hasChanges {
            let aside = "\(journalPath).broken-\(platform.wallTime.milliseconds)"
            try platform.files.rename(journalPath, to: aside)
            log.journalSetAside(path: path, aside: aside, keys: found.standing == .foreign ? found.overruled : nil)
        }
        if !found.changes.isEmpty {
            log.journalReplayed(path: journalPath, keys: found.changes.map { "\($0.namespace)/\($0.key)" })
        }
    }

    /// Gives the gossip layer all values with their stamps, and names those that have lost theirs.
    mutating func restoreStamps(to gossip: GossipShell, on platform: any Platform, _ log: NodeLog) {
        let asideCount = aside.count
        let stamps = stamps(on: platform, log)
        let lost = gossip.restoreKeyValues(found.file.configTable, stamps: stamps)
        guard !lost.isEmpty || stamps.isDamaged else { return }
        // Since when a stamp is lost must be known after the next start, too.
        isUnfit = true
        log.stampsLost(of: lost, isDamaged: stamps.isDamaged, aside: aside.count > asideCount ? aside.last?.path : nil)
    }

    /// For a node that replicates nothing: all stamps, if a crash has left some in the journal, which is about to be emptied.
    mutating func unsavedStamps(on platform: any Platform, _ log: NodeLog) -> KeyValueStamps? {
        guard found.forgotten > 0 || found.changes.contains(where: { !$0.node.isEmpty }) else { return nil }
        var stamps = stamps(on: platform, log).stamps
        stamps.recordsWrites = false
        return stamps
    }

    /// The stamps that belong to the values; of a damaged file the one before it is used.
    private mutating func stamps(on platform: any Platform, _ log: NodeLog) -> KeptStamps {
        let path = Self.stamps(of: path)
        var kept = KeptStamps()
        kept.hasAllValues = found.hash != 0 && found.standing != .unreadable
        do throws(PlatformError) {
            if let content = try platform.files.read(path, limit: limit) {
                if let stamps = try? KeyValueStamps(decoding: content) {
                    kept.stamps = stamps
                } else {
                    kept.isDamaged = true
                    aside.append(("\(path).broken-\(platform.wallTime.milliseconds)", content))
                }
            }
        } catch {
            kept.isDamaged = true
            log.stampsUnreadable(path: path, error: error)
        }
        if kept.isDamaged, let earlier = try? platform.files.read(path + ".bak", limit: limit) {
            kept.stamps = (try? KeyValueStamps(decoding: earlier)) ?? KeyValueStamps()
        }
        // A change without a node was written while nothing was replicated.
        for change in found.changes where !change.node.isEmpty { kept.stamps.record(change) }
        if found.forgotten > 0 { kept.stamps.forget(upTo: found.forgotten) }
        return kept
    }
}
