@testable import NodeReport

// Tests spell names as nodes send them.
extension EventKind: ExpressibleByStringLiteral {}
extension EventCause: ExpressibleByStringLiteral {}
extension NodePhase: ExpressibleByStringLiteral {}
extension MasterlessReason: ExpressibleByStringLiteral {}
extension ProbeState: ExpressibleByStringLiteral {}
extension TopicCondition: ExpressibleByStringLiteral {}
extension BrokerSource: ExpressibleByStringLiteral {}

extension ReportedName {
    public init(stringLiteral: String) { self.init(rawValue: stringLiteral)! }
}
