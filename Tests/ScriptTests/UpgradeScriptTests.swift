import TestSupport
import Testing

/// scripts/test-upgrade in a repository with three releases, with substitutes for the compiler and for scripts/test.
@Suite(.needs(.git)) struct UpgradeScriptTests {
    @Test func theReleaseBeforeHeadIsTested() throws {
        let checkout = try Checkout([
            "bin/swift": "#!/bin/sh\ninstall -D $3/version $3/.build/debug/hearsay",
            "scripts/test": "#!/bin/sh\necho \"$OUTCOME: release $(cat $HEARSAY_OLD)\"; [ $OUTCOME != failed ]",
        ])
        let setup = try checkout.run(
            """
            set -e; chmod +x bin/swift scripts/test; git init --quiet
            for n in 1 2 3; do
                echo $n >version; git add version
                git -c user.name=test -c user.email=test@localhost commit --quiet --message $n; git tag v0.$n.0
            done
            """)
        try #require(setup.ending == .exit(0), "\(setup.text)")
        let cases: [(outcome: String, revision: String, status: Int32, message: String)] = [
            ("passed", "", 0, "passed: release 2"), ("passed", "v0.1.0", 0, "passed: release 1"),
            ("failed", "", 1, "failed: release 2"), ("skipped", "", 1, "were skipped"),
            ("passed", "v9", 2, "no revision v9"),
        ]
        for (outcome, revision, status, message) in cases {
            let (ending, text) = try checkout.run(
                "PATH=$PWD/bin:$PATH OUTCOME=\(outcome) scripts/test-upgrade \(revision)")
            #expect(ending == .exit(status) && text.contains(message), "\(text)")
        }
    }
}
