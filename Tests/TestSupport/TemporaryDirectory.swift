import Foundation
import Glibc

/// A fresh directory that goes away with its last reference.
package final class TemporaryDirectory: Sendable {
    /// The absolute path, without a trailing slash.
    package let path: String

    /// Makes the directory under the system's temporary directory; traps when the machine refuses.
    package init() {
        let parent = ProcessInfo.processInfo.environment["TMPDIR"] ?? "/tmp"
        var template = Array((parent + "/hearsay-test-XXXXXX").utf8CString)
        precondition(mkdtemp(&template) != nil, "mkdtemp under \(parent): errno \(errno)")
        path = template.withUnsafeBufferPointer { String(cString: $0.baseAddress!) }
    }

    deinit {
        try? FileManager.default.removeItem(atPath: path)
    }

    /// The path of `name` inside.
    package func file(_ name: String) -> String {
        path + "/" + name
    }

    /// Writes `text` to `name` inside and answers the path.
    @discardableResult
    package func write(_ text: String, to name: String) throws -> String {
        try Data(text.utf8).write(to: URL(fileURLWithPath: file(name)))
        return file(name)
    }
}

/// The bytes of the file at `path`, or nil when it cannot be read.
package func contents(of path: String) -> [UInt8]? {
    FileManager.default.contents(atPath: path).map(Array.init)
}

/// The file at `path` as text, or nil when it cannot be read.
package func text(of path: String) -> String? {
    contents(of: path).map { String(decoding: $0, as: UTF8.self) }
}
