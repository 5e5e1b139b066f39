import AccessControl
import Basics
import NameServerNode
import TestSupport
import Testing

/// The HTTP port follows `access.lookup`.
@Suite struct HTTPAccessTests {
    private static let closed = ["/", "/api", "/api/status", "/api/brokers", "/api/topics", "/api/stream", "/page/x"]

    private func node(needsAccount: Bool = false) throws -> NodeUnderTest {
        let networks = Networks(["127.0.0.0/24", "10.0.0.0/8"].compactMap { AddressBlock($0) })
        return try NodeUnderTest { $0.access.rules.lookup = .init(networks: networks, needsAccount: needsAccount) }
    }

    private func status(
        _ node: NodeUnderTest, _ path: String, from source: String? = nil, version: String = "1.1",
        _ fields: String = ""
    ) throws -> Int {
        let connection = try RawConnection(port: node.httpPort, from: source)
        try connection.send("GET \(path) HTTP/\(version)\r\nHost: localhost\r\n\(fields)\r\n")
        return try connection.receiveHTTP().status
    }

    @Test func aHostThatMayNotLookUpGetsOnlyHealthAndMetrics() throws {
        let node = try node()
        for path in Self.closed + ["/rocketmq/nsaddr"] {
            #expect(try status(node, path, from: "127.0.1.1") == 403, "\(path)")
        }
        for path in ["/livez", "/readyz", "/metrics"] {
            #expect(try status(node, path, from: "127.0.1.1") == 200, "\(path)")
        }
        #expect(try status(node, "/api/status", from: "127.0.0.2") == 200)
    }

    @Test(arguments: [
        ("X-Forwarded-For: 10.1.1.1", 200), ("X-Forwarded-For: 192.0.2.1, 10.1.1.1:4711", 200),
        ("X-Real-IP: 10.1.1.1", 200), ("X-Forwarded-For: 192.0.2.1", 403),
        ("X-Forwarded-For: 10.1.1.1, 192.0.2.1", 403), ("X-Forwarded-For: 10.1.1.1\r\nX-Forwarded-For: 192.0.2.1", 403),
        ("X-Forwarded-For: 10.1.1.1\r\nX-Real-IP: 192.0.2.1", 403), ("X-Forwarded-For: unknown", 403),
        ("Via: 1.1 proxy", 403),
    ])
    func aProxyDoesNotLendItsAddress(field: String, expected: Int) throws {
        #expect(try status(try node(), "/api/status", field + "\r\n") == expected)
        #expect(try status(try node(), "/api/status", from: "127.0.1.1", field + "\r\n") == 403)
        #expect(try status(try NodeUnderTest(), "/api/status", field + "\r\n") == 200)
    }

    @Test func whereLookupsNeedAnAccountOnlyThisHostReads() throws {
        let node = try node(needsAccount: true)
        #expect(try status(node, "/api/status") == 200)
        #expect(try status(node, "/api/status", version: "1.0") == 403)
        for source in ["10.1.1.1", "127.0.0.1"] {
            for path in Self.closed { #expect(try status(node, path, "X-Real-IP: \(source)\r\n") == 403, "\(path)") }
            #expect(try status(node, "/rocketmq/nsaddr", "X-Real-IP: \(source)\r\n") == 200)
        }
    }
}
