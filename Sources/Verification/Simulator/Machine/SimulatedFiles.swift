import Basics
import Platform

/// A host's files: a replacement is durable when it is called back, and lost when the process ends before.
final class SimulatedFiles: FileStore {
    private unowned let platform: SimulatedPlatform
    private var replacements = FileReplacements()
    private let seed: UInt64

    init(_ platform: SimulatedPlatform) {
        self.platform = platform
        seed = platform.random.next()
    }

    func read(_ path: String, limit: Int) throws(PlatformError) -> [UInt8]? {
        guard let content = platform.host.files[key(path)] else { return nil }
        if content.count > limit {
            throw PlatformError(operation: "read \(path)", name: "EFBIG", message: "file too large")
        }
        return content
    }

    func replace(
        _ path: String, with content: [UInt8], backup: Bool, completion: @escaping (PlatformError?) -> Void
    ) {
        if let now = replacements.add(path, content, backup: backup, completion) { write(now, path) }
    }

    func append(_ path: String, _ content: [UInt8], completion: @escaping (PlatformError?) -> Void) {
        platform.later(after: duration(of: path)) { [self] in
            if let error = writeError(path) { return completion(error) }
            platform.host.files[key(path), default: []] += content
            completion(nil)
        }
    }

    func extend(
        _ path: String, from offset: Int, with content: [UInt8], completion: @escaping (PlatformError?) -> Void
    ) {
        platform.later(after: duration(of: path)) { [self] in
            guard let old = platform.host.files[key(path)], old.count >= offset else {
                let operation = "extend \(path)"
                return completion(PlatformError(operation: operation, name: "ESPIPE", message: "invalid seek"))
            }
            completion(put(old[..<offset] + content, path))
        }
    }

    func rename(_ path: String, to newPath: String) throws(PlatformError) {
        guard let content = platform.host.files.removeValue(forKey: key(path)) else {
            throw PlatformError(
                operation: "rename \(path) to \(newPath)", name: "ENOENT", message: "no such file or directory")
        }
        platform.host.files[key(newPath)] = content
    }

    private func key(_ path: String) -> String { platform.filePrefix + path }

    /// How long a write takes that starts now, in nanoseconds. It does not depend on earlier writes, because a node writes more than
    /// its shadow, and a kill must find a client's write on the disks of both or of neither.
    private func duration(of path: String) -> Int64 {
        let start = seed ^ UInt64(platform.host.world.time)
        var random = SeededGenerator(seed: path.utf8.reduce(start) { $0 &* 31 &+ UInt64($1) })
        return Int64.random(in: platform.fileTime, using: &random)
    }

    private func write(_ replacement: FileReplacements.Replacement, _ path: String) {
        platform.later(after: duration(of: path)) { [self] in
            let error = put(replacement.content, path, backup: replacement.backup)
            if let next = replacements.next(path) { write(next, path) }
            for completion in replacement.completions { completion(error) }
        }
    }

    private func writeError(_ path: String) -> PlatformError? {
        guard platform.failsFileWrites else { return nil }
        return PlatformError(operation: "write \(path)", name: "ENOSPC", message: "no space left on device")
    }

    private func put(_ content: [UInt8], _ path: String, backup: Bool = false) -> PlatformError? {
        if let error = writeError(path) { return error }
        if backup, let old = platform.host.files[key(path)] {
            platform.host.files[key(path + ".bak")] = old
        }
        platform.host.files[key(path)] = content
        return nil
    }
}
