/// The text of a divergence without key-values.
///
/// Stored histories of earlier releases quote the values of a conflicting key. Everything from the first value on is replaced,
/// because a value may contain anything.
package func withoutQuotedValues(_ text: String) -> String {
    let bytes = Array(text.utf8)
    guard bytes.contains(UInt8(ascii: "'")) else { return text }
    func start(of part: String) -> Int? { bytes.indices.first { bytes[$0...].starts(with: part.utf8) } }
    var openings = [" was '", " = '"]
    // The text about two gossip labels has " is '" too.
    if start(of: "known to be newer") != nil { openings += [" is '", " is deleted here and '"] }
    guard let end = openings.compactMap(start).min() else { return text }
    return String(decoding: bytes[..<end], as: UTF8.self) + ": the nodes differ, and hearsay diff shows the values"
}
