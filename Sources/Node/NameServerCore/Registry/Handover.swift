import Basics
import FailureDetector

// Lists the served replicas for a peer that is starting: the first-hand ones, with the changes of operators (205, 216, 217, 327),
// and then the learned ones.

extension BrokerRegistry {
    /// Learned replicas are numbered from here on, above all tokens.
    private static let firstLearned = UInt64(UInt32.max) + 1

    /// The first replica that is served whose number is at least `number`; nil when there is none.
    func served(from number: UInt64, withMarks: Bool) -> ServedRegistration? {
        var number = number
        while number < UInt64(tables.live.bound) {
            if let served = served(ReplicaToken(number: UInt32(number)), withMarks: withMarks) { return served }
            number += 1
        }
        var index = number <= Self.firstLearned ? 0 : Int(clamping: number - Self.firstLearned)
        while index < learnedTable.entries.count {
            if let entry = learnedTable.entries[index] {
                let served = ServedRegistration(
                    number: Self.firstLearned + UInt64(index),
                    token: entry.isGivingWay ? token(of: entry.identity) : nil, summary: entry.replica.summary,
                    imageBytes: entry.imageBytes)
                if let served = judged(served) { return served }
            }
            index += 1
        }
        return nil
    }

    private func served(_ replica: ReplicaToken, withMarks: Bool) -> ServedRegistration? {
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
        for (id, topic) in withMarks ? leftovers(of: live).extra : [] {
            bytes += RegistrationImage.encodedBytes(topic, tables.names.topics.bytes(of: id))
        }
        return judged(
            ServedRegistration(number: UInt64(replica.number), token: replica, summary: summary, imageBytes: bytes))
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
    func encodeServedImages(of numbers: [UInt64], withMarks: Bool, into output: inout ByteWriter) {
        var encoder = ImageEncoder()
        for number in numbers {
            if number >= Self.firstLearned {
                encodeImage(ofLearned: Int(clamping: number - Self.firstLearned), withMarks: withMarks, into: &encoder)
            } else {
                let replica = ReplicaToken(number: UInt32(number))
                encodeImage(of: replica, withChanges: true, withMarks: withMarks, into: &encoder)
            }
        }
        encoder.finish(into: &output)
    }
}
