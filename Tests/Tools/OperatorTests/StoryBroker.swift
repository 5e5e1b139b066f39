import Basics
import BrokerAgent
import Platform
import Remoting
import Simulator

/// A broker host of a random story. It stores messages, and creates no topic by itself.
final class StoryBroker: SimulatedMachine {
    let identity: BrokerIdentity
    /// The topics on its disk, with which it starts.
    var topics: Set<String> = []
    var isReadOnly = false
    /// Whether its listen port refuses everybody. That outlasts a restart, as a firewall does.
    var isPortClosed = false { didSet { port?.setOpen(!isPortClosed) } }

    /// What only its clients see. A restart ends it.
    var condition = BrokerCondition() { didSet { broker?.condition = condition } }

    private let nameServers: [Address]
    private var broker: StandInBroker?
    private var port: ClosablePort?

    init(group: Int, id: Int64, actsAsMaster: Bool, in cluster: Cluster) {
        let host = cluster.world.makeHost("g\(group)-\(id)", ip: "10.1.\(group).\(id + 1)")
        var identity = BrokerIdentity(name: "g\(group)", brokerID: id, address: Address(host: host.ip, port: 10_911))
        if actsAsMaster { identity.enableActingMaster = true }
        (self.identity, nameServers) = (identity, cluster.nodes.map(\.address))
        super.init(on: host, seed: cluster.options.seed &* 64 &+ UInt64(host.index))
    }

    /// A master of another RocketMQ cluster that has the same name.
    init(copying master: StoryBroker, on host: Host) {
        var identity = master.identity
        (identity.cluster, identity.address) = ("Other", Address(host: host.ip, port: 10_911))
        (self.identity, nameServers, topics) = (identity, master.nameServers, ["other"])
        super.init(on: host, seed: UInt64(host.index))
    }

    var takesRequests: Bool { isUp && host.pause == nil && !isPortClosed }

    override func launch(on platform: SimulatedPlatform, seed: UInt64) {
        var options = StandInBroker.Options(identity: identity, nameServers: nameServers, seed: seed)
        options.autoCreateTopics = false
        options.topics = topics.sorted().map {
            TopicConfig(topicName: $0, readQueueNums: 1, writeQueueNums: 1, perm: isReadOnly ? 4 : 6)
        }
        let port = ClosablePort(platform)
        (self.port, broker) = (port, try? StandInBroker(platform: port, options: options))
        port.setOpen(!isPortClosed)
        broker?.start()
    }

    override func leave(_ done: @escaping () -> Void) { broker?.stop(done) }
    override func forget() { (broker, port) = (nil, nil) }
}

/// A platform whose one listening port can be closed together with its connections, and opened again.
private final class ClosablePort: ForwardingPlatform, ListenerHandler {
    let base: any Platform
    private var server: (address: Address, handler: any ListenerHandler)?
    private var listener: (any Listener)?
    private var streams: [any ByteStream] = []

    init(_ base: any Platform) { self.base = base }

    func listen(at address: Address, options: StreamOptions, handler: any ListenerHandler) throws(PlatformError)
        -> any Listener
    {
        let listener = try base.listen(at: address, options: options, handler: self)
        (server, self.listener) = ((address, handler), listener)
        return listener
    }

    func accept(_ stream: any ByteStream) -> (any StreamHandler)? {
        streams.append(stream)
        return server?.handler.accept(stream)
    }

    func setOpen(_ isOpen: Bool) {
        if !isOpen {
            listener.take()?.close()
            for stream in exchange(&streams, with: []) { stream.close() }
        } else if listener == nil, let server {
            _ = try? listen(at: server.address, options: StreamOptions(), handler: server.handler)
        }
    }
}
