/// The candidate that `word` was probably meant to be; nil when none is near. The first of equally near ones wins, and a name
/// that was only begun is as near as one with a slip.
package func nearestName(to word: String, among candidates: [String]) -> String? {
    guard word.utf8.count <= 64 else { return nil }
    let folded = Array(word.lowercased().utf8)
    var best: (name: String, distance: Int)?
    for candidate in candidates {
        let name = Array(candidate.lowercased().utf8)
        let isBegun = folded.count > 1 && name.starts(with: folded)
        let distance = isBegun ? min(1, name.count - folded.count) : editDistance(folded, name)
        let tolerance = max(1, max(folded.count, name.count) / 3)
        if distance <= tolerance, distance < best?.distance ?? .max { best = (candidate, distance) }
    }
    return best?.name
}

/// Whether `word` is `name` but for one slip: letters in another case, or up to two neighbours that are wrong, missing or too
/// many. Much stricter than `nearestName`, for names that may well be meant as they are.
package func isSlip(_ word: String, of name: String) -> Bool {
    let (word, name) = (Array(word.lowercased().utf8), Array(name.lowercased().utf8))
    let same = zip(word, name).prefix { $0 == $1 }.count
    let rest = (word.dropFirst(same), name.dropFirst(same))
    let sameEnd = zip(rest.0.reversed(), rest.1.reversed()).prefix { $0 == $1 }.count
    return max(rest.0.count, rest.1.count) - sameEnd <= 2
}

/// Insertions, deletions, substitutions and swaps of neighbours that turn one word into the other (Damerau, 1964).
func editDistance(_ left: [UInt8], _ right: [UInt8]) -> Int {
    var beforePrevious: [Int] = []
    var previous = Array(0...right.count)
    for row in 0..<left.count {
        var current = [row + 1]
        for column in 0..<right.count {
            let changed = previous[column] + (left[row] == right[column] ? 0 : 1)
            var distance = min(changed, previous[column + 1] + 1, current[column] + 1)
            if row > 0, column > 0, left[row] == right[column - 1], left[row - 1] == right[column] {
                distance = min(distance, beforePrevious[column - 1] + 1)
            }
            current.append(distance)
        }
        (beforePrevious, previous) = (previous, current)
    }
    return previous[right.count]
}
