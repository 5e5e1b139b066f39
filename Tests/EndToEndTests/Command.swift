import TestSupport

/// One finished run of `hearsay`.
struct Command: CustomStringConvertible {
    let status: NodeProcess.Ending
    let lines: [String]
    let errors: String

    init(_ words: [String], variables: [String: String] = [:], in directory: TemporaryDirectory = TemporaryDirectory())
        throws
    {
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: words, environment: variables, directory: directory)
        status = try process.waitForExit(within: .seconds(60))
        (lines, errors) = (process.outputLines, process.errorText)
    }

    var output: String { lines.joined(separator: "\n") }
    var description: String { "\(status)\n\(output)\n\(errors)" }

    /// The source and the value that `check` printed for a key.
    func setting(_ key: String) -> [String]? {
        lines.first { $0.hasPrefix("  \(key) ") }.map { line in
            line.split(separator: "  ").dropFirst().map { String($0.drop { $0 == " " }) }.filter { !$0.isEmpty }
        }
    }

    /// The place, name and status in each row of the account that `check` printed.
    var account: [[String]] {
        lines.drop { !$0.hasPrefix("  WRITTEN AT") }.dropFirst().prefix { $0.hasPrefix("  ") }.map { line in
            line.split(separator: "  ").map { String($0.drop { $0 == " " }) }.filter { !$0.isEmpty }
        }
    }
}
