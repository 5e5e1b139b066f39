import Basics
import Remoting
import Testing

@testable import Doctor

/// Orders is on master a (10.0.0.1:9876), and Refunds on master b.
@Suite struct ClusterTests {
    private let site = Site()

    /// - Parameter problems: members of a Hearsay node's status; nil for Apache's NameServer 5.5.1.
    private func open(problems: String? = nil, change: (inout TopicRouteData) -> Void = { _ in }) throws -> Port {
        var routes = try ["a", "b"].map { name in
            let port = Port(.broker(), routes: [:])
            port.name = name
            return Site.route(on: [(name, try site.open(port))])
        }
        change(&routes[1])
        let obstacles = (problems?.isEmpty ?? true ? "" : ",") + #""obstacles":[]"#
        let findings = problems?.contains(#""openFindings""#) == true ? "" : #""openFindings":[],"#
        let status = """
            {\(findings)"node":"n","software":"hearsay","uptimeMillis":900000,"wallMillis":1,"events":[],"lastEventSequence":0,
            "totals":{"brokers":1,"groups":1,"topics":1,"clusters":1},
            "counters":{"requests":0,"registrations":0,"heartbeats":0,"lookups":0,"lookupMisses":0},
            "brokers":[{"cluster":"C","name":"a","id":0,"address":"10.0.0.1:9876","ageMillis":0,"registrationAgeMillis":0,
            "timeoutMillis":120000,"topics":1}],\(problems ?? "")\(problems?.contains(#""obstacles""#) == true ? "" : obstacles)}
            """
        let server = Port(.nameServer, routes: ["Orders": routes[0], "Refunds": routes[1]])
        server.rewrite = { request, answer in
            if request.code == 29_001 { answer = .response(to: request, code: 0, body: Array(status.utf8)) }
            if problems == nil { answer?.version = 515 }
        }
        site.nameServers = [try site.open(server)]
        return server
    }

    /// The member `openFindings` with one finding. `members` is a list in JSON.
    private static func finding(_ head: String, members: String = "[]", _ more: String = #""topics":[],"topicCount":0"#)
        -> String
    {
        #""openFindings":[{"head":{\#(head)},"members":\#(members),\#(more)}]"#
    }

    private static func view(port: Int, _ members: String) -> String {
        #""views":[{"name":"v","port":\#(port),"rules":"","unmapped":[],"isAsked":true,\#(members)}],"#
    }

    private static let clashes = AddressView.clashes(["a:0", "c:0"].map { ($0, Address(host: "h", port: 1)) })
    private static let clash = finding(#""problem":"addressClash","subject":"v""#, members: "\(clashes)")
    private static let problems: [(String, Bool, String)] = [
        (#""contested":[{"name":"a","id":0,"sinceMillis":1,"addresses":["x:1","y:1"]}]"#, true, "brokerRole=SLAVE"),
        (finding(#""problem":"sharedAddress","subject":"10.0.0.1:9876","brokers":"a:0, c:0""#), true, "a:0 and c:0"),
        (view(port: 9_876, #""clashes":\#(clashes)"#) + clash, true, "view v"),
        (
            view(port: 9_876, #""clashes":[],"changedIDs":["a"]"#)
                + finding(#""problem":"changedBrokerID","subject":"v""#, members: #"["a"]"#), true, "view v"
        ),
        (view(port: 19_876, #""clashes":\#(clashes)"#) + clash, false, "10% full\n"),
        (
            #""obstacles":[{"broker":"a","kind":"masterFailed"}],"topics":{"inUse":[],"inUseCount":0,"digests":[],"outages":[{"problem":"unreachableTopics","broker":"a","topics":["Orders"],"count":1}]},"#
                + finding(
                    #""problem":"unreachableTopics","subject":"a""#, #""broker":"a","topics":["Orders"],"topicCount":1"#
                ),
            false, "a NameServer reports that 1 topic"
        ),
    ]

    @Test(arguments: problems) func aNodesProblemsAboutTheRouteAreRepeated(problems: String, fails: Bool, text: String)
        throws
    {
        _ = try open(problems: problems)
        for question in [Question.producer(of: ["Orders"]), .producer(of: []), .group("billing", reading: "Orders")] {
            let report = try site.examine(question)
            #expect(report.failures == (fails ? [.broker] : []), "\(report.text)")
            #expect(question.group != nil || report.text.contains(text), "\(report.text)")
        }
        #expect(try !site.examine(.producer(of: ["Refunds"])).text.contains("reports"))
    }

    @Test func theOutageOfAnotherTopicIsNotQuoted() throws {
        _ = try open(problems: try #require(Self.problems.last).0.replacing("Orders", with: "Stock"))
        #expect(try !site.examine(.producer(of: ["Orders"])).text.contains("Stock"))
    }

    @Test(arguments: ["C", "another"]) func aTopicOnOneMasterOfItsClusterIsARemark(cluster: String) throws {
        let server = try open { $0.brokerDatas[0].cluster = cluster }
        let report = try site.examine(.producer(of: ["Orders"]))
        let command = "plan: hearsay admin topic create Orders --cluster C --spread --dry-run -n 10.0.0.3:9876\n"
        #expect(report.isOK && report.text.contains(command) == (cluster == "C"), "\(report.text)")
        #expect(Set(server.requests.map(\.code)) == [105, 106])
    }

    @Test(arguments: [(Int64(0), "broker"), (1, "slave")]) func metricsBlameOnlyTheBrokersTopic(id: Int64, step: String)
        throws
    {
        _ = try open { $0.brokerDatas[0].brokerAddrs[id] = "10.0.0.2:1" }
        let series = ["Orders", "Refunds"].map {
            #"hearsay_doctor_consecutive_failures{topic="\#($0)",group="",step="\#(step)"}"#
        }
        var metrics = DoctorMetrics(after: Array("junk\n\(series[0]) 7\n\(series[1]) 2\n".utf8))
        metrics.add(
            try site.examine(.producer(of: ["Orders", "Refunds", "Refunds"])), at: WallTime(milliseconds: 5_000))
        let lines = metrics.text.split(separator: "\n").filter {
            !$0.hasPrefix("#") && !$0.hasSuffix(" 0") && !$0.contains("passed") && !$0.contains("check=")
        }
        let expected = """
            hearsay_doctor_step{topic="Refunds",group="",step="\(step)",result="failed"} 1
            \(series[1]) 3
            hearsay_doctor_last_run_timestamp_seconds{topic="Orders",group=""} 5
            hearsay_doctor_last_run_timestamp_seconds{topic="Refunds",group=""} 5
            """
        #expect(lines.joined(separator: "\n") == expected)
        #expect(metrics.text.contains(#"check="Orders"} 0"#) && metrics.text.contains(#"check="Refunds"} \#(1 - id)"#))
    }

    @Test(arguments: ["b", "a"]) func onlyADrainExcusesAStoppedMaster(drained: String) throws {
        _ = try open(problems: #""drained":[{"name":"\#(drained)","isForced":false}]"#) {
            $0.brokerDatas[0].brokerAddrs = [1: "10.0.0.2:9876"]
            let other = Site.route(on: [("a", Address(host: "10.0.0.1", port: 9_876))])
            $0.brokerDatas += other.brokerDatas
            $0.queueDatas += other.queueDatas
        }
        for report in try site.examine([.producer(of: ["Refunds"]), .producer(of: []), .group("g", reading: "Refunds")])
        {
            #expect(report.isOK == (drained == "b") && !report.clientFails, "\(report.text)")
        }
    }

    /// The node does not report the groups of a topic, as if it were of an earlier release or the topic had many.
    @Test(arguments: ["C", "another"]) func aLostMasterOfTheClusterMayHaveHadTheTopic(cluster: String) throws {
        _ = try open(problems: #""lost":[{"cluster":"\#(cluster)","name":"c","id":0,"address":"x:1","sinceMillis":1}]"#)
        let report = try site.examine("g", reading: "Orders")
        #expect(report.text.contains("not known whether it had this topic") == (cluster == "C") && !report.clientFails)
    }

    @Test func withoutATopicADrainedMasterDoesNotPage() throws {
        for drained in ["b", "c"] {
            let obstacles = #""obstacles":[{"broker":"\#(drained)","kind":"drained"}]"#
            _ = try open(problems: #""drained":[{"name":"\#(drained)","isForced":false}],\#(obstacles)"#) {
                $0.brokerDatas[0].brokerAddrs[0] = "10.0.0.2:1"
            }
            #expect(try site.examine(.producer(of: [])).clientFails == (drained != "b"))
        }
    }

    @Test func severalChecksEndWithOneVerdict() throws {
        _ = try open {
            $0.brokerDatas[0].brokerAddrs[0] = "10.0.0.3:9876"
            $0.brokerDatas[0].cluster = "another"
        }
        let checks = try CheckList("Refunds\nRefunds g\nRefunds h\nStock\nUsers\nOrders")
        let lines = RunSummary(try site.examine(checks.questions)).lines(colour: false)
        let expected = """
            ok           list '10.0.0.3:9876': it is well formed
            ok           NameServer 10.0.0.3:9876: it answers
            ok           topic Refunds: producers send to b
            ok           topic Refunds: consumers read from b
            ok           topic Orders: producers send to a
            ok           broker a:0 at 10.0.0.1:9876: it answers, and its disk is 10% full
            not checked  group g on Refunds and h on Refunds: no master with readable queues can be asked
            Queues of Refunds g:
            Queues of Refunds h:
            FAILED       topic Stock and Users: it has no route
            FAILED       broker b:0 at 10.0.0.3:9876: this is the port of a NameServer
            Critical checks: Refunds, Refunds g, Refunds h, Stock, Users
            Verdict: critical, because clients fail in 5 of 6 checks
            """
        #expect(lines.filter { $0.contains(":") && !$0.contains("Fix:") }.joined(separator: "\n") == expected)
        #expect(
            lines.contains {
                $0.hasSuffix("hearsay admin topic create <TOPIC> --dry-run -n 10.0.0.3:9876 --cluster <CLUSTER>")
            })

        let text = try site.examine(.producer(of: ["Refunds", "Orders"])).text
        #expect(text.contains("of Orders: no fault found\n") && text.hasSuffix("producers of Refunds keep failing"))
    }

    @Test(arguments: [false, true]) func severalChecksWithWorkingClients(losesNameServer: Bool) throws {
        _ = try open()
        if losesNameServer { site.nameServers.append(site.newHost().address) }
        let lines = RunSummary(try site.examine([.producer(of: ["Orders"]), .producer(of: ["Refunds"])])).lines(
            colour: false)
        let warning =
            "Checks with a warning: Orders, Refunds\nVerdict: a warning, because the failed steps do not stop clients"
        #expect(lines.joined(separator: "\n").hasSuffix(losesNameServer ? warning : "Verdict: no fault found"))
    }

    @Test func metricsQuoteNamesAndListStepsThatWereNotReached() throws {
        var metrics = DoctorMetrics(after: [])
        metrics.add(try site.examine("a\"\\\n", reading: "T"), at: WallTime(milliseconds: 0))
        #expect(metrics.text.contains(#"{topic="T",group="a\"\\\n",step="progress",result="notChecked"} 1"#))
    }

    @Test(arguments: [
        ("A\r\n# B\n\n A\tg # x\nA g\n", "A -, A g"), ("A\r\n\r\nA g h", "line 3: write TOPIC, or TOPIC GROUP"),
        (
            "A,g",
            "line 1: write TOPIC, or TOPIC GROUP; in a name, use 1 to 127 of the characters a-z, A-Z, 0-9, %, |, - and _"
        ),
        ("- Orders", "line 1: write TOPIC, or TOPIC GROUP, without '-'"), ("-A a-|b", "-A a-|b"),
        ("A\n| A | g |", "line 2: write TOPIC, or TOPIC GROUP, without '|'"),
        ("# A", "it names no topic; write TOPIC, or TOPIC GROUP, on each line"),
    ])
    func listsOfChecks(file: String, meaning: String) {
        do {
            let checks = try CheckList(file).questions.map { "\($0.topics[0]) \($0.group ?? "-")" }
            #expect(checks.joined(separator: ", ") == meaning)
        } catch {
            #expect("\(error)" == meaning)
        }
    }
}
