import Basics
import Remoting

/// One page of a list of topics or clients.
struct ListPage: Sendable {
    static let size = 200

    /// Counted from 1. A number beyond the end means the last page, because lists shrink.
    private let wanted: Int

    /// - Parameter parameter: that of the request. Anything but a positive number is the first page.
    init(_ parameter: String?) { wanted = max(1, parameter.flatMap { Int($0) } ?? 1) }

    private func number(of count: Int) -> Int { min(wanted, max(1, (count + Self.size - 1) / Self.size)) }

    /// The positions that it has in a list of this length.
    func range(in count: Int) -> Range<Int> {
        let start = (number(of: count) - 1) * Self.size
        return start..<min(count, start + Self.size)
    }

    /// Adds the members `count`, `page` and `pageSize`.
    func encode(count: Int, to json: inout JSONWriter) {
        json.member("count", count)
        json.member("page", number(of: count))
        json.member("pageSize", Self.size)
    }
}
