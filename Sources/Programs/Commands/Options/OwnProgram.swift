import Arguments
import Glibc

/// The path of this very program.
package func ownExecutable() -> String {
    var buffer = [CChar](repeating: 0, count: 4096)
    let length = readlink("/proc/self/exe", &buffer, buffer.count)
    guard length > 0 else { return programWords.first ?? "hearsay" }
    return String(decoding: buffer[..<length].map { UInt8(bitPattern: $0) }, as: UTF8.self)
}

/// What packages put beside the program: `name` in ../share/hearsay, seen from it; nil where there is none.
package func installedPath(_ name: String) -> String? {
    let folders = ownExecutable().split(separator: "/", omittingEmptySubsequences: false).dropLast(2)
    let path = (folders + ["share", "hearsay", name[...]]).joined(separator: "/")
    return access(path, R_OK) == 0 ? path : nil
}
