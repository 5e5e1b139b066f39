/// The names and numbers in an event's English text, from which the console builds the sentence in another language.
///
/// Each case has a sentence in the console's `events.zh-CN.json`, and a test compares the two files. The names of cases and labels
/// are stored in the event history, so do not rename them. The event's broker and peer are not repeated here.
package enum EventFacts: Hashable, Sendable {
    // Registrations.
    case registered(topics: Int, isLightHeartbeat: Bool)
    case reregistered(added: Int, changed: Int, removed: Int, isNewConnection: Bool, isNewRole: Bool, zone: String?)
    case reconnected
    case registrationRefused(remark: String)
    case incrementRefused
    case conflict(holder: String)
    case idReturned(taker: String)
    case contested(addresses: String, isDecided: Bool)
    case uncontested(place: String, holder: String?, afterMillis: Int64)
    case unregistered
    case lateUnregister

    // Failure detection.
    case expired(silentMillis: Int64)
    case connectionClosed
    case portRefused
    case closing
    case keptAfterPause(silentMillis: Int64)
    case keptByPeer(silentMillis: Int64)
    case released
    case excluded(silentMillis: Int64?, isHung: Bool)
    case excludedInMinority(silentMillis: Int64?, isHung: Bool)
    case included
    case includedInOutage
    case autoDrained(silentMillis: Int64?, isHung: Bool)
    case autoDrainedInMinority(silentMillis: Int64?, isHung: Bool)
    case autoDrainedHere
    case autoUndrained
    case autoUndrainedInOutage
    case unreachable
    case reachable
    case outage(silent: Int, hosts: Int)
    case outageOver(silent: Int, hosts: Int)

    // Learned brokers.
    case learned(origin: String, topics: Int)
    case replaced(origin: String)
    case learnedRegistered(origin: String)
    case learnedExpired(origin: String)
    case learnedDead(origin: String)
    case learnedUnregistered(origin: String)
    case learnedReplaced(origin: String)
    case allLearnedDropped(count: Int)

    // Administration. `origin` is the node from which a change was replicated.
    case drained(group: String, isForced: Bool, origin: String?)
    case undrained(group: String, origin: String?)
    case permissionWiped(group: String, topics: Int)
    case permissionAdded(group: String, topics: Int)
    case topicDeleted(topic: String, groups: Int, isLearned: Bool)
    case topicAdded(topic: String, groups: Int)
    case keySet(key: String, origin: String?)
    case keyDeleted(key: String, origin: String?)
    case moreKeys(count: Int)
    case settingsChanged(keys: String, isTemporary: Bool)
    case settingsRolledBack(error: String)
    case nodeList(addresses: String)
    case viewRules(view: String, rules: String)
    case viewRemoved(view: String)

    // Gossip. The sentences of `diverged` and `healed` depend on the kind of divergence.
    case peerUp(mode: String)
    case peerDown(isShutdown: Bool)
    case peerRefused
    case frameRefused
    case diverged
    case healed(afterMillis: Int64)
    case clockPaused(pauseMillis: Int64, observer: String)
    case gossipKey(position: Int, count: Int)
    case keysCopied(count: Int, sources: String)
    case keysNotCopied

    // The node itself.
    case started(software: String)
    case stopped
    case crashed
    case paused
    case resumed(pauseMillis: Int64)
    case ready
    case awaitsMasters(groups: String, more: Int, leftMillis: Int64, isRefusing: Bool)
    case lacksBrokers(others: String, isRefusing: Bool)
    case isolated(isRefusing: Bool)
    case omitted(count: Int, kind: String)

    // What only the console sees.
    case nodeUp
    case nodeDown
    case linkCut(from: String, to: String)
    case linkRestored(from: String, to: String)
    case linksRestored
    case processPaused(name: String)
    case processResumed(name: String)
    case processKilled(name: String)
    case processStarted(name: String)

    /// The name of the case under the key `sentence`, and each value under its label. Values that are nil or false are left out.
    ///
    /// This uses reflection, so call it only for an event that is stored or shown.
    package var parameters: [String: String] {
        guard let (name, values) = Mirror(reflecting: self).children.first else { return ["sentence": "\(self)"] }
        var parameters = ["sentence": name ?? ""]
        for case (let label?, let value) in Mirror(reflecting: values).children {
            switch value {
            case let text as String: parameters[label] = text
            case let number as Int: parameters[label] = "\(number)"
            case let number as Int64: parameters[label] = "\(number)"
            case true as Bool: parameters[label] = "true"
            default: break
            }
        }
        return parameters
    }
}

/// A duration for an event's text: `0.25 s`, `1.5 s`, and whole seconds from `10 s` on.
package func secondsText(milliseconds: Int64) -> String {
    let (seconds, rest) = max(0, milliseconds).quotientAndRemainder(dividingBy: 1_000)
    if seconds >= 10 || rest == 0 { return "\(seconds) s" }
    var fraction = "\(1_000 + rest)".dropFirst()
    while fraction.last == "0" { fraction.removeLast() }
    return "\(seconds).\(fraction) s"
}
