import TestSupport
import Testing

@Suite struct SweepScriptTests {
    /// make exports `SECONDS=N`, and bash starts its timer of that name from the environment.
    @Test func theTimeCountsFromZero() throws {
        let sweep = "env SECONDS=777000 HEARSAY=/bin/true '\(Repository.path("scripts/sweep"))' --first 1 --rounds 1"
        let (ending, said) = try Checkout([:]).run(sweep)
        #expect(ending == .exit(0) && said.contains("50 seeds from 1 in "), "\(said)")
        #expect(!said.contains(" in 777"), "\(said)")
    }

    /// The program runs 20 times, so the committed row has 2,000 s, and 2,320 s are within the tolerance.
    @Test(arguments: [
        ("echo worse drain 116 s", true), ("echo worse drain 1 s", true), ("echo worse drain 117 s", false),
        ("echo worse handover 7 s", false), ("echo worse drain 100 s; exit 1", false), ("true", false),
    ])
    func theLedgerFailsWhenARowRises(program: String, passes: Bool) throws {
        let checkout = try Checkout([
            ".ci/ledger.txt": "", "before": "#!/bin/sh\necho worse drain 100 s\n", "after": "#!/bin/sh\n\(program)\n",
        ])
        #expect(
            try checkout.run("chmod +x before after && HEARSAY=./before scripts/ledger --update").ending == .exit(0))
        let (ending, said) = try checkout.run("HEARSAY=./after scripts/ledger")
        #expect(ending == .exit(passes ? 0 : 1), "\(said)")
    }
}
