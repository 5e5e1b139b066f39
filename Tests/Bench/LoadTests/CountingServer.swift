import Basics
import Foundation
import Glibc
import Remoting

@testable import Load

/// A proxy in front of a real node. It records the requests of each connection, and can change or delay the responses.
final class CountingServer: Sendable {
    typealias Tamper = @Sendable (_ request: RemotingCommand, _ response: inout RemotingCommand) -> Void

    let address: Address
    private let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    private let received = Locked<[[RemotingCommand]]>([])

    /// The requests of each connection, in the order of connecting.
    var connections: [[RemotingCommand]] { received.withLock { $0 } }

    init(before node: Address, tamper: @escaping Tamper = { _, _ in }) {
        var (own, size) = (sockaddr_in(), socklen_t(MemoryLayout<sockaddr_in>.size))
        (own.sin_family, own.sin_addr.s_addr) = (sa_family_t(AF_INET), UInt32(0x7F00_0001).bigEndian)
        withUnsafeMutablePointer(to: &own) { [listener] in
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                precondition(bind(listener, $0, size) == 0 && listen(listener, 256) == 0)
                precondition(getsockname(listener, $0, &size) == 0)
            }
        }
        address = Address(host: "127.0.0.1", port: UInt16(bigEndian: own.sin_port))
        Thread.detachNewThread { [self] in
            for number in 0... {
                let client = accept(listener, nil, nil)
                guard client >= 0 else { break }
                received.withLock { $0.append([]) }
                Thread.detachNewThread { [self] in try? serve(client, number, node, tamper) }
            }
            close(listener)
        }
    }

    func stop() { shutdown(listener, Int32(SHUT_RDWR)) }

    private func serve(_ descriptor: Int32, _ number: Int, _ address: Address, _ tamper: Tamper) throws {
        var on: Int32 = 1
        setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &on, 4)
        let client = try Exchange(Endpoint(address), over: descriptor, seconds: 600)
        let node = try Exchange(Endpoint(address), seconds: 600)
        while true {
            let frame = try client.answer()
            let request = try Self.command(frame)
            received.withLock { $0[number].append(request) }
            try node.send(frame)
            var response = request
            while !response.isResponse { response = try Self.command(node.answer()) }
            tamper(request, &response)
            try client.send(response.encoded())
        }
    }

    private static func command(_ bytes: [UInt8]) throws -> RemotingCommand {
        try bytes.withUnsafeBytes {
            guard case .frame(let frame) = try Frame.first(in: $0) else { throw LoadError(.garbage, "no frame") }
            return try RemotingCommand(decoding: frame)
        }
    }
}
