import TestSupport
import TestTraits
import Testing

/// scripts/mutants/planted shows that each run of its table fails with its bug. Here each passes without.
struct PlantedBugTests {
    @Test(.slow, arguments: try PlantedBugRun.all(inTable: Repository.path("scripts/mutants/planted.json")))
    func theRunPassesWithoutItsBug(_ run: PlantedBugRun) {
        let failure = run.failure()
        #expect(failure == nil, "\(failure ?? "")")
    }
}

extension PlantedBugRun: CustomTestStringConvertible {
    var testDescription: String { "\(bug), seed \(seed)" }
}
