import Basics
import FailureDetector
import NameServerCore
import Remoting
import Testing

/// One rule decides between two masters, whichever of them is learned, and whichever comes first.
@Suite struct SlotHolderTests {
    enum Way: CaseIterable { case firstHand, handedOver }

    private static func master(host: Int, epoch: Int64) -> Registration {
        Registration().with { ($0.address, $0.version.stateVersion) = ("10.0.0.\(host):10911", epoch) }
    }

    private func add(_ master: Registration, _ way: Way, to node: CoreNode) {
        let source = way == .firstHand ? node : CoreNode.protecting()
        #expect(source.register(master, from: UInt64(master.version.stateVersion)).code == 0)
        if way == .handedOver { node.takeHandover(from: source) }
    }

    @Test(arguments: Way.allCases, Way.allCases) func theElectedMasterWins(elected: Way, deposed: Way) {
        let masters = [(Self.master(host: 2, epoch: 2), elected), (Self.master(host: 1, epoch: 1), deposed)]
        for order in [masters, masters.reversed()] {
            let node = CoreNode.protecting()
            for (master, way) in order { add(master, way, to: node) }
            #expect(node.group() == [0: "10.0.0.2:10911"])
            add(masters[1].0, .firstHand, to: node)
            #expect(node.group() == [0: "10.0.0.2:10911"])
        }
    }

    @Test func aDeposedMasterIsAcceptedOnceTheLearnedOneHasLeft() {
        let node = CoreNode.protecting()
        add(Self.master(host: 2, epoch: 2), .handedOver, to: node)
        node.forgetAll()
        add(Self.master(host: 1, epoch: 1), .firstHand, to: node)
        #expect(node.group() == [0: "10.0.0.1:10911"])
    }

    @Test func aBrokerWithAWipedStoreReplacesItsOwnCopy() {
        let node = CoreNode.protecting()
        add(Self.master(host: 1, epoch: 2), .handedOver, to: node)
        add(Self.master(host: 1, epoch: 1), .firstHand, to: node)
        #expect(node.core.learnedCount == 0 && node.group() == [0: "10.0.0.1:10911"])
    }
}
