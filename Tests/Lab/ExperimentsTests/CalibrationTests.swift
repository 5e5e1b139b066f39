import Foundation
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// The simulator against measurements with RocketMQ 5.5.1's brokers and Java producers.
@Suite(.slow) struct CalibrationTests {
    /// What one producer lost in one fault.
    private struct Loss: Decodable {
        var failed: Double
        /// Seconds from the fault to the start of its last failed send.
        var lastFailedS: Double
    }

    private struct MeasuredFault: Decodable {
        var producers: [String: [Loss]]
    }

    private func measured(_ row: String) throws -> [Loss] {
        let json = try #require(text(of: Repository.path("bench/results/peers/failed-sends.json")))
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try decoder.decode([MeasuredFault].self, from: Data(json.utf8)).flatMap { $0.producers[row] ?? [] }
    }

    /// Six faults at even steps of the 30 s between two registrations, as in the measurement.
    private func simulated(_ name: String, _ arm: Arm) throws -> [Loss] {
        try (0..<6).flatMap { step in
            let start = 14 + 5 * step
            let scenario = try Scenario.load(
                path: "\(CommandTests.shipped)/\(name).yaml",
                with: [
                    .init(key: "faults.1.at", value: "\(start)s"), .init(key: "nodes", value: arm.gossips ? "3" : "1"),
                ])
            var losses = scenario.clients.map { _ in Loss(failed: 0, lastFailedS: 0) }
            for event in try Simulated(scenario, arm, seed: scenario.seed).history {
                guard case .send(let client, let outcome) = event.kind, outcome.broker == nil else { continue }
                losses[client].failed += 1
                losses[client].lastFailedS = event.time - outcome.latencyMillis / 1_000 - Double(start)
            }
            return losses
        }
    }

    @Test(arguments: [
        ("apache", "failed-sends", Arm.stock), ("apacheavoiding", "failed-sends-avoiding", .stock),
        ("off", "failed-sends", .off), ("protect", "failed-sends", .protect),
        ("protectavoiding", "failed-sends-avoiding", .protect), ("drain", "failed-sends-drain", .protect),
    ])
    func mediansAreWithinAFifthOfTheMeasuredOnes(row: String, scenario: String, arm: Arm) throws {
        let (measured, simulated) = (try measured(row), try simulated(scenario, arm))
        try #require(measured.count == 30 && simulated.count == 30)
        for figure in [\Loss.failed, \.lastFailedS] {
            let medians = [measured, simulated].map { (losses: [Loss]) -> Double in
                let sorted: [Double] = losses.map { $0[keyPath: figure] }.sorted()
                return (sorted[14] + sorted[15]) / 2
            }
            #expect(abs(medians[1] - medians[0]) <= medians[0] / 5, "measured and simulated: \(medians)")
        }
    }
}
