import FoundationEssentials
import TerminalText

/// Prints one value as one line of JSON, members sorted by name.
package func printJSON(_ value: some Encodable) {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    // Values of strings, whole numbers and finite fractions always encode.
    guard let data = try? encoder.encode(value) else { preconditionFailure("\(value) has no JSON form") }
    writeAll(1, printableJSON(String(decoding: data, as: UTF8.self)) + "\n")
}

/// Prints the members of several values as one object.
func printJSON(merging parts: (any Encodable)?...) {
    struct Merged: Encodable {
        let parts: [(any Encodable)?]

        func encode(to encoder: any Encoder) throws { for part in parts { try part?.encode(to: encoder) } }
    }
    printJSON(Merged(parts: parts))
}
