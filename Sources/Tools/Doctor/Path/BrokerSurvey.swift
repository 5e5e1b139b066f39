import Basics
import ClusterView
import Remoting
import RouteClient

/// What a broker's advertised address has answered.
enum BrokerFacts: Equatable {
    struct Answers: Equatable {
        /// The broker group that is there; nil if no answer has named it.
        var name: String?
        /// Whether it runs 5.x, whose topics have a message type.
        var keepsTypes = false
        var missingTopics: Set<String> = []
        /// The refusal of one of the client's topics.
        var denial: Denial?
        var deniedTopics: [String: Denial] = [:]

        func isOther(than group: String) -> Bool { name != nil && name != group }
    }

    case answers(Answers)
    case denies(Denial)
    case isProxy, isNameServer
    case fails(PortFailure)

    /// Leaves out what concerns only other topics.
    func about(_ topics: [String]) -> BrokerFacts {
        guard case .answers(var answers) = self else { return self }
        let denials = topics.compactMap { answers.deniedTopics[$0] }
        if denials.count == topics.count, let denial = denials.first { return .denies(denial) }
        answers.missingTopics.formIntersection(topics)
        answers.denial = denials.first
        return .answers(answers)
    }
}

/// Finds out who is at a broker's address.
///
/// Brokers up to 4.9.0 ignore requests that they do not know, so the greeting is request 202, which every version answers
/// with its name. Request 26 would return more, including passwords, and is never sent.
struct BrokerSurvey {
    struct Findings {
        var facts: BrokerFacts
        /// Nil if it was not asked.
        var disk: DiskReport?
        var loss = PacketLoss()
    }

    let dialer: Dialer

    /// Request 202. Every broker has the topic that nil stands for.
    static func greeting(_ topic: String?) -> RemotingCommand {
        RemotingCommand(request: RequestCode.getTopicStatsInfo, fields: ["topic": topic ?? "SELF_TEST_TOPIC"])
    }

    /// - Parameter topics: those whose routes have this address.
    func examine(_ text: String, topics: [String], _ done: @escaping (Findings) -> Void) {
        func end(_ facts: BrokerFacts) { done(Findings(facts: facts)) }
        guard let address = Address(asInJava: text[...]) else { return end(.fails(.refused("it is not host:port"))) }
        dialer.greet(address, with: Self.greeting(topics.first)) { outcome in
            switch (outcome, Denial(try? outcome.get())) {
            case (.failure(.hung), _): explainSilence(at: address, done)
            case (.failure(let failure), _): end(.fails(failure))
            case (_, .other(let remark)): ruleOutNameServer(at: address, done) { end(.denies(.other(remark))) }
            case (.success(let first), .lacks(let right)):
                // The account may have a right on another topic, or on the cluster.
                measureAndInspect(address, topics, after: first) {
                    var found = $0
                    if case .answers(let answers) = found.facts, answers.name == nil, answers.missingTopics.isEmpty {
                        found.facts = .denies(.lacks(right))
                    }
                    done(found)
                }
            // With ACL 1.0, each further request would log another stack trace.
            case (_, let denial?): end(.denies(denial))
            case (.success(let first), nil):
                let proceed = { measureAndInspect(address, topics, after: first, done) }
                if [ResponseCode.success, ResponseCode.topicNotExist].contains(first.code) { return proceed() }
                ruleOutNameServer(at: address, done, otherwise: proceed)
            }
        }
    }

    /// A port that ignores the greeting hangs, unless it is an old NameServer's or the path loses large answers. The answer
    /// is large if the topic has more than about ten queues.
    private func explainSilence(at address: Address, _ done: @escaping (Findings) -> Void) {
        func asServer(_ done: @escaping (Findings?) -> Void) { ruleOutNameServer(at: address, done) { done(nil) } }
        func asBroker(_ done: @escaping (Findings?) -> Void) {
            dialer.greet(address, with: Self.greeting(nil)) { outcome in
                guard case .success(let small) = outcome else { return done(nil) }
                measureAndInspect(address, [], after: small) { done($0.loss.stopsReading ? $0 : nil) }
            }
        }
        let finish: ([Findings?]) -> Void = { done($0[0] ?? $0[1] ?? Findings(facts: .fails(.hung))) }
        gather([asServer, asBroker], finish) { attempt, done in attempt(done) }
    }

    /// NameServers and proxies refuse or ignore the greeting, and answer a lookup. Only a proxy also accepts the probe.
    private func ruleOutNameServer(
        at address: Address, _ done: @escaping (Findings) -> Void, otherwise: @escaping () -> Void
    ) {
        dialer.greet(address, with: RemotingCommand(inspectingRouteOf: Examination.defaultTopic)) { outcome in
            guard let lookup = (try? outcome.get()).map(CallResult.success),
                lookup.code == ResponseCode.topicNotExist || lookup.isNotReady || lookup.hasLostAllBrokers
                    || lookup.body?.isEmpty == false
            else { return otherwise() }
            dialer.ask(address, [RemotingCommand(request: RequestCode.checkClientConfig, body: Array("{}".utf8))]) {
                let isProxy = $0[0].code == ResponseCode.success || $0[0].reason.contains("subscription is null")
                guard isProxy else { return done(Findings(facts: .isNameServer)) }
                PacketLoss.measure(at: address, with: dialer) { done(Findings(facts: .isProxy, loss: $0)) }
            }
        }
    }

    /// The large requests go first, so that they do not wait behind the others, of which 28 can take seconds.
    private func measureAndInspect(
        _ address: Address, _ topics: [String], after first: RemotingCommand, _ done: @escaping (Findings) -> Void
    ) {
        PacketLoss.measure(at: address, with: dialer) { loss in
            inspect(address, topics, after: first) { done(Findings(facts: .answers($0), disk: $1, loss: loss)) }
        }
    }

    private func inspect(
        _ address: Address, _ topics: [String], after first: RemotingCommand,
        _ done: @escaping (BrokerFacts.Answers, DiskReport) -> Void
    ) {
        var requests = [RemotingCommand(request: RequestCode.getBrokerRuntimeInfo)]
        requests += topics.dropFirst().map(Self.greeting)
        if first.code == ResponseCode.topicNotExist { requests.append(Self.greeting(nil)) }
        dialer.askInTurn(address, requests) { results in
            let statistics = [.success(first)] + results.dropFirst()
            let names = statistics.lazy.compactMap {
                LooseJSON($0.body)["offsetTable"].entries?.first?.key["brokerName"].text
            }
            let missing = zip(topics, statistics).filter { $1.code == ResponseCode.topicNotExist }.map(\.0)
            var answers = BrokerFacts.Answers(name: names.first, missingTopics: Set(missing))
            answers.keepsTypes = first.version >= RemotingVersion.v5_0_0
            for (topic, result) in zip(topics, statistics) { answers.deniedTopics[topic] = Denial(try? result.get()) }
            done(answers, DiskReport(results[0]))
        }
    }
}
