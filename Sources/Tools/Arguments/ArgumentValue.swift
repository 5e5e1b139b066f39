/// What one word of a command line can be read as.
package protocol ExpressibleByArgument: ArgumentValue where Single == Self {
    /// Reads a word; nil when it means nothing.
    init?(argument: String)
    /// How the help shows it as a default.
    var defaultValueDescription: String { get }
    /// Every word that means something; empty when they cannot be listed.
    static var allValueStrings: [String] { get }
    /// What each of them means; empty when the words say it.
    static var allValueDescriptions: [String: String] { get }
    /// What to write, for who wrote something else: `write a whole number`; empty when there is nothing to say.
    static var expectation: String { get }
}

/// What a property of `@Option` or `@Argument` can be: a value, an optional one, or an array.
package protocol ArgumentValue {
    /// What one word is read as.
    associatedtype Single: ExpressibleByArgument
    /// Whether every word counts; otherwise the last one does.
    static var isRepeating: Bool { get }
    /// The property's value by what words were read as; nil when one is missing.
    static func value(of singles: [Single]) -> Self?
    /// The reverse.
    var singles: [Single] { get }
}

extension ExpressibleByArgument {
    /// As it is printed.
    package var defaultValueDescription: String { "\(self)" }
    /// None.
    package static var allValueStrings: [String] { [] }
    /// None.
    package static var allValueDescriptions: [String: String] { [:] }
    /// Nothing.
    package static var expectation: String { "" }
    /// One word is enough.
    package static var isRepeating: Bool { false }
    /// The last one wins.
    package static func value(of singles: [Self]) -> Self? { singles.last }
    /// This one.
    package var singles: [Self] { [self] }
}

extension Optional: ArgumentValue where Wrapped: ExpressibleByArgument {
    /// One word is enough.
    package static var isRepeating: Bool { false }
    /// The last one, or none.
    package static func value(of singles: [Wrapped]) -> Wrapped?? { .some(singles.last) }
    /// None or one.
    package var singles: [Wrapped] { map { [$0] } ?? [] }
}

extension Array: ArgumentValue where Element: ExpressibleByArgument {
    /// Every word counts.
    package static var isRepeating: Bool { true }
    /// All of them, at least one.
    package static func value(of singles: [Element]) -> [Element]? { singles.isEmpty ? nil : singles }
    /// All.
    package var singles: [Element] { self }
}

extension ExpressibleByArgument where Self: LosslessStringConvertible {
    /// As Swift reads it.
    package init?(argument: String) { self.init(argument) }
}

extension ExpressibleByArgument where Self: RawRepresentable, RawValue == String {
    /// The raw value.
    package init?(argument: String) { self.init(rawValue: argument) }
    /// The raw value.
    package var defaultValueDescription: String { rawValue }
}

extension ExpressibleByArgument where Self: RawRepresentable & CaseIterable, RawValue == String {
    /// All raw values.
    package static var allValueStrings: [String] { allCases.map(\.rawValue) }
}

extension String: ExpressibleByArgument {}
extension Int: ExpressibleByArgument {}
extension Int32: ExpressibleByArgument {}
extension Int64: ExpressibleByArgument {}
extension UInt64: ExpressibleByArgument {}
extension Double: ExpressibleByArgument {
    /// A number.
    package static var expectation: String { "write a number, as in 0.5" }
}

extension ExpressibleByArgument where Self: FixedWidthInteger {
    /// A number without a fraction.
    package static var expectation: String { "write a whole number" }
}
