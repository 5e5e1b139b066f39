import Basics
import ClusterView
import RouteClient
import TerminalText

/// One queue, as the last sample shows it. Nil means unknown.
struct QueueRow: Encodable, Equatable {
    var broker: String
    var queue: Int32
    var owners: [String]?
    /// Stored messages that the group has not consumed. Negative if its offset is beyond the end of the queue.
    var lag: Int64?
    /// The offset that its next message gets. It is 0 in a queue that has never had one.
    var endOffset: Int64?
}

/// Judges a consumer group. A sign is a fault only if both samples show it.
struct GroupCheck {
    let target: GroupTarget
    let first: GroupSample
    var last: GroupSample

    private static let repeatAdvice = "If queues, brokers or members have just changed, repeat this command in a minute"

    var progress: ProgressCheck { ProgressCheck(target: target, first: first, last: last) }

    var steps: [Step] {
        func step(_ kind: Step.Kind, _ verdict: Verdict) -> Step { Step(kind, target.name, verdict) }
        if let fault = target.faultOfName { return [step(.group, fault)] }
        if target.masters.isEmpty { return [step(.group, .notChecked("no master with readable queues can be asked"))] }
        var verdicts: [(Step.Kind, Verdict?)] = [
            (.group, settings.remarking(missingOrder)), (.members, equalIDs ?? connections), (.members, silentMembers),
        ]
        if !last.answered.isEmpty {
            verdicts.append((.subscriptions, subscriptions))
            // Wrong subscriptions also leave queues unread, and the advice for those would mislead.
            if subscriptions.result != .failed { verdicts += [(.queues, ownership), (.listeners, listeners)] }
        }
        return (verdicts + [(.progress, progress.verdict)]).compactMap { kind, verdict in verdict.map { step(kind, $0) }
        }
    }

    /// For a check of one sample against itself: whether it shows a sign that must be confirmed.
    var needsSecondSample: Bool { !target.masters.isEmpty && steps.contains { $0.result == .failed } }

    /// Whether messages wait, or are skipped. A member that lacks a connection does harm only if another step fails too.
    var failsToConsume: Bool {
        equalIDs?.result == .failed || steps.contains { $0.result == .failed && $0.kind != .members }
    }

    /// The broker groups whose masters have not reported the group's offsets. If no group has a master, that is all of them.
    var unreadOffsets: Set<String> {
        // Broadcasting members keep their offsets themselves.
        if last.isBroadcasting { return [] }
        if target.groupsWithMaster.isEmpty { return Set(target.queues.map(\.brokerName)) }
        return target.groupsWithMaster.filter { name in
            [first, last].contains { $0.masters[name]?.hasReportedOffsets != true }
        }
    }

    /// The unconsumed messages of the queues that could be read; nil if none could.
    var lag: Int64? {
        let lags = target.queues.compactMap { first[$0]?.lag }
        return lags.isEmpty ? nil : lags.reduce(0) { $0 + min(max(0, $1), .max - $0) }
    }

    /// The highest known age of such a message, in seconds; 0 without lag.
    var oldestAge: Int64? {
        let ages = target.queues.compactMap { first[$0] }.filter { $0.lag > 0 }.compactMap(\.age)
        return lag == 0 ? 0 : ages.max().map { max(0, $0) / 1_000 }
    }

    var rows: [QueueRow] {
        // Broadcasting members keep their offsets themselves.
        let (owners, offsets) = (last.owners(of: target), last.isBroadcasting ? nil : last)
        return target.queues.map {
            QueueRow(
                broker: $0.brokerName, queue: $0.queueID, owners: owners[$0], lag: offsets?[$0]?.lag,
                endOffset: offsets?[$0]?.stored)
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
        let update = "with \(groupUpdate)"
        let create =
            "check its spelling and the client's namespace. If autoCreateSubscriptionGroup is off, create it with --group of hearsay admin topic create; "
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

    /// Only a remark, because classic consumers ignore the setting.
    private var missingOrder: [String] {
        let brokers = last.masters.filter { $1.isUnordered }.keys
        guard target.isFIFO, !brokers.isEmpty else { return [] }
        return [
            "\(target.topic) is a FIFO topic, but the group is not ordered on \(listed(brokers)), so gRPC consumers can get "
                + "messages out of order. Set consumeMessageOrderly on every master of the cluster with \(groupUpdate)"
        ]
    }

    private var equalIDs: Verdict? {
        if last.isBroadcasting { return nil }
        let verdict = confirm(\.sharedIDs, fix: "give each member its own instanceName, or leave that unset") {
            "several members have the same client id, so they take the same queues: \(listed($0))"
        }
        // Request 38 does not return the message model, but only clustering stores offsets at a broker.
        let isClustering = last.hasOffset || last.masters.values.contains { $0.messageModel == "CLUSTERING" }
        return isClustering
            ? verdict : verdict.map { .notChecked("\($0.text); this is a fault unless they use broadcasting") }
    }

    private struct Link: Hashable {
        var member: String
        var broker: String
    }

    private var connections: Verdict {
        if last.isOffline { return .notChecked("none is listed: nobody may be running, or all are behind a proxy") }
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
        guard !first.tagCodes.isEmpty, Set(wanted).isDisjoint(with: first.tagCodes) else { return [] }
        return ["none of \(counted(first.tagCodes.count, "recent message")) has such a tag, so check its spelling"]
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
            return kinds.filter { !$1.isEmpty }.map { "\($0) \(listed($1))" }.joined(separator: "; ")
        }
        if let verdict { return verdict.remarking(differentLists) }
        let unknown = last.sharedIDs.isEmpty ? target.queues.count { owners[$0] == nil } : target.queues.count
        if unknown > 0 { return .notChecked("the owners of \(counted(unknown, "queue")) are not known") }
        if silentMembers != nil { return .notChecked("each has one owner among the members that answered") }
        let idle = last.members.count - target.queues.count
        return .ok("each has one owner").remarking(
            idle > 0 ? ["there are more members than queues, which leaves \(idle) idle"] : [])
    }

    private var listeners: Verdict? {
        guard last.isPushing else { return nil }
        let fix = "look for exceptions, or the result RECONSUME_LATER, in that member's log"
        let failing = confirm({ Set($0.answered.filter { $1.onlyFails == true }.keys) }, fix: fix) {
            "the listener fails for every message in \(listed($0))"
        }
        let unknown = last.members.count { $1.value?.onlyFails == nil }
        if unknown > 0 { return failing ?? .notChecked("there are no statistics of \(counted(unknown, "member"))") }
        return failing ?? .ok("none reports that it fails for every message")
    }
}
