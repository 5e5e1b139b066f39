import ClusterView
import HTTPServer
import TestSupport
import Testing

@testable import ClusterPage

/// The page's texts are complete in English and in Chinese.
@Suite struct PageTextTests {
    private func texts(_ name: String) throws -> [String: String] {
        try JSONMeaning(try #require(PageAssets.texts[name])).members.compactMapValues(\.text)
    }

    private func placeholders(_ text: String) -> Set<String> {
        Set(text.matches(of: /\{(\w+)\}/).map { String($0.1) })
    }

    private func isChinese(_ text: String?) -> Bool {
        text?.unicodeScalars.contains { (0x4E00...0x9FFF).contains($0.value) } == true
    }

    @Test func bothLanguagesHaveTheSameKeysAndPlaceholders() throws {
        let (english, chinese) = (try texts("en"), try texts("zh-CN"))
        #expect(Set(english.keys).symmetricDifference(chinese.keys) == [])
        for (key, text) in english {
            #expect(placeholders(text) == placeholders(chinese[key] ?? ""), "\(key)")
        }
        // RocketMQ's Chinese manual does not translate Broker, Topic, Master and Slave.
        let untranslated = chinese.filter { !isChinese($0.value) }.keys.sorted()
        #expect(
            untranslated == [
                "column.broker", "column.topic", "demo.command", "list.comma", "list.semicolon", "nav.brokers",
                "nav.topics",
                "role.master", "role.slave",
            ])
    }

    @Test func everyKeyThatThePageNamesExists() throws {
        let sources = ([PageAssets.page] + PageAssets.parts.values).map { String(decoding: $0.body, as: UTF8.self) }
        let named = sources.flatMap {
            $0.matches(of: /(?:[^\w]t\(|data-(?:text|label|hint)=)"([^"]+)"/).map { String($0.1) }
        }
        #expect(named.contains("nav.overview") && named.contains("link.live"))
        #expect(Set(named).subtracting(try texts("en").keys) == [])
    }
}
