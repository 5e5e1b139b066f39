// docs/libraries.md, as written: another package depends on this one by a git URL, and its programs work. And what Package.swift
// refuses.

import Foundation
import TestSupport
import TestTraits
import Testing

@Suite(.slow, .ownThread) struct LibraryTests {
    /// The longest that a build may take on a machine that does much else.
    private static let buildLimit = Duration.seconds(1_800)

    /// The options only save time.
    private static let build = ["swift", "build", "-debug-info-format", "none", "--disable-index-store"]

    private let directory = TemporaryDirectory()

    /// Runs what a developer types, with nothing of this build's settings around it, and answers its output.
    @discardableResult
    private func run(_ command: [String]) throws -> [String] {
        let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
        let process = try NodeProcess(
            "/usr/bin/env", arguments: ["-i", "PATH=\(path)", "HOME=\(directory.path)"] + command, directory: directory)
        let ending = try process.waitForExit(within: Self.buildLimit)
        guard ending == .exit(0) else {
            throw TestSupportError(
                "\(command.joined(separator: " ")): \(ending)\n\(process.outputLines.suffix(40))\n\(process.errorText)")
        }
        return process.outputLines
    }

    private func write(_ text: some StringProtocol, to path: String) throws {
        let folder = (directory.file(path) as NSString).deletingLastPathComponent
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try directory.write(String(text), to: path)
    }

    /// Makes a repository of the work tree, with a release, and returns its commit.
    private func publish(at path: String) throws -> String {
        try run(["git", "init", "--quiet", "--initial-branch", "main", path])
        let git = ["git", "--git-dir", "\(path)/.git", "--work-tree", Repository.root]
        let author = ["-c", "user.name=test", "-c", "user.email=test@localhost"]
        try run(git + ["add", "Package.swift", "Sources", "Tests", "bench"])
        try run(git + author + ["commit", "--quiet", "--message", "All"])
        try run(git + ["tag", "1.0.0"])
        return try run(git + ["rev-parse", "HEAD"]).joined()
    }

    @Test(.needs(.git)) func theProgramsOfThePageWork() throws {
        let page = try #require(text(of: Repository.path("docs/libraries.md")))
        let code = page.matches(of: /```swift\n([\s\S]+?)```/).map { $0.1 }
        try #require(code.count == 3)
        let repository = directory.file("hearsay")
        let commit = try publish(at: repository)
        let pin = "revision: \"\(commit)\""
        let local = code[0].replacing(/https:[^"]+/, with: "file://\(repository)")
        let package = local.replacing(/revision: "[0-9a-f]{40}"/, with: pin)
        try #require(package.contains(pin))
        try write(package, to: "Package.swift")
        try write(code[1], to: "Sources/Orders/main.swift")
        try write(code[2], to: "Sources/Frames/main.swift")
        try run(Self.build)
        let frame = try run([directory.file(".build/debug/Frames")])
        #expect(frame.last?.hasSuffix(" bytes: code 105 for topic orders") == true)

        let cluster = try ClusterUnderTest.started(nodes: 1, groups: [GroupUnderTest(name: "broker-a", ids: [0])])
        let lines = try run([directory.file(".build/debug/Orders"), cluster.nodes[0].address])
        #expect(lines.first?.hasPrefix("sent to orders@broker-a:") == true)
        #expect(lines.last == "\(cluster.brokers[0].address) has it: a new order")

        // SwiftPM asks more of releases than of revisions: none of their products may have unsafe flags.
        try write(package.replacing(pin, with: #"from: "1.0.0""#), to: "Package.swift")
        try run(Self.build)
    }

    @Test func importsThatPointUpAreRefused() throws {
        let manifest = try #require(text(of: Repository.path("Package.swift")))
        let wrong = manifest.replacing(#""Protocol/Basics")"#, with: #""Protocol/Basics", ["Platform"])"#)
        try #require(wrong != manifest)
        try write(wrong, to: "Package.swift")
        let error = #expect(throws: TestSupportError.self) { try run(["swift", "package", "dump-package"]) }
        let sentence = "Sources/Protocol/Basics may not depend on Sources/Machine/Platform"
        #expect(error?.description.contains(sentence) == true)
    }
}
