import EventLoop
import Glibc
import Platform
import Supervisor
import TerminalText

/// Files of an experiment.
enum WorkDirectory {
    /// A directory that no other run uses as long as this object exists.
    final class Claim {
        let path: String
        private let lock: Int32

        /// Takes the first of `base`, `base-2`, … that is free, and makes it if it is missing.
        init(_ base: String) throws(ExperimentError) {
            var number = 1
            while true {
                let path = number == 1 ? base : "\(base)-\(number)"
                try WorkDirectory.makeIfMissing(path)
                let lock = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
                guard lock >= 0 else { throw WorkDirectory.failure("open \(path)") }
                // A file system without locks fails in another way, and is used as it is.
                if flock(lock, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK {
                    (self.path, self.lock) = (path, lock)
                    return
                }
                close(lock)
                number += 1
            }
        }

        deinit { close(lock) }
    }

    /// The path from the root: cluster.yaml takes relative ones as seen from its own folder.
    static func absolute(_ path: String) -> String {
        guard !path.hasPrefix("/"), let current = getcwd(nil, 0) else { return path }
        defer { free(current) }
        return "\(String(cString: current))/\(path)"
    }

    /// Makes an empty directory, and those above it.
    static func make(_ path: String) throws(ExperimentError) {
        remove(path)
        try makeIfMissing(path)
    }

    /// Makes a directory and those above it, and keeps what is in them.
    static func makeIfMissing(_ path: String) throws(ExperimentError) {
        var prefix = path.hasPrefix("/") ? "/" : ""
        for part in path.split(separator: "/") {
            prefix += part
            if mkdir(prefix, 0o755) != 0, errno != EEXIST { throw failure("make directory \(prefix)") }
            prefix += "/"
        }
    }

    /// Writes a file at once, in place: who reads it may hold it open.
    static func write(_ text: String, to path: String) throws(ExperimentError) {
        do { try ResultWriter.writeInPlace(Array(text.utf8), to: path) } catch {
            throw ExperimentError("cannot \(error)")
        }
    }

    /// Removes a file or a directory with all that is in it, not following links; what is not there is removed already.
    static func remove(_ path: String) {
        for name in names(in: path) {
            let inner = "\(path)/\(name)"
            var status = stat()
            let isDirectory = lstat(inner, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
            if isDirectory { remove(inner) } else { unlink(inner) }
        }
        rmdir(path)
    }

    /// What is in a directory; nothing when there is none.
    static func names(in path: String) -> [String] {
        ResultWriter.names(in: path)
    }

    /// The first four kilobytes of a file, in one line.
    static func text(of path: String) -> String {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return "" }
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: 4_096)
        let count = read(descriptor, &bytes, bytes.count)
        return String(decoding: bytes.prefix(max(count, 0)), as: UTF8.self).split(separator: "\n").joined(
            separator: "; ")
    }

    /// The last 64 KiB of a file; empty if it cannot be read.
    static func tail(of path: String) -> String {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return "" }
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: 64 << 10)
        let count = pread(descriptor, &bytes, bytes.count, max(0, lseek(descriptor, 0, SEEK_END) - bytes.count))
        return String(decoding: bytes.prefix(max(count, 0)), as: UTF8.self)
    }

    /// The end of a process's output, for an error message. Thirty lines hold a Java stack trace with its cause.
    static func lastLines(of path: String) -> String {
        let lines = tail(of: path).split(whereSeparator: \.isNewline).suffix(30)
        if lines.isEmpty { return "It wrote nothing to \(path)" }
        let shown = lines.map { "    " + printable($0.prefix(300).replacing("\t", with: "    ").description) }
        return (["The last lines of \(path):"] + shown).joined(separator: "\n")
    }

    /// Runs a program to its end, with its output in a file, and returns whether it succeeded.
    ///
    /// - Parameter request: for a program that can take long, which is then killed when the request comes.
    static func run(_ program: String, _ arguments: [String], output: String, until request: StopRequest? = nil)
        throws(ExperimentError) -> Bool
    {
        let child: ChildProcess
        do {
            child = try ChildProcess.start(name: program, executable: program, arguments: arguments, output: output)
        } catch {
            throw ExperimentError(error.description)
        }
        var status: Int32 = 0
        while let request {
            if waitpid(child.processID, &status, WNOHANG) != 0 { return status == 0 }
            if request.hasCome { kill(-child.processID, SIGKILL) }
            usleep(20_000)
        }
        while waitpid(child.processID, &status, 0) < 0, errno == EINTR {}
        return status == 0
    }

    private static func failure(_ operation: String) -> ExperimentError {
        ExperimentError("\(operation): \(String(cString: strerror(errno)))")
    }
}
