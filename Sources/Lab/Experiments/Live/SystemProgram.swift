import Glibc

/// Finds a program such as `ss`, whose directory differs between distributions. Returns an empty path if it is missing.
///
/// The system's directories are searched after `path`, because `su` and cron leave the sbin directories out.
func systemProgram(_ name: String, path: String = getenv("PATH").map { String(cString: $0) } ?? "") -> String {
    "\(path):/usr/sbin:/usr/bin:/sbin:/bin".split(separator: ":").map { "\($0)/\(name)" }.first { file in
        var status = stat()
        return file.hasPrefix("/") && stat(file, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
            && access(file, X_OK) == 0
    } ?? ""
}

/// `hearsay-lab --as-child-of PID PROGRAM ARGUMENT...` becomes the program, which the kernel kills when its parent ends, also by
/// SIGKILL. `setpriv --pdeathsig` does the same, but RHEL's lacks that option.
package enum BoundChild {
    package static let option = "--as-child-of"

    /// The arguments with which hearsay-lab runs the command as such a child of this process.
    static func arguments(_ command: [String]) -> [String] { [option, "\(getpid())"] + command }
}
