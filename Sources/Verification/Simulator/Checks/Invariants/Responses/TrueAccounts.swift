import Basics
import FailureDetector
import FoundationEssentials
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// 38: what pages and metrics are made of says what answers and tables say.
final class TrueAccounts: Invariant {
    let number = 38
    let name = "reports match the tables"
    private let answers: AnswerChecks
    private var random: SeededGenerator

    init(_ cluster: Cluster, _ answers: AnswerChecks) {
        self.answers = answers
        random = SeededGenerator(seed: cluster.options.seed ^ 0x5041_4745)
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        let node = random.pick(cluster.nodes)
        guard random.below(8) == 0, let asker = answers.questioner(of: node), let server = node.node else { return nil }
        let now = node.host.now
        let status = asker.ask(RemotingCommand(request: RequestCode.getNodeStatus))?.body ?? []
        let wrong =
            counts(random.question(about: cluster), server, asker) ?? route(server, asker, now) ?? topics(server, asker)
            ?? server.inspectTables { brokers(status, $0, now) ?? masterless($0, node.host.wallTime) }
            ?? gossip(server, now)
        return wrong.map { "\(node.host.name): \($0)" }
    }

    private func read<Page: Decodable>(_ type: Page.Type, _ bytes: [UInt8]) -> Page? {
        try? JSONDecoder().decode(type, from: Data(bytes))
    }

    /// One request counts once, by its code and its end.
    private func counts(_ request: RemotingCommand, _ server: NameServerNode, _ asker: Questioner) -> String? {
        guard request.code != RequestCode.getGossipStatus else { return nil }
        let before = server.inspectTables { (all: $0.counters, byCode: $0.requestCounts) }
        guard let code = asker.ask(request)?.code else { return nil }
        let after = server.inspectTables { (all: $0.counters, byCode: $0.requestCounts) }
        let (isUnknown, isMissed) = (code == ResponseCode.requestCodeNotSupported, code == ResponseCode.topicNotExist)
        let failures = code == ResponseCode.success || isMissed ? 0 : 1
        let (old, new) = (
            before.byCode.first { $0.code == (isUnknown ? nil : request.code) },
            after.byCode.first { $0.code == (isUnknown ? nil : request.code) }
        )
        let isRight =
            new?.succeeded == (old?.succeeded ?? 0) + 1 - failures && new?.failed == (old?.failed ?? 0) + failures
            && after.all.requests == before.all.requests + 1 && after.all.errors == before.all.errors + failures
            && after.all.lookupMisses == before.all.lookupMisses + (isMissed ? 1 : 0)
        return isRight ? nil : "a request \(request.code) that is answered with \(code) is counted otherwise"
    }

    private func route(_ server: NameServerNode, _ asker: Questioner, _ now: Instant) -> String? {
        let topic = Nomad.topic(random.below(6))
        let fields: KeyValuePairs = ["topic": topic, "acceptStandardJsonOnly": "true"]
        guard let answer = asker.ask(RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: fields)) else {
            return nil
        }
        var page = ByteWriter()
        let code =
            switch server.inspectTables({ $0.encodeRoute(of: topic, now: now, into: &page) }) {
            case .route: ResponseCode.success
            case .missing: ResponseCode.topicNotExist
            case .notReady: ResponseCode.systemError
            }
        return code == answer.code && page.array() == answer.body ? nil : "the page of \(topic) is not its route"
    }

    private func topics(_ server: NameServerNode, _ asker: Questioner) -> String? {
        struct Page: Decodable {
            var topics: [String]
            var total: Int
            var next: String?
        }
        guard let all = asker.read(TopicList.self, RequestCode.getAllTopicListFromNameServer)?.topicList else {
            return nil
        }
        let (prefix, limit) = (random.pick(["", "roaming-1", "topic-0", "zz"]), 1 + random.below(all.count))
        var (paged, after) = ([String](), String?.none)
        repeat {
            guard let page = read(Page.self, server.inspectTopics(prefix: prefix, after: after, limit: limit)),
                page.total == all.count, page.topics.count <= limit, page.next == nil || page.next != after
            else { return "a page of topics is wrong in itself" }
            (paged, after) = (paged + page.topics, page.next)
        } while after != nil
        return paged == all.filter { $0.hasPrefix(prefix) }.sorted()
            ? nil : "the pages of '\(prefix)' are not what 206 lists"
    }

    private struct Brokers: Decodable {
        struct Broker: Decodable, Hashable {
            var name: String
            var address: String
            var ageMillis: Int64
            var aside: String?
        }

        var brokers: [Broker]
    }

    /// Those of the status, which the oracle judges: in parts, as ages, and of one group.
    private func brokers(_ status: [UInt8], _ tables: borrowing NameServer, _ now: Instant) -> String? {
        guard let heard = read(Brokers.self, status)?.brokers else { return "a status that cannot be read" }
        let (limit, name) = (1 + random.below(5), heard.isEmpty ? "nobody" : random.pick(heard).name)
        var ages: [Int64] = []
        let parts = JSONWriter.object(.standard) { json in
            json.name("brokers")
            json.beginArray()
            var place: Int? = 0
            while let from = place {
                place = tables.encodeBrokers(from: from, limit: limit, now: now, to: &json)
                let next = tables.forEachBroker(from: from, limit: limit, now: now) {
                    ages.append($1.wholeMilliseconds)
                }
                if next != place { ages = [] }
            }
            json.endArray()
        }
        let group = JSONWriter.object(.standard) { tables.encodeBrokers(named: name, now: now, to: &$0) }
        let (walked, figures) = (read(Brokers.self, parts)?.brokers ?? [], tables.figures(now: now))
        // The figure counts learned brokers too, which this part of the status does not list.
        var excluded = heard.count { $0.aside != nil }
        for learned in tables.learned {
            if let id = tables.brokerID(of: learned.summary.identity), tables.detector.isExcluded(id) { excluded += 1 }
        }
        let isRight =
            Set(walked) == Set(heard) && walked.count == heard.count && ages == walked.map(\.ageMillis)
            && read(Brokers.self, group)?.brokers == heard.filter { $0.name == name }
            && figures.brokers == heard.count && figures.aside == excluded
        return isRight ? nil : "pages or figures have other brokers than its status"
    }

    private func masterless(_ tables: borrowing NameServer, _ wallTime: WallTime) -> String? {
        let masters = Set(tables.served.filter { $0.contains(":0 at ") }.map { $0.prefix { $0 != ":" } })
        let groups = Set(tables.served.map { $0.prefix { $0 != ":" } })
        let (reported, real) = (
            tables.masterlessGroups.map(\.name), groups.subtracting(masters).map(String.init).sorted()
        )
        if reported != real { return "reports \(reported) as masterless, really \(real)" }
        return tables.troubles(at: wallTime).masterless <= groups.count - masters.count
            ? nil : "groups count as masterless that have a master"
    }

    private func gossip(_ server: NameServerNode, _ now: Instant) -> String? {
        server.inspectTables { tables in
            server.inspectGossip { gossip -> String? in
                let (figures, status) = (gossip.figures(now: now), gossip.status(tables: tables, now: now))
                for (peer, told) in zip(figures.peers, status.peers) {
                    let kinds = status.divergences.filter { $0.peer == peer.name }.map { ($0.kind, 1) }
                    if peer.divergences != Dictionary(kinds, uniquingKeysWith: +)
                        || peer.isConnected != told.isConnected
                    {
                        return "figures and status differ on \(peer.name)"
                    }
                }
                for found in status.divergences where found.kind == .lateThere {
                    guard let peer = status.peers.first(where: { $0.name == found.peer }),
                        peer.sinceExchange.map({ $0 + peer.roundTrip < .seconds(3) }) == true,
                        let replica = found.replica,
                        tables.token(of: replica).flatMap({ tables.hearing(of: $0) })?.isLate(at: now + .seconds(-3))
                            == true
                    else { continue }
                    return
                        "it blames the link to \(peer.name) for \(replica.label), from which it receives no heartbeats itself"
                }
                let learned = Set(status.replicas.filter { $0.source == .learned }.map(\.identity))
                if !learned.isSuperset(of: tables.learned.map(\.summary.identity)) || figures.learned != learned.count {
                    return "the status lacks a broker that is learned"
                }
                let kept = status.replicas.filter { $0.source == .protected }.map(\.identity)
                // A peer's newer heartbeat is known earlier, but it matters only once the broker is late here.
                let untold = tables.tokensWithID.filter { token in
                    tables.hearing(of: token).map { $0.heldUntil ?? .zero > now && $0.isLate(at: now + .seconds(-3)) }
                        == true
                }.compactMap { tables.summary(of: $0)?.identity }.first { !kept.contains($0) }
                return untold.map { "the status does not say that \($0.label) is held" }
            } ?? nil
        }
    }
}
