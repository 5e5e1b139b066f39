import Basics
import Platform
import Remoting
import Serving

/// Stores the node's broker groups for its next start.
///
/// | file | content |
/// |---|---|
/// | kvConfig.json.brokers | `{"brokers":["a","b","c"]}`. Its reader rejects any other key. |
/// | kvConfig.json.waits | `{"withoutMaster":["b"],"waitedMillis":{"c":12000},"clusters":{"a":"Shop"}}`. It is first written when it has an entry. |
///
/// Without the first file, a start is a first start. The second one only shortens waits, so it may be missing or outdated.
final class BrokerFiles {
    /// Changes within this time share one write.
    private static let writeInterval = Duration.milliseconds(250)
    private static let retryInterval = Duration.seconds(10)
    /// Room for the longest names of as many brokers as a node takes.
    private static let fileLimit = 64 << 20

    /// What the files hold.
    private(set) var stored = KnownGroups()

    private let platform: any Platform
    private let log: NodeLog
    private let listPath: String, waitsPath: String
    private let current: () -> KnownGroups
    private var isChanged = false
    /// Whether a write is under way, or the groups were listed too recently to list them again.
    private var isBusy = false
    private var isStopped = false
    private lazy var timer = platform.makeTimer { [unowned self] in write() }

    /// Reads the files beside the key-value file.
    ///
    /// - Parameter current: returns what they should hold.
    init(besides path: String, on platform: any Platform, _ log: NodeLog, current: @escaping () -> KnownGroups) {
        (self.platform, self.log, self.current) = (platform, log, current)
        (listPath, waitsPath) = (path + ".brokers", path + ".waits")
        let list: BrokerList? = read(
            listPath, or: "the list of this node's brokers cannot be read, so the node starts as if for the first time")
        let waits: Waits? = read(
            waitsPath, or: "the earlier waits for brokers cannot be read, so the node waits the full time")
        stored = waits?.groups ?? KnownGroups()
        stored.names = Set(list?.names ?? [])
    }

    /// Writes the files soon, if their content has changed.
    func update() {
        isChanged = true
        guard !isBusy, !isStopped else { return }
        isBusy = true
        timer.start(at: platform.now)
    }

    func stop() {
        isStopped = true
        timer.cancel()
    }

    private func read<File: RemotingBody>(_ path: String, or consequence: String) -> File? {
        do {
            guard let content = try platform.files.read(path, limit: Self.fileLimit) else { return nil }
            guard let file = try File.decode(content) else { throw RemotingError(.body, "not a JSON object") }
            return file
        } catch {
            log.logger.warning(consequence, metadata: ["file": "\(path)", "error": "\(error)"])
            return nil
        }
    }

    private func write() {
        isBusy = isChanged
        guard isChanged else { return }
        isChanged = false
        write(current())
    }

    /// Writes the files that differ, one after the other.
    private func write(_ groups: KnownGroups) {
        // Most registrations change no name. Without the wait, each of them would list all groups.
        guard groups != stored else { return timer.start(at: platform.now + Self.writeInterval) }
        let isList = groups.names != stored.names
        let path = isList ? listPath : waitsPath
        let content = isList ? BrokerList(groups.names.sorted()).encoded(.standard) : Waits(groups).encoded(.standard)
        platform.files.replace(path, with: content, backup: false) { [weak self] error in
            guard let self, !isStopped else { return }
            if let error { return retry(path, error) }
            if isList { stored.names = groups.names } else { stored = groups }
            write(groups)
        }
    }

    private func retry(_ path: String, _ error: PlatformError) {
        isChanged = true
        log.write(
            .warning, "storage", "the list of this node's brokers cannot be written, so a restart will use the old one",
            ["event": "storage", "error": "\(error)"], platform.now, about: path)
        timer.start(at: platform.now + Self.retryInterval)
    }
}

private struct BrokerList: RemotingBody {
    var names: [String] = []

    init(_ names: [String]) { self.names = names }

    init(members reader: inout JSONReader) throws(RemotingError) {
        while let key = try reader.nextKey() {
            guard key.string == "brokers" else { throw RemotingError(.body, "no list of brokers") }
            names += try reader.readNames()
        }
    }

    func writeMembers(to json: inout JSONWriter) { json.member("brokers", names) { $0.add($1) } }
}

/// `KnownGroups` without its names. Unknown keys are skipped, so that a later release can add some.
private struct Waits: RemotingBody {
    var groups = KnownGroups()

    init(_ groups: KnownGroups) { self.groups = groups }

    init(members reader: inout JSONReader) throws(RemotingError) {
        while let key = try reader.nextKey() {
            switch key.string {
            case "withoutMaster": groups.withoutMaster = Set(try reader.readNames())
            case "waitedMillis":
                guard try reader.beginObject() else { continue }
                while let name = try reader.nextKey()?.string {
                    groups.waited[name] = .milliseconds(UInt32(clamping: try reader.readInt64() ?? 0))
                }
            case "clusters":
                guard try reader.beginObject() else { continue }
                while let name = try reader.nextKey()?.string { groups.clusters[name] = try reader.readString() }
            default: try reader.skipValue()
            }
        }
    }

    func writeMembers(to json: inout JSONWriter) {
        json.member("withoutMaster", groups.withoutMaster.sorted()) { $0.add($1) }
        json.member("waitedMillis") { json in
            for (name, time) in groups.waited.sorted(by: { $0.key < $1.key }) {
                json.key(name)
                // Rounding down would leave a rest of a wait that has ended.
                json.add((time + .microseconds(999)).wholeMilliseconds)
            }
        }
        if !groups.clusters.isEmpty { json.member("clusters", encoding: groups.clusters) }
    }
}

extension JSONReader {
    fileprivate mutating func readNames() throws(RemotingError) -> [String] {
        guard try beginArray() else { throw RemotingError(.body, "no list of brokers") }
        var names: [String] = []
        while try nextElement() { if let name = try readString() { names.append(name) } }
        return names
    }
}
