import Basics
import FailureDetector
import NameServerCore
import Remoting
import Testing

/// The names of release 0.1.0 that still work. A test is deprecated itself, so that it may use them without a warning.
@Suite struct DeprecatedTests {
    private static let token = ReplicaToken(number: 0)

    /// A node with one broker, which it would probe.
    private func node(_ policy: DetectorPolicy = .off, closeGrace: Duration = .seconds(1)) -> CoreNode {
        var timeouts = DetectorTimeouts()
        timeouts.closeGrace = closeGrace
        let node = CoreNode(
            tracking: KeyedHash(low: 1, high: 2), detector: FailureDetector(policy: policy, timeouts: timeouts))
        node.register()
        node.detect(.broker(.firstHand(Self.token), .connected(ProbeTarget(Address(host: "10.0.0.1", port: 10_911)))))
        return node
    }

    /// Lets time pass, runs the timer as a shell of 0.1.0 did, and returns whether the broker is still listed.
    @available(*, deprecated)
    private func isListed(_ node: CoreNode, after duration: Duration) -> Bool {
        node.pass(duration)
        node.core.endGraces(now: node.now, wallTime: node.wallTime, directives: &node.directives)
        return !node.group().isEmpty
    }

    @available(*, deprecated)
    @Test("However its connection ends, a broker that does not answer leaves after the grace period")
    func connectionEnds() {
        func expectRemoval(_ close: (CoreNode) -> Void) {
            let node = node()
            close(node)
            #expect(node.core.nextRemoval == node.now + .seconds(1))
            #expect(isListed(node, after: .milliseconds(999)))
            #expect(!isListed(node, after: .milliseconds(1)))
            #expect(node.core.nextRemoval == nil)
        }
        for end in [ConnectionEnd.closed, .reset, .unanswered, .idle] {
            expectRemoval {
                $0.core.connectionClosed(1, end, now: $0.now, wallTime: $0.wallTime, directives: &$0.directives)
            }
        }
        for isIdle in [false, true] {
            expectRemoval {
                $0.core.connectionClosed(
                    1, isIdle: isIdle, now: $0.now, wallTime: $0.wallTime, directives: &$0.directives)
            }
        }
    }

    @available(*, deprecated)
    @Test("nextRemoval covers unconfirmed topics, also under Apache's rule") func nextRemoval() throws {
        let node = node(.apache)
        #expect(node.core.nextRemoval == nil)
        node.register(Registration().with { ($0.topics[1], $0.version.counter) = (Registration.topic("C"), 2) })
        let due = node.core.nextRemoval
        node.pass(try #require(due) - node.now - .nanoseconds(1))
        for (step, topics) in [(Duration.zero, 3), (.nanoseconds(1), 2)] {
            #expect(isListed(node, after: step))
            #expect(node.core.summary(of: Self.token)?.topicCount == topics)
        }
    }

    @available(*, deprecated)
    @Test("processHeard has no effect, because the node asks nothing on that connection") func processHeard() {
        let node = node()
        node.pass(.seconds(200))
        node.core.stoodStill(for: .seconds(200), now: node.now)
        #expect(isListed(node, after: .zero))
        node.core.processHeard(on: 1, now: node.now, wallTime: node.wallTime, directives: &node.directives)
        #expect(!isListed(node, after: .seconds(2)))
    }

    @available(*, deprecated)
    @Test("A broker is quiet from when it is suspect until its next heartbeat") func quietReplicas() {
        let node = node(.protect)
        node.detect(.broker(.firstHand(Self.token), .probeOpened(serial: 1)))
        node.detect(.broker(.firstHand(Self.token), .probeAnswered(serial: 1, isAccessDenied: false)))
        for (seconds, quiet) in [(9, []), (1, [Self.token]), (30, [Self.token])] {
            #expect(isListed(node, after: .seconds(seconds)))
            #expect(node.core.quietReplicas == quiet)
        }
        node.register()
        #expect(node.core.quietReplicas == [])
    }

    @available(*, deprecated)
    @Test(
        "closeGrace is nil exactly where a close removes a broker at once",
        arguments: [(DetectorPolicy.off, 3, Duration?.some(.seconds(3))), (.off, 0, nil), (.apache, 3, nil)])
    func settings(policy: DetectorPolicy, seconds: Int, expected: Duration?) {
        let node = node(policy, closeGrace: .seconds(seconds))
        let (grace, removesAsStock) = (node.core.closeGrace, node.core.removesAsStock)
        #expect(grace == expected && removesAsStock == (policy == .apache))
        node.close(1)
        #expect(node.group().isEmpty == (grace == nil))
    }

    @available(*, deprecated)
    @Test("A new closeGrace applies to a broker that is already registered") func newCloseGrace() {
        let node = node()
        node.core.closeGrace = .seconds(3)
        node.close(1)
        #expect(isListed(node, after: .milliseconds(2_999)))
        #expect(!isListed(node, after: .milliseconds(1)))
    }
}
