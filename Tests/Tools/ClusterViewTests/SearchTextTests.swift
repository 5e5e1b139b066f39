import Testing

@testable import ClusterView

@Suite struct SearchTextTests {
    @Test(arguments: [
        ("", "", true), ("", "Orders", true), ("ORD", "shop-orders", true), ("ers", "ORDERS", true),
        ("orders", "order", false), ("[", "{", false), ("订单", "shop-订单", true), ("订单", "orders", false),
        ("É", "café", true),
    ]) func matchesAPartInAnyCase(text: String, name: String, matches: Bool) {
        #expect(SearchText(text).matches(name) == matches)
    }
}
