import Glibc

/// A path from a setting, with `~` expanded.
///
/// Apache's NameServer and earlier releases take `~` literally, and read a properties file as ISO 8859-1. If they have stored
/// something under such a spelling, it stays in use.
package struct WrittenPath {
    /// The path to open.
    package let path: String
    /// Set if `path` is the old spelling.
    package let warning: String?

    /// - Parameters:
    ///   - oldSpelling: the same bytes as ISO 8859-1, for a path from a properties file.
    ///   - directory: where a relative path starts; empty or ending in `/`.
    package init(_ text: String, oldSpelling: String? = nil, relativeTo directory: String = "") {
        func resolved(_ path: String) -> String { path.hasPrefix("/") ? path : directory + path }
        let (meant, old) = (resolved(expandingHome(text)), resolved(oldSpelling ?? text))
        guard old != meant, Self.hasData(old) else {
            (path, warning) = (meant, nil)
            return
        }
        path = old
        warning =
            "this means \(absolutePath(meant)), but data was found at the old spelling, \(absolutePath(old)), "
            + "and stays in use. To change that, stop the node and move the files"
    }

    /// Whether this file, or a file of the store at this path or in this directory, exists. A lock file is not data.
    private static func hasData(_ path: String) -> Bool {
        var status = stat()
        let isDirectory = stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
        let store = isDirectory ? path + "/kvConfig.json" : path
        return ["", ".journal", ".history", ".brokers"].contains { access(store + $0, F_OK) == 0 }
    }
}

/// Replaces a leading `~` or `~user` as a shell does.
func expandingHome(_ path: String) -> String {
    guard path.hasPrefix("~") else { return path }
    let user = path.dropFirst().prefix { $0 != "/" }
    let directory = user.isEmpty ? homeDirectory() : home(of: getpwnam(String(user)))
    return directory.map { $0 + path[user.endIndex...] } ?? path
}

/// HOME, or else the user's home directory as Java finds it; nil if there is none.
package func homeDirectory() -> String? {
    if let home = getenv("HOME"), home.pointee != 0 { return String(cString: home) }
    return home(of: getpwuid(getuid()))
}

private func home(of user: UnsafeMutablePointer<passwd>?) -> String? {
    guard let home = user?.pointee.pw_dir, home.pointee != 0 else { return nil }
    return String(cString: home)
}

/// The path as seen from the root.
package func absolutePath(_ path: String) -> String {
    guard !path.hasPrefix("/"), let directory = getcwd(nil, 0) else { return path }
    defer { free(directory) }
    return String(cString: directory) + "/" + path
}
