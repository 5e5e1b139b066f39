// What comments and pages refer to is there: sections of protocol.md and gossip.md, files, headings.

import Foundation
import TestSupport
import TestTraits
import Testing

@Suite struct DocumentTests {
    @Test(arguments: ["protocol.md", "gossip.md"])
    func everyCitedSectionExists(page: String) throws {
        let headings = try Document(Repository.root + "/docs/internals/" + page).headings
        let sections = headings.compactMap { $0.firstMatch(of: /^(\d+(\.\d+)?)\.?\s/).map { String($0.1) } }
        var citations = 0
        let sources = Repository.files(
            in: ["Sources", "Tests", "bench"], endings: [".swift", ".c", ".h", ".yaml", ".py"])
        for path in sources {
            for number in Citation.sections(of: page, in: try #require(text(of: path))) {
                citations += 1
                #expect(sections.contains(number), "\(path) cites \(page) \(number)")
            }
        }
        #expect(citations > 15)
    }

    @Test(arguments: [
        ("(protocol.md 2.5 step 6)", ["2.5"]), ("// protocol.md 7.9 to 7.11.", ["7.9", "7.11"]),
        ("protocol.md §8, \"Framing\": items 1 to 28", ["8"]), ("protocol.md section 8, items 29 to 62", ["8"]),
        ("/// A body (protocol.md\n    /// 2.4, 3.7).", ["2.4", "3.7"]),
        ("protocol.md 7.1 and 7.2; 5 s", ["7.1", "7.2"]),
        ("protocol.md leaves 3 bytes open", []), ("gossip.md 2.9", []),
    ])
    func citationsAreRead(comment: String, sections: [String]) {
        #expect(Citation.sections(of: "protocol.md", in: comment) == sections)
    }

    @Test(.slow) func everyLinkLeadsSomewhere() throws {
        let paths = Repository.files(in: [""], endings: [".md"])
        #expect(paths.count > 10)
        for path in paths {
            for link in try Document(path).links where !link.contains("://") && !link.hasPrefix("mailto:") {
                let parts = link.split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
                let folder = (path as NSString).deletingLastPathComponent
                let target = parts[0].isEmpty ? path : ((folder + "/" + parts[0]) as NSString).standardizingPath
                #expect(FileManager.default.fileExists(atPath: target), "\(path) links to \(link)")
                guard parts.count == 2, target.hasSuffix(".md"), let document = try? Document(target) else { continue }
                #expect(document.anchors.contains(parts[1]), "\(path) links to \(link)")
            }
        }
    }

    @Test func anIndexListsEveryPage() throws {
        let links =
            try Document(Repository.path("README.md")).links
            + ["docs/internals/", "docs/lab/"].flatMap { directory in
                try Document(Repository.path(directory + "README.md")).links.map { directory + $0 }
            }
        let pages = Repository.files(in: ["docs"], endings: [".md"]).map {
            $0.replacing(Repository.root + "/", with: "")
        }
        #expect(pages.filter { !links.contains($0) } == [])
    }

    /// A maintainer can read the internals in two hours, apart from protocol.md. Cases belong in test data, and details in comments.
    @Test(arguments: [("docs/internals", 33_000), ("docs", 34_999)])
    func thePagesOfADirectoryStayShort(directory: String, limit: Int) throws {
        var words = 0
        let names = try FileManager.default.contentsOfDirectory(atPath: Repository.path(directory))
        for name in names where name.hasSuffix(".md") {
            let page = try #require(text(of: Repository.path("\(directory)/\(name)")))
            words += page.split(whereSeparator: { $0 == " " || $0 == "\n" }).count
        }
        #expect(words > 0 && words <= limit, "\(words) words")
    }

    /// An alert with several rules begins with its first one.
    @Test func theSectionOfAnAlertBeginsWithItsSeverityAndDelay() throws {
        let rules = try #require(text(of: Repository.path("deploy/monitoring/hearsay.rules.yml")))
        let page = try #require(text(of: Repository.path("docs/alerts.md")))
        var seen: Set<Substring> = []
        for rule in rules.split(separator: "- alert: ").dropFirst() {
            let name = rule.prefix(while: \.isLetter)
            guard seen.insert(name).inserted else { continue }
            let severity = try #require(rule.firstMatch(of: /severity: (\w+)/)).1.capitalized
            let delay = rule.firstMatch(of: /\sfor: (\d+)([sm])\n/).map { "after \($0.1) \($0.2 == "m" ? "min" : "s")" }
            let opening = "### \(name)\n\n\(severity) \(delay ?? "at once"). "
            let isThere = page.contains(opening)
            #expect(isThere, "\(opening)")
        }
        #expect(seen.count > 30)
    }

    @Test func thePagesThatProgramsAndAlertsNameExist() throws {
        let files = Repository.files(
            in: ["Sources", "deploy"], endings: [".swift", ".js", ".json", ".yml", ".yaml", ".in"])
        let lines = try files.flatMap {
            try #require(text(of: $0)).split(separator: "\n").filter { $0.contains("docs/") }
        }
        let path = /docs\/[a-zA-Z\/.-]+\.md/
        let pages = Set(lines.flatMap { $0.matches(of: path).map { String($0.0) } })
        #expect(pages.count > 10)
        #expect(pages.filter { !FileManager.default.fileExists(atPath: Repository.path($0)) } == [])
    }
}

extension Repository {
    /// The files below `folders` whose names end so, in order, without what builds and runs leave behind.
    fileprivate static func files(in folders: [String], endings: [String]) -> [String] {
        let made = [".build", ".git/", "data/", "experiment-results/"]
        return folders.flatMap { folder in
            let start = folder.isEmpty ? root : root + "/" + folder
            var found: [String] = []
            let walk = FileManager.default.enumerator(atPath: start)
            while let name = walk?.nextObject() as? String {
                if made.contains(where: { (name + "/").hasPrefix($0) }) {
                    walk?.skipDescendants()
                } else if endings.contains(where: name.hasSuffix) {
                    found.append(start + "/" + name)
                }
            }
            return found.sorted()
        }
    }
}

private enum Citation {
    /// The numbers that a source's comments name behind `page`, also where a line ends between them.
    static func sections(of page: String, in source: String) -> [String] {
        guard source.contains(page) else { return [] }
        let text = source.replacing(/\n\s*(\/\/+|#|\*)?\s*/, with: " ")
        return text.split(separator: page, omittingEmptySubsequences: false).dropFirst().flatMap { rest in
            let list = /^,? ?(?:sections? |§)?(\d+(?:\.\d+)?(?:(?:, | and | to |–)\d+(?:\.\d+)?)*)/
            let numbers = rest.prefix(80).firstMatch(of: list)?.1 ?? ""
            return numbers.matches(of: /\d+(\.\d+)?/).map { String($0.0) }
        }
    }
}

/// A page of Markdown, as far as links need it.
private struct Document {
    var headings: [String] = []
    var links: [String] = []

    init(_ path: String) throws {
        var isCode = false
        // A regular expression is compiled each time its literal is evaluated.
        let (title, code, link) = (/#+ (.+)/, /`[^`]*`/, /\]\(([^)\s]+)\)/)
        for line in try #require(text(of: path), "\(path)").split(separator: "\n") {
            if line.hasPrefix("```") { isCode.toggle() }
            if isCode { continue }
            if let heading = line.wholeMatch(of: title) { headings.append(String(heading.1)) }
            guard line.contains("]" as Character) else { continue }
            links += line.replacing(code, with: "").matches(of: link).map { String($0.1) }
        }
    }

    /// What GitHub makes of the headings.
    var anchors: Set<String> {
        var seen: [String: Int] = [:]
        return Set(
            headings.map { heading in
                let kept = heading.lowercased().filter { $0.isLetter || $0.isNumber || " -_".contains($0) }
                let anchor = kept.replacing(" ", with: "-")
                defer { seen[anchor, default: 0] += 1 }
                return seen[anchor].map { "\(anchor)-\($0)" } ?? anchor
            })
    }
}
