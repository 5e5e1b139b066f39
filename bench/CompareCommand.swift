import Arguments
import Load

/// `hearsay-bench compare A.json B.json`.
struct CompareCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare", abstract: "Compare two result files, B against A, for each workload.",
        discussion: """
            A and B are medians, or percentiles of all requests, and B/A is their quotient. Its range covers any \
            repetition of B against any of A. If their spreads overlap, the difference may be noise. Files with one \
            workload each are compared even if those differ. The exit status is 1 if a file records wrong responses, and 2 if \
            the files have nothing in common.
            """)

    @Argument(help: "Results of `run`, `pair`, `limits` or `micro`.", completion: .file) var files: [String]

    func run() throws {
        try exiting {
            guard files.count == 2 else { throw LoadError(.usage, "expected two files, not \(files.count)") }
            let (first, second) = (try Report.read(files[0]), try Report.read(files[1]))
            printText("A: \(files[0]), \(first.summary)")
            printText("B: \(files[1]), \(second.summary)")
            if first.machine.processor != second.machine.processor || first.machine.cores != second.machine.cores {
                printText("measured on DIFFERENT machines")
            }
            for line in first.compared(with: second) { printText(line) }
            try checkAnswers(in: [first, second], files: files)
            guard first.hasAnythingInCommon(with: second) else {
                throw LoadError(.usage, "nothing was compared: the files share no workload with the same kind of loop")
            }
        }
    }
}
