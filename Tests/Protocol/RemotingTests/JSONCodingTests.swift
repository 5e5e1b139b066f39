import Remoting
import Testing

/// Codable values: members in their order, and faults with their place.
@Suite struct JSONCodingTests {
    private enum Colour: String, Codable {
        case red, blue
    }

    private struct Point: Codable, Equatable {
        var x: Double
        var name: String?
        var colour = Colour.red
    }

    private struct Drawing: Codable, Equatable {
        var zeal: UInt64
        var after: Duration
        var points: [Point]
        var isDone: Bool
        /// `null` when nil within, left out when nil.
        var origin: Point??
        var note: String??
        var counts: [[Int]]
    }

    private func read<Value: Decodable>(_ type: Value.Type, _ text: String) throws -> Value {
        try Array(text.utf8).withUnsafeBytes { try JSONReader.decode(type, from: $0) }
    }

    @Test func keepsOrderAndValue() throws {
        let drawing = Drawing(
            zeal: .max, after: .milliseconds(-1_050),
            points: [Point(x: 1, name: "a\"\n"), Point(x: 0.1, colour: .blue)],
            isDone: false, origin: nil, note: .some(nil), counts: [[], [Int.min, 0]])
        let text = String(decoding: JSONWriter.text(.legacy) { $0.add(encoding: drawing) }, as: UTF8.self)
        #expect(
            text == #"{"zeal":18446744073709551615,"after":-1.05,"points":[{"x":1,"name":"a\"\n","colour":"red"},"#
                + #"{"x":0.1,"colour":"blue"}],"isDone":false,"note":null,"counts":[[],[-9223372036854775808,0]]}"#)
        var back = try read(Drawing.self, text)
        #expect(back.note == nil)
        back.note = .some(nil)
        #expect(back == drawing)
    }

    @Test(arguments: [
        (#"{"x":1,"colour":"red""#, 21, "the text ends too early at byte 21"),
        (#"{"x":1 "colour":"red"}"#, 7, "expected a comma at byte 7"),
        (#"{"x":"1","colour":"red"}"#, 5, "expected a number"),
        (#"{"x":1e999,"colour":"red"}"#, 5, "expected a number"),
        (#"{"x":{},"colour":"red"}"#, 5, "expected a number"),
        (#"{"x":1,"name":2,"colour":"red"}"#, 14, "expected a string"),
        (#"{"x":1,"x":2,"colour":"red"}"#, 11, "duplicate key \"x\""),
        (#"{"x":1}"#, 0, "\"colour\" is missing"),
        (#"[{"x":1,"colour":"red"}]"#, 0, "expected an object"),
        (
            "{\"x\":1,\"name\":\"a\tb\",\"colour\":\"red\"}", 14,
            "a string contains an unescaped control character"
        ),
    ])
    func tellsWhatIsWrongAndWhere(_ text: String, _ offset: Int, _ reason: String) {
        let fault = #expect(throws: JSONFault.self) { try read(Point.self, text) }
        #expect(fault == JSONFault(offset: offset, reason: reason))
    }

    @Test func valuesKnowTheirPlace() throws {
        let words = try read([Placed<String>].self, #"["a", "b"]"#)
        #expect(words.map(\.offset) == [1, 6])
        #expect(words[1].fault("no") == JSONFault(offset: 6, reason: "no"))
    }

    @Test(arguments: [1, 16, 17, 5_000]) func findsEveryMemberAndEveryDuplicate(count: Int) throws {
        func read(_ keys: [Int]) throws -> [String: Int] {
            let text = "{" + keys.map { "\"k\($0)\":\($0)" }.joined(separator: ",") + "}"
            return try Array(text.utf8).withUnsafeBytes { try JSONReader.decode([String: Int].self, from: $0) }
        }
        let keys = Array(0..<count)
        let expected = Dictionary(uniqueKeysWithValues: keys.map { ("k\($0)", $0) })
        #expect(try read(keys) == expected)
        for twice in [0, count - 1] { #expect(throws: JSONFault.self) { try read(keys + [twice]) } }
    }
}
