import Basics
import FoundationEssentials
import Remoting
import TestSupport

/// What went over connections to one of Apache's NameServers, in the order in which it happened.
struct ToldConversations {
    enum Event {
        case request(RemotingCommand, answer: RemotingCommand?)
        /// What is no request at all.
        case garbage(isAnswered: Bool)
        case closed
    }

    struct Line {
        var number: Int
        var connection: UInt64
        var event: Event
    }

    private(set) var lines: [Line] = []

    private struct Frame {
        var connection: UInt64
        var isToServer: Bool
        /// Empty for the end of a connection.
        var bytes: [UInt8]
    }

    /// A capture in lines of JSON.
    init(capture path: String) throws {
        var numbers: [String: UInt64] = [:]
        let frames = try CaptureFile(path: path).events.map { event in
            let number = numbers[event.connection] ?? UInt64(numbers.count + 1)
            numbers[event.connection] = number
            guard case .frame(let frame) = event.content else {
                return Frame(connection: number, isToServer: event.toServer, bytes: [])
            }
            return Frame(connection: number, isToServer: event.toServer, bytes: frame.bytes)
        }
        // A connection's first line is its opening.
        var opened: Set<UInt64> = []
        pair(frames.filter { !$0.bytes.isEmpty || !opened.insert($0.connection).inserted })
    }

    /// What `hearsay record` wrote, deflated. Its records: length, checksum, kind, connection, time, content.
    init(recording path: String) throws {
        let packed = [UInt8](try Data(contentsOf: URL(filePath: path)))
        let bytes = try packed.withUnsafeBytes { try Zlib.inflate($0) }
        var frames: [Frame] = []
        bytes.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            _ = reader.readBytes(16)
            while let length = reader.readInteger(UInt32.self), reader.readBytes(4) != nil,
                let kind = reader.readInteger(UInt8.self), let connection = reader.readInteger(UInt32.self),
                reader.readBytes(8) != nil, let content = reader.readBytes(Int(length) - 13)
            {
                switch kind {
                case 3, 4:
                    frames.append(Frame(connection: UInt64(connection), isToServer: kind == 3, bytes: Array(content)))
                case 5, 6: frames.append(Frame(connection: UInt64(connection), isToServer: kind == 5, bytes: []))
                default: break
                }
            }
        }
        pair(frames)
    }

    private static func command(_ frame: Frame) -> RemotingCommand? {
        frame.bytes.withUnsafeBytes { bytes in
            guard case .frame(let frame)? = try? Remoting.Frame.first(in: bytes) else { return nil }
            return try? RemotingCommand(decoding: frame)
        }
    }

    /// Puts each answer beside its request: the next one of the same number on the same connection.
    private mutating func pair(_ frames: [Frame]) {
        let commands = frames.map { $0.bytes.isEmpty ? nil : Self.command($0) }
        for (index, frame) in frames.enumerated() where frame.isToServer {
            var event = Event.closed
            if let request = commands[index] {
                if request.isResponse { continue }
                let answer = frames.indices.dropFirst(index + 1).first { later in
                    frames[later].connection == frame.connection && commands[later]?.opaque == request.opaque
                }
                event = .request(request, answer: answer.flatMap { frames[$0].isToServer ? nil : commands[$0] })
            } else if !frame.bytes.isEmpty {
                let next = frames.dropFirst(index + 1).first { $0.connection == frame.connection }
                event = .garbage(isAnswered: next.map { !$0.isToServer && !$0.bytes.isEmpty } ?? false)
            }
            lines.append(Line(number: index + 1, connection: frame.connection, event: event))
        }
    }
}
