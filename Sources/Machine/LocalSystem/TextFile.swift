import FoundationEssentials
import Glibc
import Platform

/// A file that people write.
package struct TextFile {
    /// As it is stored.
    package let bytes: [UInt8]
    /// Without a byte order mark. Nil unless the file is UTF-8, or has a mark that names its encoding. A pipe must carry UTF-8.
    package let text: String?

    /// Reads a file of at most `limit` bytes.
    package init(_ path: String, limit: Int) throws(PlatformError) {
        // Foundation has no limit of size, and opens only regular files.
        bytes = try readFile(path, limit: limit)
        var (status, encoding) = (stat(), String.Encoding.utf8)
        text =
            stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
            ? try? String(contentsOfFile: path, usedEncoding: &encoding) : String(bytes: bytes, encoding: .utf8)
    }
}

/// The text of a `TextFile`.
///
/// - Throws: also for a file that is no text, with the first line that shows it.
package func readText(_ path: String, limit: Int) throws(PlatformError) -> String {
    let file = try TextFile(path, limit: limit)
    // UTF-16 without a mark can be valid UTF-8, with a NUL beside each letter.
    if let text = file.text, !text.utf8.contains(0) { return text }
    let good = file.bytes.split(separator: 0x0A, omittingEmptySubsequences: false).prefix {
        !$0.contains(0) && String(validating: $0, as: UTF8.self) != nil
    }
    throw PlatformError(
        operation: "read \(path)", name: "EILSEQ",
        message: "line \(good.count + 1) is not UTF-8 text; save the file as UTF-8")
}

/// The first line of a short file, which is a secret as a rule.
package func readFirstLine(_ path: String) throws(PlatformError) -> String {
    String(try readText(path, limit: 4_096).prefix { !$0.isNewline })
}
