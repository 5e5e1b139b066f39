import Basics
import NameServerCore
import Platform
import Remoting

/// Stores the node's `TopicMemory` as JSON in kvConfig.json.topics. Without the file, a node does not know of earlier outages,
/// nor which topics its awaited groups have.
final class TopicFile {
    /// Room for the most topics with long names.
    private static let fileLimit = 128 << 20
    /// More topics are encoded on a worker.
    private static let inlineLimit = 200
    private static let retryInterval = Duration.seconds(10)

    private unowned let node: NameServerNode
    private let path: String
    /// `TopicMemory.revision` of the last write that began; nil if it has failed.
    private var revision: Int? = 0
    private var plainRevision = 0
    private var nextWrite = Instant.never

    /// Reads the file into the node.
    init(of node: NameServerNode) {
        (self.node, path) = (node, node.options.properties.kvConfigPath + ".topics")
        do {
            guard let content = try node.platform.files.read(path, limit: Self.fileLimit) else { return }
            guard let memory = try TopicMemory.decode(content) else { throw RemotingError(.body, "not a JSON object") }
            node.core.topicMemory = memory
        } catch {
            revision = nil
            node.log.logger.warning(
                "the list of this node's topics cannot be read, so an outage that began before this start may go unreported",
                metadata: ["file": path, "error": "\(error)"])
        }
    }

    /// Writes the file if the memory has changed. Between two writes it waits 1 s for each 2,000 topics, unless this is the last one.
    ///
    /// Sites create topics all day, and each write encodes all of them. So it waits ten times as long while only working topics
    /// have changed, and fewer than one in 50.
    func update(isLast: Bool = false) {
        let memory = node.core.topicMemory
        guard memory.revision != revision else { return }
        let (pause, plain) = (Duration.milliseconds(memory.count / 2), memory.plainRevision - plainRevision)
        let isMinor = revision.map { memory.revision - $0 == plain } == true && 50 * plain < memory.count
        guard isLast || node.platform.now >= nextWrite + pause * (isMinor ? 9 : 0) else { return }
        (revision, plainRevision, nextWrite) = (memory.revision, memory.plainRevision, node.platform.now + pause)
        if isLast || memory.count <= Self.inlineLimit { return write(memory.encoded(.standard)) }
        node.platform.offload {
            memory.encoded(.standard)
        } completion: { [weak self] in
            if self?.revision == memory.revision { self?.write($0) }
        }
    }

    private func write(_ content: [UInt8]) {
        node.platform.files.replace(path, with: content, backup: false) { [weak self] error in
            guard let self, let error else { return }
            (revision, nextWrite) = (nil, node.platform.now + Self.retryInterval)
            node.log.write(
                .warning, "storage",
                "the list of this node's topics cannot be written, so a restart will use the old one",
                ["event": "storage", "error": "\(error)"], node.platform.now, about: path)
        }
    }
}
