import Foundation
import TestSupport
import Testing

@testable import ProblemCatalogue

/// The catalogue is complete, and the files made from it are current. `HEARSAY_REWRITE=1` rewrites them.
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

    @Test func troubleshootingPage() throws {
        var values = Dictionary(
            uniqueKeysWithValues: Statement.Parameter.allCases.map { ($0, $0.rawValue.uppercased()) })
        values.merge([
            .subject: "NAME", .argument: "NAME", .nodes: "NODE", .number: "N", .seconds: "N", .detail: "", .expired: "",
        ]) {
            $1
        }
        // Problems with the same level, alert and advice share a row.
        var rows: [(sentences: String, rest: String)] = []
        for problem in Problem.allCases {
            values[.detail] = required(problem.one.sentence.english).contains("detail") ? "DETAIL" : nil
            values[.argument] = [.topicOutage, .droppedTopics].contains(problem.kind) ? "TOPIC" : "NAME"
            values[.commands] = "`\(problem == .droppedTopics ? Problem.commandsOfSpread : Problem.commandsByHand)`"
            values[.deletion] = "`hearsay admin topic delete TOPIC --broker NAME`"
            // The ordinary message lacks "at NODE only", and a reader searches for that message.
            let forms = texts(problem).map { $0.english.replacing("[ at {nodes*} only]", with: "") }
            let cells = forms.map {
                Template.fill($0, values).replacing(/`.*?`|--[\w\-]+|<[A-Z]+>/) {
                    $0.0.first == "`" ? "\($0.0)" : "`\($0.0)`"
                }
            }
            let rest = "\(problem.level) | \(problem.alert.map { "`\($0)`" } ?? "") | \(cells[1])"
            if let row = rows.firstIndex(where: { $0.rest == rest }) {
                rows[row].sentences += "<br><br>" + cells[0]
            } else {
                rows.append((cells[0], rest))
            }
        }
        let page = try #require(text(of: Repository.path("docs/problems.md")))
        let symptoms = try #require(page.split(separator: "<!-- Generated").first)
        let head = """
            \(symptoms)<!-- Generated from the module ProblemCatalogue: HEARSAY_REWRITE=1 scripts/test --filter ProblemCatalogueTests -->

            The most harmful problems come first. Words in capitals stand for names and numbers. NAME is the node, broker, topic or view that the problem is about.

            - The [level](monitoring.md#levels) is the one that `status` shows. One exception: if the list of nodes that you give to a command differs from the lists of all nodes, that is only a notice.
            - The [alert](alerts.md) fires in Prometheus if the problem lasts. Several problems can share an alert, which then has the lowest of their levels.
              So a critical problem may raise only a warning.

            | problem | level | alert | what to do |
            | --- | --- | --- | --- |
            """
        try expect([head] + rows.map { "| \($0.sentences) | \($0.rest) |" }, in: "docs/problems.md")
    }
}
