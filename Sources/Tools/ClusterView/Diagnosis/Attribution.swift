import ProblemCatalogue

/// A finding, a difference, or a line of them.
protocol Symptom {
    /// Nil if it is about something that has no state, such as a view, a key-value or a node's disk.
    var blamed: BrokenPart? { get }
    var problem: Problem { get }
    var advice: String { get set }
    /// The index of its cause.
    var explainedBy: Int? { get set }
}

/// Symptoms sorted under their causes. Each effect has the advice of its cause.
package struct Attribution: Sendable {
    /// The most harmful first.
    package let causes: [ClusterCause]
    package let findings: [ClusterFinding]
    package let differences: [ClusterDifference]
    package let problemGroups: [ProblemGroup]
    package let differenceGroups: [DifferenceGroup]

    /// - Parameter showsMisfits: false leaves out the lines of differences that `findings` has too.
    init(_ findings: [ClusterFinding], _ differences: [ClusterDifference], showsMisfits: Bool) {
        let problemGroups = ProblemGroup.all(findings)
        let differenceGroups = DifferenceGroup.all(differences.filter { showsMisfits || !$0.isMisfit })
        let lines =
            problemGroups.map { ($0.blamed, ReportLine($0)) } + differenceGroups.map { ($0.blamed, ReportLine($0)) }
        let symptoms = Dictionary(grouping: lines) { $0.0?.causeKey }
        let found = grouped(findings.compactMap(\.blamed) + differences.compactMap(\.blamed), by: \.causeKey)
            .compactMap { broken in
                symptoms[broken[0].causeKey].map {
                    (key: broken[0].causeKey, cause: ClusterCause(broken, symptoms: $0.map(\.1)))
                }
            }.sorted { $0.cause.line.rank < $1.cause.line.rank }
        let indices = Dictionary(uniqueKeysWithValues: zip(found.map(\.key), 0...))
        func explained<Item: Symptom>(_ symptom: Item) -> Item {
            guard let blamed = symptom.blamed, let index = indices[blamed.causeKey] else { return symptom }
            let cause = found[index].cause
            var symptom = symptom
            symptom.explainedBy = index
            if !cause.quotesSymptom || !blamed.isRepeated(by: symptom.problem) { symptom.advice = cause.line.advice }
            return symptom
        }
        causes = found.map(\.cause)
        (self.findings, self.differences) = (findings.map(explained), differences.map(explained))
        (self.problemGroups, self.differenceGroups) = (problemGroups.map(explained), differenceGroups.map(explained))
    }

    /// The causes, and the lines that have none. The most harmful come first.
    package var lines: [ReportLine] { (causes.map(\.line) + unexplained).sorted { $0.rank < $1.rank } }

    var unexplained: [ReportLine] {
        problemGroups.filter { $0.explainedBy == nil }.map(ReportLine.init)
            + differenceGroups.filter { $0.explainedBy == nil }.map(ReportLine.init)
    }
}

extension ClusterFinding: Symptom {}
extension ClusterDifference: Symptom {}
extension ProblemGroup: Symptom { var problem: Problem { statement.problem } }
extension DifferenceGroup: Symptom { var problem: Problem { statement.problem } }
