// Lists of names and addresses as people type and paste them: `a,b`, `a; b`, `a b`. Whatever takes several words in one reads
// them here; no topic, broker, host or cipher has one of these letters in its name.

/// The names, none twice, in their order.
package func namesListed(in text: some StringProtocol) -> [String] {
    var seen: Set<String> = []
    let words = text.split(whereSeparator: { (letter: Character) in
        letter == "," || letter == ";" || letter.isWhitespace
    })
    return words.map { String($0) }.filter { seen.insert($0).inserted }
}
