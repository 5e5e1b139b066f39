import Basics
import Remoting
import TestSupport
import Testing

@testable import Oracle

/// The model against what Apache's NameServers really answered.
@Suite struct CaptureTests {
    private static let answers = Repository.path("Tests/Verification/OracleTests/Captures/answers-5.5.0.recording.zlib")

    static func told(_ name: String) throws -> ToldConversations {
        name == "answers-5.5.0"
            ? try ToldConversations(recording: answers)
            : try ToldConversations(capture: Repository.path("Tests/ConformanceTests/Captures/\(name).jsonl"))
    }

    @Test("Apache's answers are allowed", arguments: ["answers-5.5.0", "nameserver-5.3.3"])
    func allowed(name: String) throws {
        var (model, answers) = (NameServerModel(startedAt: .zero), 0)
        for line in try Self.told(name).lines {
            let complaint = model.follow(line)
            // 200 levels of arrays: RocketMQ reads them, we stop at 64 (docs/settings.md).
            if name == "answers-5.5.0", line.number == 67 { continue }
            #expect(complaint == nil, "line \(line.number)")
            if case .request(_, answer: .some) = line.event { answers += 1 }
        }
        #expect(answers > 90)
    }
}

extension NameServerModel {
    /// Nothing waits for a timeout in the captures, so time stands still.
    mutating func follow(_ line: ToldConversations.Line) -> String? {
        switch line.event {
        case .closed: closed(line.connection, at: .zero)
        case .garbage(let isAnswered): return isAnswered ? "garbage is answered" : nil
        case .request(let request, let answer):
            do throws(Complaint) {
                let wallTime = WallTime(milliseconds: 1_750_000_000_000)
                try serve(request, answer: answer, on: line.connection, at: .zero, wallTime)
            } catch {
                return error.description
            }
        }
        return nil
    }
}
