import Arguments
import Basics
import Glibc
import GossipBench
import Load
import Platform
import Remoting
import TerminalText

/// `hearsay-bench gossip`: what the nodes' gossip costs and how fast it is, beside the naive way.
struct GossipCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "gossip",
        abstract: "Measure gossip: bytes, round trips, detection time, CPU and warm-up, against a naive protocol.",
        discussion: """
            Most measurements run the production core in virtual time, so counts and bytes depend only on the seed. \
            wire, warmUp and interference start real nodes on loopback. The exit status is 1 if a goal is missed.
            """)

    /// The measurements, in the order in which they run.
    enum Part: String, CaseIterable, ExpressibleByArgument {
        case idle, sketch, differences, convergence, detection, falseAlarms, busy, turns, wire, warmUp, interference
        /// Minutes of CPU: on request only.
        case mesh

        static let usual = allCases.filter { $0 != .mesh }

        var startsNodes: Bool { [.wire, .warmUp, .interference].contains(self) }
    }

    @Argument(help: "What to measure. Default: everything except mesh.") var parts: [Part] = []
    /// Not `--hearsay`: the command above would take that for its own.
    @Option(
        name: .customLong("program"),
        help: "The hearsay program to start. Default: the one next to this program, or on PATH.", completion: .file)
    var program: String?
    @Option(help: "Random seed.") var seed: UInt64 = 1
    @Option(help: "Number of brokers for differences, turns, warm-up and interference.") var brokers = 10_000
    @Option(help: "Topics of each broker in the warm-up.") var topics = 80
    @Option(
        help:
            "Number of trials for differences and convergence. Default: 1000, and fewer for convergence at over four nodes."
    ) var trials: Int?
    @Option(help: "Node counts for convergence.") var convergenceNodes = [3, 7, 16, 64]
    @Option(help: "Node counts for mesh.") var meshNodes = [16, 64, 100]
    @Option(help: "Simulated hours for the false alarm check.") var hours = 24
    @Option(help: "Repetitions of each timing measurement.") var repeats = 5
    @Flag(help: "Print one JSON object per measurement, one per line.") var json = false

    func run() throws {
        try exiting {
            guard convergenceNodes.allSatisfy({ $0 >= 2 }) else {
                throw LoadError(.usage, "--convergence-nodes: must be at least 2")
            }
            guard trials ?? 1 > 0 else { throw LoadError(.usage, "--trials: must be at least 1") }
            let parts = parts.isEmpty ? Part.usual : parts
            // A missing program is reported before the other parts have taken minutes.
            let origin =
                parts.contains(where: \.startsNodes)
                ? try Report(ofNodesOf: Program(hearsay).optimised()) : Report(of: nil)
            if !json { printText(origin.versions) }
            try report(parts, serverVersion: origin.serverVersion)
        }
    }

    private var hearsay: String {
        get throws(LoadError) {
            if let program { return try Program(program).path }
            return try Program.sibling("hearsay").path
        }
    }

    private func report(_ parts: [Part], serverVersion: String?) throws {
        var isReached = true
        do {
            for part in parts {
                Activity.begin(part.rawValue)
                for var section in try measure(part) {
                    if part == .warmUp || part == .interference { section.notes.append(ProbeAnswers.notListening.text) }
                    show(section, serverVersion: part.startsNodes ? serverVersion : nil)
                    isReached = isReached && section.goals.allSatisfy(\.isReached)
                }
            }
        } catch let error as PlatformError {
            writeLine(2, "hearsay-bench: \(error)")
            throw ExitCode(2)
        }
        if !isReached { throw ExitCode(1) }
    }

    private func measure(_ part: Part) throws -> [BenchSection] {
        switch part {
        case .idle: [GossipBench.idleTraffic(brokers: [100, 10_000, 100_000], seconds: 60, seed: seed)]
        case .sketch:
            [GossipBench.sketchCosts(brokers: brokers, differences: 1_000, repeats: 21, seed: seed)]
        case .differences:
            [GossipBench.differences([1, 2, 10, 100, 1_000], brokers: brokers, trials: trials ?? 1_000, seed: seed)]
        case .convergence: [GossipBench.convergence(nodes: convergenceNodes, trials: trials, seed: seed)]
        case .mesh: [GossipBench.mesh(nodes: meshNodes, seconds: 10, trials: 20, seed: seed)]
        case .detection: [GossipBench.detection(cuts: 2_000, seed: seed)]
        case .falseAlarms:
            [GossipBench.falseAlarms(brokers: 1_000, nodes: 3, hours: hours, jitter: .seconds(3), seed: seed)]
        case .busy: [GossipBench.busyExchanges(brokers: brokers, asks: 1_024, seconds: 30, seed: seed)]
        case .turns: [GossipBench.longestTurns(brokers: brokers, differing: 1_000, seconds: 30, seed: seed)]
        case .wire: [try GossipWire.run(hearsay: hearsay, seconds: 20)]
        case .warmUp:
            [
                try GossipWarmUp(hearsay: hearsay, brokers: brokers, topics: topics).run(
                    modes: ["protect", "replicate"], repeats: repeats)
            ]
        case .interference:
            [
                try GossipInterference(hearsay: hearsay, brokers: brokers, differing: brokers / 10).run(
                    rounds: 4 * repeats, lookups: 2_000)
            ]
        }
    }

    private func show(_ section: BenchSection, serverVersion: String?) {
        if json { return printLine(String(decoding: section.json(serverVersion: serverVersion), as: UTF8.self)) }
        printText(section.title)
        for line in section.tables(width: outputWidth - 2).joined() { printLine("  " + line) }
        for goal in section.goals {
            let value = BenchSection.Cell.number(goal.value, decimals: 2).text
            let limit = BenchSection.Cell.number(goal.limit, decimals: 2).text
            printText("  \(goal.isReached ? "reached" : "MISSED "): \(goal.text): \(value), at most \(limit)")
        }
        for note in section.notes { printText("  " + note) }
        printLine("")
    }
}

extension BenchSection {
    /// The lines of the table. Columns that do not fit `width` continue in a further table, which repeats the first column.
    fileprivate func tables(width: Int) -> [[String]] {
        let shown = self.columns.indices.filter { !hiddenColumns.contains(self.columns[$0]) }
        let columns = shown.map { self.columns[$0] }
        let rows = self.rows.map { row in shown.filter(row.indices.contains).map { row[$0] } }
        func lines(_ range: Range<Int>) -> [String] {
            var table = TextTable([.left(columns[0].uppercased())] + columns[range].map { .right($0.uppercased()) })
            for row in rows {
                table.add((row.prefix(1) + row.prefix(range.upperBound).dropFirst(range.lowerBound)).map(\.text))
            }
            return table.lines
        }
        var tables: [[String]] = []
        var first = 1
        for column in columns.indices.dropFirst(2) where lines(first..<column + 1).contains(where: { $0.count > width })
        {
            tables.append(lines(first..<column))
            first = column
        }
        return tables + [lines(first..<columns.count)]
    }

    /// The section as one JSON object.
    fileprivate func json(serverVersion: String?) -> [UInt8] {
        JSONWriter.object(.legacy) { json in
            json.member("name", name)
            json.member("version", softwareVersion)
            if let serverVersion { json.member("serverVersion", serverVersion) }
            json.member("rows", rows) { json, row in
                json.object { json in
                    for (column, cell) in zip(columns, row) {
                        json.key(column)
                        switch cell {
                        case .text(let text): json.add(text)
                        case .number(let value, decimals: 0): json.add(Int(value.rounded()))
                        case .number(let value, _): json.add { $0.append(utf8: "\(value)") }
                        }
                    }
                }
            }
            json.member("notes", notes)
            json.member("goals", goals) { json, goal in
                json.object { json in
                    json.member("goal", goal.text)
                    json.name("value")
                    json.add { $0.append(utf8: "\(goal.value)") }
                    json.name("limit")
                    json.add { $0.append(utf8: "\(goal.limit)") }
                    json.member("reached", goal.isReached)
                }
            }
        }
    }
}
