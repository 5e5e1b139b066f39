import Basics
import Remoting

/// Listens to all connections of one life of one NameServer and holds each of its answers against the model.
///
/// Whoever listens tells what the node has taken in and what it has sent, in the order in which that happened. Answers come in the order
/// of their requests on each connection.
package final class NodeOracle {
    /// What may stand in the next answer.
    package var model: NameServerModel
    /// The first answer that cannot be right.
    package private(set) var complaint: Complaint?
    /// Answers that were looked at.
    package private(set) var answers = 0

    private final class Conversation {
        /// Requests that have not been answered, and oneway ones behind them.
        var requests: [RemotingCommand] = []
        /// Whether the first one is under way: it waits for the disk, or is large.
        var isWaiting = false
        /// Bytes of unfinished frames.
        var arriving: [UInt8] = []
        var leaving: [UInt8] = []
    }

    private var conversations: [UInt64: Conversation] = [:]
    private var header = CommandHeader()

    /// Listens to a node that has just started.
    package init(_ model: NameServerModel) { self.model = model }

    /// The node has taken in bytes; their answers may follow at once, or later.
    package func received(_ bytes: UnsafeRawBufferPointer, on connection: UInt64) {
        let conversation = conversation(on: connection)
        conversation.arriving = forEachFrame(bytes, after: conversation.arriving) { command in
            // The node asks brokers, too.
            if !command.isResponse { conversation.requests.append(command) }
        }
    }

    /// The node has sent bytes.
    package func sent(_ bytes: UnsafeRawBufferPointer, on connection: UInt64, at now: Instant, _ wallTime: WallTime) {
        let conversation = conversation(on: connection)
        conversation.leaving = forEachFrame(bytes, after: conversation.leaving) { command in
            guard command.isResponse else {
                return complain(Complaint("a request on a connection that the node has accepted: code \(command.code)"))
            }
            if conversation.requests.first?.isOneway == true { serveOneway(on: connection, at: now, wallTime) }
            if conversation.requests.isEmpty {
                return complain(Complaint("an answer that nobody asked for: code \(command.code)"))
            }
            let request = conversation.requests.removeFirst()
            if conversation.isWaiting {
                conversation.isWaiting = false
                model.resume(request, on: connection, at: now, wallTime)
            }
            answers += 1
            serve(request, command, on: connection, at: now, wallTime)
        }
    }

    /// Whether anything that came over the connection has not been answered.
    package func hasRequests(on connection: UInt64) -> Bool { conversations[connection]?.requests.isEmpty == false }

    /// The node has done what it can do at once for the bytes that it took in.
    package func endTurn(on connection: UInt64, at now: Instant, _ wallTime: WallTime) {
        serveOneway(on: connection, at: now, wallTime)
        guard let request = conversations[connection]?.requests.first, conversations[connection]?.isWaiting == false
        else {
            return
        }
        conversations[connection]?.isWaiting = true
        model.suspend(request, on: connection, at: now, wallTime)
    }

    /// Somebody has asked and was answered at once.
    package func hear(
        _ request: RemotingCommand, _ answer: RemotingCommand, at now: Instant, _ wallTime: WallTime
    ) {
        var request = request
        request.opaque = answer.opaque
        answers += 1
        serve(request, answer, on: 0, at: now, wallTime)
    }

    /// The node has heard that a connection is over; see `NameServerModel.closed`.
    package func closed(_ connection: UInt64, at now: Instant, _ wallTime: WallTime, grace: Duration?) {
        if let conversation = conversations.removeValue(forKey: connection) {
            if conversation.isWaiting { model.resume(conversation.requests[0], on: connection, at: now, wallTime) }
            for request in conversation.requests { model.abandon(request, on: connection, at: now, wallTime) }
        }
        model.closed(connection, at: now, grace: grace)
    }

    /// See `NameServerModel.learned`.
    package func learned(_ broker: ReplicaIdentity, stateVersion: Int64, counter: Int64?, at now: Instant) {
        do throws(Complaint) {
            try model.learned(broker, stateVersion: stateVersion, counter: counter, at: now)
        } catch {
            complain(error)
        }
    }

    private func serveOneway(on connection: UInt64, at now: Instant, _ wallTime: WallTime) {
        while let request = conversations[connection]?.requests.first, request.isOneway {
            conversations[connection]?.requests.removeFirst()
            serve(request, nil, on: connection, at: now, wallTime)
        }
    }

    private func serve(
        _ request: RemotingCommand, _ answer: RemotingCommand?, on connection: UInt64, at now: Instant,
        _ wallTime: WallTime
    ) {
        do throws(Complaint) {
            try model.serve(request, answer: answer, on: connection, at: now, wallTime)
        } catch {
            complain(error)
        }
    }

    private func complain(_ complaint: Complaint) { self.complaint = self.complaint ?? complaint }

    /// Puts frames together. What is no frame ends the connection without an answer (1.14), so nothing comes of it.
    private func forEachFrame(_ bytes: UnsafeRawBufferPointer, after held: [UInt8], _ body: (RemotingCommand) -> Void)
        -> [UInt8]
    {
        held.isEmpty ? read(bytes, body) : (held + bytes).withUnsafeBytes { read($0, body) }
    }

    private func conversation(on connection: UInt64) -> Conversation {
        if let known = conversations[connection] { return known }
        let new = Conversation()
        conversations[connection] = new
        return new
    }

    /// The bytes of the unfinished frame at the end.
    private func read(_ bytes: UnsafeRawBufferPointer, _ body: (RemotingCommand) -> Void) -> [UInt8] {
        var rest = bytes
        while case .frame(let frame)? = try? Frame.first(in: rest) {
            if (try? header.decode(frame)) != nil { body(RemotingCommand(header, body: frame.body)) }
            rest = UnsafeRawBufferPointer(rebasing: rest[frame.length...])
        }
        return [UInt8](rest)
    }
}
