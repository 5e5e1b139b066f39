import Basics

/// Makes faults happen to a cluster and ends them, at the latest when everything heals.
package final class FaultInjector {
    private unowned let cluster: Cluster
    /// What ends the faults that last, by a running number.
    private var ends: [(number: Int, end: () -> Void)] = []
    private var lastNumber = 0
    private var isHealed = false

    /// Injects into `cluster`.
    package init(_ cluster: Cluster) { self.cluster = cluster }

    private var world: World { cluster.world }

    private func host(_ machine: Machine) -> Host { cluster[machine].host }

    /// Plans every fault of a schedule.
    package func plan(_ schedule: [ScheduledFault]) {
        for item in schedule {
            world.at(item.time) { [weak self] in
                guard let self, !isHealed else { return }
                if world.trace.wantsLines { world.trace.add("\(world.timeText) FAULT \(item)") }
                apply(item.fault)
            }
        }
    }

    /// Ends every fault, and starts what is down.
    package func heal() {
        isHealed = true
        let due = ends
        ends = []
        for end in due { end.end() }
        for host in cluster.hosts where host.pause != nil { resume(host, timersFirst: false, wallCatchesUp: true) }
        for host in cluster.hosts where !host.isOn { host.powerOn() }
        for node in cluster.nodes { node.start() }
        for broker in cluster.brokers { broker.start() }
        for client in cluster.clients { client.start() }
        for nomad in cluster.nomads { nomad.kill() }
        for broker in cluster.electedBrokers { broker.kill() }
    }

    /// Calls `end` after a while, or when everything heals.
    private func last(_ duration: Int64?, _ end: @escaping () -> Void) {
        lastNumber += 1
        let number = lastNumber
        ends.append((number, end))
        guard let duration else { return }
        world.at(world.time + duration) { [weak self] in
            guard let self, let place = ends.firstIndex(where: { $0.number == number }) else { return }
            ends.remove(at: place).end()
        }
    }

    /// Makes one fault happen now.
    package func apply(_ fault: Fault) {
        switch fault {
        case .kill(let who, let after):
            if host(who).pause == .process { cluster.truth.didResume(host(who)) }
            cluster[who].kill()
            last(after) { [unowned self] in cluster[who].start() }
        case .powerLoss(let who, let after):
            cluster.truth.didResume(host(who))
            cluster[who].powerOff()
            last(after) { [unowned self] in
                host(who).powerOn()
                cluster[who].start()
            }
        case .stop(let broker, let after): stop(cluster.brokers[broker], for: after)
        case .restart(let node, let after): stop(cluster.nodes[node], for: after)
        case .pause(let who, let kind, let time, let timersFirst, let wallCatchesUp):
            pause(host(who), kind, time, timersFirst, wallCatchesUp)
        case .drift(let who, let ppm, let time):
            let before = host(who).clock.driftPPM
            host(who).setDrift(ppm: ppm)
            last(time) { [unowned self] in host(who).setDrift(ppm: before) }
        case .wallStep(let who, let step): host(who).stepWallClock(by: step)
        case .command(let command, let nodes):
            for node in cluster.nodes where nodes >> UInt64(node.index) & 1 == 1 {
                cluster.administrator.send(command, to: node.index)
            }
        case .topics(let broker, let creates): cluster.brokers[broker].changeTopics(creates: creates)
        case .nomad(let nomad, let act): cluster.nomads[nomad].perform(act)
        case .oddity(let oddity, let node): apply(oddity, to: cluster.nodes[node])
        case .dropTopic(let broker): cluster.brokers[broker].dropTopic()
        case .readOnly(let broker, let time):
            cluster.brokers[broker].setReadOnly(true)
            last(time) { [unowned self] in cluster.brokers[broker].setReadOnly(false) }
        case .election: cluster.elect()
        case .reload(let node): cluster.nodes[node].reload()
        case .fullDisk(let node, let time):
            let platforms = [cluster.nodes[node].platform, cluster.nodes[node].platform?.shadow]
            for platform in platforms { platform?.failsFileWrites = true }
            last(time) { for platform in platforms { platform?.failsFileWrites = false } }
        default: applyToNetwork(fault)
        }
    }

    private func applyToNetwork(_ fault: Fault) {
        switch fault {
        case .cut(let from, let to, let time): cut([(host(from), host(to))], time)
        case .partition(let first, let second, let time):
            cut([(host(first), host(second)), (host(second), host(first))], time)
        case .siteCut(let node, let broker, let time):
            applyToNetwork(.partition(.node(node), .broker(broker), for: time))
            cluster.truth.siteCuts[[node, broker], default: 0] += 1
            cluster.truth.siteCutAt[[node, broker]] = world.time
            last(time) { [unowned self] in cluster.truth.siteCuts[[node, broker], default: 0] -= 1 }
        case .reject(let node, let broker, let isMutual, let time):
            for from in cluster.nodes where from.index == node ?? from.index {
                for to in cluster.allBrokers where to.index == broker ?? to.index {
                    reject(from: from.host, to: to.host, time)
                    if isMutual { reject(from: to.host, to: from.host, time) }
                }
            }
        case .isolate(let who, let time):
            let own = host(who)
            cut(cluster.hosts.filter { $0 !== own }.flatMap { [(own, $0), ($0, own)] }, time)
        case .split(let nodes, let splitsBrokers, let time): cut(pairs(nodes, splitsBrokers), time)
        case .loss(let first, let second, let rate, let time):
            change(first, second, time) { $0.lossPerMille = rate }
        case .slow(let first, let second, let latency, let time):
            change(first, second, time) { $0.latency = latency }
        case .narrow(let first, let second, let bandwidth, let time):
            change(first, second, time) { $0.bandwidth = bandwidth }
        case .stall(let from, let to, let time): world.stall(from: host(from), to: host(to), for: time)
        case .reset(let first, let second): world.resetConnections(between: host(first), and: host(second))
        case .forget(let first, let second): world.forgetConnections(of: host(first), to: host(second))
        case .flushNAT(let first, let second): world.flushNAT(between: host(first), and: host(second))
        case .frames(let from, let to, let drop, let double, let delay, let time):
            changeOneWay(host(.node(from)), host(.node(to)), time) {
                ($0.frameDropPerMille, $0.frameDoublePerMille, $0.frameDelayPerMille) = (drop, double, delay)
            }
        default: preconditionFailure("\(fault) is no fault of the network")
        }
    }

    // MARK: Machines

    private func apply(_ oddity: Oddity, to node: SimulatedNode) {
        func restart(with mistake: Mistake?) {
            node.kill()
            node.mistake = mistake
            node.start()
        }
        switch oddity {
        case .visit(let visit): cluster.stranger?.pay(visit, to: node)
        case .mistake(let mistake, let time):
            restart(with: mistake)
            last(time) { restart(with: nil) }
        case .tampering(let tampering): cluster.tamperer?.tamper(tampering, with: node)
        case .week: cluster.tamperer?.letWeekPass()
        }
    }

    private func stop(_ machine: SimulatedMachine, for time: Int64?) {
        machine.stop()
        last(time) {
            if machine.isStopping { machine.kill() }
            machine.start()
        }
    }

    private func pause(
        _ host: Host, _ kind: HostPause, _ time: Int64, _ timersFirst: Bool, _ wallCatchesUp: Bool
    ) {
        guard host.isOn, host.pause == nil else { return }
        host.pause(kind)
        cluster.truth.didPause(host, clockRuns: kind != .machine(clockRuns: false))
        last(time) { [unowned self] in resume(host, timersFirst: timersFirst, wallCatchesUp: wallCatchesUp) }
    }

    private func resume(_ host: Host, timersFirst: Bool, wallCatchesUp: Bool) {
        // A process that was killed meanwhile stands still no more.
        guard host.pause != nil else { return }
        cluster.truth.didResume(host)
        host.resume(timersFirst: timersFirst, wallCatchesUp: wallCatchesUp)
    }

    // MARK: Network

    private func cut(_ pairs: [(Host, Host)], _ time: Int64) {
        for (from, to) in pairs { world.cut(from: from, to: to, true) }
        last(time) { [unowned self] in
            for (from, to) in pairs { world.cut(from: from, to: to, false) }
        }
    }

    private func reject(from: Host, to: Host, _ time: Int64) {
        world.reject(from: from, to: to, true)
        last(time) { [unowned self] in world.reject(from: from, to: to, false) }
    }

    private func pairs(_ mask: UInt64, _ splitsBrokers: Bool) -> [(Host, Host)] {
        func side(_ machine: Machine) -> Bool? {
            switch machine {
            case .node(let index): mask >> UInt64(index) & 1 == 1
            case .broker(let index): splitsBrokers ? index % 2 == 1 : nil
            case .client: nil
            }
        }
        let machines =
            cluster.nodes.indices.map { Machine.node($0) } + cluster.allBrokers.indices.map { Machine.broker($0) }
        var pairs: [(Host, Host)] = []
        for first in machines {
            for second in machines {
                guard let left = side(first), let right = side(second), left != right else { continue }
                pairs.append((host(first), host(second)))
            }
        }
        return pairs
    }

    private func change(
        _ first: Machine, _ second: Machine, _ time: Int64, _ change: @escaping (inout LinkConditions) -> Void
    ) {
        changeOneWay(host(first), host(second), time, change)
        changeOneWay(host(second), host(first), time, change)
    }

    /// Afterwards the link is as links are by default; overlapping changes end together.
    private func changeOneWay(_ from: Host, _ to: Host, _ time: Int64, _ change: (inout LinkConditions) -> Void) {
        world.setConditions(from: from, to: to, change)
        last(time) { [unowned self] in
            world.setConditions(from: from, to: to) { [unowned self] in $0 = world.defaultConditions }
        }
    }
}
