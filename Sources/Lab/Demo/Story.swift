import Basics
import ClusterPage
import ClusterView
import JavaClient
import LocalCluster
import NodeReport
import Platform

/// Cuts broker-a from ns-1 twice, under Apache's rule and with gossip, and then hands the switches over to the user.
///
/// Only the length of the cut is a time. Every other step waits for what the nodes and the clients report.
package final class Story: PageSwitches {
    package private(set) var report = DemoReport()
    package var onChange: (() -> Void)?

    private static let cutLength = Duration.seconds(300) / DemoCluster.speed
    /// The age of broker-a's last heartbeat at the cut, in milliseconds: about half of its period.
    private static let cutAge: Range<Int64> = 1_250..<2_000

    private let platform: any Platform
    private let cluster: SwitchedCluster
    private var clients: DemoClients?
    private var cutEnd = Instant.distantFuture
    /// Whether the nodes gossiped when the clients last went to their own nodes.
    private var clientsMetGossip = false

    /// - Parameter cluster: a `DemoCluster` that has not been started.
    package init(platform: any Platform, cluster: SwitchedCluster) {
        (self.platform, self.cluster) = (platform, cluster)
        (cluster.usesApacheRule, cluster.timeScale) = (true, DemoCluster.speed)
        cluster.onChange = { [weak self] in self?.onChange?() }
    }

    /// Takes the latest answers of the nodes, updates the counts, and goes to the next step if it is due.
    package func advance(_ model: ClusterModel) {
        // All nodes run in the wanted mode, and receive the heartbeats of all three brokers.
        let received = model.brokers.flatMap(\.sights).count { if case .heard = $0 { true } else { false } }
        let isWhole = received == 9 && model.nodes.allSatisfy { ($0.gossip?.state == .ready) == report.gossips }
        if isWhole, clients == nil { clients = DemoClients(platform: platform, nodes: model.nodes.map(\.address)) }
        guard let clients else { return }
        // A change of the mode restarts all nodes, which moves the clients. Both rules must meet them at the same nodes.
        let hasMode = model.nodes.allSatisfy { $0.error == nil && ($0.gossip?.isOn == true) == report.gossips }
        if hasMode, clientsMetGossip != report.gossips {
            clientsMetGossip = report.gossips
            clients.returnToOwnNodes()
        }
        clients.tally?.review(now: platform.now)
        if let tally = clients.tally { report.counts[report.counts.count - 1] = tally.counts }
        (report.owners, report.members) = (clients.owners, clients.lookups)
        takeStep(isCalm: isWhole && clients.areSettled, sight: model.brokers.first { $0.name == "broker-a" }?.sights[0])
        onChange?()
    }

    /// - Parameter sight: what ns-1 knows of broker-a.
    private func takeStep(isCalm: Bool, sight: ReplicaSight?) {
        switch (report.step, sight) {
        case (.starting, .heard(let age, _)), (.restarting, .heard(let age, _)):
            guard isCalm, Self.cutAge.contains(age) else { return }
            (report.step, cutEnd) = (.cut, platform.now + Self.cutLength)
            beginCounting()
            _ = cluster.set(.cut(from: "broker-a:0", to: "ns-1"))
            _ = cluster.set(.cut(from: "ns-1", to: "broker-a:0"))
        case _ where platform.now >= cutEnd:
            (report.step, cutEnd) = (.restored, .distantFuture)
            _ = cluster.set(.healAll)
        case (.cut, .missing): report.step = .removed
        case (.cut, .protected(let age, let timeout, _)) where age > timeout: report.step = .kept
        case (.restored, _) where isCalm && !report.gossips:
            (report.step, report.gossips) = (.restarting, true)
            clients?.tally = nil
            _ = cluster.set(.gossip(true))
        case (.restored, _) where isCalm:
            report.step = .ended
            beginCounting()
        default: break
        }
    }

    /// Counts from the next message on. The two results of the story stay.
    private func beginCounting() {
        if let clients { clients.tally = Tally(first: clients.sends.started) }
        report.counts = report.counts.prefix(2) + [[:]]
    }

    package var positions: SwitchPositions {
        var positions = cluster.positions
        positions.demo = report
        return positions
    }

    package func set(_ change: PageSwitch) -> String? {
        guard report.step == .ended else { return "the switches work when the story has ended" }
        if case .gossip(let isOn) = change {
            report.gossips = isOn
            beginCounting()
        }
        return cluster.set(change)
    }
}
