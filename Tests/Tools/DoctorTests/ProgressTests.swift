import Remoting
import Simulator
import TestSupport
import TestTraits
import Testing

@testable import Doctor

/// A broker replays the first sample of a real group for 18 s, and then the second.
@Suite struct ProgressTests {
    /// The group, the seconds that the verdict takes, and a part of the report. Those that take 30 s are stuck, and those
    /// that take 5 s are ahead of their queues.
    private static let groups: [(String, Int, String)] = [
        ("sql-refused", 30, "enablePropertyFilter"), ("orderly-last-message", 30, "the listener is blocked"),
        ("pop-blocks", 30, "thread dumps"), ("grpc-fifo-blocks", 30, "waited for 510 s"),
        ("proxy-gone", 30, "no member is online"), ("spring", 30, "pull consumers share the queues"),
        ("hidden-pull-old-topic", 30, "stuck in broker-b queue 1; a message has waited for 155 s"),
        ("sql-refused-2", 30, "stuck in broker-b queue 2 and broker-b queue 3;"),
        ("ok-proxy-quiet", 0, "nobody may be running"), ("ok-proxy-broadcast", 0, "not checked  progress"),
        ("ok-retry", 0, "ok           listeners"), ("ok-lite-rare-tag", 0, "commits rarely"),
        ("ok-backlog-1s", 20, "catches up"), ("ok-backlog-orderly-live", 20, "catches up"),
        ("ok-backlog-pop", 20, "catches up"), ("ok-edge-4-300", 20, "catches up"),
        ("x-again", 5, "beyond the end of broker-a queue 0 and broker-a queue 3"),
        // The rule's known errors: a hung member that still fetches, and a message of 90 s at the end of a backlog.
        ("grpc-blocks", 0, "ok           progress"), ("ok-backlog-slow-90", 30, "stuck in broker-a queue 1;"),
    ]

    @Test(arguments: groups) func verdict(group: String, seconds: Int, text: String) throws {
        let site = Site()
        let report = try replay(group, at: site)
        #expect(
            report.failures == ([5, 30].contains(seconds) ? [.progress] : []) && report.text.contains(text),
            "\(report.text)")
        #expect(site.seconds == seconds && site.notices.count == (seconds > 5 ? 1 : 0))
    }

    /// No number in a broker's answer crashes the command.
    @Test(.slow, arguments: 0..<UInt64(60)) func extremeNumbers(seed: UInt64) throws {
        let group = Self.groups[Int(seed) % Self.groups.count].0
        #expect(try !replay(group, at: Site(), numbers: ExtremeNumbers(seed: seed, oneIn: 5)).text.isEmpty)
    }

    @Test func aMixedGroupIsStuckWhicheverMemberSentTheLastHeartbeat() throws {
        let report = try replay("spring", at: Site(), edit: .replace(203, "PASSIVELY", "ACTIVELY"))
        #expect(report.failures == [.progress], "\(report.text)")
    }

    /// A broker reads the queue's end first, so a busy group can seem to be ahead for a moment.
    @Test(arguments: [(1, false), (0, true)]) func onlyALagThatStaysNegativeFails(step: Int, fails: Bool) throws {
        let (site, port) = (Site(), Port(.broker(), routes: [:]))
        port.name = "a"
        port.rewrite = { [unowned port] request, answer in
            guard request.code == 208 else { return }
            let end = 10 + step * port.requests.count
            let queue =
                #"{"brokerName":"a","queueId":0,"topic":"T"}:{"brokerOffset":\#(end),"consumerOffset":\#(end + 1)}"#
            answer = .response(to: request, code: 0, body: Array(#"{"offsetTable":{\#(queue)}}"#.utf8))
        }
        try site.addNameServer("T", on: [("a", site.open(port))])
        let report = try site.examine("g", reading: "T")
        #expect(report.text.contains("will skip messages") == fails && report.clientFails == fails, "\(report.text)")
    }

    private func replay(_ group: String, at site: Site, edit: GroupTests.Edit? = nil, numbers: ExtremeNumbers? = nil)
        throws -> DoctorReport
    {
        var numbers = numbers
        let offsets = try #require(Capture.watched.first { $0.request == 208 && $0.fields["consumerGroup"] == group })
        let (port, topic) = (Port(.broker(), routes: [:]), offsets.fields["topic"] ?? "")
        port.name = offsets.broker
        port.rewrite = { [unowned world = site.world, change = site.world.time + 18_000_000_000] request, answer in
            let samples = Capture.watched.filter {
                $0.request == request.code && $0.fields.allSatisfy { request[$0] == $1 }
            }
            if let sample = world.time < change ? samples.first : samples.last { answer = sample.answer(to: request) }
            edit?.apply(request, &answer)
            if let body = numbers?.applied(to: String(decoding: answer?.body ?? [], as: UTF8.self)) {
                answer?.body = Array(body.utf8)
            }
        }
        let count = Int32(LooseJSON(Array(offsets.body.utf8))["offsetTable"].entries?.count ?? 0)
        try site.addNameServer(topic, on: [(port.name, site.open(port))]) { $0.queueDatas[0].readQueueNums = count }
        return try site.examine(group, reading: topic)
    }
}
