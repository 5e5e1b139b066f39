import Foundation
import NodeReport
import Testing

/// The quick reader of a page of callers agrees with `JSONDecoder`.
@Suite struct NodeCallersTests {
    private static let page = """
        {"uptimeMillis":5,"fullMillis":3,"isCut":true,"later":{"a":[1]},"connections":[{"address":"10.0.0.1:5","language":200,
        "version":479,"view":"v","isOpen":true,"isProxy":true,"isMonitor":false,"usesTLS":true,"later":null,
        "topics":[{"name":"\\u8BA2 \\"1\\"","ageMillis":7,"later":1}]},
        {"address":"10.0.0.2:5","language":0,"version":0,"isOpen":false,"topics":[]}],"unasked":["A"],"nextPage":"2"}
        """

    @Test(arguments: [false, true]) func readsEveryField(keepsUnasked: Bool) throws {
        var expected = try JSONDecoder().decode(NodeCallers.self, from: Data(Self.page.utf8))
        if !keepsUnasked { expected.unasked = [] }
        let read = try #require(NodeCallers(body: Array(Self.page.utf8), keepsUnasked: keepsUnasked))
        #expect("\(read)" == "\(expected)")
    }

    @Test(arguments: ["", "{}", "[]", String(page.dropLast()), page + "x", #"{"uptimeMillis":1,"connections":[1]}"#])
    func refusesAnotherBody(body: String) { #expect(NodeCallers(body: Array(body.utf8), keepsUnasked: true) == nil) }
}
