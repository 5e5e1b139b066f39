import Glibc

/// A command that runs for a long time or measures. An unoptimised program prints `unoptimisedNotice` to standard error before it.
package protocol LongRunningCommand: ParsableCommand {}

/// Whether the tests have started this program. They run and measure unoptimised programs, and compare what those print.
package let isUnderTest = getenv("UNOPTIMISED_UNDER_TEST")?.pointee == CChar(UInt8(ascii: "1"))

#if DEBUG
/// What an unoptimised program reports at its start. `hearsay-bench` recognises such a program by this text in its file.
package let unoptimisedNotice: String? =
    isUnderTest
    ? nil : "this build is not optimised, so it is slow. To measure or deploy, run 'make build' and use .build/release"
#else
package let unoptimisedNotice: String? = nil
#endif
