import Basics
import Remoting

/// Where and when a request came in.
struct Arrival: Sendable {
    var connection: UInt64
    var now: Instant
    var wallTime: WallTime
    var opaque: Int32
    var isOneway: Bool
    var caller = Caller()
}

extension Arrival {
    /// An event that no request brought.
    init(now: Instant, wallTime: WallTime) {
        self.init(connection: 0, now: now, wallTime: wallTime, opaque: 0, isOneway: true)
    }
}

/// Why a request is answered with an error. The request has changed nothing.
struct RequestError: Error {
    let remark: String
    let code: Int32
    /// Whether the answer has an empty `extFields` instead of none, as some of Apache's errors do.
    let hasFields: Bool

    init(_ remark: String, code: Int32 = ResponseCode.systemError, hasFields: Bool = false) {
        (self.remark, self.code, self.hasFields) = (remark, code, hasFields)
    }
}

extension ByteWriter {
    /// Appends an answer without a body.
    mutating func answer(
        _ arrival: Arrival, code: Int32 = ResponseCode.success, remark: String? = nil, fields: ResponseFields = .absent
    ) {
        let mark = ResponseFrame.begin(&self, code: code, opaque: arrival.opaque, remark: remark, fields: fields)
        ResponseFrame.end(&self, mark)
    }

    /// Begins a successful answer; the body follows, then `ResponseFrame.end`.
    mutating func beginAnswer(
        _ arrival: Arrival, remark: String? = nil, fields: ResponseFields = .absent
    ) -> FrameMark {
        ResponseFrame.begin(
            &self, code: ResponseCode.success, opaque: arrival.opaque, remark: remark, fields: fields)
    }
}
