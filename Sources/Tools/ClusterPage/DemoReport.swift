import FoundationEssentials

/// The state of `hearsay demo`, for the console and the terminal.
package struct DemoReport: Hashable, Sendable, Encodable {
    /// The second half of the story begins with `restarting`, and has `kept` in place of `removed`.
    package enum Step: String, Sendable, Encodable { case starting, cut, removed, restored, restarting, kept, ended }
    package enum Count: String, CaseIterable { case sent, twice, waited, failed }

    /// A member of the consumer group.
    package struct Member: Hashable, Sendable, Encodable {
        /// The index of the node that answered its last lookup; nil if none did.
        package var node: Int?
        /// The broker groups in its route; nil before it has one.
        package var route: [String]?

        package init(node: Int? = nil, route: [String]? = nil) { (self.node, self.route) = (node, route) }
    }

    package var step = Step.starting
    package var gossips = false
    /// Messages by `Count`: under Apache's rule, with gossip, and after the story. Each is appended when its counting begins.
    package var counts: [[String: Int]] = []
    /// For each broker group and each of its queues, the numbers of the members that read it.
    package var owners: [String: [[Int]]] = [:]
    /// The three members, in the order of their numbers. They are listed before they start, so that the picture has room for them.
    package var members = [Member(), Member(), Member()]

    private static let texts =
        (try? JSONDecoder().decode([String: String].self, from: Data(PageAssets.texts["en", default: []]))) ?? [:]

    package init() {}

    /// The console's English text with the key `demo.NAME`.
    package func text(_ name: String) -> String {
        Self.texts["demo.\(name)"]!.replacing("{mode}", with: Self.texts[gossips ? "demo.withGossip" : "demo.apache"]!)
    }
}
