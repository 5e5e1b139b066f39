/// A member that keeps a large structure where it is.
///
/// Swift 6.3 copies a structure of plain members to the stack before a mutating method calls one that only reads: two kilobytes of tables,
/// several times a lookup. One that holds an existential cannot be loaded, and is always passed by its address.
package struct InPlace: Sendable {
    private let anchor: (any Sendable)? = nil

    /// Holds nothing.
    package init() {}
}
