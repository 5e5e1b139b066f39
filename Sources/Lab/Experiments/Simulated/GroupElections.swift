import Basics
import BrokerAgent
import Simulator

/// Elects another master when a broker group has lost its own, as RocketMQ's controller or DLedger does.
///
/// The controllers are assumed to run beside the nodes, so a broker needs a link to a node. A DLedger broker needs links to a
/// majority of its group. The delays are those of RocketMQ 5.5.1 with default settings (docs/lab/experiments.md).
final class GroupElections {
    private static let step = Duration.milliseconds(100)
    /// For so long after its return, a former DLedger master still registers with id 0.
    private static let dledgerReturn = Duration.seconds(8)

    private let kind: Scenario.Elections
    private unowned let testbed: SimulatedTestbed
    private let isCut: (Link) -> Bool
    /// Indices of `Scenario.replicas`.
    private let members: [Int]
    private var master: Int
    private var random: SeededGenerator
    private var term: Int64 = 0
    /// True times in nanoseconds.
    private var lostSince: Int64?
    /// The former masters that have not learned of their new id yet, and since when they are back.
    private var deposed: [Int: (id: Int64, backSince: Int64?)] = [:]

    init(_ kind: Scenario.Elections, of group: String, _ testbed: SimulatedTestbed, isCut: @escaping (Link) -> Bool) {
        (self.kind, self.testbed, self.isCut) = (kind, testbed, isCut)
        members = testbed.scenario.replicas.indices.filter { testbed.scenario.replicas[$0].group == group }
        (master, random) = (members[0], SeededGenerator(seed: testbed.scenario.seed &+ UInt64(members[0])))
    }

    func start() {
        testbed.world.at(testbed.world.time + Self.step.wholeNanoseconds) { [self] in
            informFormerMasters()
            electIfDue()
            start()
        }
    }

    private func isInTouch(_ member: Int) -> Bool {
        func reaches(_ other: Party) -> Bool {
            let link = Link(from: .broker(member), to: other)
            return !isCut(link) && !isCut(link.reversed)
        }
        guard testbed.brokers[member].state == .up else { return false }
        if kind == .controller { return testbed.nodes.indices.contains { reaches(.node($0)) } }
        return 2 * members.count { testbed.brokers[$0].state == .up && reaches(.broker($0)) } > members.count
    }

    private func electIfDue() {
        let now = testbed.world.time
        let (old, wasLost) = (testbed.brokers[master], lostSince != nil)
        lostSince = isInTouch(master) ? nil : lostSince ?? now
        // DLedger stores a message only on a majority.
        if kind == .dledger, lostSince != nil { old.stepDown() }
        if kind == .dledger, wasLost, lostSince == nil { old.changeRole(to: 0, term: nil) }
        guard let lostSince, now - lostSince >= kind.delay(isSilent: old.isUp || !old.host.isOn).wholeNanoseconds,
            let winner = members.filter({ deposed[$0] == nil && isInTouch($0) }).randomElement(using: &random)
        else { return }
        term += 1
        old.stepDown()
        deposed[master] = (testbed.brokers[winner].identity.brokerID, nil)
        (master, self.lostSince) = (winner, nil)
        // A controller counts its terms in `stateVersion`. DLedger changes no DataVersion.
        testbed.brokers[winner].changeRole(to: 0, term: kind == .controller ? term : nil)
        testbed.tell(.note("\(testbed.scenario.replicas[winner].name) is elected master"))
    }

    private func informFormerMasters() {
        let now = testbed.world.time
        for (member, state) in deposed.sorted(by: { $0.key < $1.key }) {
            let backSince = isInTouch(member) ? state.backSince ?? now : nil
            deposed[member]?.backSince = backSince
            let delay = kind == .dledger ? Self.dledgerReturn.wholeNanoseconds : 0
            guard !testbed.brokers[member].isUp || backSince.map({ now - $0 >= delay }) == true else { continue }
            testbed.brokers[member].changeRole(to: state.id, term: kind == .controller ? term : nil)
            deposed[member] = nil
        }
    }
}

extension Scenario.Elections {
    var fewestReplicas: Int { self == .dledger ? 3 : 2 }

    /// From the loss of a master until the next one registers.
    ///
    /// - Parameter isSilent: whether its connections have stayed open.
    fileprivate func delay(isSilent: Bool) -> Duration {
        self == .controller ? (isSilent ? .seconds(11) : .milliseconds(800)) : .seconds(isSilent ? 8 : 5)
    }
}
