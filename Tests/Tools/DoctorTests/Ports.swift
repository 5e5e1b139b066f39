import Basics
import Platform
import Remoting
import RemotingTransport

/// A port that answers as a program of RocketMQ 4.9.7 or 5.5.1 was measured to (protocol.md, "What each port answers").
final class Port: ListenerHandler, StreamHandler {
    enum Kind: Equatable, Sendable {
        case nameServer, oldNameServer, emptyNameServer, notReady, denying, clientsOnly
        case broker(disk: String? = "0.10")
        case authentication, acl, enforcedTLS, proxy, grpc, http, hung
        /// These two do not listen.
        case refusing, silent
    }

    private(set) var requests: [RemotingCommand] = []
    private let kind: Kind
    private let routes: [String: TopicRouteData]

    init(_ kind: Kind, routes: [String: TopicRouteData]) {
        (self.kind, self.routes) = (kind, kind == .emptyNameServer ? [:] : routes)
    }

    func accept(_ stream: any ByteStream) -> (any StreamHandler)? { self }
    func streamOpened(_ stream: any ByteStream) {}
    func streamClosed(_ stream: any ByteStream, reason: CloseReason) {}

    func stream(_ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter)
        -> Consumption
    {
        let consumption = try? Consumption.frames(in: bytes) { frame throws(RemotingError) in
            let request = try RemotingCommand(decoding: frame)
            requests.append(request)
            guard let (code, remark, body) = answer(request) else { return true }
            var answer = RemotingCommand.response(to: request, code: code, remark: remark, body: body)
            if kind == .oldNameServer { answer.version = RemotingVersion.v4_9_8 }
            output.append(answer.encoded())
            return true
        }
        if kind == .grpc { output.append([0, 0, 0x12, 4, 0, 0, 0, 0, 0] as [UInt8]) }
        if kind == .http { output.append(Array("HTTP/1.1 400 Bad Request\r\n\r\n".utf8)) }
        if [.grpc, .http, .enforcedTLS].contains(kind) { stream.closeAfterWriting() }
        return consumption ?? Consumption(consumed: bytes.count)
    }

    private func answer(_ request: RemotingCommand) -> (Int32, String?, [UInt8])? {
        let unsupported: (Int32, String?, [UInt8]) = (3, " request type \(request.code) not supported", [])
        switch (kind, request.code) {
        case (.hung, _), (.grpc, _), (.http, _), (.enforcedTLS, _): return nil
        case (.authentication, _): return (16, "username cannot be null.", [])
        case (.acl, _): return (1, "org.apache.rocketmq.acl.common.AclException: No accessKey is configured", [])
        case (.denying, _): return (16, "see access.lookup.networks", [])
        case (.broker, 46), (.proxy, 46): return (0, nil, [])
        case (.broker(let disk), 28):
            return disk.map { (0, nil, KVTable(table: ["commitLogDiskRatio": $0]).encoded(.standard)) }
        case (.broker, _): return unsupported
        case (.notReady, 105): return (1, "name server not ready", [])
        case (_, 105):
            return routes[request["topic"] ?? ""].map { (0, nil, $0.encoded(.standard)) } ?? (
                17, kind == .proxy ? "CODE: 17" : nil, []
            )
        case (.proxy, _): return unsupported
        case (.clientsOnly, _): return (16, "see views.clientsOnly", [])
        case (_, 106):
            var info = ClusterInfo()
            for group in routes["Orders"]?.brokerDatas ?? [] { info.brokerAddrTable[group.brokerName] = group }
            return (0, nil, info.encoded(.standard))
        case (_, 206): return (0, nil, Array(#"{"topicList":["Orders"]}"#.utf8))
        default: return kind == .oldNameServer ? nil : unsupported
        }
    }
}
