import Basics
import ClusterView
import Platform
import Remoting

/// Asks members through their brokers (request 307), a few at a time.
///
/// Each request occupies one of a broker's 16 admin threads until the member answers, even if its sender has gone. The same
/// threads renew the queue locks of all orderly groups. So the survey ends only when none of its requests can still be open.
struct MemberSurvey {
    let dialer: Dialer
    let target: GroupTarget

    /// With four silent members, real brokers granted locks within 70 ms.
    private static let openLimit = 4
    /// A broker waits 10 s for a member. The rest is for the network.
    private static let occupation = Duration.seconds(11)
    /// No request starts later. This allows two rounds of silent members, or thousands that answer.
    private static let budget = Duration.seconds(15)
    /// Bounds the load that a huge list of members can cause.
    private static let memberLimit = 2_000

    /// - Parameter members: for each client id, a master to which it is connected.
    func ask(_ members: [String: Address], _ done: @escaping ([String: Answer<MemberSample>]) -> Void) {
        let deadline = dialer.platform.now + Self.budget
        var pending = members.sorted { $0.key < $1.key }.prefix(Self.memberLimit)
        var answers = members.mapValues { _ in Answer<MemberSample>.unknown("not asked, to limit the broker's load") }
        func askNext(_ finish: @escaping (()) -> Void) {
            guard dialer.platform.now < deadline, let (id, master) = pending.popFirst() else { return finish(()) }
            ask(id, at: master) { result in
                answers[id] = Answer(result) { MemberSample($0, topic: target.topic, group: target.name) }
                askNext(finish)
            }
        }
        gather(0..<Self.openLimit, { _ in done(answers) }) { askNext($1) }
    }

    /// Calls back when the broker's thread is free again.
    private func ask(_ id: String, at master: Address, _ done: @escaping (CallResult) -> Void) {
        var dialer = dialer
        dialer.timeout = max(dialer.timeout, Self.occupation)
        let end = dialer.platform.now + Self.occupation
        let request = RemotingCommand(
            request: RequestCode.getConsumerRunningInfo,
            fields: ["consumerGroup": target.name, "clientId": id, "jstackEnable": "false"])
        dialer.ask(master, [request]) { results in
            if results[0].code == nil { dialer.wait(until: end) { done(results[0]) } } else { done(results[0]) }
        }
    }
}
