import Foundation
import TestSupport
import Testing

/// An earlier release of `hearsay` that the upgrade tests run against.
enum Release: Hashable, CustomTestStringConvertible {
    /// The path of a program, from `HEARSAY_OLD`.
    case program(String)
    /// The path of a `hearsay-NAME-ARCHITECTURE.tar.xz` that contains `hearsay-NAME/bin/hearsay`.
    case archive(String)

    /// What `HEARSAY_OLD` names.
    static let all = find(at: ProcessInfo.processInfo.environment["HEARSAY_OLD"])

    #if arch(x86_64)
    static let archiveSuffix = "-x86_64.tar.xz"
    #else
    static let archiveSuffix = "-aarch64.tar.xz"
    #endif

    /// The archives in a directory and then those in its `older`, sorted by name, or else the program at the path. This build is never among them.
    static func find(at given: String?) -> [Release] {
        guard let given, !given.isEmpty else { return [] }
        let path = URL(fileURLWithPath: given).path
        guard let names = try? FileManager.default.contentsOfDirectory(atPath: path) else {
            let built = ProductsDirectory.executable("hearsay")
            let isBuilt = FileManager.default.contentsEqual(atPath: resolved(path), andPath: resolved(built))
            return isBuilt ? [] : [.program(path)]
        }
        return names.filter {
            $0.hasPrefix("hearsay-") && !$0.hasPrefix("hearsay-bench-") && $0.hasSuffix(archiveSuffix)
        }
        .sorted().map { .archive("\(path)/\($0)") } + (names.contains("older") ? find(at: "\(path)/older") : [])
    }

    private static func resolved(_ path: String) -> String { (path as NSString).resolvingSymlinksInPath }

    var testDescription: String {
        switch self {
        case .program(let path): path
        case .archive(let path): String((path as NSString).lastPathComponent.dropLast(Self.archiveSuffix.count))
        }
    }
}

extension Trait where Self == ConditionTrait {
    /// Skips the test, with the reason, where there is no earlier release or it cannot be unpacked.
    static var needsReleases: Self {
        if case .archive? = Release.all.first { return .needs(.xz) }
        // scripts/testing/report.py looks for the name of the variable.
        return .enabled(if: !Release.all.isEmpty, "HEARSAY_OLD names no earlier release")
    }
}

extension Release {
    /// The path of its program. An archive is unpacked only once, into `.build-releases`, because that takes seconds.
    func executable() throws -> String {
        switch self {
        case .program(let program): return program
        case .archive(let archive):
            let size = try FileManager.default.attributesOfItem(atPath: archive)[.size] as? Int ?? 0
            let directory = Repository.path(".build-releases/\(testDescription)-\(size)")
            if !FileManager.default.fileExists(atPath: directory) { try Self.unpack(archive, to: directory) }
            return "\(directory)/bin/hearsay"
        }
    }

    /// The numbers that `--version` prints: `[0, 9, 0]`.
    func version() throws -> [Int] {
        let process = try NodeProcess(executable(), arguments: ["--version"])
        _ = try process.waitForExit()
        return process.outputLines.joined().split { !$0.isNumber }.prefix(3).compactMap { Int($0) }
    }

    /// The release before this build, which is the only one that it gossips with.
    static func previous() throws -> Release { try #require(try newest(of: all)) }

    /// The one with the highest version. The names of archives have no order.
    static func newest(of releases: [Release]) throws -> Release? {
        let versions = try releases.map { try $0.version() }
        return zip(releases, versions).max { $0.1.lexicographicallyPrecedes($1.1) }?.0
    }

    /// The directory appears complete, because other test processes may look for it meanwhile.
    private static func unpack(_ archive: String, to directory: String) throws {
        let partial = "\(directory).\(UUID())"
        try FileManager.default.createDirectory(atPath: partial, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: partial) }
        let tar = try NodeProcess(
            "/usr/bin/env",
            arguments: ["tar", "-C", partial, "-xJf", archive, "--strip-components=1", "--wildcards", "*/bin/hearsay"])
        guard try tar.waitForExit(within: .seconds(120)) == .exit(0) else {
            throw TestSupportError("cannot unpack \(archive): \(tar.errorText)")
        }
        // This fails if another process was faster.
        rename(partial, directory)
    }
}
