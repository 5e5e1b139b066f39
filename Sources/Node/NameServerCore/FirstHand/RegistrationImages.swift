import Basics

/// The registration images of some replicas, decoded: which topics each of them registered.
package struct RegistrationImages: Hashable, Sendable {
    /// One topic of one replica.
    struct Entry: Hashable, Sendable {
        /// Which of the names.
        var name: UInt32
        var topic: ImageTopic
    }

    /// The mapping of one static topic of one replica.
    struct Mapping: Hashable, Sendable {
        var replica: Int
        /// Which of the names.
        var name: UInt32
        var mapping: ImageMapping
    }

    /// All names back to back, each once, in order of first use.
    var names: [UInt8] = []
    /// Where each name ends.
    var nameEnds: ContiguousArray<Int> = []
    /// The replicas' topics back to back.
    var entries: ContiguousArray<Entry> = []
    /// Where each replica's topics end.
    var ends: ContiguousArray<Int> = []
    /// Ordered by replica and name.
    var mappings: [Mapping] = []

    init() {}

    /// The images of replicas whose topics are given by name. A name that `ImageLimits` does not allow, or that comes
    /// twice for one replica, is a bug.
    package init(_ replicas: [[(name: String, topic: ImageTopic)]]) {
        var numbers: [String: UInt32] = [:]
        for topics in replicas {
            precondition(Set(topics.map(\.name)).count == topics.count, "a topic comes twice")
            for (name, topic) in topics {
                precondition(ImageLimits.nameBytes.contains(name.utf8.count), "a name of \(name.utf8.count) bytes")
                let number = numbers[name] ?? UInt32(nameEnds.count)
                if numbers.updateValue(number, forKey: name) == nil {
                    names += Array(name.utf8)
                    nameEnds.append(names.count)
                }
                entries.append(Entry(name: number, topic: topic))
            }
            ends.append(entries.count)
        }
    }

    /// How many replicas there are.
    package var count: Int { ends.count }

    /// How many topics a replica's image has, extra ones too.
    package func topicCount(of replica: Int) -> Int { range(of: replica).count }

    /// Calls back with each topic of a replica, in the order in which they came; names are valid UTF-8.
    package func forEachTopic(of replica: Int, _ body: (UnsafeRawBufferPointer, ImageTopic) -> Void) {
        names.withUnsafeBytes { bytes in
            for entry in entries[range(of: replica)] { body(name(Int(entry.name), in: bytes), entry.topic) }
        }
    }

    /// The JSON of a replica's static-topic mappings, by topic.
    package func mappingTexts(of replica: Int) -> [String: [UInt8]] {
        var texts: [String: [UInt8]] = [:]
        forEachMapping(of: replica) { texts[String(decoding: $0, as: UTF8.self)] = $1.json }
        return texts
    }

    /// Calls back with the name and the mapping of each static topic of a replica.
    func forEachMapping(of replica: Int, _ body: (UnsafeRawBufferPointer, ImageMapping) -> Void) {
        names.withUnsafeBytes { bytes in
            for entry in mappings where entry.replica == replica {
                body(name(Int(entry.name), in: bytes), entry.mapping)
            }
        }
    }

    /// The image of one replica alone, as bytes that decode to a run of one.
    package func encoded(replica: Int) -> [UInt8] {
        var encoder = ImageEncoder()
        add(replica, to: &encoder)
        var output = ByteWriter()
        encoder.finish(into: &output)
        return output.array()
    }

    /// Appends all of them as one run.
    package func encode(into output: inout ByteWriter) {
        var encoder = ImageEncoder()
        for replica in ends.indices { add(replica, to: &encoder) }
        encoder.finish(into: &output)
    }

    private func add(_ replica: Int, to encoder: inout ImageEncoder) {
        let range = range(of: replica)
        encoder.beginReplica(topics: range.count)
        names.withUnsafeBytes { bytes in
            for entry in entries[range] {
                encoder.add(entry.topic, number: entry.name, name: name(Int(entry.name), in: bytes))
            }
        }
        for entry in mappings where entry.replica == replica { encoder.add(entry.mapping, number: entry.name) }
    }

    /// Which of the names a replica has.
    func nameNumbers(of replica: Int) -> Set<UInt32> { Set(entries[range(of: replica)].map(\.name)) }

    private func range(of replica: Int) -> Range<Int> { (replica == 0 ? 0 : ends[replica - 1])..<ends[replica] }

    /// One of the names; `bytes` are all of them.
    func name(_ number: Int, in bytes: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: bytes[(number == 0 ? 0 : nameEnds[number - 1])..<nameEnds[number]])
    }
}
