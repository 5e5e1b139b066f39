import ClusterConfiguration
import TerminalText

/// What a survey found. The terminal and the page show it, and `--json` prints its stored properties.
package struct SurveyReport: Encodable {
    let name: String, folder: String, seed: UInt64, arms: [String], figures: [Figure]
    /// The most runs that a fault can have.
    let runs: Int
    /// False if the survey was interrupted.
    let complete: Bool
    /// The arm that stands for the cluster as it is.
    let present: Arm
    /// The arm whose harm orders the faults; nil for the arm that has the most. The sum of all arms breaks ties.
    let rankedBy: Arm?
    let routes: RouteFindings
    /// Worst first.
    let faults: [SurveyRow]
    /// The names of the faults that an interrupted survey has not reached.
    let notRun: [String]
    /// How many faults a brief survey does not try.
    let leftOut: Int
    private(set) var answer = ""
    let realism: String
    /// What the figures leave out or distort, a sentence each.
    let notes: [String]
    let advice: [SurveyAdvice.Step]
    /// Why `advice` may lack a step, a sentence each.
    let adviceNotes: [String]

    package init(_ study: SurveyStudy, folder: String) {
        let (cluster, sweep) = (study.survey.cluster.scenario, study.sweep)
        (name, self.folder, seed, runs) = (cluster.name, folder, cluster.seed, sweep.runs)
        (arms, figures, complete) = (sweep.arms.map(\.rawValue), cluster.clientFigures, study.isComplete)
        (routes, advice) = (study.advice.routes, study.advice.steps)
        let ranking = study.survey.scope == .brief ? study.survey.comparedArm : nil
        (present, rankedBy) = (study.survey.cluster.present, ranking)
        func harm(_ row: SurveyRow) -> (Double, Double) {
            (ranking.map(row.harm) ?? row.harm, sweep.arms.reduce(0) { $0 + row.harm(in: $1) })
        }
        (faults, leftOut) = (study.rows.sorted { harm($0) > harm($1) }, study.survey.leftOut)
        notRun = study.survey.cases.filter { sweep.records(at: $0.point).isEmpty }.map(\.scenario.name)
        realism = cluster.realism(of: sweep.arms, driver: .simulated).replacing("stock is ", with: "")
        let distortions = study.survey.cases.flatMap { one in
            cluster.clientFigures.compactMap { one.scenario.distortion(of: $0, driver: .simulated, environment: []) }
        }
        let caveats = distortions.map { "some figures \($0)" } + cluster.shortcomings
        notes = FigureSelection.gaps(in: cluster, present: figures) + Set(caveats).sorted().map { "Note: \($0)." }
        let ending = advice.isEmpty ? ["No step was found to help here."] : []
        adviceNotes =
            (complete
                ? ending : ["The survey was interrupted before it had tried all steps. The same command resumes it."])
            + study.advice.open + routes.limits
        answer = sentence
    }

    var harmful: [SurveyRow] { faults.filter { $0.harm > 0 } }
    var armNames: [String] { arms.compactMap { Arm(rawValue: $0)?.surveyName } }

    private var sentence: String {
        guard !faults.isEmpty else { return "Interrupted before the first fault had run." }
        let start =
            (complete ? "" : "Interrupted, with \(counted(notRun.count, "fault")) not run. ")
            + "Of \(counted(faults.count, "fault")), \(faults.count - harmful.count) harmed no simulated client"
        guard arms.count > 1, !harmful.isEmpty else { return start + "." }
        let clauses = zip(arms, armNames).dropFirst().map { arm, name in
            func count(_ verdict: SurveyRow.Verdict) -> Int { harmful.count { $0.marks[arm] == verdict } }
            guard count(.unknown) < harmful.count else {
                return "; there are too few runs to tell \(name) from \(armNames[0])"
            }
            return "; \(name) is better than \(armNames[0]) in \(count(.better)), worse in \(count(.worse)), "
                + "mixed in \(count(.both)) and about equal in \(count(.same)), with too few runs to tell in \(count(.unknown))"
        }
        return start + clauses.joined() + "."
    }

    /// The worst case that is known, in one sentence: a death that no master survives, and the first row with its harm. `title` names a row.
    func headline(_ title: (SurveyRow) -> String) -> String {
        guard let worst = faults.first else { return answer }
        let start = complete ? "What hurts most: " : "Interrupted. What hurts most so far: "
        let arm = rankedBy ?? arms.compactMap(Arm.init).max { worst.harm(in: $0) < worst.harm(in: $1) } ?? present
        // No run tries the death of a machine.
        let fatal = routes.singlePoints.first { $0.kind == .machine && !$0.hasSurvivor }.map {
            "the death of machine \($0.name), which no master survives"
        }
        guard worst.harm(in: arm) > 0 else {
            return start + (fatal.map { "\($0)." } ?? "none of these faults harms the cluster as it is.")
        }
        let harms = Figure.ofClients.filter { $0.unit == .count }.compactMap { figure -> String? in
            guard let mean = worst[arm, figure]?.mean, mean > 0 else { return nil }
            return "\(figure == .sendsFailed ? shareText(mean, of: worst.sends) : meanText(mean)) \(figure.surveyName)"
        }
        return start + (fatal.map { "\($0); then " } ?? "")
            + "\(title(worst)), with \(enumeration(harms))\(arm == present ? "" : " under \(arm.surveyName)")."
    }

    /// What orders the rows, as the end of a sentence.
    var ranking: String {
        let start = "ranked by failed + duplicates + late"
        guard arms.count > 1 else { return start }
        guard let rankedBy else { return start + " in the arm that has the most" }
        let others = armNames.filter { $0 != rankedBy.surveyName }
        return start + " under \(rankedBy.surveyName), then under \(enumeration(others))"
    }

    /// Nil if every fault has a case.
    var coverage: String? { leftOut == 0 ? nil : "Left out: \(counted(leftOut, "more fault")), which --all tries." }

    /// How the table was computed.
    var method: String {
        let means =
            "Figures are means. Sends are summed over all producers; the other figures are "
            + "the worst consumer group's. Rows are \(ranking)."
        guard arms.count > 1 else { return means }
        return means
            + " A figure is better or worse than under \(armNames[0]) if the difference is large and its paired "
            + "95 % interval, which takes \(Difference.minimumRuns) runs, excludes 0. With a question mark, it may be chance."
    }

    /// The command that repeats the worst fault with a timeline.
    func repetition(in directory: String) -> String? {
        faults.first.map {
            ShellCommand(
                "hearsay experiment run", [directory + $0.file],
                options: ["--driver", "simulated", "--runs", "\($0.runs)"]
            ).description
        }
    }

    /// For the terminal, after the lines of `routes`.
    var lines: [String] {
        var lines = ["What the simulation shows"] + paragraph(answer) + [""]
        if !harmful.isEmpty { lines += SurveyTable(self).whole + [""] + paragraph(method) }
        lines += ([realism] + notes).flatMap(paragraph)
        if let command = repetition(in: folder + "/") { lines.append("timeline: \(command)") }
        lines += ["", "What to change"]
        for (index, step) in advice.enumerated() {
            lines += ["  \(index + 1). \(step.title)"] + (step.condition.map { paragraph("   " + $0) } ?? [])
            if let command = step.command { lines.append("       " + command) }
            lines += paragraph("   Effect: \(step.effect)") + paragraph("   Price: \(step.price)")
        }
        return lines + adviceNotes.flatMap(paragraph)
    }
}
