/// How two sets differ: the items of one side only, each list in increasing order.
package struct SetDifference: Hashable, Sendable {
    /// Items of the local set that the peer lacks.
    package var onlyHere: [UInt64]
    /// Items of the peer's set that the local one lacks.
    package var onlyThere: [UInt64]

    /// A difference; sorts both lists.
    package init(onlyHere: [UInt64], onlyThere: [UInt64]) {
        self.onlyHere = onlyHere.sorted()
        self.onlyThere = onlyThere.sorted()
    }

    /// Items in total.
    package var count: Int { onlyHere.count + onlyThere.count }

    /// Whether some item stands twice, which no honest pair of sets can cause.
    var repeatsAnItem: Bool {
        let all = (onlyHere + onlyThere).sorted()
        return zip(all, all.dropFirst()).contains { $0 == $1 }
    }
}

extension SetDifference {
    /// The difference of two sets given as increasing lists.
    static func between(_ here: [UInt64], _ there: [UInt64]) -> SetDifference {
        var (onlyHere, onlyThere): ([UInt64], [UInt64]) = ([], [])
        var (left, right) = (0, 0)
        while left < here.count || right < there.count {
            if right == there.count || (left < here.count && here[left] < there[right]) {
                onlyHere.append(here[left])
                left += 1
            } else if left == here.count || there[right] < here[left] {
                onlyThere.append(there[right])
                right += 1
            } else {
                left += 1
                right += 1
            }
        }
        return SetDifference(onlyHere: onlyHere, onlyThere: onlyThere)
    }
}

extension Array {
    /// The first index whose element passes, in an array where all that pass stand behind those that do not.
    func partitioningIndex(where passes: (Element) -> Bool) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if passes(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
