import Glibc
import Platform

/// Writes the results of the lab and the benchmark. Neither a failure nor a new result destroys an earlier one.
package enum ResultWriter {
    /// The bytes are made when the file is written, so that only one file is in memory at a time.
    package typealias File = (name: String, bytes: () -> [UInt8])

    package struct Failure: Error, CustomStringConvertible {
        let path: String
        let code: Int32

        package var cause: String { String(cString: strerror(code)) }
        package var description: String { "write \(path): \(cause)" }

        init(_ path: String, code: Int32 = errno) { (self.path, self.code) = (path, code) }

        /// Names the user's path instead of a temporary one.
        init(_ path: String, _ error: PlatformError) {
            self.init(path, code: (1...EHWPOISON).first { PlatformError("", errno: $0).name == error.name } ?? EIO)
        }
    }

    /// Throws if `replace` could not write this file. Call it before the work whose result goes there.
    package static func prepare(_ path: String) throws(Failure) {
        guard let file = try replaceableFile(at: path) else { return }
        defer { unlink(draft(of: file)) }
        try put([0], at: draft(of: file), named: path)
    }

    /// Replaces one file, or leaves it as it was. It follows a link, and makes missing directories.
    package static func replace(_ path: String, with bytes: [UInt8]) throws(Failure) {
        guard let file = try replaceableFile(at: path) else { return try writeInPlace(bytes, to: path) }
        do {
            try put(bytes, at: file, named: path)
        } catch {
            // A file that is mounted into a container by itself cannot be renamed.
            guard error.code == EBUSY else { throw error }
            try writeInPlace(bytes, to: path)
        }
    }

    /// Writes a result, and moves the earlier one to `earlier/N` in the same directory, unless the two are equal.
    ///
    /// Nothing is moved before all files are written. The last file exists only while the result is whole.
    ///
    /// - Parameter others: further names that the earlier result may have. All names are relative to the directory.
    /// - Returns: where the earlier result is now; nil if nothing was moved.
    package static func publish(_ files: [File], in directory: String, superseding others: [String] = [])
        throws(Failure) -> String?
    {
        func path(_ name: String) -> String { "\(directory)/\(name)" }
        try makeDirectory(of: path("file"), named: "to \(directory)")
        // Two commands with the same directory take turns.
        let lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard lock >= 0 else { throw Failure("to \(directory)") }
        defer { close(lock) }
        flock(lock, LOCK_EX)

        let names = files.map(\.name)
        let earlier = (names.reversed() + Set(others).subtracting(names).sorted()).filter { kind(of: path($0)) != nil }
        var isEqual = earlier.count == names.count
        defer { for name in names { unlink(draft(of: path(name))) } }
        for (name, make) in files {
            guard kind(of: path(name)) != S_IFDIR else { throw Failure(path(name), code: EISDIR) }
            let bytes = make()
            try put(bytes, at: draft(of: path(name)), named: path(name))
            isEqual = isEqual && (try? DurableFile(path(name)).read(limit: bytes.count)) == bytes
        }
        if isEqual { return nil }
        let aside = earlier.isEmpty ? nil : try moveAside(earlier, in: directory)
        for name in names { try move(draft(of: path(name)), to: path(name)) }
        return aside
    }

    /// The numbers only grow, so the highest one is the latest, also after some were deleted.
    private static func moveAside(_ names: [String], in directory: String) throws(Failure) -> String {
        let last = Self.names(in: "\(directory)/earlier").compactMap { UInt32($0) }.max() ?? 0
        let aside = "\(directory)/earlier/\(Int(last) + 1)"
        // A full disk fails here, before anything has moved.
        for name in names { try makeDirectory(of: "\(aside)/\(name)", named: "to \(aside)") }
        for name in names { try move("\(directory)/\(name)", to: "\(aside)/\(name)") }
        return aside
    }

    /// The entries of a directory; none if it cannot be read.
    package static func names(in path: String) -> [String] {
        guard let directory = opendir(path) else { return [] }
        defer { closedir(directory) }
        var names: [String] = []
        while let entry = readdir(directory) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names
    }

    /// The path without links; nil for a device, a pipe or an open descriptor, which a rename must not replace.
    private static func replaceableFile(at path: String) throws(Failure) -> String? {
        var status = stat()
        guard stat(path, &status) == 0 else {
            guard errno == ENOENT, !path.isEmpty, !path.hasSuffix("/") else { throw Failure(path) }
            // A link without a target has no content to lose.
            return kind(of: path) == nil ? path : nil
        }
        guard status.st_mode & S_IFMT != S_IFDIR else { throw Failure(path, code: EISDIR) }
        guard access(path, W_OK) == 0 else { throw Failure(path) }
        let isDescriptor = ["/dev/std", "/dev/fd/", "/proc/"].contains(where: path.hasPrefix)
        guard status.st_mode & S_IFMT == S_IFREG, !isDescriptor else { return nil }
        guard let real = realpath(path, nil) else { throw Failure(path) }
        defer { free(real) }
        return String(cString: real)
    }

    private static func kind(of path: String) -> mode_t? {
        var status = stat()
        return lstat(path, &status) == 0 ? status.st_mode & S_IFMT : nil
    }

    private static func draft(of path: String) -> String { "\(path).\(getpid()).new" }

    private static func put(_ bytes: [UInt8], at path: String, named name: String) throws(Failure) {
        do {
            try DurableFile(path, readers: .byUmask, temporarySuffix: ".\(getpid()).tmp")
                .replace(with: bytes, backup: false)
        } catch {
            throw Failure(name, error)
        }
    }

    private static func move(_ path: String, to newPath: String) throws(Failure) {
        do { try DurableFile(path).rename(to: newPath) } catch { throw Failure(newPath, error) }
    }

    private static func makeDirectory(of path: String, named name: String) throws(Failure) {
        do { try DurableFile(path, readers: .byUmask).makeDirectory() } catch { throw Failure(name, error) }
    }

    /// For a file that is no result, and that its reader may hold open. A failure loses the old content.
    package static func writeInPlace(_ bytes: [UInt8], to path: String) throws(Failure) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else { throw Failure(path) }
        do {
            try DurableFile(path).write(bytes, to: descriptor, "write")
        } catch {
            close(descriptor)
            throw Failure(path, error)
        }
        guard close(descriptor) == 0 else { throw Failure(path) }
    }
}
