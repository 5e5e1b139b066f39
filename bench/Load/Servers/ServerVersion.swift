import Basics
import Remoting

extension ServerUnderTest {
    /// Seconds to wait for a server that ignores requests which it does not know.
    private static let versionTimeout = 2
    /// Bytes of a version. It is printed, so a longer one, or one with control characters, is ignored.
    private static let versionLimit = 64

    /// The version in the status of the first node, as in `hearsay 0.3.0`.
    ///
    /// It is nil for other servers than Hearsay, and for a node that does not answer this request without TLS or an account.
    package func readVersion() -> String? {
        struct Status: Decodable { var software: String }
        let request = RemotingCommand(request: RequestCode.getNodeStatus, fields: ["sinceEvent": "\(Int64.max)"])
        guard let exchange = try? Exchange(Endpoint(address), seconds: Self.versionTimeout),
            (try? exchange.send(request.encoded())) != nil, let answer = try? exchange.answer()
        else { return nil }
        let version: String? = answer.withUnsafeBytes { bytes in
            guard case .frame(let frame)? = try? Frame.first(in: bytes) else { return nil }
            return (try? JSONReader.decode(Status.self, from: frame.body))?.software
        }
        guard let version, version.utf8.count <= Self.versionLimit, version.utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F })
        else { return nil }
        return version
    }
}
