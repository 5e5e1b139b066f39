import Basics
import NameServerCore
import Platform

// Who is connected, and who must go for another one.

extension NameServerNode: ListenerHandler {
    /// Gives each accepted connection its handler.
    package func accept(_ stream: any ByteStream) -> (any StreamHandler)? { accept(stream, viewPort: 0) }

    /// - Parameter viewPort: the port of the address view that it came through; 0 for the main port.
    package func accept(_ stream: any ByteStream, viewPort: UInt16) -> any StreamHandler {
        let connection = ClientConnection(node: self, stream: stream, viewPort: viewPort)
        connectionCounts.accepted += 1
        connections[stream.id] = connection
        let (place, displaced) = room.came(stream.id)
        connection.place = place
        displace(displaced)
        return connection
    }

    /// The connection sends a request: if it is its first, somebody else's may have to go.
    func makeRoom(for connection: ClientConnection) {
        guard let place = connection.place else { return }
        displace(
            room.spoke(place) { id in
                // A large registration may be on its way into the tables.
                core.hasBroker(on: id) || connections[id]?.isWaiting == true
            })
    }

    private func displace(_ id: UInt64?) {
        guard let id, let connection = connections[id] else { return }
        let peer = connection.remoteAddress
        connection.place = nil
        connection.abandon()
        connectionCounts.displaced += 1
        let now = platform.now
        guard now >= tellsOfDisplacedAt else { return }
        tellsOfDisplacedAt = now + .seconds(10)
        findings.displaced()
        log.write(
            .warning, "displaced",
            "the connection limit is reached: closing the longest-idle connections, except those of brokers. "
                + "Raise limits.connections (serve --connections)",
            [
                "event": "displaced", "limit": "\(room.limit)", "closed": "\(connectionCounts.displaced)",
                "address": "\(peer)",
            ], now,
            about: "")
    }

    /// A request changed settings: how long a connection may be idle is asked for those that come now.
    func settingsChanged() {
        if settings.serverChannelMaxIdleTimeSeconds != idleSeconds { useIdleTimeout(settings.idleTimeout) }
        settingsInForce.update()
    }

    func useIdleTimeout(_ timeout: Duration?) {
        idleSeconds = settings.serverChannelMaxIdleTimeSeconds
        if listener?.idleTimeout != timeout { listener?.idleTimeout = timeout }
        for port in viewPorts { port.listener?.idleTimeout = timeout }
    }

    /// Connections open now.
    var connectionCount: Int { connections.count }
}
