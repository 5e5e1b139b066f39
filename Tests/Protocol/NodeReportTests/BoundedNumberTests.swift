import Basics
import Foundation
import NodeReport
import Testing

@Suite struct BoundedNumberTests {
    private struct Document: Decodable, Equatable {
        var id: Int64?, seed: UInt64?
        var millis: Int64?, count: Int?, sequence: UInt64?, queues: Int32?, figure: Double?
        var lists: [[Int64]]?, byTopic: [String: Int64?]?
    }

    private func decode<Bounds: NumberBounds>(_ json: String, _: Bounds.Type) -> Document? {
        try? JSONDecoder().decode(Bounded<Document, Bounds>.self, from: Data(json.utf8)).value
    }

    @Test func anAnswerIsClamped() {
        let (time, count) = (AnswerBounds.times.upperBound, AnswerBounds.counts.upperBound)
        let cases: [(String, Document)] = [
            (#"{"millis":-1,"count":\#(Int.min),"queues":-1}"#, Document(millis: 0, count: 0, queues: -1)),
            (#"{"millis":\#(time),"count":\#(count)}"#, Document(millis: time, count: count)),
            (#"{"millis":\#(time + 1),"count":\#(count + 1)}"#, Document(millis: time, count: count)),
            (#"{"sequence":\#(UInt64.max),"id":\#(Int.min)}"#, Document(id: .min, sequence: UInt64(count))),
            (#"{"lists":[[-5,7]],"later":1e308}"#, Document(lists: [[0, 7]])),
            (#"{"byTopic":{"id":\#(Int.max),"a":null}}"#, Document(byTopic: ["id": time, "a": nil])),
        ]
        for (json, expected) in cases { #expect(decode(json, AnswerBounds.self) == expected, "\(json)") }
    }

    @Test(arguments: ["millis", "count", "figure"], [1, -1]) func aFileIsRefused(key: String, sign: Int) {
        #expect(
            decode(#"{"\#(key)":\#(sign * FileBounds.limit),"seed":\#(UInt64.max)}"#, FileBounds.self)?.seed == .max)
        #expect(decode(#"{"\#(key)":\#(sign * (FileBounds.limit + 1))}"#, FileBounds.self) == nil)
    }

    @Test func theTimesOfCallersAreClamped() throws {
        let json = #"{"uptimeMillis":\#(Int.max),"connections":[{"topics":[{"ageMillis":\#(Int.min)}]}]}"#
        let page = try #require(NodeCallers(body: Array(json.utf8), keepsUnasked: false))
        #expect(page.uptimeMillis == AnswerBounds.times.upperBound && page.connections[0].topics[0].ageMillis == 0)
    }
}
