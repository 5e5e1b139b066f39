import Glibc

/// Small files, whole.
public enum TextFile {
    /// At most `limit` bytes of a file as text; empty when it cannot be read.
    public static func read(_ path: String, limit: Int = 64 << 20) -> String {
        guard let file = fopen(path, "r") else { return "" }
        defer { fclose(file) }
        var bytes: [UInt8] = []
        var part = [UInt8](repeating: 0, count: min(limit, 65_536))
        while bytes.count < limit {
            let count = fread(&part, 1, min(part.count, limit - bytes.count), file)
            if count == 0 { break }
            bytes += part[..<count]
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Makes the folders that lead to a file, and says why it cannot be written: before minutes are spent on what is to go into it.
    public static func prepare(_ path: String?) throws(LoadError) {
        guard let path else { return }
        for slash in path.indices.dropFirst() where path[slash] == "/" { mkdir(String(path[..<slash]), 0o777) }
        let isNew = access(path, F_OK) != 0
        guard let file = fopen(path, "a") else {
            throw LoadError(.machine, "write \(path): \(String(cString: strerror(errno)))")
        }
        fclose(file)
        if isNew { unlink(path) }
    }

    /// Replaces a file in place, because its reader may hold it open. The room is reserved first, so a full disk leaves it as it was.
    public static func write(_ path: String, _ bytes: [UInt8]) throws(LoadError) {
        func failure(_ code: Int32) -> LoadError {
            LoadError(.machine, "write \(path): \(String(cString: strerror(code)))")
        }
        try prepare(path)
        let descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o666)
        guard descriptor >= 0 else { throw failure(errno) }
        let (length, refusal) = (lseek(descriptor, 0, SEEK_END), posix_fallocate(descriptor, 0, bytes.count))
        if refusal == ENOSPC || refusal == EDQUOT {
            ftruncate(descriptor, length)
            close(descriptor)
            throw failure(refusal)
        }
        lseek(descriptor, 0, SEEK_SET)
        ftruncate(descriptor, bytes.count)
        guard let file = fdopen(descriptor, "w") else { throw failure(errno) }
        let count = fwrite(bytes, 1, bytes.count, file)
        guard fclose(file) == 0, count == bytes.count else { throw failure(errno) }
    }

    /// Replaces a file.
    public static func write(_ path: String, _ text: String) throws(LoadError) { try write(path, Array(text.utf8)) }
}

extension TextFile {
    /// The entries of a directory; nil if it cannot be read.
    static func names(in path: String) -> [String]? {
        guard let folder = opendir(path) else { return nil }
        defer { closedir(folder) }
        var names: [String] = []
        while let entry = readdir(folder) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names
    }

    /// Removes a folder of ours and the files and folders in it; one level of folders deep.
    package static func removeFolder(_ path: String) {
        guard let names = names(in: path) else { return }
        for name in names where unlink("\(path)/\(name)") != 0 { removeFolder("\(path)/\(name)") }
        rmdir(path)
    }
}
