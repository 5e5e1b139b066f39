import Basics
import Glibc
import Remoting
import TestTraits
import Testing

@testable import Doctor

/// The time to judge a cluster follows its size. Only the thread's CPU time is compared, so the host's load does not matter.
@Suite struct GrowthTests {
    enum Situation: CaseIterable {
        case healthy, allBrokers, topicOnEachMaster, mastersDown, mastersMissingAtOneServer, behindProxy, group
    }

    private static var cpuSeconds: Double {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
    }

    private func judge(_ situation: Situation, masters count: Int) -> Double {
        let masters = (0..<count).map {
            ("b\($0)", Address(host: situation == .behindProxy ? "proxy" : "h\($0)", port: 1))
        }
        var routes = ["T": Site.route(on: masters)]
        if situation == .topicOnEachMaster {
            routes = Dictionary(uniqueKeysWithValues: masters.map { ($0.0, Site.route(on: [$0])) })
            // The remark on a topic that could be spread names the other masters of its cluster.
            for topic in routes.keys { routes[topic]?.orderTopicConf = "\(topic):2" }
        }
        let questions: [Question] =
            switch situation {
            case .allBrokers: [.producer(of: [])]
            case .group, .mastersMissingAtOneServer: [.group("G", reading: "T")]
            default: routes.keys.sorted().map { .producer(of: [$0]) }
            }
        let start = Self.cpuSeconds
        var servers = ["a", "b"].map { host in
            var server = ServerFacts(
                address: Address(host: host, port: 9_876), state: situation == .behindProxy ? .isProxy : .answers)
            (server.routes, server.groups) = (routes, routes.values.flatMap(\.brokerDatas))
            return server
        }
        if situation == .mastersMissingAtOneServer { servers[0].routes["T"] = Site.route(on: [masters[0]]) }
        var path = PathFacts(servers, questions, fullDisks: FullDisks())
        let findings = masters.map { name, address in
            let facts: BrokerFacts = situation == .mastersDown ? .fails(.silent) : .answers(.init(name: name))
            return ("\(address)", BrokerSurvey.Findings(facts: facts))
        }
        path.take(Dictionary(findings) { first, _ in first })
        let list = ClientList("a:9876;b:9876")
        let reports = questions.map { DoctorReport(list, step: Step(.list, "", .ok("")), $0, path.part(for: $0)) }
        #expect(reports.flatMap(\.steps).count { $0.kind == .broker } == count)
        #expect(reports.map(\.clientFails).contains(true) == (situation == .mastersDown))
        return Self.cpuSeconds - start
    }

    /// A square would cost 256 times as much. Sorting costs a little more than 16 times.
    @Test(.slow, arguments: Situation.allCases) func sixteenTimesTheMasters(situation: Situation) {
        let small = (0..<3).map { _ in judge(situation, masters: 50) }.sorted()[1]
        #expect(judge(situation, masters: 800) < 48 * small)
    }
}
