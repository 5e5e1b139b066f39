import Remoting
import Testing

/// Codable values: members in their order.
@Suite struct JSONCodingTests {
    private enum Colour: String, Codable {
        case red, blue
    }

    private struct Point: Encodable {
        var x: Double
        var name: String?
        var colour = Colour.red
    }

    private struct Drawing: Encodable {
        var zeal: UInt64
        var points: [Point]
        var isDone: Bool
        /// `null` when nil within, left out when nil.
        var origin: Point??
        var note: String??
        var counts: [[Int]]
    }

    @Test func keepsOrderAndValue() {
        let drawing = Drawing(
            zeal: .max,
            points: [Point(x: 1, name: "a\"\n"), Point(x: 0.1, colour: .blue)],
            isDone: false, origin: nil, note: .some(nil), counts: [[], [Int.min, 0]])
        let text = String(decoding: JSONWriter.text(.legacy) { $0.add(encoding: drawing) }, as: UTF8.self)
        #expect(
            text == #"{"zeal":18446744073709551615,"points":[{"x":1,"name":"a\"\n","colour":"red"},"#
                + #"{"x":0.1,"colour":"blue"}],"isDone":false,"note":null,"counts":[[],[-9223372036854775808,0]]}"#)
    }
}
