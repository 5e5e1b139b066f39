import Basics
import ClusterView
import EventLoop
import Platform

/// One survey on a loop of its own.
struct SurveyRun {
    let loop: EventLoop
    let survey: ClusterSurvey
    private let platform: any Platform
    private let options: SurveyOptions
    private let nodes: [(name: String, address: Address)]

    init(_ target: ClusterTarget) throws {
        let nameServers = target.options.nameServers
        var options = SurveyOptions()
        options.timeout = target.timeout
        options.sign = try nameServers.signing.signer()
        do {
            loop = try EventLoop()
        } catch {
            throw failUsage(error)
        }
        platform = try nameServers.tls.platform(over: loop)
        (self.options, nodes) = (options, target.places)
        survey = ClusterSurvey(platform: platform, nodes: nodes, options: options)
    }

    /// A survey of the nodes' events in a period, on this loop.
    func history(since: WallTime, until: WallTime) -> HistorySurvey {
        HistorySurvey(platform: platform, nodes: nodes, since: since, until: until, options: options)
    }

    /// Time between two readings of nodes that differ, and how often they are read at the most: what is on its way from a broker
    /// to one of them is no difference.
    private static let settling = (pause: Duration.milliseconds(600), readings: 4)

    /// What the nodes say, asked again while they differ.
    func status(of cluster: String) -> ClusterStatus {
        var timer: (any PlatformTimer)?
        defer { timer?.cancel() }
        return result { survey, finish in
            func read(_ left: Int, after earlier: ClusterStatus?) {
                survey.read(includesTopics: false) { readings in
                    let status = ClusterStatus(cluster: cluster, readings, after: earlier)
                    guard status.mayBeUnderWay, left > 1 else { return finish(status) }
                    timer = loop.makeTimer { read(left - 1, after: status) }
                    timer?.start(at: loop.now + Self.settling.pause)
                }
            }
            read(Self.settling.readings, after: nil)
        }
    }

    /// Runs the loop until `ask` has finished with a value.
    func result<Value>(_ ask: (ClusterSurvey, @escaping (Value) -> Void) -> Void) -> Value {
        var value: Value?
        ask(survey) { [survey, loop] in
            value = $0
            survey.close()
            loop.stop()
        }
        loop.run()
        // The loop ends when it is stopped, above.
        guard let value else { preconditionFailure("the survey ended without a result") }
        return value
    }
}
