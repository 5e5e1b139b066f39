import TestSupport
import TestTraits
import Testing

@Suite(.needs(.python)) struct PlantedScriptTests {
    @Test func eachExpressionOfTheTableIsInItsFileOnce() throws {
        let (ending, text) = try Checkout([:]).run("'\(Repository.path("scripts/mutants/planted"))' --check")
        #expect(ending == .exit(0), "\(text)")
    }

    @Test(
        arguments: [
            ("if a < limit {}", nil), ("if a\n    < limit {}", nil), ("if a < limit, data < limit, a < limits {}", nil),
            ("if a <= limit {}", "has `a < limit` 0 times"), ("if a < limit, a < limit {}", "has `a < limit` 2 times"),
        ] as [(String, String?)])
    func aRowMustFitExactlyOnce(source: String, complaint: String?) throws {
        let edit = #"{"file": "Core.swift", "expression": "a < limit", "replacement": "true"}"#
        let checkout = try Checkout([
            "scripts/mutants/planted.json": #"[{"name": "noLimit", "edits": [\#(edit)], "runs": []}]"#,
            "Sources/Node/Core.swift": source,
        ])
        let (ending, text) = try checkout.run("scripts/mutants/planted --check")
        #expect(ending == .exit(complaint == nil ? 0 : 1), "\(text)")
        if let complaint { #expect(text.contains("noLimit: Sources/Node/Core.swift \(complaint)"), "\(text)") }
    }
}
