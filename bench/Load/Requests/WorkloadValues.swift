// The values that both an option and a key of a workload file take.

/// How many topics differ from one changed registration to the next.
package enum ChangedTopics: Hashable, Codable, Sendable {
    case count(Int)
    case percent(Double)

    /// Reads `5`, `1%` or `all`; nil for anything else, and for a number above `topics`.
    package init?(_ text: String, topics: Int) {
        if text == "all" {
            self = .percent(100)
        } else if text.hasSuffix("%"), let percent = Double(text.dropLast()), (0...100).contains(percent) {
            self = .percent(percent)
        } else if let count = Int(text), count >= 0, count <= topics {
            self = .count(count)
        } else {
            return nil
        }
    }

    /// The end of a message about an invalid value.
    package static func requirement(topics: Int) -> String {
        "must be a number of topics up to \(topics), a percentage, or all"
    }

    /// The number in a table of this size. A percentage is rounded up.
    func among(_ topics: Int) -> Int {
        switch self {
        case .count(let count): min(count, topics)
        case .percent(let percent): Int((Double(topics) * percent / 100).rounded(.up))
        }
    }
}

/// Requests per second.
package enum Rate {
    /// The end of a message about an invalid value.
    package static let requirement = "must be a number above 0 and at most 10,000,000"

    /// Whether a number meets the requirement.
    package static func isValid(_ rate: Double) -> Bool { rate > 0 && rate <= 10_000_000 }
}

extension WorkloadSettings {
    /// The valid numbers of client connections. Linux allows a process about a million descriptors.
    package static let clientRange = 1...1_000_000

    /// The valid values of `newTopics`. At a lower rate its broker would expire.
    package static let newTopicRange = 0.1...10_000
    package static let newTopicRequirement = "must be a number from 0.1 to 10,000"

    /// Sets the number of bystanders, which have ten topics each.
    package mutating func setBystanders(_ count: Int) {
        bystanders = count > 0 ? Fleet(brokers: count, topics: 10, spread: 10, label: "other") : nil
    }
}
