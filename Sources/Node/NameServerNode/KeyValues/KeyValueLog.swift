import Basics
import Platform

// What an operator should know of the files of key-values.

extension NodeLog {
    /// Keys that one line names.
    private static let namedKeys = 16

    private static func named(_ keys: [String]) -> String {
        let shown = keys.prefix(namedKeys).joined(separator: ", ")
        return keys.count > namedKeys ? "\(shown) and \(keys.count - namedKeys) more" : shown
    }

    func keyValuesBlank(path: String) {
        logger.warning(
            "the key-value file is empty. Its .bak file may have the previous content", metadata: ["file": "\(path)"])
    }

    func storeDamaged(_ damage: KeyValueFiles.Damage) {
        logger.error(
            """
            the key-value store is damaged, so this node is not ready until a ready peer has sent its key-values. If none \
            can, run hearsay admin kv import with a backup
            """,
            metadata: ["event": "storage", "file": "\(damage.path)", "error": "\(damage.reason)"])
    }

    func storeRepaired(_ damage: KeyValueFiles.Damage) {
        logger.notice(
            "the key-value store is repaired; the damaged file is kept as *.broken-*",
            metadata: ["event": "storage", "file": "\(damage.path)"])
    }

    func keyValuesNotText(path: String, aside: String, byte: Int) {
        logger.warning(
            """
            the key-value file is not UTF-8, so characters in another encoding are lost. Set the affected values \
            again. A copy of the original file was kept
            """,
            metadata: ["file": "\(path)", "aside": "\(aside)", "error": "not UTF-8 at byte \(byte)"])
    }

    func keyValuesChanged(path: String) {
        logger.warning(
            """
            the key-value file differs from what this node last wrote: it was edited, or the node stopped during a \
            write. The node uses it as it is
            """,
            metadata: ["file": "\(path)"])
    }

    /// - Parameter keys: those whose writes are not in the file; nil if the file was deleted.
    func journalSetAside(path: String, aside: String, keys: [String]?) {
        let text = keys.map {
            "another program wrote the key-value file after this node's journal, so the journal is not replayed. "
                + "The journal's writes of \(Self.named($0)) are not applied: set them again if you need them"
        }
        logger.warning(
            text ?? "the key-value file was deleted, so its journal is not replayed and was renamed",
            metadata: ["file": "\(path)", "aside": "\(aside)"])
    }

    func journalReplayed(path: String, keys: [String]) {
        logger.notice("replayed the journal's writes of \(Self.named(keys))", metadata: ["file": "\(path)"])
    }

    func stampsUnreadable(path: String, error: PlatformError) {
        logger.error(
            "the timestamps of replicated key-values cannot be read",
            metadata: ["file": "\(path)", "error": "\(error)"])
    }

    /// Without damage this is no warning, because every store of Apache's NameServer or of another mode starts that way.
    func stampsLost(of keys: [String], isDamaged: Bool, aside: String?) {
        var metadata: Logger.Metadata = ["keys": "\(keys.isEmpty ? "none" : Self.named(keys))"]
        if let aside { metadata["aside"] = "\(aside)" }
        let text = """
            these key-values have no timestamps: they were written without replication or by hand, or the timestamps \
            were lost. If a peer lacks one or has a different value, hearsay status reports it, and each node keeps its \
            own until you set the key again
            """
        if isDamaged { logger.warning(text, metadata: metadata) } else { logger.notice(text, metadata: metadata) }
    }

    func keyValuesNotWritten(_ error: PlatformError) {
        logger.error(
            "key-values cannot be written to disk; changes are refused until they can",
            metadata: ["event": "storage", "error": "\(error)"])
    }

    func keyValuesWritten() {
        logger.notice("key-values can be written again", metadata: ["event": "storage"])
    }
}
