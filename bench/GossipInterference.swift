import Basics
import Glibc
import GossipBench
import Load
import Platform

/// What gossip costs those who ask for routes, and in memory (G8). Three clusters of three nodes run side by side, with gossip off, observing and
/// replicating; one node of each is asked in turn, so that whatever else the machine does meets all alike.
final class GossipInterference {
    private let hearsay: String
    private let brokers: Int
    private let differing: Int
    private static let topics = 10

    init(hearsay: String, brokers: Int, differing: Int) {
        self.hearsay = hearsay
        self.brokers = brokers
        self.differing = differing
    }

    func run(rounds: Int, lookups: Int) throws -> BenchSection {
        var section = BenchSection(
            "interference",
            "Route lookups of one of three nodes, \(brokers) brokers of which \(differing) differ (\(rounds) rounds, alternating)",
            columns: [
                "gossip", "p50 us", "p99 us", "p99 ratio to off, median", "resident MiB", "B per broker more than off",
                "p99 ratio to off",
            ])
        let modes = ["off", "observe", "replicate"]
        let fleet = BrokerFleet(count: brokers, topics: Self.topics)
        let common = BrokerFleet(count: brokers - differing, topics: Self.topics)
        var clusters: [GossipNodes] = []
        defer { for cluster in clusters { cluster.stopAll() } }
        var held: [BlockingConnection] = []
        for mode in modes {
            let nodes = try GossipNodes(count: 3, hearsay: hearsay, mode: mode)
            clusters.append(nodes)
            for index in 0..<3 { try nodes.start(index) }
            // All of them with the first node, the differing ones not with the others.
            held += try fleet.register(at: nodes.addresses.prefix(1))
            held += try common.register(at: nodes.addresses.dropFirst())
        }
        // Differences are known, reported and, where they may be, learned by then.
        sleep(10)
        let resident = clusters.map { $0.residentBytes(0) }
        // By mode and round.
        var times = [[Sample]](repeating: [], count: modes.count)
        for _ in 0..<rounds {
            for index in modes.indices {
                times[index].append(try latencies(of: clusters[index].addresses[0], count: lookups))
            }
        }
        let all = times.map { Sample($0.flatMap(\.values)) }
        withExtendedLifetime(held) {}
        for (index, mode) in modes.enumerated() {
            let ratios = zip(times[index], times[0]).map { $0.quantile(0.99) / $1.quantile(0.99) }
            let p99 = all[index].quantile(0.99)
            let ratio = p99 / all[0].quantile(0.99)
            let more = Double(resident[index] - resident[0]) / Double(brokers)
            section.add(
                .text(mode), .tenths(all[index].quantile(0.5)), .tenths(p99), .hundredths(median(ratios)),
                .tenths(Double(resident[index]) / 1_048_576), .count(Int(more)), .hundredths(ratio))
            if index > 0 {
                section.goal("G8 p99 of lookups against off, \(mode)", ratio, atMost: 1.02)
            }
        }
        let room = Double(resident[1] - resident[0] - 262_144) / Double(brokers)
        section.goal("G8 memory per broker beyond 256 KB, observe, B", room, atMost: 150)
        section.notes = [
            "Sequential lookups on one connection, \(lookups) per round. The percentiles are those of all lookups, "
                + "except in the column of the median, which compares each round with gossip off in the same round. "
                + "Memory includes the stored registrations (\(Self.topics) topics per broker)."
        ]
        return section
    }

    private func median(_ values: [Double]) -> Double { values.sorted()[values.count / 2] }

    private func latencies(of address: Address, count: Int) throws -> Sample {
        let connection = BlockingConnection(to: address)
        var times: [Double] = []
        for lookup in 0..<count {
            let topic = BrokerFleet.topic(lookup % Self.topics, of: lookup % max(1, (brokers - differing) / 10))
            let begin = monotonicNanoseconds()
            guard connection?.route(topic)?.code == 0 else {
                throw LoadError(.wrongAnswer, "look up \(topic) at \(address): no route")
            }
            times.append(Double(monotonicNanoseconds() - begin) / 1_000)
        }
        return Sample(times)
    }
}
