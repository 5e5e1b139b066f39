import Foundation
import TestSupport
import Testing

@Suite struct LintScriptTests {
    private static let tools = Repository.path(".build-python")
    private static let untyped = "def same(value):\n    return value\n"
    private static let unquoted = "#!/bin/sh\nls $1\n"

    /// A file, its text, and the finding; nil if there must be none.
    @Test(
        .enabled(if: FileManager.default.fileExists(atPath: tools + "/bin/mypy"), "'make lint' installs the linters"),
        arguments: [
            ("new.py", "import os\n", "F401"), ("a tool", "#!/usr/bin/env python3\n" + untyped, "no-untyped-def"),
            ("Tests/new.py", untyped, nil), ("Tests/new.py", "import os\n", "F401"), ("deploy/new", unquoted, "SC2086"),
            ("deploy/package/build", unquoted, nil),
        ])
    func newFilesAreChecked(path: String, content: String, finding: String?) throws {
        let checkout = try Checkout([path: content, ".gitignore": "/scripts\n/.build-python\n"])
        let (ending, text) = try checkout.run("git init --quiet && ln -s '\(Self.tools)' . && scripts/lint")
        #expect(ending == .exit(finding == nil ? 0 : 1), "\(text)")
        #expect(finding.map { text.contains($0) } ?? text.isEmpty, "\(text)")
    }
}
