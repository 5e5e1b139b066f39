import Foundation
import TestSupport
import Testing

@testable import ProblemCatalogue

/// The catalogue is complete, and the list of its sentences is current. `HEARSAY_REWRITE=1` rewrites that list.
@Suite struct CatalogueTests {
    private func texts(_ problem: Problem) -> [Problem.Text] {
        [problem.one, problem.several].compactMap { $0 }.flatMap { [$0.sentence, $0.advice] }
    }

    private func placeholders(_ text: String) -> Set<String> { Set(text.matches(of: /\{(\w+)/).map { String($0.1) }) }

    private func required(_ text: String) -> Set<String> { placeholders(text.replacing(/\[.*?\]/, with: "")) }

    private func read(_ path: String) throws -> String {
        try String(contentsOfFile: Repository.path(path), encoding: .utf8)
    }

    private func expect(_ lines: [String], in path: String) throws {
        let text = lines.joined(separator: "\n") + "\n"
        if ProcessInfo.processInfo.environment["HEARSAY_REWRITE"] != nil {
            try text.write(toFile: Repository.path(path), atomically: true, encoding: .utf8)
        }
        let isCurrent = try read(path) == text
        #expect(isCurrent, "\(path) is out of date; run HEARSAY_REWRITE=1 scripts/test --filter ProblemCatalogueTests")
    }

    @Test(arguments: Problem.allCases) func anEntryIsComplete(_ problem: Problem) throws {
        for text in texts(problem) {
            #expect(text.chinese.unicodeScalars.contains { (0x4E00...0x9FFF).contains($0.value) })
            #expect(
                placeholders(text.chinese) == placeholders(text.english)
                    && required(text.chinese) == required(text.english), "\(text)")
            #expect(placeholders(text.english).allSatisfy { Statement.Parameter(rawValue: $0) != nil })
            #expect(!text.chinese.contains("主题") && !text.chinese.contains("|") && !text.english.contains("this node"))
        }
        #expect(!required(problem.one.sentence.english).isDisjoint(with: ["subject", "nodes"]))
        #expect(
            texts(problem).dropFirst(2).allSatisfy { required($0.english).isSubset(of: ["count", "nodes", "others"]) })
        #expect(problem.kind.kind == problem.kind)
        let rules = try read("deploy/monitoring/hearsay.rules.yml")
        if let alert = problem.alert { #expect(rules.contains("alert: \(alert)\n")) }
    }

    @Test func levelsAreInOrder() {
        #expect(Problem.allCases.map(\.level) == Problem.allCases.map(\.level).sorted(by: >))
    }

    @Test(arguments: Problem.allCases.filter { $0.level == .critical })
    func aCriticalProblemHasACriticalAlertOrTheManualNamesIt(_ problem: Problem) throws {
        let alerts = try read("deploy/monitoring/hearsay.rules.yml").matches(of: /(?s)alert: (\w+)\n.*?severity: (\w+)/)
        let hasAlert = alerts.contains { String($0.1) == problem.alert && $0.2 == "critical" }
        let exceptions = try #require(try read("docs/monitoring.md").firstMatch(of: /(?s)Only `status` pages.*?\n\n/)).0
        #expect(hasAlert != exceptions.contains("`\(problem.rawValue)`"))
    }

    /// A critical alert must mean that clients fail, whichever of its problems has raised it.
    @Test func anAlertHasTheLowestLevelOfItsProblems() throws {
        let alerts = try read("deploy/monitoring/hearsay.rules.yml").matches(of: /(?s)alert: (\w+)\n.*?severity: (\w+)/)
        #expect(alerts.count > 20)
        for alert in alerts {
            let level = Problem.allCases.filter { $0.alert == String(alert.1) }.map(\.level).min()
            let fallback =
                ["HearsayAllNodesMissing", "HearsayDoctorFailing"].contains(alert.1) ? "critical" : "warning"
            #expect(String(alert.2) == (level == .notice ? "info" : level?.rawValue ?? fallback), "\(alert.1)")
        }
    }

    @Test(arguments: [
        (0, ""), (1, "0 has"), (3, "0, 1 and 2 have"), (12, "0, 1, 2, 3, 4, 5, 6, 7, 8, 9 and 2 more have"),
    ])
    func lists(_ count: Int, _ text: String) {
        #expect(Template.fill("[{nodes*} {nodes|has|have}]", [.nodes: (0..<count).map { "\($0)" }.listed]) == text)
    }

    @Test func valuesAreNoTemplatesAndSurviveJSON() {
        let statement = Statement(.nodeDown, "[::1]:9876", [.detail: "{subject}"])
        #expect(statement.sentence == "[::1]:9876 does not answer: {subject}")
        #expect(Statement(parameters: statement.parameters) == statement)
        #expect(Statement(parameters: ["problem": "ofALaterRelease"]) == nil)
    }

    /// Each text with all its parameters, and with only those that it requires.
    @Test func sentences() throws {
        let values: [Statement.Parameter: String] = [
            .subject: "NAME", .argument: "NAME", .count: "20", .node: "ns-1", .ours: "A", .theirs: "B", .nodes: "ns-2",
            .others: "ns-1, ns-3", .brokers: "broker-a, broker-b", .host: "10.0.0.5", .address: "10.0.0.5:1",
            .addresses: "10.0.0.6:1, 10.0.0.7:1", .number: "2", .seconds: "75", .detail: "ERROR", .refuses: "true",
            .unforced: "true", .topics: "Orders, Payments", .commands: "COMMANDS", .deletion: "DELETION",
        ]
        var lines: [String] = []
        for problem in Problem.allCases {
            lines.append("\(problem) (\(problem.kind), \(problem.level))")
            for text in texts(problem).map(\.english) {
                let needed = required(text)
                let (full, bare) = (
                    Template.fill(text, values), Template.fill(text, values.filter { needed.contains($0.key.rawValue) })
                )
                lines += (full == bare ? [full] : [full, bare]).map { "  " + $0 }
            }
        }
        try expect(lines, in: "Tests/Protocol/ProblemCatalogueTests/sentences.txt")
    }
}
