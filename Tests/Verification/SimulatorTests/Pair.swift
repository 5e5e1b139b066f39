import Basics
import Platform
import Simulator
import TestSupport
import Testing

/// Two hosts, a server on one, which echoes unless told otherwise, and an open connection of the other.
final class Pair {
    let world: World
    let here: Host
    let there: Host
    let client = Recorder()
    let server: Recorder
    let platform: SimulatedPlatform
    private(set) var stream: (any ByteStream)!
    /// The server's end.
    private(set) var accepted: (any ByteStream)!
    /// Those of connections that came later, in the order in which they were accepted.
    private(set) var acceptedLater: [any ByteStream] = []
    private var listener: (any Listener)?

    init(gossip: Bool = false, server: Recorder = .echo()) throws {
        self.server = server
        world = World(seed: 1)
        here = world.makeHost("here", ip: "10.0.0.1")
        there = world.makeHost("there", ip: "10.0.0.2")
        platform = SimulatedPlatform(on: here, seed: 1)
        if gossip { world.gossipPorts = [9_877] }
        listener = try SimulatedPlatform(on: there, seed: 2).listen(
            at: Address(host: "0.0.0.0", port: 9_877), options: .init(),
            handler: TestAcceptor { [unowned self] stream in
                if accepted == nil {
                    accepted = stream
                    return server
                }
                acceptedLater.append(stream)
                return Recorder.echo()
            })
        stream = connect(client)
        world.run(for: .seconds(1))
        #expect(client.opened == 1 && server.opened == 1)
    }

    deinit { world.tearDown() }

    /// Cuts both directions, or mends them.
    func cut(_ isCut: Bool) {
        world.cut(from: here, to: there, isCut)
        world.cut(from: there, to: here, isCut)
    }

    func connect(_ handler: Recorder, timeout: Duration = .seconds(3)) -> any ByteStream {
        platform.connect(
            to: Address(host: "there", port: 9_877), timeout: timeout, options: .init(), handler: handler)
    }
}
