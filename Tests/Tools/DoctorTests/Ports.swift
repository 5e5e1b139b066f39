import Basics
import Platform
import Remoting
import RemotingTransport

/// A port that answers as a program of RocketMQ 4.9.7 or 5.5.1 was measured to (protocol.md, "What each port answers").
final class Port: ListenerHandler, StreamHandler {
    enum Kind: Equatable, Sendable {
        case nameServer, oldNameServer, emptyNameServer, notReady, denying, clientsOnly
        case broker(disk: String? = "0.10")
        /// Up to 4.9.0, a broker ignores unknown requests.
        case oldBroker
        /// A broker of the group "other".
        case otherBroker(hasTopic: Bool)
        /// It gives this answer, without a body, to every request.
        case always(Int32, String)
        /// It sends this HTTP response.
        case page(String)
        case authentication, acl, enforcedTLS, proxy, grpc, http, hung
        /// These two do not listen.
        case refusing, silent
    }

    typealias Reply = (code: Int32, remark: String?, body: [UInt8])

    /// Its broker group.
    var name = ""
    /// Changes the answer to a request; nil is silence.
    var rewrite: (_ request: RemotingCommand, _ answer: inout RemotingCommand?) -> Void = { _, _ in }
    /// It closes the connection after a request with this code.
    var closesAfter: Int32?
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
        if case .page(let response) = kind {
            output.append(Array(response.utf8))
            stream.closeAfterWriting()
            return Consumption(consumed: bytes.count)
        }
        let consumption = try? Consumption.frames(in: bytes) { frame throws(RemotingError) in
            let request = try RemotingCommand(decoding: frame)
            requests.append(request)
            var answer = answer(request).map { RemotingCommand.response(to: request, code: $0, remark: $1, body: $2) }
            if kind == .oldNameServer { answer?.version = RemotingVersion.v4_9_8 }
            rewrite(request, &answer)
            if let answer { output.append(answer.encoded()) }
            return true
        }
        if kind == .grpc { output.append([0, 0, 0x12, 4, 0, 0, 0, 0, 0] as [UInt8]) }
        if kind == .http { output.append(Array("HTTP/1.1 400 Bad Request\r\n\r\n".utf8)) }
        if [.grpc, .http, .enforcedTLS].contains(kind) || requests.last?.code == closesAfter ?? -1 {
            stream.closeAfterWriting()
        }
        return consumption ?? Consumption(consumed: bytes.count)
    }

    private func answer(_ request: RemotingCommand) -> Reply? {
        func statistics(of name: String) -> Reply {
            (
                0, nil,
                Array(#"{"offsetTable":{{"brokerName":"\#(name)","queueId":0,"topic":"T"}:{"maxOffset":0}}}"#.utf8)
            )
        }
        let unsupported: Reply = (3, " request type \(request.code) not supported", [])
        switch (kind, request.code) {
        case (.hung, _), (.grpc, _), (.http, _), (.enforcedTLS, _): return nil
        case (.authentication, _): return (16, "username cannot be null.", [])
        case (.acl, _): return (1, "org.apache.rocketmq.acl.common.AclException: No accessKey is configured", [])
        case (.denying, _): return (16, "see access.lookup.networks", [])
        case (.always(let code, let remark), _): return (code, remark, [])
        case (.broker, 202), (.oldBroker, 202): return statistics(of: name)
        case (.otherBroker(let hasTopic), 202):
            return hasTopic || request["topic"] == "SELF_TEST_TOPIC" ? statistics(of: "other") : (17, "not exist", [])
        case (.oldBroker, 28): return (0, nil, KVTable(table: ["commitLogDiskRatio": "0.1"]).encoded(.standard))
        case (.oldBroker, _): return nil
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
            for group in routes.values.flatMap(\.brokerDatas) { info.brokerAddrTable[group.brokerName] = group }
            return (0, nil, info.encoded(.standard))
        case (_, 206): return (0, nil, Array(#"{"topicList":["Orders"]}"#.utf8))
        default: return kind == .oldNameServer ? nil : unsupported
        }
    }
}
