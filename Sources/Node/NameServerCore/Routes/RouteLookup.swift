import Basics
import Remoting

// GET_ROUTEINFO_BY_TOPIC (105), protocol.md 2.6 and 2.7: what clients ask for every 30 seconds and topic.

extension NameServer {
    mutating func routeInfo(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        requestCounters.lookups += 1
        if readiness.isFilling || waitForService(now: arrival.now) != nil { return refuseLookup(arrival, &output) }
        if refusesUnknownTopics, refusesDefaultTopic(header.field("topic")) { return refuseLookup(arrival, &output) }
        guard registry.learnedTable.isEmpty else { return mergedRouteInfo(header, arrival, &output) }
        guard let name = header.field("topic"), let topic = registry.tables.topic(named: name) else {
            return missingRoute(header, arrival, &output)
        }
        answerFirstHandRoute(of: topic, header, arrival, &output)
    }

    /// While there is hearsay: a route that none of it could show in is answered as ever.
    private mutating func mergedRouteInfo(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter
    ) {
        guard let name = header.field("topic") else { return missingRoute(header, arrival, &output) }
        let topic = ShownTopic(
            firstHand: registry.tables.topicNames.lookup(name), learned: registry.learnedTable.topic(named: name))
        if let id = topic.firstHand, registry.tables.isTopic(id), !registry.isTouchedByHearsay(topic) {
            return answerFirstHandRoute(of: id, header, arrival, &output)
        }
        if !registry.isShown(topic) { return missingRoute(header, arrival, &output) }
        requestCounters.encodedRoutes += 1
        answerUncached(topic, dialect(of: header), zone: wantedZone(header), arrival, &output)
    }

    /// Returns the topic's number in the `CallerLog`, and where the body begins.
    @discardableResult
    private mutating func answerUncached(
        _ topic: ShownTopic, _ dialect: JSONDialect, zone: String?, _ arrival: Arrival, _ output: inout ByteWriter
    ) -> (asked: AskedID, start: Int) {
        let asked = callers.id(ofRouted: registry.name(of: topic))
        callers.asked(for: asked, by: arrival.caller.slot, now: arrival.now)
        let mark = output.beginAnswer(arrival)
        let start = output.count
        encodeRoute(of: topic, dialect: dialect, zone: zone, view: arrival.caller.view, into: &output)
        ResponseFrame.end(&output, mark)
        return (asked, start)
    }

    private mutating func answerFirstHandRoute(
        of topic: TopicID, _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter
    ) {
        let dialect = dialect(of: header)
        if let zone = wantedZone(header) {
            // The reference answers in legacy JSON here whatever was asked for; 2.7 allows to keep to what was.
            answerUncached(ShownTopic(firstHand: topic), dialect, zone: zone, arrival, &output)
            return
        }
        answerRoute(of: topic, dialect, arrival, &output)
    }

    private func dialect(of header: borrowing CommandHeader) -> JSONDialect {
        // Newer clients need not say it, and the field need not be looked for.
        let dialect = JSONDialect(version: header.version, acceptsStandardOnly: false)
        if case .standard = dialect { return dialect }
        return JSONDialect(
            version: header.version, acceptsStandardOnly: header.boolean("acceptStandardJsonOnly") == true)
    }

    private mutating func answerRoute(
        of topic: TopicID, _ dialect: JSONDialect, _ arrival: Arrival, _ output: inout ByteWriter
    ) {
        let view = arrival.caller.view
        let place = topic.index &* views.count &+ Int(view)
        let cached: Int32 =
            if view == .mainPort {
                registry.tables.topics[topic.index].cachedRoutes[dialect]
            } else {
                place < viewRoutes.count ? viewRoutes[place][dialect] : -1
            }
        if let (body, goodAt, asked) = cache.body(at: cached, topic: topic, dialect: dialect, view: view),
            registry.tables.isUnchanged(topic, since: goodAt)
        {
            cache.used(cached, goodAt: registry.tables.now)
            requestCounters.cachedRoutes += 1
            callers.asked(for: asked, by: arrival.caller.slot, now: arrival.now)
            let mark = output.beginAnswer(arrival)
            output.append(body)
            return ResponseFrame.end(&output, mark)
        }
        let (asked, start) = answerUncached(ShownTopic(firstHand: topic), dialect, zone: nil, arrival, &output)
        requestCounters.encodedRoutes += 1
        let body = UnsafeRawBufferPointer(rebasing: output.bytes[start...])
        let slot = cache.store(
            body, topic: topic, dialect: dialect, view: view, asked: asked, replacing: cached,
            goodAt: registry.tables.now)
        if view == .mainPort {
            registry.tables.topics[topic.index].cachedRoutes[dialect] = slot ?? -1
        } else {
            while viewRoutes.count <= place { viewRoutes.append(CachedRoutes()) }
            viewRoutes[place][dialect] = slot ?? -1
        }
    }

    private mutating func missingRoute(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter
    ) {
        // A node that is still warming up cannot tell an unknown topic from one it has not heard of yet.
        if refusesUnknownTopics, !planted(.gateStaysOpen) { return refuseLookup(arrival, &output) }
        requestCounters.lookupMisses += 1
        if let name = header.field("topic") { callers.missed(name, by: arrival.caller.slot, now: arrival.now) }
        let topic = header.string("topic") ?? "null"
        output.answer(
            arrival, code: ResponseCode.topicNotExist,
            remark: "No topic route info in name server for the topic: \(topic)\n"
                + "See https://rocketmq.apache.org/docs/bestPractice/06FAQ for further details.")
    }

    private mutating func refuseLookup(_ arrival: Arrival, _ output: inout ByteWriter) {
        requestCounters.refusedLookups += 1
        fail("name server not ready", arrival, &output)
    }

    /// The zone a client wants its routes cut down to; nil when it did not ask or named a blank one.
    private func wantedZone(_ header: borrowing CommandHeader) -> String? {
        guard header.boolean("__ZONE_MODE") == true, let zone = header.string("__ZONE_NAME"),
            zone.contains(where: { !$0.isWhitespace })
        else { return nil }
        return zone
    }
}

extension RouteTables {
    /// Whether neither the topic nor one of its brokers has changed after the tick.
    func isUnchanged(_ topic: TopicID, since tick: UInt64) -> Bool {
        if tick == now { return true }
        if topics[topic.index].changedAt > tick { return false }
        for entry in topics[topic.index].entries where groups[entry.group.index].changedAt > tick { return false }
        return true
    }
}
