/// What was run, in words: enough to judge the result by and to run it again.
struct SettingSection {
    let result: ExperimentResult

    var html: HTML {
        let scenario = result.scenario
        var entries: [(String, String)] = [
            ("nodes", scenario.nodes.map(\.name).joined(separator: ", ")),
            ("brokers", Self.brokers(scenario)),
            (
                "topics",
                scenario.topics.map { "\($0.name) (\($0.queues) queues in \($0.groups.joined(separator: ", ")))" }
                    .joined(separator: ", ")
            ),
            ("clients", scenario.clients.map(Self.words).joined(separator: "; ")),
            ("timings", Self.rhythm(scenario)),
        ]
        for (title, settings) in [("gossip", scenario.gossipSettings), ("node properties", scenario.nodeProperties)] {
            entries.append((title, Self.text(settings)))
        }
        entries.append(("probes", Self.probes(scenario)))
        entries.append(("machine", result.environment.joined(separator: "; ")))
        let rows = entries.filter { !$0.1.isEmpty }.map { title, text -> HTML in "<dt>\(title)</dt><dd>\(text)</dd>\n" }
        return "<h2>Setup</h2>\n<dl class=\"setting\">\n\(rows)</dl>\n"
    }

    static func probes(_ scenario: Scenario) -> String { scenario.drainAfter.map { "drainAfter: \(text($0))" } ?? "" }

    static func brokers(_ scenario: Scenario) -> String {
        scenario.replicas.map { replica in replica.name + (replica.heartbeat.map { " (heartbeat \(text($0)))" } ?? "") }
            .joined(separator: ", ")
    }

    /// The nodes and clients that the figures cover; empty for all.
    static func measured(_ scenario: Scenario) -> String {
        (scenario.measured ?? []).map(scenario.name(of:)).joined(separator: ", ")
    }

    static func rhythm(_ scenario: Scenario) -> String {
        let timings = scenario.timings
        return "heartbeat \(text(timings.heartbeat)), scan \(text(timings.scan)), expiry \(text(timings.expiry)), "
            + "route poll \(text(timings.routePoll)), gossip \(text(timings.gossipPeriod))"
    }

    static func text(_ settings: [Scenario.Setting]) -> String {
        settings.map { "\($0.key): \($0.value)" }.joined(separator: ", ")
    }

    static func words(_ client: Scenario.Client) -> String {
        role(of: client)
            + (client.nodes.map { ", asking " + $0.map { "ns-\($0 + 1)" }.joined(separator: " or ") } ?? "")
    }

    private static func role(of client: Scenario.Client) -> String {
        switch client.role {
        case .producer(let rate, let avoidsFaults):
            "\(client.name) sends \(ReportText.number(rate))/s to \(client.topic)"
                + (client.isJava ? ", as a Java client" : "")
                + (avoidsFaults ? ", with fault avoidance" : "") + (client.isProxy ? ", as a proxy" : "")
        case .consumer(let readsFromSlaves):
            "\(client.name) reads \(client.topic)" + (readsFromSlaves ? ", also from slaves" : "")
        }
    }

    static func text(_ duration: Duration) -> String { ReportText.seconds(duration / .seconds(1)) }

    /// How and when, in a line.
    static func facts(_ result: ExperimentResult) -> String {
        var parts: [String] = []
        let scale = result.scenario.timeScale
        let speed = scale == 1 ? "in real time" : "\(scale) times faster than scenario time"
        switch result.driver {
        case .live: parts.append("real processes, \(speed)")
        case .netns: parts.append("real processes in network namespaces, \(speed)")
        case .simulated: parts.append("simulated, in virtual time")
        }
        parts.append("\(text(result.scenario.duration)) of scenario time")
        if result.scenario.measured != nil { parts.append("figures cover only \(measured(result.scenario))") }
        parts.append("seed \(result.seed)")
        if !result.runs.isEmpty { parts.append("\(result.runs.count) runs") }
        if !result.startedAt.isEmpty { parts.append(result.startedAt) }
        return parts.joined(separator: " · ")
    }
}
