import Foundation
import TestSupport

/// A temporary directory with a copy of the repository's scripts, and the files that a test gives it.
struct Checkout {
    let directory = TemporaryDirectory()

    init(_ files: [String: String]) throws {
        for name in ["scripts", ".ruff.toml", ".eslintrc.json"] {
            try FileManager.default.copyItem(atPath: Repository.path(name), toPath: directory.file(name))
        }
        for (path, text) in files {
            let parent = (directory.file(path) as NSString).deletingLastPathComponent
            try FileManager.default.createDirectory(atPath: parent, withIntermediateDirectories: true)
            try directory.write(text, to: path)
        }
    }

    /// Runs a shell command, and returns its standard output and standard error as one text.
    func run(_ command: String) throws -> (ending: NodeProcess.Ending, text: String) {
        let process = try NodeProcess("/bin/sh", arguments: ["-c", "exec 2>&1; " + command], directory: directory)
        return (try process.waitForExit(within: .seconds(600)), process.outputLines.joined(separator: "\n"))
    }
}
