import Basics
import Platform
import RouteClient

/// A URL at which clients fetch their list of NameServers, such as a node's `/rocketmq/nsaddr`.
struct ListURL {
    let server: Address
    let path: Substring

    /// Nil for an ordinary list, which may also begin with `http://`.
    init?(_ text: String) {
        let rest = text.trimmingPrefix("http://")
        path = rest.drop { $0 != "/" }
        guard text.hasPrefix("http://"), path.hasPrefix("/rocketmq/") || path.hasSuffix("/nsaddr"),
            path.utf8.allSatisfy({ (0x21...0x7E).contains($0) && $0 != UInt8(ascii: ";") }),
            let server = Address(asInJava: rest[..<path.startIndex], defaultPort: 80)
        else { return nil }
        self.server = server
    }

    func verdict(on outcome: ListDownload.Outcome) -> Verdict {
        switch outcome {
        case .failure(let failure):
            return .failed(
                "the URL returns no list: \(failure.text)",
                fix: "check that its server runs; a node serves /rocketmq/nsaddr at its HTTP port, usually 9878")
        case .success(let list):
            let text = "the URL returns '\(clipped(list.text))'"
            if let fix = list.verdict.fix {
                return .failed("\(text); \(clipped(list.verdict.text))", fix: "at the URL's server, \(fix)")
            }
            return .ok("\(text); Java takes the URL as -Drocketmq.namesrv.domain=\(server), and not as namesrvAddr")
        }
    }
}

/// Fetches the list of a `ListURL`. It follows no redirect.
final class ListDownload: StreamHandler {
    typealias Outcome = Result<ClientList, PortFailure>

    /// The whole response, in bytes: enough for a hundred long names.
    private static let sizeLimit = 16 << 10

    private let url: ListURL
    private var completion: ((Outcome) -> Void)?
    private var stream: (any ByteStream)?
    private var timer: (any PlatformTimer)?
    private var response: [UInt8] = []
    private var isOpen = false

    /// Keeps itself alive until it has called back.
    @discardableResult init(
        _ url: ListURL, on platform: any Platform, timeout: Duration, completion: @escaping (Outcome) -> Void
    ) {
        (self.url, self.completion) = (url, completion)
        timer = platform.makeTimer { [self] in finish(.failure(isOpen ? .hung : .silent)) }
        timer?.start(at: platform.now + timeout)
        stream = platform.connect(to: url.server, timeout: timeout, options: StreamOptions(), handler: self)
    }

    func streamOpened(_ stream: any ByteStream) {
        isOpen = true
        // With HTTP/1.0, the body has no chunks, and ends with the connection.
        let head = Array("GET \(url.path) HTTP/1.0\r\nHost: \(url.server)\r\nX-Padding: ".utf8)
        // The last aligned 8 bytes begin with 0xFF, so a broker's replication port reads a negative offset.
        let request = head + [UInt8](repeating: 0xFF, count: 16) + "\r\n\r\n".utf8
        request.withUnsafeBytes { stream.write($0) }
    }

    func stream(_ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter)
        -> Consumption
    {
        response += bytes
        if response.count > Self.sizeLimit { finish(.failure(.refused("the answer exceeds \(Self.sizeLimit) bytes"))) }
        return Consumption(consumed: bytes.count)
    }

    func streamClosed(_ stream: any ByteStream, reason: CloseReason) {
        finish(isOpen ? Self.list(in: response) : .failure(PortFailure(reason, wasOpen: false)))
    }

    /// Like Java, it takes the first line of the trimmed body.
    private static func list(in response: [UInt8]) -> Outcome {
        let text = String(decoding: response, as: UTF8.self)
        guard text.hasPrefix("HTTP/"), let gap = text.firstRange(of: "\r\n\r\n") else {
            return .failure(.refused("this is not an HTTP port"))
        }
        let status = text.drop { $0 != " " }.dropFirst().prefix(3)
        guard status == "200" else { return .failure(.refused("HTTP status \(status)")) }
        var line = text[gap.upperBound...].drop(while: \.isWhitespace).prefix { !$0.isNewline }
        while line.last?.isWhitespace == true { line.removeLast() }
        return .success(ClientList(String(line)))
    }

    private func finish(_ outcome: Outcome) {
        guard let completion = completion.take() else { return }
        timer.take()?.cancel()
        stream.take()?.close()
        completion(outcome)
    }
}
