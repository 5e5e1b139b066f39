import Basics
import Remoting

/// What a slave asks its master on the thread that also registers, one after the other.
///
/// While a master's machine is silent, each question takes its whole time, so the slave registers late: up to 39 s apart
/// (4.9.7) and 46 s (5.3.3). (broker/src/main/java/org/apache/rocketmq/broker/slave/SlaveSynchronize.java)
struct MasterQuestions: Hashable, Sendable {
    /// From the first registration to the first questions.
    var first: Duration
    /// How often some are due.
    var period: Duration
    /// Asked each time.
    var often: [Int32]
    /// Asked before those, but not sooner than `seldomPeriod` after the last time.
    var seldom: [Int32]
    var seldomPeriod: Duration

    init(of release: BrokerRelease) {
        let tables = [
            RequestCode.getAllTopicConfig, RequestCode.getAllConsumerOffset, RequestCode.getAllDelayOffset,
            RequestCode.getAllSubscriptionGroupConfig,
        ]
        switch release {
        case .v4:
            (first, period, seldomPeriod) = (.seconds(3), .seconds(10), .zero)
            (often, seldom) = (tables, [])
        case .v5:
            (first, period, seldomPeriod) = (.seconds(10), .seconds(3), .seconds(60))
            often = [RequestCode.getTimerCheckpoint]
            seldom = tables + [RequestCode.getAllMessageRequestMode, RequestCode.getTimerMetrics]
        }
    }
}
