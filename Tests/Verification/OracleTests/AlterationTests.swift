import Basics
import Remoting
import Testing

@testable import Oracle

/// Apache's answers, each changed in one thing that a client would notice: the model must find every one.
@Suite struct AlterationTests {
    /// How a body is changed; nil where there is nothing to change.
    struct Alteration: Sendable {
        let name: String
        let codes: Set<Int32>
        let change: @Sendable (String) -> String?

        init(_ name: String, _ codes: Set<Int32>, _ change: @escaping @Sendable (String) -> String?) {
            (self.name, self.codes, self.change) = (name, codes, change)
        }

        init(_ name: String, _ codes: Set<Int32>, _ old: String, _ new: String) {
            self.init(name, codes) { body in
                guard let range = body.firstRange(of: old) else { return nil }
                return body.with(new, in: range)
            }
        }
    }

    static let all = [
        Alteration("a wrong read queue count", [105], #""readQueueNums":"#, #""readQueueNums":1"#),
        Alteration("a wrong write queue count", [105], #""writeQueueNums":"#, #""writeQueueNums":1"#),
        Alteration("a permission too many", [105], #""perm":4"#, #""perm":6"#),
        Alteration("a permission too few", [105], #""perm":6"#, #""perm":4"#),
        Alteration("the inherit bit lost", [105], #""perm":7"#, #""perm":6"#),
        Alteration("another flag", [105], #""topicSysFlag":"#, #""topicSysFlag":1"#),
        Alteration("another cluster", [105, 106], #""cluster":""#, #""cluster":"x"#),
        Alteration("an acting master", [105, 106], #""enableActingMaster":false"#, #""enableActingMaster":true"#),
        Alteration("no acting master", [105, 106], #""enableActingMaster":true"#, #""enableActingMaster":false"#),
        Alteration("another broker name", [105, 106, 901], #""brokerName":""#, #""brokerName":"x"#),
        Alteration("another address of the master", [105], #""brokerAddrs":{"0":""#, #""brokerAddrs":{"0":"1"#),
        Alteration(
            "another address in the list of clusters", [106, 901], #""brokerAddrs":{0:""#, #""brokerAddrs":{0:"1"#),
        Alteration("a slave for a master", [105], #""brokerAddrs":{"0":""#, #""brokerAddrs":{"1":""#),
        Alteration("the dialect of old clients", [105], #""brokerAddrs":{"0":""#, #""brokerAddrs":{0:""#),
        Alteration("a missing slave", [105, 106, 901]) { body in
            body.firstMatch(of: /("?0"?:"[^"]*"),"?[0-9]+"?:"[^"]*"/).map { match in
                body.with(String(match.1), in: match.range)
            }
        },
        Alteration("a topic too many", [206, 224, 311, 312, 313], #""topicList":["#, #""topicList":["stray","#),
        Alteration("a missing topic", [206, 224, 311, 312, 313]) { body in
            body.firstMatch(of: /\["[^"]*",/).map { body.with("[", in: $0.range) }
        },
        Alteration("another value", [103, 219], #"":"diffns:1"#, #"":"diffns:2"#),
        Alteration("another version", [322], #""counter":"#, #""counter":1"#),
        Alteration("another time of a version", [322], #""timestamp":"#, #""timestamp":1"#),
        Alteration("no filter servers", [105]) { body in
            body.firstMatch(of: /"filterServerTable":{"[^}]*}/).map {
                body.with(#""filterServerTable":{}"#, in: $0.range)
            }
        },
        Alteration("no zone", [105, 106]) { body in
            body.firstMatch(of: /,"zoneName":"[^"]*"/).map { body.with("", in: $0.range) }
        },
    ]

    @Test("Each is found wherever it is") func found() throws {
        var model = NameServerModel(startedAt: .zero)
        var changed = Array(repeating: 0, count: Self.all.count)
        for line in try CaptureTests.told("answers-5.5.0").lines {
            if case .request(let request, answer: .some(let answer)) = line.event {
                for (place, alteration) in Self.all.enumerated()
                where changed[place] < 20 && alteration.codes.contains(request.code) {
                    guard let body = alteration.change(String(decoding: answer.body, as: UTF8.self)) else { continue }
                    changed[place] += 1
                    #expect(
                        model.accepts(request, answer, body: body) == false, "\(alteration.name), line \(line.number)")
                }
            }
            _ = model.follow(line)
        }
        for (place, alteration) in Self.all.enumerated() { #expect(changed[place] > 0, "\(alteration.name)") }
    }

    @Test("No topic for one that is there, and the other way round") func wrongCodes() throws {
        var (model, changed) = (NameServerModel(startedAt: .zero), 0)
        for line in try CaptureTests.told("answers-5.5.0").lines {
            if case .request(let request, answer: .some(var answer)) = line.event, request.code == 105 {
                if answer.code == 0 {
                    (answer.code, answer.body) = (17, [])
                    answer.remark =
                        "No topic route info in name server for the topic: \(request["topic"] ?? "null")\n"
                        + "See https://rocketmq.apache.org/docs/bestPractice/06FAQ for further details."
                } else {
                    (answer.code, answer.body, answer.remark) = (0, TopicRouteData().encoded(), nil)
                }
                // Where a zone is asked for, brokers that are left out may make it so.
                if request["__ZONE_MODE"] == nil { #expect(!model.accepts(request, answer), "line \(line.number)") }
                changed += 1
            }
            _ = model.follow(line)
        }
        #expect(changed > 100)
    }
}

extension NameServerModel {
    /// Whether it would let an answer pass.
    fileprivate func accepts(_ request: RemotingCommand, _ answer: RemotingCommand, body: String? = nil) -> Bool {
        var (copy, answer) = (self, answer)
        if let body { answer.body = Array(body.utf8) }
        return copy.follow(.init(number: 0, connection: 0, event: .request(request, answer: answer))) == nil
    }
}

extension String {
    fileprivate func with(_ text: String, in range: Range<Index>) -> String {
        var changed = self
        changed.replaceSubrange(range, with: text)
        return changed
    }
}
