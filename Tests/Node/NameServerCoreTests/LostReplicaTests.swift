import Basics
import Testing

@testable import NameServerCore

/// A group has its master on host 1 and a slave on host 2. `2=0` means that host 2 registers with id 0, and `1-` that host 1 dies.
@Suite struct LostReplicaTests {
    @Test(
        arguments: [
            ("1-", [1]), ("1- 2=0", [1]), ("2=0 1-", [1]), ("1- 2=0 2-", [1, 2]), ("1- 2=0 2- 2=0", [1]),
            ("1- 2=0 1=1", []), ("2=0 1=1", []), ("2=0 1=1 1-", [1]), ("1- 2=0 3=1", []), ("2=0 3=1 1-", []),
            ("1- 3=0", []), ("3=0 1-", []), ("3=0 1- 3-", [3]), ("3=2 3- 1- 2=0 3=2", [1]),
        ] as [(String, [Int])])
    func aReplacedMasterIsLostAndAMovedOneIsNot(steps: String, lost: [Int]) throws {
        let node = CoreNode()
        for step in "1=0 2=1 \(steps)".split(separator: " ") {
            let host = try #require(UInt64(step.prefix(1)))
            if step.hasSuffix("-") {
                node.close(host)
            } else {
                node.register(
                    Registration().with { ($0.address, $0.id) = ("10.0.0.\(host):10911", "\(step.suffix(1))") },
                    from: host)
            }
        }
        #expect(node.core.lostBrokers(at: node.wallTime).map(\.address) == lost.map { "10.0.0.\($0):10911" })
    }
}
