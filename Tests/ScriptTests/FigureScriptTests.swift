import Foundation
import TestSupport
import Testing

/// The tables of measured figures are what scripts/comparison and scripts/benchmarks make of the raw files.
@Suite(.serialized, .needs(.python)) struct FigureScriptTests {
    private static let speed = "bench/results/peers/speed.json"

    /// The pages and raw files of the repository.
    private func checkout(_ files: [String: String] = [:]) throws -> Checkout {
        let checkout = try Checkout(files)
        let copy = try checkout.run(
            "to=$PWD; cd '\(Repository.root)' && cp -r --parents README*.md docs bench/results \"$to\"")
        try #require(copy.ending == .exit(0), "\(copy.text)")
        return checkout
    }

    private func script(_ words: String) throws -> String { try OptionalTool.python.path() + " scripts/" + words }

    @Test(arguments: [("comparison", "docs"), ("benchmarks", "docs/lab")])
    func thePagesAreUpToDate(name: String, directory: String) throws {
        let checkout = try checkout()
        let (ending, said) = try checkout.run(script("\(name) --check"))
        #expect(ending == .exit(0), "\(said)")
        let edited = try checkout.run("sed -i 's/^<!-- end/7 &/' \(directory)/\(name).md; " + script("\(name) --check"))
        #expect(edited.ending == .exit(1) && edited.text.contains("\(name).md is out of date"), "\(edited.text)")
    }

    /// A change to the raw file as a command of sed, and why that file is refused.
    @Test(arguments: [
        ("", nil), ("s/Apache [0-9.]*/mqnamesrv/g", "not a measurement of Apache's"),
        (#"s/"errors": 0/"errors": 1/"#, "has wrong responses"), ("s/5x -c 8/other/", "lacks workloads"),
        ("3q", "cannot read"),
    ])
    func aNewComparisonReachesAllPages(change: String, refusal: String?) throws {
        let checkout = try checkout()
        let edit = #"sed -E 's/"req_per_s": [0-9.]+/"req_per_s": 76543/; \#(change)' \#(Self.speed) >new.json; "#
        let (ending, said) = try checkout.run(edit + script("comparison new.json"))
        #expect(ending == .exit(refusal == nil ? 0 : 1))
        #expect(refusal.map { said.contains($0) } ?? said.isEmpty, "\(said)")
        for page in ["README.md", "README.zh-CN.md", "docs/comparison.md"] {
            let cell = page.hasPrefix("README") ? "| 77,000/s" : "| 76,543"
            #expect(text(of: checkout.directory.file(page))?.contains(cell) == (refusal == nil))
        }
    }

    /// The cores that other processes use, what hearsay-bench does after it has written its file, and why nothing is recorded.
    @Test(arguments: [
        (0.1, "echo MISSED; exit 1", nil), (1.5, "echo reached", "other processes use 1.5 cores"),
        (0.1, "echo 3 WRONG", "responses were wrong"), (0.1, "echo reached; exit 2", "ended with status 2"),
        (0.1, "echo reached; echo '[4 s] storm' >&2", nil), (0.1, "echo reached; echo failed >&2", "status 0\nfailed"),
    ])
    func onlyACleanMeasurementIsRecorded(busy: Double, end: String, refusal: String?) throws {
        let checkout = try checkout([
            "bin/hearsay": "#!/bin/sh\necho commit abcdefg\n",
            "bin/hearsay-bench": "#!/bin/sh\nfor last; do :; done\ncat figures >\"$last\"\n\(end)\n",
            "figures": """
            {"figures": [{"name": "x", "unit": "ms", "value": {"values": [1, 3, 4]}, "goal": {"limit": 2, "isAtLeast": false}},
            {"name": "p99", "unit": "ms", "value": {"values": [1, 1, 9]}, "overall": 8, "goal": {"limit": 2, "isAtLeast": false}}]}
            """,
        ])
        let prepare = "chmod +x bin/*; echo 'def busy_cores(): return \(busy)' >>scripts/measuring/host.py; "
        let (ending, said) = try checkout.run(prepare + script("benchmarks --programs bin --measure scale"))
        #expect(ending == .exit(refusal == nil ? 0 : 1) && said.contains(refusal ?? "scale took"), "\(said)")
        let page = try #require(text(of: checkout.directory.file("bench/results/README.md")))
        let rows =
            "| x (ms) | 3.00 (1.00–4.00) | at most 2, **missed** |\n"
            + "| p99 (ms) | 8.00 (1.00–9.00) | at most 2, **missed** |\n\nCommit `abcdefg`"
        #expect(page.contains(rows) == (refusal == nil))
    }

    @Test(arguments: [
        (1_000, "", nil), (999, "", "999 of 1,000 brokers answered probes"), (1_000, "saturated", "small: saturated"),
    ])
    func theSizingTableNeedsItsWholeLoad(answering: Int, note: String, refusal: String?) throws {
        let checkout = try checkout([
            "bin/hearsay": "#!/bin/sh\necho hearsay 9.9.9\n",
            "bin/hearsay-bench": "#!/bin/sh\nfor last; do :; done\ntee \"$last\" <result\n",
            "result": """
            {"measurements": [{"notes": ["\(note)"], "probes": {"listeningBrokers": 1000, "answeringBrokers": \(answering)},
            "repetitions": [{"answered": 1, "seconds": 1, "cpuMicroseconds": 1, "residentBytes": 1}]}]}
            """,
        ])
        let prepare =
            "chmod +x bin/*; echo 'def busy_cores(): return 0' >>scripts/measuring/host.py; "
            + "echo 'def measure(*site): return 1' >>scripts/measuring/peak.py; "
        let (ending, said) = try checkout.run(prepare + script("benchmarks --programs bin --measure sites"))
        #expect(ending == .exit(refusal == nil ? 0 : 1), "\(said)")
        #expect(said.contains(refusal ?? "| many brokers | 1,000 |"), "\(said)")
        // The other table of the page keeps its own release.
        let page = try #require(text(of: checkout.directory.file("docs/lab/benchmarks.md")))
        #expect(page.ranges(of: "Hearsay 9.9.9").count == (refusal == nil ? 1 : 0))
    }
}
