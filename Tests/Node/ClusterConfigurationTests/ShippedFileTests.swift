import Basics
import TestSupport
import Testing

@testable import ClusterConfiguration

/// The repository's own cluster.yaml: a short, valid example. docs/settings.md is the reference.
struct ShippedFileTests {
    static let path = Repository.path("cluster.yaml")

    /// The file's lines, without their line ends.
    static func lines() throws -> [String] {
        String(decoding: try ConfigurationFile.read(path), as: UTF8.self).split(
            separator: "\n", omittingEmptySubsequences: false
        ).map(String.init)
    }

    @Test func isValidAndHoldsTheDefaults() throws {
        let configuration = try ClusterConfiguration.load(path: Self.path)
        #expect(configuration.name == "hearsay")
        #expect(configuration.nodes.map(\.name) == ["ns-1", "ns-2", "ns-3"])
        #expect(configuration.nodes.map(\.listen.port) == [9876, 9886, 9896])
        #expect(configuration.nodes.allSatisfy { $0.listen.isLoopback })
        #expect(configuration.timings == Timings())
        #expect(configuration.limits == Limits())
        #expect(configuration.log == LogConfiguration())
        // The one value that is no default: whoever starts from this file sees what gossip tells.
        var gossip = GossipConfiguration()
        gossip.mode = .protect
        #expect(configuration.tls == TLSConfiguration())
        #expect(configuration.access == AccessConfiguration())
        #expect(configuration.notices == [])
        #expect(configuration.gossip == gossip)
        #expect(configuration.nodes.allSatisfy { $0.gossip == NodeConfiguration.defaultGossip(besides: $0.listen) })
        #expect(configuration.nodes.map(\.gossip.port) == [9877, 9887, 9897])
        #expect(configuration.nodes.allSatisfy { $0.gossipMode == .protect })
        // And whoever starts from it can look at the nodes, from this machine only.
        #expect(configuration.http == HTTPConfiguration())
        #expect(configuration.nodes.compactMap(\.http?.port) == [9878, 9888, 9898])
        #expect(configuration.nodes.allSatisfy { $0.http?.isLoopback == true })
        #expect(configuration.brokers.map(\.name) == ["broker-a", "broker-b"])
        for group in configuration.brokers {
            #expect(group.replicas.map(\.id) == [0, 1])
            #expect(group.topics == [BrokerTopic(name: "orders", readQueues: 8, writeQueues: 8)])
        }
        let folder = Self.path.dropLast("cluster.yaml".count)
        #expect(configuration.node(named: "ns-2")?.dataDirectory == "\(folder)data/ns-2")
    }

    /// The cells of the reference's tables: key, default, reload, meaning, variable and flag.
    private static func reference() throws -> [[String]] {
        let page = try #require(text(of: Repository.path("docs/settings.md")))
        return page.split(separator: "\n").filter { $0.hasPrefix("| `") }.map { line in
            line.dropFirst().split(separator: "|").map { unquoted($0) }
        }
    }

    @Test func theReferenceHasEveryKeyOnce() throws {
        let keys = ClusterConfiguration.knownKeys + ["peers"]
        #expect(try Self.reference().map { $0[0] }.sorted() == keys.map { "`\($0)`" }.sorted())
    }

    /// A default in backticks is literal. Those of `nameserver` are the node's, and `SettingSourceTests` compares them.
    @Test func theReferenceHasTheRightDefaultsAndEffects() throws {
        let cluster = try ClusterConfiguration.parse(
            bytes: Array("nodes: [{name: a, listen: '127.0.0.1:9876'}]".utf8), fileName: "c.yaml")
        for row in try Self.reference() {
            let setting = try #require(Setting.all.first { "`\($0.key)`" == row[0] })
            #expect(row[2] == [.atOnce: "yes", .afterRestart: "no", .elsewhere: ""][setting.effect], "\(row[0])")
            guard row[1].hasPrefix("`"), !row[0].hasPrefix("`nameserver."), !row[0].hasPrefix("`brokers.") else {
                continue
            }
            #expect(row[1] == "`\(setting.value(cluster, cluster.nodes[0]))`", "\(row[0])")
        }
    }
}
