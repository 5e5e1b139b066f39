import Basics
import ClusterView
import Doctor
import EventLoop
import NodeStartup
import Platform

/// A client of a target's nodes, on a loop of its own.
struct SurveyRun {
    let loop: EventLoop
    let client: ClusterClient

    /// The nodes and the timeout are the target's, unless they are given.
    init(_ target: ClusterTarget, nodes: [Membership.Node]? = nil, timeout: Duration? = nil) throws {
        let (security, nodes) = (target.security, nodes ?? target.nodes)
        do {
            loop = try EventLoop()
        } catch {
            throw failUsage(error)
        }
        // A node takes only 127.0.0.1 and ::1 for its own host, so its other addresses are dialled from there.
        let (own, ports) = (interfaceAddresses().map { Address(host: $0, port: 0) }, Set(nodes.map(\.address.port)))
        loop.dialledFromLoopback = Set(
            own.filter { !$0.isLoopback }.flatMap { own in ports.map { Address(host: own.host, port: $0) } })
        client = ClusterClient(
            platform: try security.nameServers(over: loop, hostNames: target.hostNames),
            nodes: nodes.map { ($0.name, $0.address) },
            timeout: timeout ?? target.timeout, sign: security.sign,
            unsigned: nodes.filter { $0.isReported && !target.signsEverywhere }.map(\.address))
        guard security.usesTLS else { return }
        client.beforeDial = { [loop, timeout = client.timeout, tlsGuard = target.tlsGuard] address, done in
            tlsGuard.check(address, on: loop, timeout: timeout, done)
        }
    }

    /// Time between two readings of nodes that differ, and how often they are read at the most: what is on its way from a broker
    /// to one of them is no difference.
    private static let settling = (pause: Duration.milliseconds(600), readings: 4)

    /// What the nodes say, asked again while they differ.
    func model(of cluster: String) -> ClusterModel {
        var timer: (any PlatformTimer)?
        defer { timer?.cancel() }
        return result { client, finish in
            let reader = NodeReader(client)
            func read(_ left: Int, after earlier: ClusterModel?) {
                reader.read { readings in
                    let model = ClusterModel(cluster: cluster, readings: readings, after: earlier)
                    guard model.mayBeUnderWay, left > 1 else { return finish(model) }
                    timer = loop.makeTimer { read(left - 1, after: model) }
                    timer?.start(at: loop.now + Self.settling.pause)
                }
            }
            read(Self.settling.readings, after: nil)
        }
    }

    /// Runs the loop until `ask` has finished with a value. Later values are ignored.
    func result<Value>(_ ask: (ClusterClient, @escaping (Value) -> Void) -> Void) -> Value {
        var value: Value?
        ask(client) { [client, loop] in
            guard value == nil else { return }
            value = $0
            client.close()
            loop.stop()
        }
        loop.run()
        // The loop ends when it is stopped, above.
        guard let value else { preconditionFailure("the survey ended without a result") }
        return value
    }
}
