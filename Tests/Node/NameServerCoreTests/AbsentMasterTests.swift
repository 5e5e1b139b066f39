import Basics
import NodeReport
import ProblemCatalogue
import Remoting
import Testing

@testable import NameServerCore

/// The warning about a master that has stopped, or was killed, and what ends it. Its timeout is 120 s.
@Suite struct AbsentMasterTests {
    @Test(
        arguments: [
            ("stop 119", nil), ("stop 121", .absentMaster), ("stop 3719", .absentMaster), ("stop 3721", nil),
            ("drain stop 121", nil), ("drain stop undrain 121", nil), ("stop 121 drain undrain", nil),
            ("drain undrain stop 121", .absentMaster), ("stop 121 start", nil), ("stop 121 move", nil),
            ("stop 121 reuse", nil), ("stop 100 start stop 100", nil), ("stop 121 move drain stop undrain 121", nil),
            ("stop stop 121", .absentMaster), ("kill", .lostBroker), ("drain kill", .lostBroker), ("kill drain", nil),
            ("kill drain undrain", nil),
        ] as [(String, Problem?)])
    func theWarning(steps: String, problem: Problem?) throws {
        let node = CoreNode()
        var address = "10.0.0.1:10911"
        for step in "start \(steps)".split(separator: " ") {
            if step == "move" { address = "10.0.0.9:10911" }
            switch step {
            case "start", "move": node.register(Registration().with { $0.address = address })
            case "reuse": node.register(Registration().with { $0.name = "broker-x" }, from: 2)
            case "stop": node.unregister(address)
            case "kill": node.close(1)
            case "drain": _ = node.call(100, ["namespace": DrainMark.namespace, "key": "broker-a", "value": "1"])
            case "undrain": _ = node.call(102, ["namespace": DrainMark.namespace, "key": "broker-a"])
            default: node.pass(.seconds(try #require(Int(step))))
            }
        }
        let found = node.core.findings(now: node.now, wallTime: node.wallTime).map(\.problem)
        #expect(found.filter { [.absentMaster, .lostBroker].contains($0) } == problem.map { [$0] } ?? [])
        // The rule for outages still knows a killed master.
        #expect(node.core.lostBrokers(at: node.wallTime).isEmpty != steps.contains("kill"))
    }
}
