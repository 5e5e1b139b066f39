// The tables that brokers register while `changed` runs. Each has the fleet's number of topics, so that a rate counts registrations of
// that size.

import Basics
import Remoting

/// The states that a table goes through, again and again.
enum TableState: Int, CaseIterable {
    /// Some topics have other queue counts than in the beginning.
    case set = 2
    /// Those topics are deleted, and as many new ones are added.
    case replaced
    /// The same as `set`.
    case restored
    /// All topics are as in the beginning.
    case setBack
}

extension Fleet {
    /// A registration body of a set's brokers, in which `changed` topics differ from the previous state.
    func body(ofSet set: Int, _ state: TableState, changed: Int) -> [UInt8] {
        // They stand all over the table.
        let places = Set((0..<changed).map { $0 * topics / changed + topics / changed / 2 })
        let configs = (0..<topics).map { index in
            let isChanged = places.contains(index)
            let name = topic(index, of: set) + (isChanged && state == .replaced ? "-new" : "")
            let queues: Int32 = isChanged && state != .setBack ? 9 : 8
            return TopicConfig(topicName: name, readQueueNums: queues, writeQueueNums: queues)
        }
        return RegistrationBody.encode(
            topics: configs, dataVersion: dataVersion(state.rawValue), compressed: isCompressed, version: style.version,
            mappingDataVersion: DataVersion(counter: 0, timestamp: 1_700_000_000_000))
    }
}
