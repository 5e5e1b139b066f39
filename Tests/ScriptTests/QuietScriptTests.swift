import TestSupport
import Testing

@Suite struct QuietScriptTests {
    /// Swift's total grows during a build, so its fraction seems nearly done from the start.
    @Test func progressIsTheElapsedTimeAlone() throws {
        let build = "echo '[98/99] Compiling'; until grep ' s$' shown; do sleep 0.1; done"
        let outcome = try Checkout(["build": build]).run(
            "HEARSAY_PROGRESS=1 scripts/quiet building sh build >shown && cat shown")
        #expect(outcome.text.wholeMatch(of: /building(\nbuilding \d+ s)+/) != nil, "\(outcome.text)")
    }

    @Test func aFailureShowsTheOutput() throws {
        let outcome = try Checkout([:]).run("scripts/quiet building sh -c 'echo the reason; exit 3'")
        #expect(outcome.ending == .exit(3) && outcome.text.hasSuffix("the reason\nbuilding: failed (3)"))
    }
}
