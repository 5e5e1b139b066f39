import Basics
import Glibc
import LocalSystem
import NameServerCore
import NameServerNode
import Platform

/// Keeps two nodes from writing one key-value file, of which the later would replace what the earlier has stored.
///
/// Locks `kvConfig.json.lock`, a file of its own beside the other (flock(2)), for as long as the process lives; a crash lets go of
/// it, too. Paths that lead to one folder lead to one lock.
struct StoreLock {
    /// How long an earlier life of the same node may still hold it: one that is started anew need not come a moment later.
    static let patience = Duration.seconds(2)
    private static let pause = Duration.milliseconds(50)

    /// Why it cannot be had.
    enum Failure: Error {
        /// Another process has it; where, and who.
        case taken(String)
        /// The folder or its file system does not let anybody lock; why.
        case impossible(String)
    }

    /// Locks for the rest of the process's life.
    ///
    /// - Parameters:
    ///   - path: the key-value file; its folder is made if need be.
    ///   - node: what others are told of this node.
    ///   - onWaiting: hears once, before waiting for the same node to end, what `Failure.taken` says.
    static func take(
        besides path: String, for node: String, onWaiting: (String) -> Void
    ) throws(Failure) {
        let folder = folder(of: path)
        do throws(PlatformError) {
            try makeDirectories(folder, mode: 0o700)
        } catch {
            throw .impossible("\(error)")
        }
        let name = path + ".lock"
        var descriptor = open(name, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        // Another account's: it can be locked all the same.
        if descriptor < 0 { descriptor = open(name, O_RDONLY | O_CLOEXEC) }
        guard descriptor >= 0 else { throw .impossible("open \(name): \(String(cString: strerror(errno)))") }
        var waited = Duration.zero
        while flock(descriptor, LOCK_EX | LOCK_NB) != 0 {
            let error = errno
            if error == EINTR { continue }
            guard error == EWOULDBLOCK else {
                close(descriptor)
                throw .impossible("lock \(name): \(String(cString: strerror(error)))")
            }
            let holder = holder(descriptor)
            let text = "\(shown(folder)) is in use by \(holder)"
            guard waited < patience, holder.hasPrefix("\(node), ") else {
                close(descriptor)
                throw .taken(text)
            }
            if waited == .zero { onWaiting(text) }
            usleep(useconds_t(pause.wholeMilliseconds * 1_000))
            waited += pause
        }
        // Who has it is for people: where it cannot be written, the lock is as good. Never closed: the process's end does that.
        let line = Array("\(node), process \(getpid())\n".utf8)
        if ftruncate(descriptor, 0) == 0 { _ = pwrite(descriptor, line, line.count, 0) }
    }

    private static func holder(_ descriptor: Int32) -> String {
        var line = [UInt8](repeating: 0, count: 200)
        let count = pread(descriptor, &line, line.count, 0)
        let text = String(decoding: line.prefix(max(count, 0)).prefix { $0 >= 0x20 && $0 != 0x7F }, as: UTF8.self)
        return text.isEmpty ? "another node" : text
    }

    private static func folder(of path: String) -> String {
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }

    /// As it is configured, and where that leads if it does not say so.
    private static func shown(_ folder: String) -> String {
        guard let real = realpath(folder, nil) else { return folder }
        defer { free(real) }
        let whole = String(cString: real)
        return whole.hasSuffix(folder) ? whole : "\(folder) (\(whole))"
    }
}

extension NodeOptions {
    /// Locks the place of the key-values for this process.
    ///
    /// - Parameter isOwn: whether somebody chose it for this node; then another node in it ends the start. The account's usual place
    ///   is that of every node that nobody told where to store: one that finds it in use goes on with a copy.
    /// - Throws: `ConfigurationFailure`.
    mutating func lockStore(isOwn: Bool, _ logger: Logger) throws {
        let usual = properties.kvConfigPath
        // Containers often run as another user than the one whose home they have. Apache's NameServer starts there too.
        if !isOwn, isStoreForbidden {
            properties.kvConfigPath = ""
            return logger.warning(
                "this user may not read \(usual): the node keeps key-values in memory and loses them when it "
                    + "stops. Set HEARSAY_NODES_DATA_DIRECTORY to a writable directory")
        }
        // A file that is visible but unreadable still aborts startup, because it is known to exist.
        if Glibc.access(usual, F_OK) != 0, errno == EACCES {
            (forbiddenStore, properties.kvConfigPath) = (usual, "")
            return logger.error(
                "this user may not enter the directory of \(usual): the node serves routes, but refuses key-value "
                    + "requests. Give it access, or change kvConfigPath or nodes.dataDirectory; then restart it",
                metadata: ["event": "storage"])
        }
        guard let holder = try lock(logger) else { return }
        let advice =
            "give each node its own directory (nodes.dataDirectory in a cluster.yaml, or kvConfigPath in the "
            + "properties file)"
        if isOwn { throw ConfigurationFailure("\(holder): \(advice)") }
        properties.kvConfigPath = ""
        if let path = storeOfPort(beside: usual), copyStore(from: usual, to: path) {
            properties.kvConfigPath = path
            if try lock(logger) == nil {
                return logger.warning("\(holder): this node keeps its key-values in a copy, \(path), from now on")
            }
            properties.kvConfigPath = ""
        }
        logger.warning("\(holder): this node keeps key-values in memory and loses them when it stops; \(advice)")
    }

    private var isStoreForbidden: Bool { Glibc.access(properties.kvConfigPath, R_OK) != 0 && errno == EACCES }

    /// Who has the lock instead; nil when this process has it, or when nobody can.
    private func lock(_ logger: Logger) throws -> String? {
        guard !properties.kvConfigPath.isEmpty else { return nil }
        do throws(StoreLock.Failure) {
            try StoreLock.take(besides: properties.kvConfigPath, for: "node \(name) at \(listen)") {
                logger.warning("\($0); waiting for it to exit")
            }
        } catch {
            switch error {
            case .taken(let holder): return holder
            case .impossible(let reason):
                logger.warning(
                    """
                    the key-value store cannot be locked, so changes may be lost or overwritten by another node: \
                    \(reason)
                    """)
            }
        }
        return nil
    }

    /// Goes on with the copy that this node once made of the account's usual place.
    mutating func findStoreOfPort() {
        guard let path = storeOfPort(beside: properties.kvConfigPath), Glibc.access(path, F_OK) == 0 else { return }
        properties.kvConfigPath = path
    }

    /// `kvConfig-9886.json` beside `kvConfig.json`; nil for a port that is another one each time.
    private func storeOfPort(beside usual: String) -> String? {
        let ending = ".json"
        guard listen.port != 0, usual.hasSuffix(ending) else { return nil }
        return "\(usual.dropLast(ending.count))-\(listen.port)\(ending)"
    }

    /// Whether there is one then. What is there already stays.
    private func copyStore(from usual: String, to path: String) -> Bool {
        guard Glibc.access(path, F_OK) != 0 else { return true }
        guard let content = try? readFile(usual, limit: kvFileLimit) else { return Glibc.access(usual, F_OK) != 0 }
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        let written = content.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
        if written == content.count { return true }
        unlink(path)
        return false
    }
}
