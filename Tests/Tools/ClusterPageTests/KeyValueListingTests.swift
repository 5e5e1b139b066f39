import Basics
import ClusterView
import NameServerNode
import Remoting
import RemotingTransport
import TestSupport
import Testing

@testable import ClusterPage
@testable import HTTPServer

/// Who may read key-values on the page, and what they see.
@Suite struct KeyValueListingTests {
    static let readers: [(remote: String?, fields: [String: String], isAdmitted: Bool)] = [
        ("127.0.0.1", ["host": "127.0.0.1:9878"], true), ("::1", ["host": "[::1]:9878"], true),
        ("127.0.0.1", ["host": "localhost"], true),
        // Another host.
        ("10.0.0.1", ["host": "127.0.0.1:9878"], false), (nil, ["host": "localhost"], false),
        // A proxy on this host.
        ("127.0.0.1", ["host": "console.example"], false), ("127.0.0.1", [:], false),
        ("127.0.0.1", ["host": "localhost", "x-forwarded-for": "10.0.0.1"], false),
        ("127.0.0.1", ["host": "localhost", "forwarded": "for=10.0.0.1"], false),
    ]

    @Test func refusesAProxyWithTheDefaultsOfNginx() {
        var request = HTTPRequest(post: ["page", "key-values"], query: [], fields: ["host": "127.0.0.1:9878"])
        request.isVersion10 = true
        #expect(!ValueReaders.admits(request, from: Address(host: "127.0.0.1", port: 1)))
    }

    @Test(arguments: Self.readers.indices) func admitsOnlyReadersOnThisHost(index: Int) {
        let (remote, fields, isAdmitted) = Self.readers[index]
        let request = HTTPRequest(post: ["page", "key-values"], query: [], fields: fields)
        #expect(ValueReaders.admits(request, from: remote.map { Address(host: $0, port: 1) }) == isAdmitted)
    }

    private func answer(_ node: String, _ values: [String: String]) -> (node: String, answer: CallResult) {
        let body = KVConfigFile(configTable: ["N": values]).encoded()
        return (node: node, answer: .success(RemotingCommand(request: ResponseCode.success, body: body)))
    }

    @Test func differencesComeFirstAndSilentNodesAreNamed() throws {
        let answers = [
            answer("ns-1", ["a": "1", "z": "2"]), answer("ns-2", ["a": "1"]),
            (node: "ns-3", answer: .failure(.timeout)),
        ]
        let listing = try JSONMeaning(KeyValueListing(answers).json(matching: ""))
        let expected = """
            [{"namespace":"N","key":"z","values":[{"nodes":["ns-1"],"value":"2"},{"nodes":["ns-2"]}]},
             {"namespace":"N","key":"a","values":[{"nodes":["ns-1","ns-2"],"value":"1"}]}]
            """
        #expect(listing["keys"] == (try JSONMeaning(expected)))
        #expect(listing["notes"]?.elements.map { $0.text?.hasPrefix("ns-3 does not respond") } == [true])
    }

    @Test func keysAndValuesAreBounded() throws {
        var values = Dictionary(uniqueKeysWithValues: (0..<250).map { ("k\($0)", "v") })
        values["long"] = String(repeating: "x", count: 5_000)
        let listing = KeyValueListing([answer("ns-1", values)])
        let all = try JSONMeaning(listing.json(matching: ""))
        #expect(all["count"]?.integer == 251 && all["keys"]?.elements.count == KeyValueListing.keyLimit)
        let long = try JSONMeaning(listing.json(matching: "n/LONG"))["keys"]?.elements.first?["values"]?.elements.first
        #expect(long?["value"]?.text?.utf8.count == KeyValueListing.valueBytes && long?["bytes"]?.integer == 5_000)
    }
}
