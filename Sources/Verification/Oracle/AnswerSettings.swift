import Remoting

/// What of a NameServer's configuration changes its answers (protocol.md 5.1), at RocketMQ's defaults.
package struct AnswerSettings: Hashable, Sendable {
    /// Routes name `orderTopicConf`.
    package var orderMessageEnable = false
    /// Brokers that register are told the namespace `ORDER_TOPIC_CONFIG`.
    package var returnOrderTopicConfigToBroker = true
    /// In routes the smallest slave stands in for a missing master.
    package var supportActingMaster = false
    /// 206 is served.
    package var enableAllTopicList = true
    /// 224, 311, 312 and 313 are served.
    package var enableTopicList = true
    /// A registration takes away the topics that it does not name.
    package var deleteTopicWithBrokerRegistration = false
    /// Brokers are told when their group has another smallest id.
    package var notifyMinBrokerIdChanged = false
    /// Routes are refused at first.
    package var needWaitForService = false
    /// For so long, in seconds.
    package var waitSecondsForService: Int64 = 45

    /// The defaults.
    package init() {}

    private static let switches: KeyValuePairs<String, any WritableKeyPath<AnswerSettings, Bool> & Sendable> = [
        "orderMessageEnable": \.orderMessageEnable,
        "returnOrderTopicConfigToBroker": \.returnOrderTopicConfigToBroker,
        "supportActingMaster": \.supportActingMaster,
        "enableAllTopicList": \.enableAllTopicList,
        "enableTopicList": \.enableTopicList,
        "deleteTopicWithBrokerRegistration": \.deleteTopicWithBrokerRegistration,
        "notifyMinBrokerIdChanged": \.notifyMinBrokerIdChanged,
        "needWaitForService": \.needWaitForService,
    ]

    /// Takes over what GET_NAMESRV_CONFIG says.
    package mutating func take(_ body: [UInt8]) {
        if let text = try? PropertiesText(decoding: body) { take(text) }
    }

    /// protocol.md 5.4: takes over what a text of UPDATE_NAMESRV_CONFIG says. Booleans are not trimmed, so `true ` is false.
    mutating func take(_ text: PropertiesText) {
        for (key, path) in AnswerSettings.switches {
            if let value = text[key] { self[keyPath: path] = value.lowercased() == "true" }
        }
        if let value = text["waitSecondsForService"].flatMap({ Int64($0) }) { waitSecondsForService = value }
    }

    /// Undoes a change that could not be stored, except for the settings that have been changed again.
    mutating func takeBack(_ after: AnswerSettings, to before: AnswerSettings) {
        var former = PropertiesText()
        for (key, value) in before.lines where lines[key] == after.lines[key] { former[key] = value }
        take(former)
    }

    /// What GET_NAMESRV_CONFIG has to say of them.
    var lines: [String: String] {
        var lines = ["waitSecondsForService": "\(waitSecondsForService)"]
        for (key, path) in AnswerSettings.switches { lines[key] = "\(self[keyPath: path])" }
        return lines
    }
}
