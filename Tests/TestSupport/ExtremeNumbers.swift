import Basics

/// Replaces numbers in JSON or YAML with extreme ones. The seed chooses the keys, and one or all of the values for each.
///
/// Most keys stay as they are, because a reader that refuses the whole input never reaches the code behind it.
package struct ExtremeNumbers {
    /// The ends of the integer types and of `Double`, and the largest numbers that the decoders pass on.
    private static let values = [
        "\(Int64.min)", "\(Int64.max)", "\(Int64.max - 1)", "\(Int32.min)", "\(Int32.max)", "-1", "0", "1e308", "1e-12",
        "\(FileBounds.limit)", "\(-FileBounds.limit)", "3000000000",
    ]

    private var generator: SeededGenerator
    private let oneIn: Int
    /// By key: its replacements; empty if it stays.
    private var choices: [String: [String]] = [:]

    /// - Parameter oneIn: of so many keys, one is changed.
    package init(seed: UInt64, oneIn: Int) { (generator, self.oneIn) = (SeededGenerator(seed: seed), oneIn) }

    /// The keys that it has changed so far, for the message of a failure.
    package var changed: [String] {
        choices.filter { !$1.isEmpty }.map { "\($0): \($1.count == 1 ? $1[0] : "several")" }.sorted()
    }

    /// A number counts if it follows a colon, a comma or a bracket, with or without a quote. Addresses and names stay.
    package mutating func applied(to text: String) -> String {
        let bytes = Array(text.utf8)
        var (output, word, key, index) = ([UInt8](), [UInt8](), "", 0)
        while index < bytes.count {
            let number = bytes[index...].prefix { "-.0123456789".utf8.contains($0) }
            let before = output.suffix(3).filter { $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "\"") }.last ?? 0
            let isInAddress = output.last == UInt8(ascii: ":") && output.dropLast().last != UInt8(ascii: "\"")
            if !number.isEmpty, ":,[".utf8.contains(before), !isInAddress,
                Double(String(decoding: number, as: UTF8.self)) != nil
            {
                output += replacement(for: key).map { Array($0.utf8) } ?? Array(number)
                index = number.endIndex
                continue
            }
            let byte = bytes[index]
            if Character(Unicode.Scalar(byte)).isLetter {
                word = Character(Unicode.Scalar(output.last ?? 0)).isLetter ? word + [byte] : [byte]
            }
            if byte == UInt8(ascii: ":") { key = String(decoding: word, as: UTF8.self) }
            output += number.isEmpty ? [byte] : Array(number)
            index += max(1, number.count)
        }
        return String(decoding: output, as: UTF8.self)
    }

    private mutating func replacement(for key: String) -> String? {
        if choices[key] == nil {
            let isChanged = Int.random(in: 0..<oneIn, using: &generator) == 0
            let one = [Self.values.randomElement(using: &generator)!]
            // A fraction among them would make every reader of integers refuse.
            let several = Self.values.filter { !$0.contains("e") }
            choices[key] = !isChanged ? [] : Bool.random(using: &generator) ? one : several
        }
        return choices[key]?.randomElement(using: &generator)
    }
}
