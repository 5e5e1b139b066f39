import Basics
import ClusterView
import Platform
import Remoting
import RouteClient

/// What one real message has shown about a master (docs/doctor.md, "Send a real message").
///
/// The message goes to the topic that has the broker's own name. Every broker has it, and no application reads it.
enum SendTrial: Equatable {
    case stored
    /// It was refused, or stored without the confirmation that the broker's settings demand.
    case failed(reason: String, fix: String)
    case unanswered(String)
    /// The answer says nothing about other topics.
    case unproven(reason: String, lacksRight: Bool)

    /// Added to the timeout. A master waits for its slave so long before it answers with code 12.
    private static let confirmationTime = Duration.seconds(3)

    var isDecisive: Bool { if case .unproven = self { false } else { true } }

    /// - Parameters:
    ///   - topics: the user's.
    ///   - hasAnswered: false if the port was silent, so that it may be a replication port.
    static func run(
        at master: ListedBroker, besides topics: Set<String>, hasAnswered: Bool, with dialer: Dialer,
        _ done: @escaping (SendTrial) -> Void
    ) {
        // A broker creates a topic that begins with %RETRY% at the first send.
        guard Question.fault(ofTopic: master.name) == nil, !master.name.hasPrefix("%"), !topics.contains(master.name),
            let address = Address(asInJava: master.address[...])
        else {
            return done(.unproven(reason: "its name cannot be used as a topic for a test message", lacksRight: false))
        }
        var dialer = dialer
        dialer.timeout += confirmationTime
        let request = message(to: master.name, at: dialer.platform.wallTime)
        func send() { dialer.ask(address, [request]) { done(SendTrial($0[0], topic: master.name)) } }
        guard !hasAnswered, dialer.secured != nil else { return send() }
        // A TLS handshake does harm at a replication port, so it follows only if a broker asks for credentials.
        Dialer(platform: dialer.platform, secured: nil, sign: nil, timeout: dialer.timeout).ask(address, [request]) {
            if Denial(try? $0[0].get()) == nil { done(SendTrial($0[0], topic: master.name)) } else { send() }
        }
    }

    /// Request 10. Its default topic does not exist, so that the broker cannot create a topic from it.
    private static func message(to topic: String, at time: WallTime) -> RemotingCommand {
        RemotingCommand(
            request: RequestCode.sendMessage,
            fields: [
                "producerGroup": "hearsay-doctor", "topic": topic, "defaultTopic": "hearsay-doctor-creates-no-topic",
                "defaultTopicQueueNums": "1", "queueId": "0", "sysFlag": "0", "bornTimestamp": "\(time.milliseconds)",
                "flag": "0", "properties": "WAIT\u{1}true\u{2}", "reconsumeTimes": "0", "unitMode": "false",
                "batch": "false",
            ]
        ).harmlessAtAnyPort
    }

    private init(_ result: CallResult, topic: String) {
        guard case .success(let answer) = result else {
            self = .unanswered(clipped(result.reason))
            return
        }
        func unconfirmed(_ cause: String, fix: String) -> SendTrial {
            .failed(reason: "it stores a message, but does not confirm it (code \(answer.code)): \(cause)", fix: fix)
        }
        let slaveFix = "check that its slave runs, and reaches the master's replication port"
        self =
            switch (answer.code, Denial(answer, action: "Pub")) {
            case (ResponseCode.success, _): .stored
            case (ResponseCode.flushDiskTimeout, _):
                unconfirmed("writing to its disk takes too long", fix: "check the speed and the load of its disk")
            case (ResponseCode.slaveNotAvailable, _): unconfirmed("it has no slave that is in sync", fix: slaveFix)
            case (ResponseCode.flushSlaveTimeout, _): unconfirmed("no slave has copied it in time", fix: slaveFix)
            case (ResponseCode.topicNotExist, _):
                .unproven(reason: "it lacks its own topic \(topic) for a test message", lacksRight: false)
            case (_, .lacks(let right)):
                .unproven(reason: "the account lacks the right \(right) for a test message", lacksRight: true)
            case (_, let denial?) where !denial.isOther:
                .failed(
                    reason: "it refuses a message, because \(denial.text)",
                    fix:
                        "give the clients and this command an account of this broker (--access-key), or turn its ACL off"
                )
            default:
                .failed(
                    reason:
                        "it refuses a message with code \(answer.code): \(clipped(answer.remark ?? "no reason given"))",
                    fix: answer.code == ResponseCode.serviceNotAvailable
                        ? "if its disk is full, free it; its store.log has the cause" : "its broker.log has the details"
                )
            }
    }
}

extension Denial {
    fileprivate var isOther: Bool { if case .other = self { true } else { false } }
}
