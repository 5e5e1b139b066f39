import Basics
import Foundation
import GossipCore
import NameServerNode
import Remoting
import Simulator

/// A run of scripts/mutants/planted.json, in which one check catches a planted bug. scripts/mutants/planted compiles this file too.
struct PlantedBugRun: Decodable, Sendable {
    private struct Row: Decodable {
        var name: String
        var runs: [PlantedBugRun]
    }

    private enum CodingKeys: CodingKey { case check, mode, seed, script, drawsWorld, duration, stop }

    private(set) var bug = ""
    /// "invariant N" of docs/internals/simulator.md, or "route" for an entry of `expectedRoutes`.
    let check: String
    let mode: String
    let seed: UInt64
    /// A key of `scripts`, to be played instead of the seed's faults.
    let script: String?
    /// Whether the seed also chooses the brokers and settings, as in `hearsay simulate`.
    let drawsWorld: Bool?
    /// For how long faults are injected, in seconds.
    let duration: Int
    /// When the run ends, in seconds: a little after the violation. Nil if that comes after the faults have ended.
    let stop: Int?

    static func all(inTable path: String) throws -> [PlantedBugRun] {
        try JSONDecoder().decode([Row].self, from: Data(contentsOf: URL(filePath: path))).flatMap { row in
            row.runs.map { run in
                var named = run
                named.bug = row.name
                return named
            }
        }
    }

    /// Plays the run. Returns the first check that fails, a colon and its message; nil if all pass.
    func failure() -> String? {
        guard let mode = GossipMode(name: mode) else { return "table: there is no mode \(mode)" }
        let faults = script.flatMap { Self.scripts[$0] }
        if let script, faults == nil { return "table: there is no script \(script)" }
        var options = SimulationOptions(cluster: cluster(in: mode))
        options.duration = .seconds(duration)
        options.stopAt = stop.map { .seconds($0) }
        options.script = faults
        if check == "route" { return routeFailure(options) }
        if drawsWorld != true { options.checksAnswers = [32, 35, 37, 38].map { "invariant \($0)" }.contains(check) }
        return Simulation(options).run().violation.map { "invariant \($0.number): \($0.text)" }
    }

    private func cluster(in mode: GossipMode) -> ClusterOptions {
        var cluster = ClusterOptions(seed: seed)
        (cluster.mode, cluster.clients) = (mode, 1)
        if drawsWorld == true {
            (cluster.nodes, cluster.clients) = (3, 2)
            cluster.drawWorld()
        }
        switch bug {
        // A few brokers are listed rather than sketched.
        case "decodeUnchecked": cluster.brokers = 60
        case "snapshotAtOnce":
            (cluster.nodes, cluster.brokers, cluster.topicsPerBroker, cluster.hasShadows) = (2, 100, 300, false)
        case "trustDuplicates": cluster.nodes = 4
        // Where all compare with all, 33 finds it first.
        case "divergenceForEver": (cluster.nodes, cluster.degree, cluster.nameServersPerBroker) = (4, 2, 4)
        // Without probes, modes off and observe answer byte for byte alike.
        case "observeHolds": cluster.traits = [.noProbes]
        // The shadow would show it first (39).
        case "forgetFloor", "learnedForEver": (cluster.brokersListen, cluster.hasShadows) = (false, false)
        // Request 106 would show the node what it lacks.
        case "emptyIsComplete": cluster.adjustNode = { options, _ in options.otherNodes = [] }
        // A node that remembers its brokers would be ready because they are back.
        case "handoverNeverEnds": cluster.adjustNode = { options, _ in options.remembersBrokers = false }
        case "zoneUntold": cluster.traits = [.zones]
        case "smallestUntold": cluster.traits = [.notifyMinBrokerIdChanged]
        case "gateStaysOpen": (cluster.traits, cluster.nomads) = ([.gateUnknownTopics], 1)
        case "oneWitness", "learnedOnOneWord", "provisionalForEver":
            cluster.adjustNode = { options, _ in options.gossip?.settings.witnesses = 2 }
        case "usualTimeoutShown": (cluster.nomads, cluster.hasOwnTimeouts) = (1, true)
        case "anyKeyFits": cluster.traits = [.strangers]
        case "timingsUntold": cluster.traits = [.mistakes]
        case "editsGiveWay": cluster.traits = [.tampering]
        case "oneBrokerMore": cluster.traits = [.refusals]
        case "returnUntold": cluster.traits = [.accounts]
        default: break
        }
        return cluster
    }

    /// For the bugs that no invariant catches: whether node 1 must name broker 1 in the route of a topic, a second before the end.
    private static let expectedRoutes = [
        // An excluded broker stays in the route of a topic that only it has.
        "lastRouteExcluded": (topic: "only-broker-1", hasBroker: true),
        // A node that is cut off from a broker learns of its kill from the peers.
        "doubtsUnreported": (topic: "topic-0", hasBroker: false),
    ]

    private func routeFailure(_ plain: SimulationOptions) -> String? {
        guard let expected = Self.expectedRoutes[bug], let stop else { return "table: \(bug) has no expected route" }
        var (options, hasBroker) = (plain, Bool?.none)
        options.checksAnswers = false
        options.script = { run in
            plain.script?(run)
            let request = RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": expected.topic])
            run.at(Double(stop - 1)) { [unowned run] in
                run.cluster.administrator.send(request, to: 0) { result in
                    hasBroker = (try? result.get()).map {
                        String(decoding: $0.body, as: UTF8.self).contains("10.1.0.1:")
                    }
                }
            }
        }
        _ = Simulation(options).run()
        guard let hasBroker else { return "lookup: no response" }
        return hasBroker == expected.hasBroker
            ? nil : "route: \(expected.topic) \(hasBroker ? "has" : "lacks") broker 1"
    }

    private static let scripts: [String: @Sendable (Simulation) -> Void] = [
        "noFault": { _ in },
        "strangerVisits": { $0.at(5, .oddity(.visit(.otherKey), node: 0)) },
        "brokerDies": WrittenRuns.brokerDies,
        "brokerIsKilled": WrittenRuns.brokerIsKilled,
        "brokerIsKilledDuringCut": WrittenRuns.brokerIsKilledDuringCut,
        "changeIsMissed": WrittenRuns.changeIsMissed,
        "closeAtOneNode": WrittenRuns.closeAtOneNode,
        "droppedTopic": WrittenRuns.droppedTopic,
        "goodbyeOvertakesHeartbeat": WrittenRuns.goodbyeOvertakesHeartbeat,
        "goodbyeToOneNode": WrittenRuns.goodbyeToOneNode,
        "heardAgainElsewhere": WrittenRuns.heardAgainElsewhere,
        "heardByOneNode": WrittenRuns.heardByOneNode,
        "heardByOneNodeForLong": WrittenRuns.heardByOneNodeForLong,
        "largeSnapshot": WrittenRuns.largeSnapshot,
        "learnedBrokerDies": WrittenRuns.learnedBrokerDies,
        "learnedBrokerDropsTopic": WrittenRuns.learnedBrokerDropsTopic,
        "learnedBrokerIsKilled": WrittenRuns.learnedBrokerIsKilled,
        "linkGoesDead": WrittenRuns.linkGoesDead,
        "manyDieTogether": WrittenRuns.manyDieTogether,
        "masterRestarts": WrittenRuns.masterRestarts,
        "nodeHearsNobody": WrittenRuns.nodeHearsNobody,
        "nodeRestarts": WrittenRuns.nodeRestarts,
        "oneWitnessAfterRestart": WrittenRuns.oneWitnessAfterRestart,
        "orderChanges": WrittenRuns.orderChanges,
        "otherTimings": WrittenRuns.otherTimings,
        "peerStandsStill": WrittenRuns.peerStandsStill,
        "peersDiffer": WrittenRuns.peersDiffer,
        "permissionWiped": WrittenRuns.permissionWiped,
        "permissionWipedAtOneNode": WrittenRuns.permissionWipedAtOneNode,
        "rejectsBriefly": WrittenRuns.rejectsBriefly,
        "restartsAfterDrop": WrittenRuns.restartsAfterDrop,
        "restartDuringSilence": WrittenRuns.restartDuringSilence,
        "restartInTurn": WrittenRuns.restartInTurn,
        "troubleAfterCalm": WrittenRuns.troubleAfterCalm,
        "twoLives": WrittenRuns.twoLives,
        "twoNodesLackOthers": WrittenRuns.twoNodesLackOthers,
        "twoOfOneName": WrittenRuns.twoOfOneName,
        "unregistrationDuringLease": WrittenRuns.unregistrationDuringLease,
        "witnessLosesBroker": WrittenRuns.witnessLosesBroker,
        "writesAtOneNode": WrittenRuns.writesAtOneNode,
        "writesOnBothSides": WrittenRuns.writesOnBothSides,
        "writtenThenEdited": WrittenRuns.writtenThenEdited,
    ]
}
