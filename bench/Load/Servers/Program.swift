import Glibc

/// An executable file.
package struct Program: Hashable, Sendable {
    /// An absolute or relative path.
    package let path: String

    /// Names a file that must be there and executable.
    package init(_ path: String) throws(LoadError) {
        guard access(path, X_OK) == 0 else {
            throw LoadError(.usage, "\(path): \(String(cString: strerror(errno)))")
        }
        self.path = path
    }

    /// A program in the directory of this one, or else on `PATH`.
    package static func sibling(_ name: String) throws(LoadError) -> Program {
        var buffer = [CChar](repeating: 0, count: 4_096)
        let count = readlink("/proc/self/exe", &buffer, buffer.count - 1)
        let path = String(decoding: buffer.prefix(max(0, count)).map { UInt8(bitPattern: $0) }, as: UTF8.self)
        let directory = path[..<(path.lastIndex(of: "/") ?? path.startIndex)]
        let search = getenv("PATH").map { String(cString: $0) } ?? ""
        for place in [directory] + search.split(separator: ":") {
            var file = stat()
            guard stat("\(place)/\(name)", &file) == 0, file.st_mode & S_IFMT == S_IFREG else { continue }
            if let program = try? Program("\(place)/\(name)") { return program }
        }
        throw LoadError(
            .usage, "cannot find \(name) in \(directory) or on PATH; install it, or give its path (see --help)")
    }
}
