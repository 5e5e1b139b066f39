// What a page is told of each round of asking: the whole once, and then what has changed.
//
// Ages grow by themselves, so what is sent is the moment at which a broker was heard, in milliseconds of the watch's own
// clock (`t`); it changes with a heartbeat, twice a minute. With 1,000 brokers at three nodes that is some 100 changes a second
// of 20 bytes, instead of 3,000 ages.

import Basics
import ClusterView
import NodeReport
import ProblemCatalogue
import Remoting

/// Makes the event `round` for those who know the last one, and for those who know nothing.
struct RoundEncoder: Sendable {
    /// Brokers told; further ones are counted. Twice what a node takes by default.
    static let rowLimit = 20_000
    /// Differences told, and problems; further ones are counted: a node that is cut off differs in every broker.
    static let differenceLimit = 100
    /// Change of the moment of a heartbeat that is none: answers take their time.
    private static let jitter: Int64 = 400

    /// What one node knows of one broker.
    private struct Cell: Hashable, Sendable {
        var kind: String
        /// When it was heard; nil when nobody says.
        var heardAt: Int64?
        var timeout: Int64?
        /// Until when it is held.
        var heldUntil: Int64?
        var origin: String?
        /// The age at which the node calls it late; nil if that is `Lateness.assumed`.
        var lateAfter: Int64?

        func isLike(_ other: Cell) -> Bool {
            func near(_ one: Int64?, _ two: Int64?) -> Bool {
                guard let one, let two else { return one == nil && two == nil }
                return abs(one - two) <= RoundEncoder.jitter
            }
            return kind == other.kind && timeout == other.timeout && origin == other.origin
                && near(heardAt, other.heardAt) && near(heldUntil, other.heldUntil) && near(lateAfter, other.lateAfter)
        }
    }

    private struct Key: Hashable, Sendable {
        var cluster: String
        var name: String
        var id: Int64
        var address: String
        var isLost: Bool
    }

    private struct Row: Sendable {
        var number: Int
        var key: Key
        var topics: Int?
        var cells: [Cell]
    }

    private struct Change {
        var rows: [Row] = []
        var cells: [(row: Int, column: Int, cell: Cell)] = []
        var gone: [Int] = []
    }

    private let origin: Instant
    private var rows: [Key: Row] = [:]
    private var nextNumber = 0
    private var differences: [ClusterDifference] = []
    private var findings: [ClusterFinding] = []
    /// The groups of the last round, without their ages.
    private var sentCauses: [ClusterCause] = []
    private var sentProblems: [ProblemGroup] = []
    private var sentDifferences: [DifferenceGroup] = []

    /// - Parameter origin: time 0 of what is sent.
    init(origin: Instant) { self.origin = origin }

    /// Takes a round.
    ///
    /// - Returns: the event for those who got the last one and, if `wantsWhole`, for those who did not.
    mutating func encode(
        _ model: ClusterModel, _ events: [ClusterModel.Event], now: Instant, wallTime: WallTime, wantsWhole: Bool
    ) -> (change: [UInt8], whole: [UInt8]?) {
        let brokers = model.brokers
        let change = take(brokers, model)
        let verdict = Verdict(model)
        let attribution = verdict.attribution
        let told = Self.worded(attribution.differences)
        let areDifferencesNew = told != differences
        differences = told
        let found = Self.worded(attribution.findings)
        let areFindingsNew = found != findings
        findings = found
        let areGroupsNew = take(attribution)
        let (nodes, topics) = (ClusterStatus.nodes(of: model), verdict.topics)
        let (kept, sound) = (KeptBrokers.all(brokers, nodes: model.nodes.map(\.name)), model.soundNodes)
        func event(isWhole: Bool) -> [UInt8] {
            JSONWriter.object { json in
                json.member("t", milliseconds(now))
                json.member("wall", wallTime.milliseconds)
                if isWhole { json.member("whole", true) }
                json.member("brokers", brokers.count)
                json.member("verdict") { json in
                    json.member("level", verdict.level?.rawValue ?? "ok")
                    json.member("cause", verdict.causes.first)
                    json.member("causeCount", verdict.causes.count)
                    json.member("reason", verdict.reason)
                }
                if let topics {
                    json.member("topicsInUse", [topics.count, topics.healthy, topics.takingSends]) { $0.add($1) }
                }
                if !kept.isEmpty { json.member("kept", kept) { $0.add(encoding: $1) } }
                json.member("nodes", zip(nodes, model.nodes)) {
                    Self.add($1.0, $1.1, isSound: sound.contains($1.0.name), to: &$0)
                }
                encode(isWhole ? wholeChange : change, &json)
                if isWhole || areDifferencesNew { encodeDifferences(attribution.differences, now, &json) }
                if isWhole || areFindingsNew { encodeFindings(attribution.findings, now, &json) }
                if isWhole || areGroupsNew { encodeGroups(attribution, now, &json) }
                let lines = isWhole ? model.events : events
                if !lines.isEmpty { json.member("events", lines, Self.add) }
            }
        }
        return (event(isWhole: false), wantsWhole ? event(isWhole: true) : nil)
    }

    /// `[milliseconds since 1970, text]`: browsers know their readers' time zones.
    private static func add(_ json: inout JSONWriter, _ event: ClusterModel.Event) {
        json.array { json in
            json.add(event.time.milliseconds)
            json.add(event.text)
        }
    }

    private func milliseconds(_ instant: Instant) -> Int64 { (instant - origin).wholeMilliseconds }

    // MARK: Brokers

    private var wholeChange: Change { Change(rows: rows.values.sorted { $0.number < $1.number }) }

    private mutating func take(_ brokers: [ClusterModel.BrokerRow], _ model: ClusterModel) -> Change {
        var change = Change()
        var left = rows
        let lost = Self.lostBrokers(model, besides: brokers)
        for (place, broker) in (lost + brokers).prefix(Self.rowLimit).enumerated() {
            let isLost = place < lost.count
            let key = Key(
                cluster: broker.cluster, name: broker.name, id: broker.id, address: broker.address, isLost: isLost)
            var cells = zip(broker.sights, model.nodes).map {
                isLost && $0 == .missing ? Cell(kind: "lost") : cell($0, $1.reading.answeredAt ?? origin)
            }
            for (node, limit) in broker.lateAfter
            where cells[node].kind == "heard" && limit != cells[node].timeout.map(Lateness.assumed) {
                cells[node].lateAfter = limit
            }
            guard var row = left.removeValue(forKey: key) else {
                let row = Row(number: nextNumber, key: key, topics: broker.topics, cells: cells)
                nextNumber += 1
                rows[key] = row
                change.rows.append(row)
                continue
            }
            let isOther = row.topics != broker.topics
            for index in cells.indices {
                if cells[index].isLike(row.cells[index]) {
                    cells[index] = row.cells[index]
                } else if !isOther {
                    change.cells.append((row.number, index, cells[index]))
                }
            }
            (row.topics, row.cells) = (broker.topics, cells)
            rows[key] = row
            if isOther { change.rows.append(row) }
        }
        for (key, row) in left {
            rows[key] = nil
            change.gone.append(row.number)
        }
        change.gone.sort()
        return change
    }

    /// The brokers that disappeared without unregistering, while a problem reports them or their group's missing master.
    private static func lostBrokers(_ model: ClusterModel, besides listed: [ClusterModel.BrokerRow]) -> [ClusterModel
        .BrokerRow]
    {
        let reported = Set(model.findings.filter { $0.kind == .lostBroker }.map(\.subject))
            .union(model.findings.filter { $0.kind == .masterless }.map { "\($0.subject):0" })
        if reported.isEmpty { return [] }
        var seen = Set(listed.map { [$0.name, $0.address] })
        return model.lostRows.filter {
            reported.contains("\($0.name):\($0.id)") && seen.insert([$0.name, $0.address]).inserted
        }
    }

    private func cell(_ sight: ReplicaSight, _ answeredAt: Instant) -> Cell {
        let now = milliseconds(answeredAt)
        switch sight {
        case .unknown: return Cell(kind: "unknown")
        case .missing: return Cell(kind: "missing")
        case .listed: return Cell(kind: "listed")
        case .heard(let age, let timeout): return Cell(kind: "heard", heardAt: now - age, timeout: timeout)
        case .protected(let age, let timeout, let held):
            return Cell(kind: "protected", heardAt: now - age, timeout: timeout, heldUntil: held.map { now + $0 })
        case .aside(let age, let timeout): return Cell(kind: "aside", heardAt: now - age, timeout: timeout)
        case .learned(let age, let origin, _):
            return Cell(kind: "learned", heardAt: age.map { now - $0 }, origin: origin)
        }
    }

    private func encode(_ change: Change, _ json: inout JSONWriter) {
        if !change.rows.isEmpty {
            json.member("rows", change.rows) { json, row in
                json.array { json in
                    json.add(row.number)
                    for text in [row.key.cluster, row.key.name] { json.add(text) }
                    json.add(row.key.id)
                    json.add(row.key.address)
                    if let topics = row.topics { json.add(topics) } else { json.addNull() }
                    json.array { json in for cell in row.cells { Self.add(cell, to: &json) } }
                }
            }
        }
        if !change.cells.isEmpty {
            json.member("cells", change.cells) { json, change in
                json.array { json in
                    json.add(change.row)
                    json.add(change.column)
                    Self.add(change.cell, to: &json)
                }
            }
        }
        if !change.gone.isEmpty { json.member("gone", change.gone) { $0.add($1) } }
    }

    /// `[kind, heard at, timeout, held until, origin, late after]`, cut off behind the last that is known.
    private static func add(_ cell: Cell, to json: inout JSONWriter) {
        json.array { json in
            json.add(cell.kind)
            let numbers = [cell.heardAt, cell.timeout, cell.heldUntil]
            let count =
                cell.origin == nil && cell.lateAfter == nil
                ? (numbers.lastIndex { $0 != nil } ?? -1) + 1 : numbers.count
            for number in numbers.prefix(count) {
                if let number { json.add(number) } else { json.addNull() }
            }
            if let origin = cell.origin { json.add(origin) } else if cell.lateAfter != nil { json.addNull() }
            if let limit = cell.lateAfter { json.add(limit) }
        }
    }

    // MARK: Nodes

    private static func add(
        _ node: ClusterStatus.Node, _ polled: ClusterModel.Node, isSound: Bool, to json: inout JSONWriter
    ) {
        json.object { json in
            json.member("name", node.name)
            json.member("address", node.address)
            json.member("up", node.isUp)
            json.member("error", node.error)
            if polled.reading.isRefusing { json.member("refusing", true) }
            guard node.isUp else { return }
            json.member("software", node.software)
            json.member("commit", node.commit)
            json.member("mode", node.mode)
            json.member("state", node.state?.rawValue)
            json.member("warmUpLeft", polled.gossip?.warmUpLeftMillis)
            json.member("uptime", node.uptimeMillis)
            json.member("brokers", node.brokers)
            json.member("topics", node.topics)
            if let status = polled.status {
                // In thousandths: a table of numbers needs no fractions.
                json.member("registrations", Int64((polled.registrationsPerSecond * 1000).rounded()))
                json.member("lookups", Int64((polled.lookupsPerSecond * 1000).rounded()))
                let obstacles = polled.obstacles
                let silent = obstacles.filter { $0.obstacle == .autoDrained }.map(\.broker)
                json.member("drained", unlessEmpty: (status.drained ?? []).map(\.name) + silent)
                json.member("obstacles", unlessEmpty: obstacles)
                json.member("sendsFail", unlessEmpty: polled.groupsWithFailingSends)
                json.member("otherSources", unlessEmpty: Array((status.otherSources ?? []).prefix(3)))
                if let views = status.views { json.member("views", views.map(\.name)) }
            } else {
                json.member("sendsFail", unlessEmpty: polled.groupsWithFailingSends)
            }
            json.member("differs", isSound ? [] : node.differsFrom ?? [])
            json.member("peers", node.peers) { json, peer in
                json.object { json in
                    json.member("name", peer.name)
                    json.member("up", peer.isConnected)
                    json.member("state", peer.state?.rawValue)
                    json.member("micros", peer.roundTripMicros)
                    json.member("agrees", peer.agrees)
                    json.member("problem", peer.problem)
                }
            }
        }
    }

    // MARK: Groups

    /// Remembers the groups, and returns whether they have changed in more than their ages.
    private mutating func take(_ attribution: Attribution) -> Bool {
        var (causes, problems, differences) = (
            attribution.causes, attribution.problemGroups, attribution.differenceGroups
        )
        for index in causes.indices {
            causes[index].line.sinceMillis = nil
            for effect in causes[index].line.effects.indices { causes[index].line.effects[effect].sinceMillis = nil }
        }
        for index in problems.indices { problems[index].sinceMillis = nil }
        for index in differences.indices { differences[index].sinceMillis = nil }
        defer { (sentCauses, sentProblems, sentDifferences) = (causes, problems, differences) }
        return causes != sentCauses || problems != sentProblems || differences != sentDifferences
    }

    private func encodeGroups(_ attribution: Attribution, _ now: Instant, _ json: inout JSONWriter) {
        let (time, limit) = (milliseconds(now), Self.differenceLimit)
        let (problems, differences) = (attribution.problemGroups, attribution.differenceGroups)
        json.member("causeCount", attribution.causes.count)
        json.member("causes", attribution.causes.prefix(limit)) { LineEncoder.add($1, now: time, to: &$0) }
        json.member("problemGroupCount", problems.count)
        json.member("problemGroups", problems.prefix(limit)) { LineEncoder.add($1, now: time, to: &$0) }
        json.member("differenceGroupCount", differences.count)
        json.member("differenceGroups", differences.prefix(limit)) { LineEncoder.add($1, now: time, to: &$0) }
    }

    // MARK: Differences

    /// Without what changes with every look.
    private static func worded(_ differences: [ClusterDifference]) -> [ClusterDifference] {
        differences.prefix(differenceLimit).map {
            var difference = $0
            difference.sinceMillis = nil
            return difference
        }
    }

    private static func worded(_ findings: [ClusterFinding]) -> [ClusterFinding] {
        findings.prefix(differenceLimit).map {
            var finding = $0
            finding.sinceMillis = nil
            return finding
        }
    }

    private func encodeFindings(_ findings: [ClusterFinding], _ now: Instant, _ json: inout JSONWriter) {
        json.member("findingCount", findings.count)
        json.member("findings", findings.prefix(Self.differenceLimit)) { json, finding in
            json.object { json in
                json.member("kind", finding.kind.rawValue)
                json.member("level", finding.level.rawValue)
                json.member("severity", finding.severity.rawValue)
                json.member("subject", finding.subject)
                json.member("cluster", finding.cluster)
                json.member("since", finding.sinceMillis.map { milliseconds(now) - $0 })
                json.member("text", finding.text)
                json.member("advice", finding.advice)
                json.member("explainedBy", finding.explainedBy)
            }
        }
    }

    private func encodeDifferences(_ differences: [ClusterDifference], _ now: Instant, _ json: inout JSONWriter) {
        json.member("differenceCount", differences.count)
        json.member("differences", differences.prefix(Self.differenceLimit)) { json, difference in
            json.object { json in
                json.member("kind", difference.kind.rawValue)
                json.member("subject", difference.subject)
                json.member("since", difference.sinceMillis.map { milliseconds(now) - $0 })
                json.member("here", difference.here)
                json.member("there", difference.there)
                json.member("text", difference.text)
                json.member("advice", difference.advice)
                json.member("explainedBy", difference.explainedBy)
            }
        }
    }
}
