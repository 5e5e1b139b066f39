import Basics
import FailureDetector

// Lists the served replicas for a peer that is starting: the first-hand ones, with the changes of operators (205, 216, 217, 327),
// and then the learned ones.

extension BrokerRegistry {
    /// Learned replicas are numbered from here on, above all tokens.
    private static let firstLearned = UInt64(UInt32.max) + 1

    /// The first replica that is served whose number is at least `number`; nil when there is none.
    func served(from number: UInt64) -> ServedRegistration? {
        var number = number
        while number < UInt64(tables.live.bound) {
            if let served = served(ReplicaToken(number: UInt32(number))) { return served }
            number += 1
        }
        var index = number <= Self.firstLearned ? 0 : Int(clamping: number - Self.firstLearned)
        while index < learnedTable.entries.count {
            if let entry = learnedTable.entries[index] {
                var served = ServedRegistration(
                    number: Self.firstLearned + UInt64(index),
                    token: entry.isGivingWay ? token(of: entry.identity) : nil, summary: entry.replica.summary,
                    imageBytes: entry.imageBytes)
                served.orderedTopics = entry.replica.orderedTopics
                if let served = judged(served) { return served }
            }
            index += 1
        }
        return nil
    }

    private func served(_ replica: ReplicaToken) -> ServedRegistration? {
        // While a replica's registration is incomplete, its learned entry has all topics and is sent instead.
        guard let live = tables.live.inUse(replica), var summary = summary(of: replica), let hash = imageHash,
            learnedTable.entryGivingWay(to: summary.identity) == nil
        else { return nil }
        var bytes = imageSize(of: replica)
        firstHand?.forEachChangedTopic(of: live, tables) { id, registered, served in
            let name = tables.names.topics.bytes(of: id)
            for case let topic? in [registered, served] {
                summary.registrationHash ^= topic.hash(name: name, under: hash)
            }
            if served == nil, let mapping = tables.live[live].topics.image?.mappings[id] {
                summary.registrationHash ^= mapping.hash(name: name, under: hash)
            }
            summary.topicCount += (served == nil ? 0 : 1) - (registered == nil ? 0 : 1)
            if let served { bytes += RegistrationImage.encodedBytes(served, name) }
        }
        var served = ServedRegistration(
            number: UInt64(replica.number), token: replica, summary: summary, imageBytes: bytes)
        served.orderedTopics = orderedTopics(of: live)
        return judged(served)
    }

    private func orderedTopics(of live: LiveID) -> OrderedTopics? {
        let ids =
            tables.topics.ordered.isEmpty ? [] : tables.live[live].topics.ids.filter(tables.topics.ordered.contains)
        return OrderedTopics(hashes: ids.map { OrderedTopics.hash(tables.names.topics.bytes(of: $0)) })
    }

    /// Adds what the failure detector knows. Nil for a replica that is known to be dead.
    private func judged(_ served: ServedRegistration) -> ServedRegistration? {
        var served = served
        let broker = served.summary.identity
        guard let id = brokerID(of: broker) else { return served }
        served.silentSince = detector.silentSince(id)
        return detector.isGone(id) ? nil : served
    }

    /// Appends the images of the replicas with these numbers, in this order, as one run (ImageCoding.swift).
    func encodeServedImages(of numbers: [UInt64], into output: inout ByteWriter) {
        var encoder = ImageEncoder()
        for number in numbers {
            if number >= Self.firstLearned {
                encodeLearnedImage(Int(clamping: number - Self.firstLearned), into: &encoder)
            } else if let live = tables.live.inUse(ReplicaToken(number: UInt32(number))) {
                firstHand?.encodeWholeImage(of: live, tables, into: &encoder)
            } else {
                encoder.beginReplica(topics: 0)
            }
        }
        encoder.finish(into: &output)
    }

    private func encodeLearnedImage(_ index: Int, into encoder: inout ImageEncoder) {
        guard index < learnedTable.entries.count, let entry = learnedTable.entries[index] else {
            return encoder.beginReplica(topics: 0)
        }
        encoder.beginReplica(topics: entry.places.count)
        for place in entry.places {
            let name = learnedTable.topicNames.bytes(of: place.topic)
            // Both tables number their names. In one run a name has one number, the first-hand one if there is any.
            let number = tables.names.topics.lookup(name)?.number ?? place.topic.number | 1 << 31
            encoder.add(
                learnedTable.topics[place.topic.index][Int(place.position)].topic, number: number, name: name)
            if let mapping = entry.mappings[place.topic] { encoder.add(mapping, number: number) }
        }
    }
}
