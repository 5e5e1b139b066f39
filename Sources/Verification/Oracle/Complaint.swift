/// Why an answer cannot be right.
package struct Complaint: Error, Hashable, Sendable, CustomStringConvertible {
    /// In words: what was asked, what was said, and what may be said.
    package var description: String

    init(_ description: String) { self.description = description }
}
