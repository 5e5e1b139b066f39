// The topics of a registration as all brokers write them, at once: fixed text, the name once more, small numbers.
//
//     "TopicTest":{"attributes":{},"order":false,"perm":6,"readQueueNums":8,"topicFilterType":"SINGLE_TAG",
//                  "topicName":"TopicTest","topicSysFlag":0,"writeQueueNums":8}
//
// 4.x brokers write no attributes. Whatever differs in one byte is left to the reader that takes every spelling.

/// One topic in its usual spelling.
struct UsualTopic {
    private(set) var topic = PackedTopic()
    /// Behind its last byte.
    private(set) var end: UnsafePointer<UInt8>

    /// More than the text has behind the attributes, without the name (156): there is no look at the text's end before that.
    private static let mostBytes = 168

    /// Reads the topic whose value begins at `start`; nil when anything is unusual. Its name is the key.
    @inline(__always)
    init?(under key: JSONText, at start: UnsafePointer<UInt8>, before limit: UnsafePointer<UInt8>) {
        end = start
        guard !key.isEscaped, key.start[-1] == UInt8(ascii: "\""), limit - end > Self.mostBytes + key.count else {
            return nil
        }
        if take("{\"attributes\":{") {
            guard skipAttributes(before: limit), limit - end > Self.mostBytes + key.count, take(",\"order\":") else {
                return nil
            }
        } else {
            guard take("{\"order\":") else { return nil }
        }
        if !take("false,\"perm\":") {
            guard take("true,\"perm\":") else { return nil }
            topic.order = true
        }
        guard let perm = number(), take(",\"readQueueNums\":"), let read = number(),
            take(",\"topicFilterType\":\"SINGLE_TAG\",\"topicName\":\""), areEqual(end, key.start, key.count)
        else { return nil }
        end += key.count
        guard take("\",\"topicSysFlag\":"), let flag = number(), take(",\"writeQueueNums\":"), let write = number(),
            end.pointee == UInt8(ascii: "}")
        else { return nil }
        end += 1
        (topic.perm, topic.readQueueNums, topic.topicSysFlag, topic.writeQueueNums) = (perm, read, flag, write)
    }

    @inline(__always)
    private mutating func take(_ text: StaticString) -> Bool {
        guard areEqual(end, text.utf8Start, text.utf8CodeUnitCount) else { return false }
        end += text.utf8CodeUnitCount
        return true
    }

    /// One to nine digits.
    @inline(__always)
    private mutating func number() -> Int32? {
        guard end.pointee.isDigit else { return nil }
        var value = Int32(end.pointee &- UInt8(ascii: "0"))
        end += 1
        guard end.pointee.isDigit else { return value }
        let last = end + 8
        repeat {
            value = value &* 10 &+ Int32(end.pointee &- UInt8(ascii: "0"))
            end += 1
        } while end < last && end.pointee.isDigit
        return end.pointee.isDigit ? nil : value
    }

    /// Texts under names, without escapes; the cursor stands behind the brace.
    @inline(__always)
    private mutating func skipAttributes(before limit: UnsafePointer<UInt8>) -> Bool {
        if end.pointee != UInt8(ascii: "}") {
            let start = end
            repeat {
                guard skipString(before: limit), end.pointee == UInt8(ascii: ":") else { return false }
                end += 1
                guard skipString(before: limit) else { return false }
                end += 1
            } while end[-1] == UInt8(ascii: ",")
            end -= 1
            topic.readAttributes(UnsafeRawBufferPointer(start: start, count: end - start))
        }
        guard end.pointee == UInt8(ascii: "}") else { return false }
        end += 1
        return true
    }

    /// Stops behind the closing quote, with a byte left to look at.
    private mutating func skipString(before limit: UnsafePointer<UInt8>) -> Bool {
        guard limit - end > 16, end.pointee == UInt8(ascii: "\"") else { return false }
        end += 1
        while limit - end > 16 {
            let bytes = word(end)
            let stops =
                (bytes ^ UInt64(repeating: UInt8(ascii: "\""))).zeroBytes
                | (bytes ^ UInt64(repeating: UInt8(ascii: "\\"))).zeroBytes
            guard stops != 0 else {
                end += 8
                continue
            }
            end += stops.trailingZeroBitCount >> 3
            guard end.pointee == UInt8(ascii: "\"") else { return false }
            end += 1
            return true
        }
        return false
    }
}
