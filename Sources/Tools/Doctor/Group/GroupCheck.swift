import Basics
import ClusterView
import RouteClient
import TerminalText

/// One queue, as the last sample shows it. Nil means unknown.
struct QueueRow: Encodable, Equatable {
    var broker: String
    var queue: Int32
    var owners: [String]?
    /// Stored messages that the group has not consumed.
    var lag: Int64?
}

/// Judges a consumer group. A sign is a fault only if both samples show it, and lag is no sign.
struct GroupCheck {
    let target: GroupTarget
    let first: GroupSample
    let last: GroupSample

    /// How long a message must have waited before an offset that does not move counts, in milliseconds.
    private static let blockedAfter: Int64 = 60_000
    private static let repeatAdvice = "If queues, brokers or members have just changed, repeat this command in a minute"

    var steps: [Step] {
        func step(_ kind: Step.Kind, _ verdict: Verdict) -> Step { Step(kind, target.name, verdict) }
        if let fault = target.faultOfName { return [step(.group, fault)] }
        if target.masters.isEmpty { return [step(.group, .notChecked("no master with readable queues can be asked"))] }
        var steps = [step(.group, settings), step(.members, nobodyOnline ?? equalIDs ?? connections)]
        if let silentMembers { steps.append(step(.members, silentMembers)) }
        if last.answered.isEmpty { return steps }
        steps.append(step(.subscriptions, subscriptions))
        // Wrong subscriptions also leave queues unread, and the advice for those would mislead.
        if steps.last?.result == .failed { return steps }
        return steps + [step(.queues, ownership)] + listeners.map { step(.listeners, $0) }
    }

    /// For a check of one sample against itself: whether time can change a verdict.
    var needsSecondSample: Bool {
        if target.masters.isEmpty { return false }
        return steps.contains { $0.result == .failed } || silentMembers != nil || stalls.contains { $0.delay == nil }
    }

    var rows: [QueueRow] {
        // Broadcasting members keep their offsets themselves.
        let (owners, masters) = (last.owners(of: target), last.isBroadcasting ? [:] : last.masters)
        return target.queues.map { queue in
            let lag = masters[queue.brokerName]?.offsets[queue].map { max(0, $0.stored - $0.consumed) }
            return QueueRow(broker: queue.brokerName, queue: queue.queueID, owners: owners[queue], lag: lag)
        }
    }

    /// Fails for the signs that both samples show. Nil if the last sample shows none.
    private func confirm<Sign>(_ signs: (GroupSample) -> Set<Sign>, fix: String, text: (Set<Sign>) -> String)
        -> Verdict?
    {
        let current = signs(last)
        if current.isEmpty { return nil }
        let lasting = current.intersection(signs(first))
        if lasting.isEmpty {
            return .notChecked("\(text(current)); only one sample showed this, so repeat this command")
        }
        return .failed(text(lasting), fix: fix)
    }

    private func confirm(_ sign: (GroupSample) -> Bool, _ text: String, fix: String) -> Verdict? {
        confirm({ sign($0) ? [true] : [] }, fix: fix) { _ in text }
    }

    /// Not checked, unless every master of the topic has given this answer.
    private func gap<Value>(_ what: String, _ answer: (MasterSample) -> Answer<Value>) -> Verdict? {
        let unknown = Set(target.queues.map(\.brokerName)).filter { last.masters[$0].map(answer)?.value == nil }
        guard let example = unknown.min() else { return nil }
        let reason = last.masters[example].map(answer)?.reason ?? "the master cannot be asked"
        return .notChecked("\(what) on \(listed(unknown)) are not known: \(reason)")
    }

    // MARK: What the masters report

    private var settings: Verdict {
        func brokers(_ sample: GroupSample, _ setting: GroupSetting) -> Set<String> {
            Set(sample.masters.filter { $1.setting.value == setting }.keys)
        }
        let update = "with mqadmin updateSubGroup"
        let create =
            "check its spelling and the client's namespace. If autoCreateSubscriptionGroup is off, create it \(update); "
            + "otherwise a broker creates it when the first member connects"
        let absent = confirm({ brokers($0, .absent) }, fix: create) { "it does not exist on \(listed($0))" }
        let disabled = confirm({ brokers($0, .disabled) }, fix: "set consumeEnable to true \(update)") {
            "it is disabled on \(listed($0)) (consumeEnable=false)"
        }
        let forbidden = confirm(
            { $0.isBroadcasting ? brokers($0, .noBroadcasting) : [] },
            fix: "set consumeBroadcastEnable to true \(update)"
        ) { "its members use broadcasting, which is disabled on \(listed($0)) (consumeBroadcastEnable=false)" }
        return absent ?? disabled ?? forbidden ?? gap("its settings", \.setting) ?? .ok("it exists and is enabled")
    }

    private var nobodyOnline: Verdict? {
        let text = "no member is online at \(listed(last.masters.filter { $1.members.value != nil }.keys))"
        let advances = last.masters.contains { name, master in
            master.offsets.contains { $1.consumed > first.masters[name]?.offsets[$0]?.consumed ?? .max }
        }
        if first.isOffline, last.isOffline, advances {
            return .notChecked("\(text), but a client reads without joining: the offsets advance")
        }
        return confirm(
            \.isOffline, text,
            fix: "start a consumer. If one runs, check its group, topic, NameServers and credentials. "
                + "Brokers may not list the members behind a proxy")
    }

    private var equalIDs: Verdict? {
        if last.isBroadcasting { return nil }
        let verdict = confirm(\.sharedIDs, fix: "give each member its own instanceName, or leave that unset") {
            "several members have the same client id, so they take the same queues: \(listed($0))"
        }
        // Request 38 does not return the message model, but only clustering stores offsets at a broker.
        let isClustering = last.masters.values.contains {
            $0.messageModel == "CLUSTERING" || $0.offsets.values.contains { $0.consumed > 0 }
        }
        return isClustering
            ? verdict : verdict.map { .notChecked("\($0.text); this is a fault unless they use broadcasting") }
    }

    private struct Link: Hashable {
        var member: String
        var broker: String
    }

    private var connections: Verdict {
        func missing(_ sample: GroupSample) -> Set<Link> {
            // A member that subscribes only to other topics need not know this topic's brokers.
            let readers = Set(
                sample.members.filter { $1.value.map { $0.subscriptions[target.topic] != nil } ?? true }.keys)
            let links = sample.masters.flatMap { broker, master in
                master.members.value.map(readers.subtracting)?.map { Link(member: $0, broker: broker) } ?? []
            }
            return Set(links)
        }
        let fix = "check that these members reach that broker, and that their NameServers list it. \(Self.repeatAdvice)"
        let verdict = confirm(missing, fix: fix) {
            "members may have different routes: " + listed($0.map { "\($0.member) is not connected to \($0.broker)" })
        }
        return verdict?.remarking(differentLists) ?? gap("the members", \.members)
            ?? .ok("\(last.masters.values.compactMap(\.members.value?.count).max() ?? 0) online")
    }

    // MARK: What the members report

    private var differentLists: [String] {
        let lists = Set(last.answered.values.compactMap(\.nameServers))
        return lists.count > 1
            ? ["members have different lists of NameServers: \(listed(lists.map { "'\($0)'" }))"] : []
    }

    private var silentMembers: Verdict? {
        let reasons = last.members.compactMapValues(\.reason)
        return reasons.min { $0.key < $1.key }.map {
            .notChecked("the subscriptions, queues and listeners of \(listed(reasons.keys)) are not known: \($0.value)")
                .remarking(["a member that stays silent while the lag grows may hang; check its process"])
        }
    }

    private var subscriptions: Verdict {
        func variants(_ sample: GroupSample) -> [[String: String]: [String]] {
            // A pull consumer that chooses its own queues has no subscription.
            let isPushing = sample.isPushing
            let members = sample.answered.filter { isPushing || !$1.subscriptions.isEmpty }
            return Dictionary(members.map { ($1.subscriptions, [$0]) }, uniquingKeysWith: +)
        }
        func words(_ filters: [String: String]) -> String {
            filters.isEmpty ? "nothing" : listed(filters.map { "\($0) (\($1))" })
        }
        let current = variants(last)
        let examples = current.map { filters, ids in
            let own = filters.filter { topic, filter in current.keys.contains { $0[topic] != filter } }
            return "\(clipped(ids.min() ?? "")) subscribes to \(words(own.isEmpty ? filters : own))"
        }
        let details = shortened(examples.sorted()).joined(separator: "; ")
        let different = confirm(
            { variants($0).count > 1 }, "members differ in topics or tags, so messages are skipped or wait: \(details)",
            fix: "give all members the same topics and filters, or give each application its own group")
        let elsewhere = confirm(
            { $0.answered.count == $0.members.count && variants($0).keys.map { $0[target.topic] } == [nil] },
            "no member subscribes to \(target.topic): \(details)",
            fix: "check the topic's spelling and the namespace in the members, or name their topic in this command")
        if let verdict = different ?? elsewhere { return verdict }
        guard let filter = current.keys.first?[target.topic] else {
            return .notChecked("no member has reported a subscription to \(target.topic)")
        }
        let who = silentMembers == nil ? "all members" : "the members that answered"
        return .ok("\(who) subscribe to \(words([target.topic: filter]))").remarking(unmatchedTags)
    }

    /// Only a remark, because the tag may be rare. Brokers store Java's hash code of each tag.
    private var unmatchedTags: [String] {
        let wanted = last.answered.values.flatMap(\.tags).map { $0.utf16.reduce(Int32(0)) { $0 &* 31 &+ Int32($1) } }
        guard !last.tagCodes.isEmpty, Set(wanted).isDisjoint(with: last.tagCodes) else { return [] }
        return ["none of \(counted(last.tagCodes.count, "recent message")) has such a tag, so check its spelling"]
    }

    private var ownership: Verdict {
        if last.isBroadcasting { return .ok("the members use broadcasting, so they do not divide the queues") }
        guard last.isPushing else { return .notChecked("owners are checked only for push consumers") }
        let owners = last.owners(of: target)
        let fix =
            "check that all members get the same route, and use the same allocation strategy. \(Self.repeatAdvice)"
        let verdict = confirm({ Set($0.owners(of: target).filter { $1.count != 1 }.keys) }, fix: fix) { queues in
            let unread = queues.filter { owners[$0] == [] }
            let kinds = [("no owner reads", unread), ("two or more owners read", queues.subtracting(unread))]
            return kinds.filter { !$1.isEmpty }.map { "\($0) \(listed($1.map(Self.name)))" }.joined(separator: "; ")
        }
        if let verdict { return verdict.remarking(differentLists) }
        let unknown = last.sharedIDs.isEmpty ? target.queues.count { owners[$0] == nil } : target.queues.count
        if unknown > 0 { return .notChecked("the owners of \(counted(unknown, "queue")) are not known") }
        if silentMembers != nil { return .notChecked("each has one owner among the members that answered") }
        let idle = last.members.count - target.queues.count
        return .ok("each has one owner").remarking(
            idle > 0 ? ["there are more members than queues, which leaves \(idle) idle"] : [])
    }

    private static func name(of queue: MessageQueue) -> String { "\(queue.brokerName) queue \(queue.queueID)" }

    /// A queue in which a member holds messages at the same offset in both samples.
    private typealias Stall = (member: String, queue: MessageQueue, delay: Int64?)

    private var stalls: [Stall] {
        let masters = last.isBroadcasting ? [:] : last.masters
        return last.answered.flatMap { id, member in
            (member.queues ?? [:]).compactMap { queue, now -> Stall? in
                guard let before = first.members[id]?.value?.queues?[queue], before.cached > 0, now.cached > 0,
                    before.committed == now.committed
                else { return nil }
                return (id, queue, masters[queue.brokerName]?.delays[queue])
            }
        }
    }

    private var listeners: [Verdict] {
        guard last.isPushing else { return [] }
        let fix = "look for exceptions, or the result RECONSUME_LATER, in that member's log"
        let failing = confirm({ Set($0.answered.filter { $1.onlyFails == true }.keys) }, fix: fix) {
            "the listener fails for every message in \(listed($0))"
        }
        let verdicts = [blockedListeners, failing].compactMap { $0 }
        if !verdicts.isEmpty { return verdicts }
        if last.answered.values.contains(where: { $0.queues == nil }) {
            return [.notChecked("not all members report their progress")]
        }
        let who = silentMembers == nil ? "none" : "among the members that answered, none"
        let haveRates = last.answered.values.allSatisfy { $0.onlyFails != nil }
        return [
            .ok(
                "\(who) is blocked"
                    + (haveRates
                        ? " or fails for every message"
                        : "; some members have no statistics, so failing listeners are not checked"))
        ]
    }

    private var blockedListeners: Verdict? {
        func places(_ stalls: [Stall]) -> String {
            "\(listed(stalls.map(\.member))) in \(listed(stalls.map { Self.name(of: $0.queue) }))"
        }
        let blocked = stalls.filter { $0.delay ?? 0 > Self.blockedAfter }
        if let longest = blocked.compactMap(\.delay).max() {
            return .failed(
                "the listener is blocked or very slow: \(places(blocked)); a message has waited for \(longest / 1_000) s",
                fix: "take a thread dump of that member, and see what its consume threads wait for")
        }
        let undated = stalls.filter { $0.delay == nil }
        if undated.isEmpty { return nil }
        return .notChecked("the listener may be blocked, but the broker does not report since when: \(places(undated))")
    }
}
