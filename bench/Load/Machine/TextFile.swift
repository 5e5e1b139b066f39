import EventLoop
import Glibc

/// Small files, whole.
package enum TextFile {
    /// At most `limit` bytes of a file as text; empty when it cannot be read.
    package static func read(_ path: String, limit: Int = 64 << 20) -> String {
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
    package static func prepare(_ path: String?) throws(LoadError) {
        guard let path else { return }
        do { try ResultWriter.prepare(path) } catch { throw LoadError(.machine, "\(error)") }
    }

    /// Replaces a file, or leaves it as it was.
    package static func write(_ path: String, _ bytes: [UInt8]) throws(LoadError) {
        do { try ResultWriter.replace(path, with: bytes) } catch { throw LoadError(.machine, "\(error)") }
    }

    /// Writes a result, and returns where the earlier one is now; see `ResultWriter.publish`.
    ///
    /// - Parameter isEarlier: whether another file of the directory belongs to an earlier result.
    package static func publish(
        _ files: [(name: String, text: String)], in directory: String, isEarlier: (String) -> Bool = { _ in false }
    ) throws(LoadError) -> String? {
        let others = ResultWriter.names(in: directory).filter(isEarlier)
        let contents: [ResultWriter.File] = files.map { name, text in (name, { Array(text.utf8) }) }
        do { return try ResultWriter.publish(contents, in: directory, superseding: others) } catch {
            throw LoadError(.machine, "\(error)")
        }
    }

    /// Replaces a file.
    package static func write(_ path: String, _ text: String) throws(LoadError) { try write(path, Array(text.utf8)) }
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
