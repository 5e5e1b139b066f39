import Basics
import Platform
import Remoting
import RemotingTransport

/// The listen port of a simulated broker: it answers every request of a node as a real broker answers a probe.
final class ProbeResponder: ListenerHandler, StreamHandler {
    /// Probes all have the same opaque number, so one encoded answer serves for all.
    private let answer: [UInt8]
    private let nodes: Set<String>

    init(nodes: [Address], denies: Bool) {
        self.nodes = Set(nodes.map(\.host))
        answer = RemotingCommand.response(
            to: RemotingCommand(request: RequestCode.checkClientConfig),
            code: denies ? ResponseCode.systemError : ResponseCode.success,
            remark: denies ? "org.apache.rocketmq.acl.common.AclException: No accessKey is configured" : nil
        ).encoded(as: .json)
    }

    /// A slave that asks its master is turned away. It would wait in vain for an answer, and register late.
    func accept(_ stream: any ByteStream) -> (any StreamHandler)? {
        nodes.contains(stream.remoteAddress.host) ? self : nil
    }

    func streamOpened(_ stream: any ByteStream) {}
    func streamClosed(_ stream: any ByteStream, reason: CloseReason) {}

    func stream(
        _ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter
    ) -> Consumption {
        let consumption = try? Consumption.frames(in: bytes) { _ in
            output.append(answer)
            return true
        }
        return consumption ?? Consumption(consumed: bytes.count)
    }
}
