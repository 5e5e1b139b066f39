import Basics
import Remoting

/// The order configuration as every accepted registration gets it back: the same bytes as `KVTable.encoded`, kept in pieces of
/// a few keys each, so that a change costs its own piece and not all of them.
struct OrderTopicBody {
    private struct Piece {
        var values: [(key: String, value: String)]
        var text: [UInt8] = []

        init(_ values: some Sequence<(key: String, value: String)>) {
            self.values = Array(values)
            encode()
        }

        mutating func encode() {
            var output = ByteWriter(capacity: text.count + 256)
            output.appendJSON(.legacy) { json in
                for (key, value) in values {
                    json.key(key)
                    json.add(value)
                }
            }
            text = output.array()
        }
    }

    /// A piece with more is halved.
    private static let pieceKeys = 64

    /// Keys ascending by bytes; none is empty.
    private var pieces: [Piece] = []

    init(_ table: [String: String]) {
        let values = table.sorted { $0.key.precedes($1.key) }.map { (key: $0.key, value: $0.value) }
        pieces = stride(from: 0, to: values.count, by: Self.pieceKeys / 2).map {
            Piece(values[$0..<min($0 + Self.pieceKeys / 2, values.count)])
        }
    }

    /// Sets a key, or removes it.
    mutating func set(_ value: String?, at key: String) {
        // The last piece that does not begin behind the key.
        let index = max(0, pieces.partitioningIndex { key.precedes($0.values[0].key) } - 1)
        guard index < pieces.count else {
            if let value { pieces = [Piece([(key, value)])] }
            return
        }
        let place = pieces[index].values.partitioningIndex { !$0.key.precedes(key) }
        if place < pieces[index].values.count, pieces[index].values[place].key == key {
            pieces[index].values.remove(at: place)
        }
        if let value { pieces[index].values.insert((key, value), at: place) }
        let count = pieces[index].values.count
        if count == 0 {
            pieces.remove(at: index)
        } else if count > Self.pieceKeys {
            let values = pieces[index].values
            pieces[index] = Piece(values[..<(count / 2)])
            pieces.insert(Piece(values[(count / 2)...]), at: index + 1)
        } else {
            pieces[index].encode()
        }
    }

    func append(to output: inout ByteWriter) {
        output.appendObject(.legacy) { json in
            json.member("table") { json in
                for piece in pieces { json.add { $0.append(piece.text) } }
            }
        }
    }
}
