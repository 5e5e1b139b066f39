import AccessControl
import Basics
import NameServerNode
import Platform
import Remoting
import RemotingTransport
import Simulator
import Testing

/// The default rules trust the hosts behind the nodes' names, in virtual time.
@Suite struct NodeHostsTests {
    @Test func theRightToDrainFollowsDNS() {
        var options = ClusterOptions(seed: 11)
        (options.nodes, options.brokers, options.clients, options.hasShadows) = (1, 0, 0, false)
        options.adjustNode = { options, _ in
            options.access.rules = AccessRules()
            options.otherNodes = [("other", Address(host: "other.example", port: 9_876))]
        }
        let cluster = Cluster(options: options)
        let world = cluster.world
        defer { world.tearDown() }
        let hosts = ["10.7.0.1", "10.7.0.2"].map { world.makeHost("host-\($0)", ip: $0) }
        func mayDrain(after seconds: Int) -> [Bool] {
            world.run(for: .seconds(seconds))
            return hosts.map { host in
                let connection = RemotingConnection(
                    platform: SimulatedPlatform(on: host, seed: 1), address: cluster.nodes[0].address)
                let fields = ["namespace": DrainMark.namespace, "key": "b", "value": "1"]
                var request = RemotingCommand(request: RequestCode.putKVConfig)
                for (name, value) in fields.sorted(by: <) { request[name] = value }
                var code: Int32?
                connection.call(request, timeout: .seconds(1)) { code = (try? $0.get())?.code }
                world.run(for: .seconds(1))
                connection.close()
                #expect(code == ResponseCode.success || code == ResponseCode.noPermission)
                return code == ResponseCode.success
            }
        }
        cluster.start()
        #expect(mayDrain(after: 20) == [false, false], "the name has no address yet")
        world.names["other.example"] = [hosts[0]]
        #expect(mayDrain(after: 6) == [true, false])
        world.names["other.example"] = [hosts[1]]
        #expect(mayDrain(after: 31) == [false, true])
        world.names["other.example"] = nil
        #expect(mayDrain(after: 31) == [false, false])
    }
}
