/// What went wrong between a test and the process or socket it drives.
package struct TestSupportError: Error, Hashable, Sendable, CustomStringConvertible {
    /// One line for a person: the expectation and what came instead.
    package let description: String

    /// Makes the error with its line of text.
    package init(_ description: String) {
        self.description = description
    }
}
