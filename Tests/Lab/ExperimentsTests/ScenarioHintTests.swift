import ClusterConfiguration
import Experiments
import Testing

@Suite struct ScenarioHintTests {
    /// The text after the name, and the line of the hint. Chinese punctuation is right in a title or a question.
    @Test(arguments: [
        ("title: x\nduration:\u{A0}1m", 3), ("title：x\nduration: 1m", 2), ("title: 一，二\nduration： 1m", 3),
        ("title: 一，二\nquestion: >\n  三：四。\nduration: soon", nil),
    ])
    func aStrayCharacterIsNamed(text: String, line: Int?) throws {
        let faults = try #require(throws: ConfigurationErrors.self) {
            try Scenario.parse(bytes: Array("name: x\n\(text)\n".utf8), fileName: "s.yaml")
        }
        let hint = faults.errors.first { $0.message.contains("no-break space") || $0.message.contains("full-width") }
        #expect(hint?.line == line)
    }
}
