import ClusterConfiguration
import LocalSystem

/// System properties that Java, and the scripts that start RocketMQ, take from the environment.
struct JavaOptions {
    /// From what gives way to what prevails.
    static let variables = [
        "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "JAVA_OPTS", "JAVA_OPT", "JAVA_OPT_EXT", "_JAVA_OPTIONS",
    ]

    /// The largest frame, in bytes.
    static let frameLimit = "com.rocketmq.remoting.frameMaxLength"

    private(set) var properties: [(key: String, value: String, variable: String)] = []
    /// Words that do not begin with `-D`.
    private(set) var otherWords: [(text: String, variable: String)] = []

    /// `-Dname=value` of each text, blanks between them; quotes do not count.
    init(_ texts: [(variable: String, text: String)]) {
        for (variable, text) in texts {
            for word in text.split(whereSeparator: \.isWhitespace) {
                let option = word.filter { $0 != "\"" && $0 != "'" }
                guard option.hasPrefix("-D") else {
                    otherWords.append((option, variable))
                    continue
                }
                let parts = option.dropFirst(2).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                properties.append((String(parts[0]), parts.count > 1 ? String(parts[1]) : "", variable))
            }
        }
    }

    /// Every option but those that `TLSProperties` reads.
    var account: SettingAccount {
        var account = SettingAccount()
        let unread = SettingAccount.Status.withoutEffect("Hearsay is not a Java program")
        // A word without a dash may be a part of a password with blanks.
        for (text, variable) in otherWords {
            account.add(text.hasPrefix("-") ? text : "(a word without a dash)", at: variable, unread)
        }
        for (key, value, variable) in properties where TLSProperties.Key(rawValue: key) == nil {
            if key == Self.frameLimit {
                let status: SettingAccount.Status =
                    Int(value) == nil ? .withoutEffect("it is not an integer") : .applied
                account.add(key, at: variable, key: "limits.frameBytes", status)
            } else {
                account.add(key, at: variable, unread)
            }
        }
        return account
    }

    /// The frame limit in force among these options.
    var frameBytes: (count: Int, variable: String)? {
        properties.filter { $0.key == Self.frameLimit }.compactMap { option in
            Int(option.value).map { ($0, option.variable) }
        }.last
    }

    static var fromEnvironment: JavaOptions {
        JavaOptions(variables.compactMap { name in environment(name).map { (variable: name, text: $0) } })
    }
}
