import Glibc

/// Writes results so that a failure leaves the earlier ones as they were, and names its cause.
package enum OutputFiles {
    /// The bytes are made when the file is written, so that only one history is in memory twice.
    package typealias File = (name: String, bytes: () -> [UInt8])

    /// Makes the directory, and throws if it takes no file. Call it before the work whose result goes there.
    package static func prepare(_ directory: String) throws(ExperimentError) {
        try WorkDirectory.makeIfMissing(directory)
        let probe = "\(directory)/.probe-\(getpid())"
        defer { unlink(probe) }
        try writeInPlace([0], to: probe, named: "to \(directory)")
    }

    /// Replaces one file in place, because its reader may hold it open. The room is reserved first, so a full disk leaves it as it was.
    package static func replace(_ path: String, with bytes: [UInt8]) throws(ExperimentError) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else { throw failure(path) }
        defer { close(descriptor) }
        let (length, refusal) = (lseek(descriptor, 0, SEEK_END), posix_fallocate(descriptor, 0, bytes.count))
        if refusal == ENOSPC || refusal == EDQUOT {
            ftruncate(descriptor, length)
            errno = refusal
            throw failure(path)
        }
        lseek(descriptor, 0, SEEK_SET)
        ftruncate(descriptor, bytes.count)
        try write(bytes, to: descriptor, named: path)
    }

    /// Replaces files that belong together, after all of them have been written. The last one exists only while the set is whole.
    ///
    /// - Parameter isEarlier: whether a file of this name belongs to an earlier set, and is removed.
    package static func replace(in directory: String, with files: [File], removing isEarlier: (String) -> Bool)
        throws(ExperimentError)
    {
        try WorkDirectory.makeIfMissing(directory)
        // Two commands with the same directory take turns.
        let lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard lock >= 0 else { throw failure("to \(directory)") }
        defer { close(lock) }
        flock(lock, LOCK_EX)
        let drafts = "\(directory)/.new"
        try WorkDirectory.make(drafts)
        defer { WorkDirectory.remove(drafts) }
        for (name, bytes) in files { try writeInPlace(bytes(), to: "\(drafts)/\(name)", named: "\(directory)/\(name)") }
        for name in files.suffix(1).map(\.name) + WorkDirectory.names(in: directory).filter(isEarlier) {
            unlink("\(directory)/\(name)")
        }
        for (name, _) in files where rename("\(drafts)/\(name)", "\(directory)/\(name)") != 0 {
            throw failure("\(directory)/\(name)")
        }
    }

    /// Writes all bytes to an open file. After a partial write only the next one sets `errno`, so this goes on until one fails.
    package static func write(_ bytes: [UInt8], to descriptor: Int32, named name: String) throws(ExperimentError) {
        var done = 0
        while done < bytes.count {
            let count = bytes[done...].withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            guard count >= 0 || errno == EINTR else { throw failure(name) }
            done += max(0, count)
        }
    }

    static func writeInPlace(_ bytes: [UInt8], to path: String, named name: String? = nil) throws(ExperimentError) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else { throw failure(name ?? path) }
        do {
            try write(bytes, to: descriptor, named: name ?? path)
        } catch {
            close(descriptor)
            throw error
        }
        guard close(descriptor) == 0 else { throw failure(name ?? path) }
    }

    /// With the cause in `errno`.
    package static func failure(_ name: String) -> ExperimentError {
        let cause = String(cString: strerror(errno))
        return ExperimentError("cannot write \(name): \(cause)")
    }
}
