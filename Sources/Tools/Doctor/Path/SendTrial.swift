import Basics
import ClusterView
import Platform
import ProblemCatalogue
import Remoting
import RouteClient

/// What a real message has shown about a master (docs/doctor.md, "Send a real message").
///
/// The message goes to the topic that has the broker's name, or its cluster's. Every broker has both, and no application reads them.
enum SendTrial: Equatable {
    case stored
    /// It was refused for lack of an account, or stored without the confirmation that the broker's settings demand.
    case failed(reason: String, fix: String)
    /// Any other refusal. One code has many causes, so only the broker's words are known.
    case refused(code: Int32, remark: String)
    /// No answer has come within the timeout, after which a producer gives up.
    case late(String)
    /// No message was sent, or the answer says nothing about other topics.
    case unproven(String)

    struct Outcome {
        /// Of the last message.
        var trial: SendTrial
        /// Why a second message has followed the first; nil if none has.
        var doubt: String?
    }

    /// Added to the timeout. A master waits for its slave so long before it answers with code 12.
    private static let confirmationTime = Duration.seconds(3)

    /// Between a busy answer and the second message. A broker refuses at once while it stalls, and a short stall is no outage.
    private static let busyPause = Duration.seconds(1)

    var isDecisive: Bool { if case .unproven = self { false } else { true } }

    /// Sends one message. If that is slow or meets a busy broker, a second one follows, and decides.
    ///
    /// - Parameters:
    ///   - topic: nil if there is none for a test message.
    ///   - hasAnswered: false if the port was silent, so that it may be a replication port.
    static func run(
        at master: ListedBroker, topic: String?, hasAnswered: Bool, with dialer: Dialer,
        _ done: @escaping (Outcome) -> Void
    ) {
        guard let topic, let address = Address(asInJava: master.address[...]) else {
            let reason = "neither its name nor its cluster's can be used as a topic for a test message"
            return done(Outcome(trial: .unproven(reason)))
        }
        func send(with given: Dialer, _ done: @escaping (CallResult, Outcome) -> Void) {
            var patient = given
            patient.timeout += confirmationTime
            let start = given.platform.now
            patient.ask(address, [message(to: topic, of: master.name, at: given.platform.wallTime)]) {
                let time = given.platform.now - start
                let trial = SendTrial($0[0], topic: topic, after: time, limit: given.timeout)
                done($0[0], Outcome(trial: trial, doubt: doubt(about: $0[0], after: time, limit: given.timeout)))
            }
        }
        func decide(_ result: CallResult, _ first: Outcome, with given: Dialer) {
            // A port that has ignored two requests would only make the run longer.
            guard first.doubt != nil, hasAnswered || result.code != nil else {
                return done(Outcome(trial: first.trial))
            }
            let again = { send(with: given) { done(Outcome(trial: $1.trial, doubt: first.doubt)) } }
            if isBusy(result) { given.wait(until: given.platform.now + busyPause, again) } else { again() }
        }
        func begin(with given: Dialer) { send(with: given) { decide($0, $1, with: given) } }
        guard !hasAnswered, dialer.secured != nil else { return begin(with: dialer) }
        // A TLS handshake does harm at a replication port, so it follows only if a broker asks for credentials.
        let plain = Dialer(platform: dialer.platform, secured: nil, sign: nil, timeout: dialer.timeout)
        send(with: plain) { result, first in
            if Denial(try? result.get()) == nil { decide(result, first, with: plain) } else { begin(with: dialer) }
        }
    }

    /// Why one message does not show what producers get; nil if it does.
    ///
    /// A message waits for the rest of the running flush, and then for its own. One that follows at once waits for two whole
    /// flushes, which can take twice as long. A third of the timeout leaves room for flushes that vary.
    private static func doubt(about result: CallResult, after time: Duration, limit: Duration) -> String? {
        guard case .success = result else { return "the first got no answer" }
        if isBusy(result) { return "the broker was too busy for the first" }
        return time > limit / 3 ? "the first took \(time.inSeconds) s" : nil
    }

    private static func isBusy(_ result: CallResult) -> Bool {
        // A busy page cache has the general code 1.
        result.code == ResponseCode.systemBusy || (try? result.get())?.remark?.contains("broker busy") == true
    }

    /// Request 10. Its default topic does not exist, so that the broker cannot create a topic from it.
    /// A proxy forwards it to the broker that `bname` names.
    private static func message(to topic: String, of broker: String, at time: WallTime) -> RemotingCommand {
        RemotingCommand(
            request: RequestCode.sendMessage,
            fields: [
                "producerGroup": "hearsay-doctor", "topic": topic, "defaultTopic": "hearsay-doctor-creates-no-topic",
                "defaultTopicQueueNums": "1", "queueId": "0", "sysFlag": "0", "bornTimestamp": "\(time.milliseconds)",
                "flag": "0", "properties": "WAIT\u{1}true\u{2}", "reconsumeTimes": "0", "unitMode": "false",
                "batch": "false", "bname": broker,
            ]
        ).harmlessAtAnyPort
    }

    private init(_ result: CallResult, topic: String, after time: Duration, limit: Duration) {
        guard case .success(let answer) = result else {
            self = .late("it does not answer a message: \(clipped(result.reason)), after \(time.inSeconds) s")
            return
        }
        func unconfirmed(_ cause: String, fix: String) -> SendTrial {
            .failed(reason: "it stores a message, but does not confirm it (code \(answer.code)): \(cause)", fix: fix)
        }
        let slaveFix = "check that its slave runs, and reaches the master's replication port"
        self =
            switch (answer.code, Denial(answer, action: "Pub")) {
            case (ResponseCode.success, _) where time > limit:
                .late(
                    "it confirms a message only after \(time.inSeconds) s, and a producer with a timeout of "
                        + "\(limit.inSeconds) s has given up by then")
            case (ResponseCode.success, _): .stored
            case (ResponseCode.flushDiskTimeout, _):
                unconfirmed("writing to its disk takes too long", fix: "check the speed and the load of its disk")
            case (ResponseCode.slaveNotAvailable, _): unconfirmed("it has no slave that is in sync", fix: slaveFix)
            case (ResponseCode.flushSlaveTimeout, _): unconfirmed("no slave has copied it in time", fix: slaveFix)
            case (ResponseCode.topicNotExist, _): .unproven("it lacks its own topic \(topic) for a test message")
            case (ResponseCode.requestCodeNotSupported, _):
                .unproven("it does not support the request for a test message")
            case (_, .lacks(let right)): .unproven("the account lacks the right \(right) for a test message")
            case (_, .unverified): .unproven("a test message needs the credentials")
            case (_, let denial?) where !denial.isOther:
                .failed(
                    reason: "it refuses a message, because \(denial.text)",
                    fix:
                        "give the clients and this command an account of this broker (--access-key), or turn its ACL off"
                )
            default: .refused(code: answer.code, remark: clipped(answer.remark ?? "no reason given"))
            }
    }
}

extension Denial {
    fileprivate var isOther: Bool { if case .other = self { true } else { false } }
}
