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

    /// A set-up in silent-master.jsonl, and whether the README shows its figures.
    @Test(arguments: [("default", true), ("apache", true), ("cautious", false)])
    func theLateMessagesFollowTheirRuns(arm: String, isShown: Bool) throws {
        let checkout = try checkout()
        let edit = #"sed -i -E '/"arm": "\#(arm)"/s/"late": [0-9]+/"late": 765/g' "#
        let file = "bench/results/peers/silent-master.jsonl; "
        let (ending, said) = try checkout.run(edit + file + script("comparison") + " && cat README.md")
        #expect(ending == .exit(0) && said.ranges(of: "| 765 |").count == (isShown ? 2 : 0), "\(said)")
    }

    /// A server that did not carry the site's load leaves the recorded site in place.
    @Test(arguments: [("{}", true), ("{'Hearsay': {'kind': 'saturated', 'reason': 'saturated'}}", false)])
    func aNewComparisonBringsItsSite(faults: String, isTaken: Bool) throws {
        let checkout = try checkout([
            "merge.py": """
            import json
            raw = json.load(open("\(Self.speed)"))
            raw["sites"] = json.load(open("bench/results/peers/sites.json"))["sites"]
            raw["site_faults"] = {site: \(faults) for site in raw["sites"]}
            for servers in raw["sites"].values():
                servers["Hearsay"][0]["residentBytes"] = 870 * 2**20
            json.dump(raw, open("new.json", "w"))
            """
        ])
        let merge = try OptionalTool.python.path() + " merge.py; "
        let (ending, said) = try checkout.run(merge + script("comparison new.json") + " && cat README.md")
        #expect(ending == .exit(0) && said.contains("| 870 MiB |") == isTaken, "\(said)")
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
        let rows = "| x (ms) | 3.00 (1.00–4.00) |\n| p99 (ms) | 8.00 (1.00–9.00) |\n\nCommit `abcdefg`"
        #expect(page.contains(rows) == (refusal == nil))
    }

    /// The step before `capacity` fails, because its result file has no measurements. Status 1 is an inconclusive capacity.
    @Test(arguments: [0, 1]) func aConclusiveCapacityIsRecordedAfterAFailedStep(status: Int) throws {
        let checkout = try checkout([
            "bin/hearsay": "#!/bin/sh\necho hearsay 9.9.9\n",
            "bin/hearsay-bench":
                "#!/bin/sh\nfor last; do :; done\ncat figures >\"$last\"\ncat output\nexit \(status)\n",
            "figures": #"{"figures": []}"#,
            "output": "search 1 of 5\n\nhearsay handles 7 registrations a second.\n",
        ])
        let prepare = "chmod +x bin/*; echo 'def busy_cores(): return 0' >>scripts/measuring/host.py; "
        let (ending, said) = try checkout.run(prepare + script("benchmarks --programs bin --measure sites capacity"))
        #expect(ending == .exit(1) && said.contains("These steps failed: sites"), "\(said)")
        let page = try #require(text(of: checkout.directory.file("docs/lab/benchmarks.md")))
        #expect(page.contains("```text\nhearsay handles 7 registrations a second.\n```") == (status == 0))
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
            "latencies": [1, 2, 3, 4, 5],
            "repetitions": [{"answered": 1, "seconds": 1, "cpuMicroseconds": 1, "residentBytes": 1}]}]}
            """,
        ])
        let prepare =
            "chmod +x bin/*; echo 'def busy_cores(): return 0' >>scripts/measuring/host.py; "
            + "echo 'def measure(*site): return 1' >>scripts/measuring/peak.py; "
        let (ending, said) = try checkout.run(prepare + script("benchmarks --programs bin --measure sites"))
        #expect(ending == .exit(refusal == nil ? 0 : 1), "\(said)")
        #expect(said.contains(refusal ?? "| many brokers | 1,000 |"), "\(said)")
        // The other tables of the page keep their own release.
        let page = try #require(text(of: checkout.directory.file("docs/lab/benchmarks.md")))
        #expect(page.ranges(of: "Hearsay 9.9.9").count == (refusal == nil ? 1 : 0))
    }
}
