// How far a result can be trusted: which parts of the run were models, and which figures those models distort.

extension ExperimentResult {
    /// One line on what was real and what was a model.
    package var realism: String { scenario.realism(of: arms.map(\.arm), driver: driver) }

    /// How a model or the time scale distorts the figure, as a phrase that stands beside its value. Nil if none is known to.
    package func distortion(of figure: Figure) -> String? {
        scenario.distortion(of: figure, driver: driver, environment: environment)
    }
}

extension Scenario {
    /// As `ExperimentResult.realism`.
    package func realism(of ran: [Arm], driver: DriverKind) -> String {
        var real: [String] = []
        var models: [String] = []
        if ran.contains(where: { $0 != .apache }) {
            real.append(driver == .simulated ? "the code of Hearsay's nodes" : "Hearsay's nodes")
        }
        if ran.contains(.apache) { real.append("Apache's NameServer") }
        if let programs = realPrograms {
            real.append("the brokers and clients of RocketMQ \(programs.rocketMQ) on Java \(programs.java)")
        } else {
            models += ["brokers"] + (clients.isEmpty ? [] : ["clients"])
        }
        switch driver {
        case .simulated: models += ["network", "time"]
        case .live: models.append("network faults (proxies on loopback)")
        case .netns: real.append("the kernel's network")
        }
        if ran.contains(.stock) { models.append("Apache's NameServer (stock is Hearsay with its removal rule)") }
        return "Real: \(real.joined(separator: ", ")). "
            + (models.isEmpty ? "Nothing was a model." : "Models: \(models.joined(separator: ", ")).")
    }

    /// As `ExperimentResult.distortion`.
    ///
    /// - Parameter environment: includes the driver's shortcomings, which name the figures that `timeScale` distorts.
    package func distortion(of figure: Figure, driver: DriverKind, environment: [String]) -> String? {
        if let limit = limit(of: figure) { return limit }
        guard realPrograms == nil else { return nil }
        let loss = "a stand-in broker loses its messages when it restarts"
        let producers = clients.indices.filter { measures(.client($0)) }.map { clients[$0] }
        switch figure {
        case .unread where restartsBroker: return "may be too high: \(loss)"
        case .consumedTwice, .lateMessages, .longestWait:
            if restartsBroker { return "may be too low: \(loss)" }
        case .sendsFailed, .sendFailureRate, .longestSendOutage, .sendTimeLost:
            if producers.contains(where: \.isForgiving) { return "may be too low: a producer lacks client: java" }
            if producers.contains(where: \.isProxy) { return "may be too low: a real proxy fails for longer" }
        case .sendLatencyMedian, .sendLatencyP99:
            if driver == .simulated { return "too low: the simulator has no CPU time" }
        default: break
        }
        if driver == .live, silencesLinks, figure.growsWithPacketLoss, figure.unit != .milliseconds {
            return "may be distorted by the proxies: TCP does not notice their cuts"
        }
        let scaled = environment.first { $0.hasPrefix("timeScale ") }?.split { !$0.isLetter && !$0.isNumber }
        if scaled?.contains(figure.rawValue[...]) == true { return timeScaleDistortion }
        guard losesPackets, figure.growsWithPacketLoss, driver != .netns else { return nil }
        if driver == .live, timeScale > 1 { return timeScaleDistortion }
        return "may be too low: real TCP recovers from packet loss more slowly"
    }

    /// The distortion of every figure that the time scale affects.
    package var timeScaleDistortion: String { "may be distorted by timeScale \(timeScale)" }

    /// What the scenario itself hides of a figure, with any driver.
    private func limit(of figure: Figure) -> String? {
        let endless = faults.filter { $0.end ?? duration >= duration }
        switch figure {
        case .deadServed, .deadListed:
            let isCutShort = endless.contains { planned in
                switch planned.fault {
                case .powerLoss(let parties), .pause(let parties):
                    parties.contains { $0.broker != nil } && planned.start + timings.expiry + timings.scan > duration
                default: false
                }
            }
            return isCutShort ? "may be too low: the run ends before the broker's timeout" : nil
        case .longestWait where endless.contains(where: { !$0.cutLinks.isEmpty }):
            return "may be too low: the run ends during a cut"
        default: return nil
        }
    }

    /// Whether a fault drops all packets of a link.
    private var silencesLinks: Bool {
        faults.contains {
            switch $0.fault {
            case .cut, .halfOpen, .powerLoss: true
            default: false
            }
        }
    }

    /// Whether a fault drops a share of the packets.
    var losesPackets: Bool {
        faults.contains { if case .loss(_, let perMille) = $0.fault { perMille > 0 } else { false } }
    }

    private var restartsBroker: Bool {
        faults.contains { planned in
            switch planned.fault {
            case .move: true
            case .kill(let parties, _), .stop(let parties), .powerLoss(let parties):
                planned.end ?? duration < duration && replicas.indices.contains { parties.contains(.broker($0)) }
            default: false
            }
        }
    }
}

extension Figure {
    /// Whether it counts what late heartbeats, lookups, sends or pulls cause.
    fileprivate var growsWithPacketLoss: Bool {
        ![.timeToNotice, .gossipBytes, .zombies, .deadServed, .deadListed].contains(self)
    }
}
