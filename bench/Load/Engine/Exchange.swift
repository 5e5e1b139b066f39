import Basics
import Glibc
import Remoting

/// A connection with one request at a time, blocking.
final class Exchange {
    private let endpoint: Endpoint
    private let descriptor: Int32

    /// The largest answer that is kept.
    private static let sizeLimit = 64 << 20

    /// The body of the answer to one request of a plan.
    static func answerBody(
        to request: RequestBook.RequestID, of plan: Plan, at address: Address
    ) throws(LoadError) -> [UInt8] {
        let answer = try answer(to: plan.book.frame(request), at: Endpoint(address))
        let header = Int(answer[5]) << 16 | Int(answer[6]) << 8 | Int(answer[7])
        guard 8 + header <= answer.count else {
            throw LoadError(.garbage, "\(address): the response is not a RocketMQ frame")
        }
        return Array(answer[(8 + header)...])
    }

    /// A whole answer frame, of at least eight bytes.
    static func answer(to frame: [UInt8], at endpoint: Endpoint) throws(LoadError) -> [UInt8] {
        let exchange = try Exchange(endpoint)
        try exchange.send(frame)
        return try exchange.answer()
    }

    /// - Parameters:
    ///   - connection: a connected socket to take over; nil connects.
    ///   - seconds: how long an answer may take.
    init(_ endpoint: Endpoint, over connection: Int32? = nil, seconds: Int = 10) throws(LoadError) {
        descriptor = if let connection { connection } else { try endpoint.connect(0) }
        self.endpoint = endpoint
        _ = fcntl(descriptor, F_SETFL, 0)
        var limit = timeval(tv_sec: seconds, tv_usec: 0)
        for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
            setsockopt(descriptor, SOL_SOCKET, option, &limit, socklen_t(MemoryLayout<timeval>.size))
        }
    }

    deinit { close(descriptor) }

    func send(_ frame: [UInt8]) throws(LoadError) {
        var sent = 0
        while sent < frame.count {
            let count = frame.withUnsafeBytes {
                Glibc.send(descriptor, $0.baseAddress.map { $0 + sent }, frame.count - sent, Int32(MSG_NOSIGNAL))
            }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { throw failure("does not accept the request") }
            sent += count
        }
    }

    /// The next frame that comes.
    func answer() throws(LoadError) -> [UInt8] {
        var answer = [UInt8](repeating: 0, count: 8)
        guard receive(&answer, from: 0) else { throw failure("no answer") }
        let length = answer[..<4].reduce(0) { $0 << 8 | Int($1) } + 4
        guard length >= 8, length <= Self.sizeLimit else {
            throw LoadError(.garbage, "\(endpoint.address): the response is not a RocketMQ frame")
        }
        answer += [UInt8](repeating: 0, count: length - 8)
        guard receive(&answer, from: 8) else { throw failure("incomplete response") }
        return answer
    }

    private func receive(_ bytes: inout [UInt8], from start: Int) -> Bool {
        var end = start
        while end < bytes.count {
            let count = bytes.withUnsafeMutableBytes {
                recv(descriptor, $0.baseAddress.map { $0 + end }, $0.count - end, Int32(MSG_WAITALL))
            }
            guard count > 0 || count < 0 && errno == EINTR else { return false }
            end += max(0, count)
        }
        return true
    }

    private func failure(_ what: String) -> LoadError {
        LoadError(.noAnswer, "\(endpoint.address): \(what) (\(String(cString: strerror(errno))))")
    }
}
