// Walks the path of clients from this host: the list, all NameServers at once, all brokers of their routes, and then the consumer
// groups. Each phase serves all questions, so a silent server costs one wait however many there are.
// The surveys only collect facts. The checks, which `DoctorReport` calls, are pure functions of these facts.
//
// Until an address has answered, it gets only requests that are harmless at any port.

import Basics
import Platform
import Remoting
import RemotingTransport

package struct Examination {
    /// Its route stands in for that of a topic which a broker may create. Asking for it puts no topic in use at any server.
    static let defaultTopic = "TBW102"

    /// For brokers.
    private let dialer: Dialer
    private let serverDialer: Dialer
    private let sends: Bool

    /// - Parameters:
    ///   - secured: the same platform with TLS, for each kind of server; nil without TLS.
    ///   - sends: whether each master of a producer gets a test message. Otherwise nothing is written.
    package init(
        platform: any Platform, secured: (nameServers: any Platform, brokers: any Platform)? = nil,
        sign: RequestSigner? = nil, timeout: Duration,
        lookUp: Dialer.NameLookup? = nil, sends: Bool = false
    ) {
        self.sends = sends
        dialer = Dialer(platform: platform, secured: secured?.brokers, sign: sign, timeout: timeout, lookUp: lookUp)
        serverDialer = Dialer(
            platform: platform, secured: secured?.nameServers, sign: sign, timeout: timeout, lookUp: lookUp)
    }

    /// Calls back with one report for each question.
    ///
    /// - Parameters:
    ///   - fullDisks: as the previous run has left them.
    ///   - unready: the same.
    ///   - onWait: gets a sentence before a group's queues are watched.
    package func run(
        _ given: ClientList, _ questions: [Question], fullDisks: FullDisks = FullDisks(),
        unready: UnreadyServers = UnreadyServers(),
        onWait: @escaping (String) -> Void = { _ in },
        completion: @escaping ([DoctorReport]) -> Void
    ) {
        resolve(given) { list, verdict in
            walk(list, questions, fullDisks) { path in
                var path = path
                path.countUnreadyServers(for: questions, after: unready)
                let first = Step(.list, "'\(given.text)'", verdict)
                var reports = questions.map { DoctorReport(list, step: first, $0, path.part(for: $0)) }
                let targets = reports.map { GroupTarget($0.question, $0.path) }
                for index in reports.indices where targets[index] == nil {
                    reports[index].forecast(isSigned: dialer.sign != nil)
                }
                GroupSurvey(dialer: dialer, targets: targets.compactMap { $0 }).examine(onWait: onWait) { checks in
                    for (index, check) in zip(targets.indices.filter { targets[$0] != nil }, checks) {
                        reports[index].add(check)
                    }
                    completion(reports)
                }
            }
        }
    }

    private func resolve(_ list: ClientList, _ done: @escaping (ClientList, Verdict) -> Void) {
        guard let url = ListURL(list.text) else { return done(list, list.verdict) }
        dialer.lookUp(url.server, dialer.timeout) { _ in
            ListDownload(url, on: dialer.platform, timeout: dialer.timeout) { outcome in
                // The words of an unrelated web page must not be dialled as host names.
                let usable = (try? outcome.get()).flatMap { $0.forJava.contains { $0 != nil } ? $0 : nil }
                done(usable ?? ClientList(""), url.verdict(on: outcome))
            }
        }
    }

    private func walk(
        _ list: ClientList, _ questions: [Question], _ fullDisks: FullDisks, _ done: @escaping (PathFacts) -> Void
    ) {
        let (survey, topics) = (ServerSurvey(dialer: serverDialer), Set(questions.flatMap(\.legalTopics)).sorted())
        let coversAllGroups = questions.contains(where: \.topics.isEmpty)
        let consumed = Set(questions.filter { $0.group != nil }.flatMap(\.legalTopics)).sorted()
        inBatches(list.addresses) { (address, done: @escaping (ServerFacts) -> Void) in
            survey.examine(address, topics: topics) { coversAllGroups ? survey.listGroups($0, done) : done($0) }
        } then: { servers in
            examineBrokers(of: PathFacts(servers, questions, fullDisks: fullDisks)) { path in
                // Proxies refuse requests other than lookups, and log that. So only a doubt causes such a request there.
                let areKnown = path.used.keys.allSatisfy { path.isIdentified($0) || path.isBehindProxy($0) }
                let isDirect = !path.used.keys.allSatisfy(path.isBehindProxy)
                inBatches(servers) { (server, done: @escaping (ServerFacts) -> Void) in
                    let isInDoubt = topics.contains {
                        !areKnown || server.routes[$0]?.unroutedTargets(of: $0).isEmpty != true
                    }
                    let hasLoneTopic = isDirect && topics.contains { server.routes[$0]?.queueDatas.count == 1 }
                    let finish: (ServerFacts) -> Void = { server in
                        // Without any broker, only a node's status can show that it refuses them.
                        guard isDirect || path.used.isEmpty else { return done(server) }
                        survey.addProblems(server) {
                            let isAbsent = $0.problems?.value?.hasAbsentMaster == true
                            survey.addDepartures(from: isAbsent ? topics : consumed, $0, done)
                        }
                    }
                    if isInDoubt || hasLoneTopic { survey.listGroups(server, finish) } else { finish(server) }
                } then: {
                    var path = path
                    (path.servers, path.diagnosis) = ($0, $0.diagnosis)
                    trySends(on: path, questions) { TypeSurvey(dialer: dialer).addTypes(to: $0, questions, done) }
                }
            }
        }
    }

    private func trySends(on path: PathFacts, _ questions: [Question], _ done: @escaping (PathFacts) -> Void) {
        guard sends else { return done(path) }
        let (masters, topics) = (path.mastersToTry(for: questions), Set(questions.flatMap(\.topics)))
        inBatches(masters) { (master, done: @escaping (SendTrial.Outcome) -> Void) in
            let hasAnswered = path.brokers[master.address] != .fails(.hung)
            let topic = path.testTopic(of: master, besides: topics)
            SendTrial.run(at: master, topic: topic, hasAnswered: hasAnswered, with: dialer, done)
        } then: {
            var path = path
            path.take(Dictionary(uniqueKeysWithValues: zip(masters, $0)))
            done(path)
        }
    }

    private func examineBrokers(of path: PathFacts, _ done: @escaping (PathFacts) -> Void) {
        let topics = Dictionary(path.used.map { ($0.key.address, $0.value) }) { $0.union($1) }
        let addresses = topics.keys.sorted()
        inBatches(addresses) {
            BrokerSurvey(dialer: dialer).examine($0, topics: topics[$0]?.sorted() ?? [], $1)
        } then: {
            var path = path
            path.take(Dictionary(uniqueKeysWithValues: zip(addresses, $0)))
            done(path)
        }
    }
}
