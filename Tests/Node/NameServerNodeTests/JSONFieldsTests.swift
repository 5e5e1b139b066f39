import Basics
import GossipCore
import Simulator
import TestTraits
import Testing

/// What programs rely on that read a node's pages: the name, the order and the type of every field.
extension HTTPSimulatedTests {
    /// By page and place in it. An object may lack some of its fields, and have others.
    private static let fields: [String: [String]] = {
        var fields: [String: [String]] = [:]
        var place = ""
        for word in table.split(whereSeparator: \.isWhitespace) {
            if word.hasSuffix("=") {
                place = String(word.dropLast())
            } else {
                fields[place, default: []].append(String(word))
            }
        }
        return fields
    }()

    private static let table = """
        readyz= ready:flag reasons:list
        readyz.reasons= reason:text text:text
        status= node:text software:text uptimeMillis:number wallMillis:number totals:object counters:object
            address:text ready:flag reasons:list connections:number gossip:object lastEventSequence:number
        status.totals= brokers:number groups:number topics:number clusters:number learned:number
        status.counters= requests:number registrations:number heartbeats:number changedRegistrations:number
            lookups:number lookupMisses:number errors:number decodedBodies:number encodedRoutes:number
            expirations:number closedConnections:number unregistrations:number lightHeartbeats:number
            unknownRequests:number
        status.gossip= state:text protected:number late:number learned:number peers:number connected:number
            divergences:number
        brokers= brokers:list contested:list
        brokers.brokers= cluster:text name:text id:number address:text haAddress:text ageMillis:number
            registrationAgeMillis:number timeoutMillis:number lateAfterMillis:number topics:number dataVersion:object
            connected:flag held:number state:text probe:text
        brokers.brokers.dataVersion= counter:number stateVersion:number timestamp:number
        brokers.contested= name:text id:number sinceMillis:number addresses:list
        events= events:list lastEventSequence:number
        events.events= sequence:number wallMillis:number kind:text broker:text id:number cluster:text
            address:text text:text
        gossip= node:text mode:text state:text label:text incarnation:text protocol:number
            uptimeMillis:number localHealth:number stallMillis:number peers:list divergences:list
            brokers:list totals:object counters:object
        gossip.peers= name:text address:text connected:flag downMillis:number incarnation:text mode:text
            state:text brokers:number late:number agrees:flag lastExchangeMillis:number
            roundTripMicros:number offsetUncertaintyMicros:number stallMillis:number exchanges:number
            problem:text
        gossip.divergences= kind:text peer:text cluster:text broker:text id:number address:text
            sinceMillis:number reported:flag text:text advice:text
        gossip.brokers= cluster:text name:text id:number address:text source:text ageMillis:number
            timeoutMillis:number heldMillis:number provisional:flag evidence:list absence:object
        gossip.brokers.evidence= peer:text ageMillis:number connected:flag
        gossip.brokers.absence= account:text spared:flag nodes:list
        gossip.brokers.absence.nodes= node:text processAgeMillis:number
            saysGone:flag
        gossip.totals= protected:number learned:number tombstones:number floors:number divergences:number
        gossip.counters= exchanges:number framesSent:number framesReceived:number bytesSent:number
            bytesReceived:number malformedFrames:number unsolicitedAnswers:number refusedLinks:number
            missedExchanges:number reconciliations:number failedDecodings:number holds:number learned:number
            busyAnswers:number operations:number quarantinedOperations:number refusedOperations:number
            alarms:number putAside:number broughtBack:number falseRemovals:number droppedSends:number
        explain= broker:text node:text brokers:list contested:list gossip:object events:list
            lastEventSequence:number
        explain.gossip= mode:text state:text brokers:list divergences:list
        """

    /// A broker cannot reach one node, another one dies, a node dies, a third broker takes another's place.
    @Test(.slow) func fieldsStayAsTheyAre() {
        let cluster = cluster(.replicate)
        let world = cluster.world
        defer { world.tearDown() }
        let monitor = SimulatedPlatform(on: world.makeHost("monitor", ip: "10.9.0.1"), seed: 1)
        var missing = Self.fields
        func look(at page: String, _ path: String, of node: Int) {
            let answer = get(path, of: cluster.nodes[node], in: world, from: monitor)
            let start = answer.firstIndex(of: "{") ?? answer.endIndex
            if start == answer.endIndex { Issue.record("\(path): \(answer)") }
            for (place, found) in FieldReader.objects(in: answer[start...] + ",", page) {
                guard let known = Self.fields[place] else { continue }
                #expect(known.filter(found.contains) == found.filter(known.contains), "\(place)")
                missing[place]?.removeAll(where: found.contains)
            }
        }
        func lookAround(_ node: Int) {
            for page in ["status", "brokers", "events", "gossip"] { look(at: page, "/api/\(page)", of: node) }
            for group in ["broker-1", "broker-2"] { look(at: "explain", "/api/explain/\(group)", of: node) }
        }
        cluster.start()
        world.run(for: .seconds(20))
        look(at: "readyz", "/readyz", of: 0)
        world.run(for: .seconds(180))
        world.cut(from: cluster.brokers[0].host, to: cluster.nodes[0].host, true)
        for node in cluster.nodes { world.cut(from: cluster.brokers[5].host, to: node.host, true) }
        cluster.brokers[3].kill()
        cluster.nodes[2].kill()
        for _ in 0..<3 {
            world.run(for: .seconds(60))
            lookAround(0)
        }
        cluster.brokers[4].kill()
        cluster.brokers[4].start(as: cluster.brokers[1].identity)
        cluster.nodes[2].start()
        for _ in 0..<2 {
            world.run(for: .seconds(60))
            lookAround(2)
        }
        for (place, fields) in missing { #expect(fields.isEmpty, "never seen in \(place)") }
    }
}

/// Finds all objects of a JSON text, each with its fields in their order.
private struct FieldReader {
    private let bytes: [UInt8]
    private var position = 0
    private var objects: [(place: String, fields: [String])] = []

    static func objects(in text: some StringProtocol, _ place: String) -> [(place: String, fields: [String])] {
        var reader = FieldReader(bytes: Array(text.utf8))
        _ = reader.value(place)
        return reader.objects
    }

    /// Reads past a value; answers its type.
    private mutating func value(_ place: String) -> String {
        switch bytes[position] {
        case UInt8(ascii: "\""):
            _ = string()
            return "text"
        case UInt8(ascii: "{"):
            var fields: [String] = []
            list { reader in
                let name = reader.string()
                reader.position += 1
                fields.append("\(name):\(reader.value("\(place).\(name)"))")
            }
            objects.append((place, fields))
            return "object"
        case UInt8(ascii: "["):
            list { _ = $0.value(place) }
            return "list"
        case let first:
            while !",}]".utf8.contains(bytes[position]) { position += 1 }
            return first == UInt8(ascii: "t") || first == UInt8(ascii: "f") ? "flag" : "number"
        }
    }

    private mutating func list(_ element: (inout FieldReader) -> Void) {
        repeat {
            position += 1
            if "}]".utf8.contains(bytes[position]) { break }
            element(&self)
        } while bytes[position] == UInt8(ascii: ",")
        position += 1
    }

    private mutating func string() -> String {
        let start = position + 1
        repeat {
            position += bytes[position] == UInt8(ascii: "\\") ? 2 : 1
        } while bytes[position] != UInt8(ascii: "\"")
        position += 1
        return String(decoding: bytes[start..<(position - 1)], as: UTF8.self)
    }
}
