// The Chinese pages have the commands and figures of the English ones, and the README has the figures that were measured.

import Foundation
import TestSupport
import Testing

@Suite struct TranslationTests {
    /// The English pages that docs/guide.zh-CN.md condenses.
    private static let pagesOfTheGuide = [
        "docs/migration.md", "docs/deploying.md", "docs/operations.md", "docs/configuration.md", "docs/gossip-modes.md",
        "docs/routing.md", "docs/troubleshooting.md", "docs/security.md", "deploy/README.md",
        "docs/getting-started.md", "README.md", "docs/doctor.md",
        "docs/monitoring.md", "docs/alerts.md", "docs/topics.md", "docs/lab/survey.md", "docs/lab/README.md",
    ]

    @Test func bothREADMEsHaveTheSameCommandsAndFigures() throws {
        let (english, chinese) = (try Page(file: "README.md"), try Page(file: "README.zh-CN.md"))
        #expect(english.commands.count > 10 && english.figures.count > 20)
        #expect(chinese.commands.sorted() == english.commands.sorted())
        #expect(chinese.figures.sorted() == english.figures.sorted())
    }

    @Test func bothREADMEsLinkToTheSamePages() throws {
        func targets(_ file: String) throws -> Set<String> {
            Set(try Page(file: file).links.map { $0.replacing(".zh-CN", with: "") })
        }
        #expect(try targets("README.zh-CN.md") == targets("README.md"))
    }

    @Test func theGuideHasOnlyCommandsAndFiguresOfTheEnglishPages() throws {
        let guide = try Page(file: "docs/guide.zh-CN.md")
        let sources = try Self.pagesOfTheGuide.map { try Page(file: $0) }
        let (commands, figures) = (Set(sources.flatMap(\.commands)), Set(sources.flatMap(\.figures)))
        #expect(guide.commands.count > 50 && guide.figures.count > 10)
        #expect(guide.commands.filter { !commands.contains($0) } == [])
        #expect(guide.figures.filter { !figures.contains($0) } == [])
    }

    @Test func theTableOfTheREADMEIsFromTheComparison() throws {
        let readme = try #require(text(of: Repository.path("README.md")))
        let table = try #require(readme.split(separator: "\n\n").first { $0.hasPrefix("| | Hearsay ") })
        #expect(Page(String(table)).figures.count > 10)
        let measured = Set(try Page(file: "docs/comparison.md").figures.map(Page.rounded))
        let silent = Set(try Page(file: "docs/gossip-modes.md").figures.map(Page.rounded))
        for row in table.split(separator: "\n") {
            let source = row.contains("late messages") ? silent : measured
            let shown = Page(String(row)).figures.map(Page.rounded)
            #expect(shown.filter { !source.contains($0) } == [], "\(row)")
        }
    }

    @Test(arguments: [
        ("Wait 30 s, or 5 minutes, for `a -n 2`.", ["a -n 2"], ["30 s", "5 minutes"]),
        ("等待 30 秒或 5 分钟，三个节点执行 `a -n 2`。", ["a -n 2"], ["30 s", "5 minutes"]),
        ("1. Use 2 steps, 3,414 MB and [14,900/s](page-7.md).", [], ["2", "3,414 MB", "14,900 /s"]),
        ("   ```\n   make run   # 19 ms\n   ```\nversion 5.5.1.", ["make run"], ["19 ms", "5.5.1"]),
    ])
    func pagesAreRead(markdown: String, commands: [String], figures: [String]) {
        let page = Page(markdown)
        #expect(page.commands == commands)
        #expect(page.figures == figures)
    }
}

/// The parts of a Markdown page that a translation must not change.
private struct Page {
    /// The lines of code blocks without their comments, and all inline code.
    var commands: [String] = []
    /// The numbers outside of code, each with its unit in English if it has one.
    var figures: [String] = []
    var links: [String] = []

    init(file: String) throws {
        self.init(try #require(text(of: Repository.path(file)), "\(file)"))
    }

    init(_ markdown: String) {
        var (isCode, prose) = (false, "")
        let (listNumber, code, link) = (/^[0-9]+\.\s/, /`([^`]+)`/, /\]\(([^)\s]+)\)/)
        for line in markdown.split(separator: "\n").map({ $0.trimmingCharacters(in: .whitespaces) }) {
            if line.hasPrefix("```") {
                isCode.toggle()
            } else if isCode {
                let parts = line.components(separatedBy: " # ")
                commands.append(parts[0].trimmingCharacters(in: .whitespaces))
                prose += parts.dropFirst().joined() + "\n"
            } else {
                prose += line.replacing(listNumber, with: "") + " "
            }
        }
        commands += prose.matches(of: code).map { String($0.1) }
        prose = prose.replacing(code, with: "")
        links = prose.matches(of: link).map { String($0.1) }.filter { !$0.contains("://") }
        figures = Self.figures(in: prose.replacing(link, with: "]"))
    }

    /// A figure without its unit, to two significant digits. A version such as 5.5.1 stays as it is.
    static func rounded(_ figure: String) -> String {
        let number = String(figure.prefix { $0 != " " }).replacing(",", with: "")
        return Double(number).map { String(format: "%.1e", $0) } ?? number
    }

    private static func figures(in prose: String) -> [String] {
        // `\d` would also match Chinese numerals, which stand where English spells a number out.
        let figure = /([0-9](?:[0-9.,]*[0-9])?) ?(?:(\/s|ms|s|minutes|MB|GB)(?![A-Za-z])|(秒|分钟))?/
        return prose.matches(of: figure).map { match in
            let unit = match.2.map(String.init) ?? match.3.map { $0 == "秒" ? "s" : "minutes" }
            return unit.map { "\(match.1) \($0)" } ?? String(match.1)
        }
    }
}
