import Basics
import Remoting

/// The first bytes of a client on another host, and the PROXY header that names it to the NameServer.
struct ClientGreeting {
    /// The bytes of a TLS record before its content; the last two are its length.
    private static let recordHeaderLength = 5

    /// A PROXY header of version 1.
    let header: [UInt8]
    /// The length of the PROXY header that the client sent itself, which is not forwarded; 0 without one.
    let ownHeaderLength: Int
    /// The client's first TLS record; nil for a plain client.
    let tlsHello: [UInt8]?

    /// Nil until enough bytes have arrived, which is at most a PROXY header and one TLS record.
    init?(_ bytes: UnsafeRawBufferPointer, from client: Address, to own: Address?) {
        // A malformed header is forwarded behind ours, and the NameServer closes the connection.
        switch (try? ProxyHeader.recognise(bytes)) ?? .absent {
        case .incomplete: return nil
        case .absent:
            (header, ownHeaderLength) = (Self.header(from: client, to: own), 0)
        case .header(let length, _):
            // One header cannot name both addresses. The named one may be forged, and a load balancer's own address would
            // give its rights to its clients.
            (header, ownHeaderLength) = (Self.header(from: client, to: nil), length)
        }
        let rest = UnsafeRawBufferPointer(rebasing: bytes[ownHeaderLength...])
        guard let first = rest.first else { return nil }
        if first == FrameTap.tlsHandshake {
            guard rest.count >= Self.recordHeaderLength else { return nil }
            let length = Self.recordHeaderLength + (Int(rest[3]) << 8 | Int(rest[4]))
            guard rest.count >= length else { return nil }
            tlsHello = Array(rest.prefix(length))
        } else {
            tlsHello = nil
        }
    }

    /// Without a destination, the header says that the source is unknown.
    private static func header(from source: Address, to destination: Address?) -> [UInt8] {
        guard let destination else { return Array("PROXY UNKNOWN\r\n".utf8) }
        // The format has no place for the zone of a link-local address.
        let (from, to) = (source.host.prefix { $0 != "%" }, destination.host.prefix { $0 != "%" })
        let family = from.contains(":") ? "TCP6" : "TCP4"
        return Array("PROXY \(family) \(from) \(to) \(source.port) \(destination.port)\r\n".utf8)
    }
}
