import Glibc

extension LiveSetting {
    /// Why the scenario cannot be run here, a sentence each.
    func obstacles(to scenario: Scenario) -> [String] {
        var found: [String] = []
        if access(executable, X_OK) != 0 { found.append("\(executable) cannot be executed") }
        if usesNamespaces { found += NamespaceGround.obstacles }
        found +=
            rocketMQ?.obstacles(to: scenario, on: HostResources(workDirectory: workDirectory))
            ?? standInObstacles(to: scenario)
        for fault in scenario.faults {
            if let obstacle = obstacle(to: fault.fault, of: scenario) {
                found.append("fault \(fault.number) (\(fault.text)): \(obstacle)")
            }
        }
        // A repeated fault is one mistake.
        return found.enumerated().filter { found.firstIndex(of: $0.element) == $0.offset }.map(\.element)
    }

    private func standInObstacles(to scenario: Scenario) -> [String] {
        var found: [String] = []
        if scenario.arms.contains(.apache), apacheCommand == nil {
            found.append("the arm apache needs --rocketmq or --apache-command, which starts an Apache NameServer")
        }
        for master in scenario.replicas where master.id == 0 && master.elections != nil {
            found.append(
                "the elections of \(master.group) need --driver simulated: real stand-in brokers cannot elect a master")
        }
        return found
    }

    /// What a faster clock, and the proxies between the parties, hide; a sentence each.
    func shortcomings(of scenario: Scenario) -> [String] {
        if let rocketMQ { return rocketMQ.shortcomings(of: scenario) }
        return (usesNamespaces ? [] : hiddenByProxies(scenario))
            + (scenario.timeScale > 1 ? [distortions(scenario)] : [])
    }

    /// Names the figures that depend on a time which `timeScale` cannot shorten.
    private func distortions(_ scenario: Scenario) -> String {
        var found = [
            "timeToConverge, brokerMissing and routeGap after a cut, restart or pause (TCP's timers and process starts take real time)"
        ]
        if scenario.arms.contains(where: \.gossips) { found.append("alarms (a warning repeats after 5 real minutes)") }
        if scenario.clients.contains(where: { $0.isJava && $0.isProducer }) {
            found.append("sendLatencyMedian and sendLatencyP99 (CPU time is multiplied)")
        }
        let sends = "sendsFailed, sendsRetried and sendTimeLost"
        if scenario.clients.contains(where: \.isForgiving) {
            found.append("\(sends) (producers without client: java keep their real timeouts)")
        }
        if scenario.losesPackets {
            found.append(
                "\(sends) under loss, several times over (TCP retransmits in real time, and timeouts are shortened)")
        }
        if scenario.clients.contains(where: { $0.group != nil }) {
            found.append(
                "queuesUnowned, queuesShared, consumedTwice, lateMessages and longestWait (brokers forget a member after 120 real seconds)"
            )
        }
        if scenario.timeScale > ClientRun.clockRateLimit {
            found.append("routeGap, unanswered, unread, \(sends) (brokers and clients wait 300 real ms for an answer)")
        }
        return "timeScale \(scenario.timeScale) distorts \(found.joined(separator: "; ")). "
            + "Use --set timeScale=1 to run in real time"
    }

    private func hiddenByProxies(_ scenario: Scenario) -> [String] {
        var (hasCuts, hasPowerLoss, hasDelays) = (false, false, false)
        for planned in scenario.faults {
            switch planned.fault {
            case .cut, .halfOpen: hasCuts = true
            case .powerLoss: hasPowerLoss = true
            case .delay: hasDelays = true
            default: break
            }
        }
        var found: [String] = []
        if hasCuts {
            found.append(
                "a cut in a proxy is not a silent link: the proxy acknowledges the data, so TCP does not retransmit, "
                    + "and what was sent during the cut arrives at its very end")
        }
        if hasPowerLoss {
            found.append(
                "a host without power is not silent: its proxy still accepts connections and acknowledges data"
            )
        }
        if hasDelays {
            found.append(
                "a proxy delays data, not packets: connecting and TCP acknowledgements are not delayed")
        }
        if !found.isEmpty { found.append("--driver netns (root) drops and delays packets instead") }
        return found
    }

    private func obstacle(to fault: Fault, of scenario: Scenario) -> String? {
        switch fault {
        case .duplicate: return "TCP never delivers data twice; use the simulated driver"
        case .reject where !usesNamespaces:
            return "the proxies of the live driver cannot reject packets; use --driver simulated or --driver netns"
        case .clockDrift: return "clock drift needs the simulated driver"
        case .kill(let parties, _), .stop(let parties), .powerLoss(let parties), .pause(let parties):
            guard parties.contains(where: \.isClient) else { break }
            if rocketMQ != nil {
                return "a real client cannot be stopped, because it would count its messages from 0 again; "
                    + "cut its links instead, or name only nodes and brokers"
            }
            guard case .pause = fault else { break }
            return "clients run in the experiment's own process, which cannot be paused"
        case .clockJump(let parties, _):
            if parties.contains(where: \.isClient) {
                return "the clock of a client cannot be changed; name only nodes and brokers"
            }
            if FakeTime.library == nil { return "libfaketime is missing: apt-get install faketime" }
            if !FakeTime.isPossible {
                return
                    "this program is statically linked and cannot load libfaketime; use the one from the Debian package"
            }
        case .diskFull:
            if access(DiskLimit.program, X_OK) != 0 { return "prlimit is missing: apt-get install util-linux" }
        case .cut(let links), .delay(let links, _, _), .loss(let links, _), .bandwidth(let links, _), .reset(let links),
            .halfOpen(let links):
            if !usesNamespaces, links.contains(where: { scenario.isSharedLink($0) }) {
                return
                    "all slaves of a group share one proxy to their master; use one slave or --driver netns"
            }
        default: break
        }
        return nil
    }
}

extension Party {
    /// Whether it is a client.
    var isClient: Bool { if case .client = self { true } else { false } }
}

extension Scenario {
    /// The driver of a command that names none: the simulator, unless real processes are needed.
    ///
    /// - Parameter setsTimeScale: whether the command line sets `timeScale`, which only real processes have. Only the simulator has
    ///   elections, and only it rejects packets without root.
    package func usualDriver(setsTimeScale: Bool = false) -> DriverKind {
        let needsSimulator = rejectsPackets || replicas.contains { $0.elections != nil }
        return arms.contains(.apache) || setsTimeScale && !needsSimulator ? .live : .simulated
    }

    var rejectsPackets: Bool { faults.contains { if case .reject = $0.fault { true } else { false } } }

    /// Slaves find their master by what it registered, so all of them dial the same address and the link cannot tell them
    /// apart.
    fileprivate func isSharedLink(_ link: Link) -> Bool {
        guard case .broker(let one) = link.from, case .broker(let other) = link.to else { return false }
        let group = replicas[one].group
        return group == replicas[other].group && replicas.count { $0.group == group } > 2
    }
}
