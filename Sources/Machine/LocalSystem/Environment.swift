import Basics
import Glibc
import Platform

/// An environment variable, nil when it is not set.
package func environment(_ name: String) -> String? {
    guard let value = getenv(name) else { return nil }
    return String(cString: value)
}

/// Makes a directory and those above it.
package func makeDirectories(_ path: String, mode: mode_t = 0o755) throws(PlatformError) {
    var prefix = path.hasPrefix("/") ? "/" : ""
    for part in path.split(separator: "/") {
        prefix += part
        if mkdir(prefix, mode) != 0, errno != EEXIST {
            throw PlatformError(
                operation: "make directory \(prefix)", name: "errno \(errno)", message: String(cString: strerror(errno))
            )
        }
        prefix += "/"
    }
}

/// Raises the limit of open files to `count`, or as far as the system lets us; answers the limit in force.
@discardableResult package func allowOpenFiles(_ count: Int) -> Int {
    let files = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    var limit = rlimit()
    guard getrlimit(files, &limit) == 0 else { return .max }
    if limit.rlim_cur < count {
        var raised = limit
        raised.rlim_cur = min(limit.rlim_max, rlim_t(count))
        if setrlimit(files, &raised) == 0 { limit = raised }
    }
    return Int(clamping: limit.rlim_cur)
}

/// The wall clock as `2026-11-24T20:54:19.123Z`.
package func utcTimestamp() -> String {
    var time = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    let millis = String(time.tv_nsec / 1_000_000 + 1000).dropFirst()
    return WallTime(milliseconds: Int64(time.tv_sec) * 1_000).utcText("%FT%T") + ".\(millis)Z"
}

/// All bytes of a file, at most `limit`.
package func readFile(_ path: String, limit: Int) throws(PlatformError) -> [UInt8] {
    func failure(_ operation: String) -> PlatformError {
        PlatformError(
            operation: "\(operation) \(path)", name: "errno \(errno)", message: String(cString: strerror(errno)))
    }
    let descriptor = open(path, O_RDONLY)
    guard descriptor >= 0 else { throw failure("open") }
    defer { close(descriptor) }
    var (content, status) = ([UInt8](), stat())
    // Pipes and the files of /proc do not report their size, so it is only a hint.
    if fstat(descriptor, &status) == 0 { content.reserveCapacity(min(Int(status.st_size), limit)) }
    var part = [UInt8](repeating: 0, count: min(limit, 65_535) + 1)
    while true {
        let count = read(descriptor, &part, part.count)
        if count < 0, errno == EINTR { continue }
        guard count >= 0 else { throw failure("read") }
        if count == 0 { return content }
        guard count <= limit - content.count else {
            throw PlatformError(operation: "read \(path)", name: "EFBIG", message: "longer than \(limit) bytes")
        }
        content += part[..<count]
    }
}

extension PlatformError {
    /// Whether `readFile` found no such file.
    package var isMissingFile: Bool { name == "errno \(ENOENT)" || name == "errno \(ENOTDIR)" }
}

/// Writes a file that must not exist yet.
package func writeNewFile(_ path: String, _ content: [UInt8], mode: mode_t = 0o644) throws(PlatformError) {
    func failure() -> PlatformError {
        PlatformError(operation: "write \(path)", name: "errno \(errno)", message: String(cString: strerror(errno)))
    }
    let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard descriptor >= 0 else { throw failure() }
    defer { close(descriptor) }
    var rest = content[...]
    while !rest.isEmpty {
        let count = rest.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
        guard count > 0 else {
            let error = failure()
            unlink(path)
            throw error
        }
        rest = rest.dropFirst(count)
    }
}
