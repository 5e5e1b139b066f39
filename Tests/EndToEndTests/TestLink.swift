import Basics
import EventLoop
import Foundation
import TestSupport

@testable import LocalCluster

/// A link between two processes that know nothing of it, which a test can cut, slow down, reset and heal from any thread.
final class TestLink: Sendable {
    /// Where callers connect instead of to the target: `127.0.0.1:port`.
    let address: String
    /// The link on which the node probes the broker that calls over this one. Every change applies to both.
    let probes: TestLink?
    private let loop: Mailbox<LoopTask>
    private let changes: Mailbox<@Sendable (LinkProxy) -> Void>

    /// A link to a port of 127.0.0.1 that passes everything.
    init(to target: UInt16, probes: TestLink? = nil) throws {
        self.probes = probes
        let begun = DispatchSemaphore(value: 0)
        nonisolated(unsafe) var made: (String, Mailbox<LoopTask>, Mailbox<@Sendable (LinkProxy) -> Void>)?
        Thread.detachNewThread {
            do {
                let loop = try EventLoop()
                let proxy = try LinkProxy(platform: loop, to: Address(host: "127.0.0.1", port: target), seed: 1)
                made = ("\(proxy.address)", loop.mailbox, loop.makeMailbox { change in change(proxy) })
                begun.signal()
                loop.run()
            } catch {
                begun.signal()
            }
        }
        begun.wait()
        guard let made else { throw TestSupportError("no link to port \(target)") }
        (address, loop, changes) = made
    }

    deinit { loop.send { $0.stop() } }

    /// Comes back when it is done.
    private func change(_ body: @escaping @Sendable (LinkProxy) -> Void) {
        // First, or a reset would also hit the probe that it has caused.
        probes?.change(body)
        let done = DispatchSemaphore(value: 0)
        changes.send {
            body($0)
            done.signal()
        }
        done.wait()
    }

    private func set(_ directions: [LinkProxy.Direction], _ conditions: ProxyConditions) {
        change { proxy in directions.forEach { proxy.set(conditions, $0) } }
    }

    /// Nothing passes any more, in one direction or both, until `heal`. Later connections seem to be accepted.
    func cut(_ directions: [LinkProxy.Direction] = LinkProxy.Direction.allCases) {
        var conditions = ProxyConditions()
        conditions.isCut = true
        set(directions, conditions)
    }

    /// Everything passes, at once; also what was held up by a cut.
    func heal() { set(LinkProxy.Direction.allCases, ProxyConditions()) }

    /// What is sent from now on arrives so much later.
    func delay(by delay: Duration) {
        var conditions = ProxyConditions()
        conditions.delay = delay
        set(LinkProxy.Direction.allCases, conditions)
    }

    /// Ends all connections, with a reset for both ends.
    func reset() { change { $0.reset() } }
}
