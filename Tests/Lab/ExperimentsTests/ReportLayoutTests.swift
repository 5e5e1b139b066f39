// What every kind of report owes its reader, in a real browser: the answer first, legible charts with files, and room on a phone.

import Foundation
import TestSupport
import TestTraits
import Testing

@testable import Experiments

@Suite(
    .slow,
    .enabled(
        if: Browser.executable != nil || ProcessInfo.processInfo.environment["CI"] != nil,
        "chromium is not installed: run 'scripts/install tests'"), .serialized)
struct ReportLayoutTests {
    enum Kind: CaseIterable {
        case run, comparison, numbers, longLevels, survey
    }

    private let directory = TemporaryDirectory()
    private let browser: Browser

    init() throws { browser = try Browser() }

    /// Writes the page, and the files that belong to it.
    private func open(_ kind: Kind, width: Int = 1400) throws -> BrowserPage {
        switch kind {
        case .run:
            let runs = (1...2).map { ExperimentRun($0, of: ReportSample.standard.scenario) }
            var result = ExperimentResult(runs, [ReportSample.standard, ReportSample.standard], seed: 1)
            result.command = "hearsay experiment run scenario.yaml --set faults.1.for=20s"
            try ResultFiles.write(result, into: directory.path)
        case .comparison:
            try directory.write(
                HTMLReport.comparison(ReportSample.standard, ReportSample.result(seed: 8)), to: "report.html")
        case .numbers: try writeSweep(["faults.1.for=20s,21s,22000ms,3m", "timings.expiry=60s,120s"])
        case .longLevels:
            let long = (1...3).map {
                "{east: [in-east, ns-\($0), broker-a, broker-b], west: [in-west, producer-1, consumer-\($0)]}"
            }
            try writeSweep([
                "sites=\(long.joined(separator: ",")),{name: 三个节点都在东边的机房里，西边的机房里一个节点也没有，只有客户端和代理, value: x}"
            ])
        case .survey: try directory.write(surveyPage(), to: "report.html")
        }
        let page = try BrowserPage(in: browser, width: width)
        try page.open(path: directory.file("report.html"))
        return page
    }

    /// All arms have the same values.
    private func writeSweep(_ axes: [String]) throws {
        var scenario = Scenario.sample
        scenario.title = "A link is cut for five minutes"
        let sweep = try SweepTests.madeUp(axes, arms: [.stock, .off, .protect]) { point, _ in Double(point) * 40_000 }
        for (name, text) in SweepCharts(sweep, of: scenario).files(facts: "") {
            try OutputFiles.prepare(directory.file(SweepCharts.directory))
            try directory.write(text, to: "\(SweepCharts.directory)/\(name)")
        }
        try directory.write(
            SweepPage.text(sweep, of: scenario, driver: .simulated, facts: [], command: ""), to: "report.html")
    }

    private func surveyPage() throws -> String {
        let survey = try Survey(SurveyedCluster(path: nil, changes: []), lengths: [.seconds(300)], scope: .brief)
        var study = try SurveyStudy(
            survey, routes: RouteFindings(survey.cluster, options: [], folder: "out"), runs: nil)
        try study.run { batch, take in
            for (one, run) in batch.runs {
                let harm = one.scenario.name == "master-node-5m" ? 90.0 : 1
                let arms = one.scenario.arms.map { ArmResult(arm: $0, history: [], figures: [.consumedTwice: harm]) }
                take(Sweep.Record(study: "", point: one.point, run: run, arms: arms))
            }
        }
        return SurveyReport(study, folder: "out").page(of: survey.cluster.scenario, facts: [], command: "")
    }

    private func strings(_ page: BrowserPage, _ expression: String) throws -> [String] {
        try page.evaluate(expression).elements.compactMap(\.text)
    }

    @Test(
        arguments: [
            (.run, "The number of", "changed it with --set faults.1.for=20s"),
            (.comparison, "The number of", "B differs from A in: seed"),
            (.numbers, "lowest with faults.1.for=20s, timings.expiry=60s", "20s, 21s, 22000ms, 3m"),
            (.longLevels, "lowest with sites=#1", "#1 {east: [in-east, ns-1"),
            (
                .survey, "What hurts most: master broker-a is cut from ns-1 for 5m, with 90 duplicates",
                "The present set-up is Apache's rule"
            ),
        ] as [(Kind, String, String)])
    func thePageBeginsWithTheAnswerAndWhatWasVaried(kind: Kind, answer: String, varied: String) throws {
        let page = try open(kind)
        let (findings, header) = try (
            page.text("findings.innerText") ?? "", page.text("document.querySelector('header').innerText") ?? ""
        )
        #expect(findings.contains(answer) && header.contains(varied), "\(header)")
        #expect(try page.evaluate("findings.getBoundingClientRect().top < 400") == .boolean(true))
        if kind == .numbers {
            #expect(try page.text("document.title + document.body.innerText")?.contains("five minutes") == false)
        }
    }

    @Test(arguments: [Kind.numbers, .longLevels]) func aSweepOpensWithItsQuestionOneSentenceAndOneChart(kind: Kind)
        throws
    {
        let page = try open(kind)
        let opening = try strings(
            page, "[...document.querySelectorAll('.question, #fault, #findings p')].map((one) => one.innerText)")
        #expect(
            opening.count == 3 && opening[0] == Scenario.sample.question
                && opening[1].contains(Scenario.sample.faults[0].text))
        let visible = "[...document.querySelectorAll('figure svg')].filter((one) => one.checkVisibility())"
        #expect(
            try page.evaluate("\(visible).length === 1 && \(visible)[0].getBoundingClientRect().width > 800")
                == .boolean(true))
    }

    @Test func aPhoneShowsTheHarmOfASurveyWithoutScrolling() throws {
        let page = try open(.survey, width: 340)
        let cells = "[...document.querySelectorAll('.survey td[data-title]')]"
        let fits = "(one) => one.checkVisibility() && one.getBoundingClientRect().right <= 340"
        #expect(try page.evaluate("\(cells).length > 0 && \(cells).every(\(fits))") == .boolean(true))
    }

    @Test(arguments: Kind.allCases) func aPhoneShowsAllOfThePage(kind: Kind) throws {
        let page = try open(kind, width: 360)
        try page.evaluate("document.querySelectorAll('details').forEach((one) => one.open = true)")
        #expect(try page.evaluate("document.documentElement.scrollWidth").integer == 360)
        let narrow =
            "[...document.querySelectorAll('.plot')].filter((one) => one.checkVisibility() && one.getBoundingClientRect().width < 300)"
        #expect(try page.evaluate(narrow + ".length").integer == 0)
        #expect(try strings(page, Self.coveredTexts) == [] && browser.complaints == [])
    }

    @Test(arguments: [Kind.run, .numbers, .longLevels]) func everyChartHasAScaleAndAFile(kind: Kind) throws {
        let page = try open(kind)
        let charts = "[...document.querySelectorAll('.panels svg, table.heat')]"
        let links = try strings(
            page, charts + ".map((one) => one.closest('figure')?.querySelector('a').getAttribute('href') ?? 'none')")
        let timelines = try strings(
            page, "[...document.querySelectorAll('#timeline a')].map((one) => one.getAttribute('href'))")
        let hasZero =
            "(one) => one.matches('table') || one.querySelector('.tick') && [...one.querySelectorAll('text')].some((text) => text.textContent === '0')"
        #expect(try page.evaluate("\(charts).every(\(hasZero))") == .boolean(true))
        #expect(!links.isEmpty && timelines.count == (kind == .run ? ReportSample.standard.arms.count : 0))
        for link in timelines { #expect(text(of: directory.file(link)) != nil) }
        for link in links {
            let file = try BrowserPage(in: browser)
            try file.open(path: directory.file(link))
            #expect(try strings(file, Self.coveredTexts) == [], "\(link)")
        }
    }

    @Test func equalLinesShowAroundEachOther() throws {
        let page = try open(.numbers)
        let chart = "document.querySelector('#sendsFailed figure')"
        #expect(
            try strings(
                page, "[...\(chart).querySelectorAll('polyline')].map((one) => getComputedStyle(one).strokeWidth)") == [
                    "8px", "5px", "2px",
                ])
    }

    @Test func aQueueNamesItsOwners() throws {
        let scenario = try ScenarioText.read(
            shortScenario("short", "kill: ns-1") + "clients: {consumers: {client: java, group: g, count: 2}}")
        let queue = [HistoryEvent.Queue(group: "broker-a", id: 0)]
        let history = [(0, 0, queue), (10, 0, []), (20, 0, queue), (30, 1, queue)].map {
            (time: Double, client: Int, queues: [HistoryEvent.Queue]) in
            HistoryEvent(time: time, .owns(client: client, queues))
        }
        let result = ExperimentResult(
            scenario: scenario, driver: .simulated, seed: 1, startedAt: "", environment: [],
            arms: [ArmFigures.result(history, of: scenario, arm: .off)], verdicts: [])
        let page = try BrowserPage(in: browser)
        try page.open(path: directory.write(HTMLReport.page(result), to: "report.html"))
        try page.evaluate("board.focus()")
        for (time, words) in [(10, "no owner"), (20, "owner consumer-1"), (30, "2 owners: consumer-1, consumer-2")] {
            try page.press("ArrowRight", shift: true)
            try page.wait(until: "now.textContent === '▪ \(time) s'")
            #expect(
                try page.text("document.querySelector('[data-subject=\"g: broker-a queue 0\"] .value').textContent")
                    == words)
        }
    }

    /// The texts of charts and rulers that cover each other, or reach beyond their chart.
    private static let coveredTexts = """
        [...document.querySelectorAll(".panels svg, .axis .ruler, svg:root")].flatMap((chart) => {
          const edge = chart.getBoundingClientRect(), found = [];
          const texts = [...chart.querySelectorAll("text")].map((one) => [one.textContent, one.getBoundingClientRect()])
            .filter(([, box]) => box.width > 0);
          texts.forEach(([text, box], index) => {
            if (box.left < edge.left - 1 || box.right > edge.right + 1 || box.bottom > edge.bottom + 1) found.push(text + " is cut off");
            for (const [words, other] of texts.slice(0, index))
              if (box.left < other.right && other.left < box.right && box.top < other.bottom - 1 && other.top < box.bottom - 1)
                found.push(text + " covers " + words);
          });
          return found;
        })
        """
}
