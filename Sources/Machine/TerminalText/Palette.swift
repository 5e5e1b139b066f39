/// ANSI colours, or none.
///
/// A painted text and the names in it are one string until it is printed. So a colour is first a mark that no name can contain,
/// because it has a number that only this process knows. `forTerminal` turns the marks into ANSI sequences.
package struct Palette: Sendable {
    /// The colours in use.
    package enum Colour: Int, Sendable {
        /// What is wrong.
        case red = 31
        /// What is right.
        case green = 32
        /// What may become wrong.
        case yellow = 33
    }

    /// What every mark begins with. The ANSI code and `m` follow.
    static let markStart = "\u{1B}[\(UInt64.random(in: .min ... .max));"

    /// Whether to colour at all.
    package var isOn: Bool

    /// Colours, or does not.
    package init(isOn: Bool) { self.isOn = isOn }

    /// Ends a colour; empty without colours.
    package var reset: String { isOn ? Self.markStart + "0m" : "" }

    /// The text in a colour, or as it is.
    package func paint(_ text: String, _ colour: Colour) -> String {
        isOn ? "\(Self.markStart)\(colour.rawValue)m\(text)\(reset)" : text
    }
}
