import Foundation
import TestSupport
import TestTraits
import Testing

/// scripts/test on a small package whose tests end in every possible way.
@Suite(.needs(.python)) struct TestScriptTests {
    private static let package = [
        "Package.swift": """
        // swift-tools-version: 6.3
        import PackageDescription
        let wanted = Context.environment["HEARSAY_TESTS"]!.split(separator: ",").map(String.init)
        let package = Package(name: "hearsay", targets: wanted.map { .testTarget(name: $0) })
        """,
        "Tests/BrokenTests/Broken.swift": "This module does not compile, so it must not be built.",
        "Tests/SampleTests/Sample.swift": """
        import Dispatch
        import Glibc
        import Testing
        struct Endings {
            @Test func passes() {}
            @Test func fails() { #expect(Int("1") == 2) }
            @Test(.disabled("no tool")) func isSkipped() {}
            @Test func cancelsItself() throws { try Test.cancel("too busy") }
            @Test func failsAndCancels() throws { Issue.record("before"); try Test.cancel() }
            @Test func crashes() { fatalError("a wrong state") }
            @Test(arguments: [1, 7]) func hangs(number: Int) { while number == 7 { pause() } }
            @Test func passesAfterThem() {}
            @Test func failsOnAnotherThread() {
                let done = DispatchSemaphore(value: 0)
                DispatchQueue.global().async { Issue.record("from a thread"); done.signal() }
                done.wait()
            }
        }
        @Suite(.disabled("no HEARSAY_OLD")) struct Upgrades { @Test(arguments: [Int]()) func one(_: Int) {} }
        """,
        "Tests/SampleTests/Speeds.swift": """
        import Glibc
        import Testing
        struct Speeds {
            @Test func quick() {}
            @Test func unmarked() { usleep(3_100_000) }
            @Test(.slow, arguments: [1]) func marked(_: Int) {}
            @Suite(.slow) struct Marked { struct Inner { @Test func inherits() {} } }
        }
        """,
    ]

    @Test(.slow) func everyEndingIsReportedWithTheNameOfItsTest() throws {
        let checkout = try Checkout(Self.package)
        try FileManager.default.copyItem(
            atPath: Repository.path("Tests/TestTraits/Slow.swift"),
            toPath: checkout.directory.file("Tests/SampleTests/Slow.swift"))
        let all = try checkout.run(
            "HEARSAY_PROGRESS=1 SWIFT_BACKTRACE=enable=no scripts/test --filter Sample --skip Speeds --limit 15")
        #expect(all.ending == .exit(1))
        #expect(all.text.hasSuffix("\n2 passed, 5 failed, 3 skipped"), "\(all.text)")
        for expected in [
            "failed: SampleTests.Endings/fails()\n    Expectation failed", "at SampleTests/Sample.swift:6",
            "failed: SampleTests.Endings/failsOnAnotherThread()", "from a thread",
            "failed: SampleTests.Endings/crashes()\n    the process ended with signal", "a wrong state",
            "failed: SampleTests.Endings/hangs(number:)\n    the test hung", "with the arguments 7",
            "skipped: SampleTests.Endings/isSkipped()", " s  SampleTests.Endings/hangs(number:)", "slowest suites:",
            "skipped: SampleTests.Endings/cancelsItself()", "too busy", "failed: SampleTests.Endings/failsAndCancels()",
            "'make test-upgrade' builds the previous release and runs them\nthe tests took",
        ] {
            #expect(all.text.contains(expected), "\(all.text)")
        }

        // Into a pipe too, and while a test hangs.
        #expect(all.text.contains(/\nbuilding the tests .*\d+ s\n/), "\(all.text)")
        #expect(all.text.matches(of: /\d of 10 tests, \d+ s\n/).count > 1, "\(all.text)")

        let some = try checkout.run("scripts/test --filter Endings/passes --skip After")
        #expect(some.ending == .exit(0) && some.text.hasSuffix("\n1 passed, 0 failed"), "\(some.text)")
        #expect(!some.text.contains("make test-upgrade"))
        try expectSlowTestsApart(in: checkout)
    }

    private func expectSlowTestsApart(in checkout: Checkout) throws {
        let quick = try checkout.run("scripts/test --filter Speeds --quick").text
        #expect(
            quick.contains(".slow:\n    SampleTests.Speeds/unmarked()\nslow tests left out: 2; 'make test-all'"),
            "\(quick)")
        #expect(quick.hasSuffix("\n2 passed, 0 failed"), "\(quick)")
        for (options, count) in [("'SampleTests.(Speeds|None)' --slow", 2), ("Speeds/Marked --quick", 1)] {
            let text = try checkout.run("scripts/test --filter \(options)").text
            #expect(text.hasSuffix("\n\(count) passed, 0 failed") && !text.contains(/unmarked|left out/), "\(text)")
        }
    }

    @Test(arguments: [("Nothing", 1, "no test matches Nothing"), ("'a('", 2, "nor a regular expression")])
    func aFilterThatSelectsNothingFails(filter: String, status: Int32, message: String) throws {
        let (ending, text) = try Checkout(Self.package).run("scripts/test --filter \(filter)")
        #expect(ending == .exit(status) && text.contains(message), "\(text)")
    }
}
