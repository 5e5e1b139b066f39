// When every host is silent, the fault is probably between the nodes and the brokers, and clients still reach the brokers. Their
// last heartbeats are spread over a period, so they would expire one by one, and each client would keep the last fragment of its
// routes that it saw. If they leave together, clients keep whole routes.

import Basics

/// The brokers that fell silent together, and when they expire. It exists only while every host is silent.
struct SharedSilence {
    /// The newest sign of any broker.
    private var newestSign = Instant.never
    /// The last expiry of the first-hand brokers whose signs are within `window` of that.
    private var end = Instant.never
    private let window: Duration

    /// Visits all brokers. Later evidence is added with `take`.
    init(of brokers: borrowing BrokerTable, window: Duration) {
        self.window = window
        let ids = brokers.ids
        for id in ids { newestSign = max(newestSign, brokers[id].lastSign) }
        for id in ids { take(brokers[id]) }
    }

    mutating func take(_ broker: borrowing Broker) {
        newestSign = max(newestSign, broker.lastSign)
        if includes(broker) { end = max(end, broker.expiry) }
    }

    /// Until when the broker stays with the others; `.never` if it is not one of them.
    func end(for broker: borrowing Broker) -> Instant { includes(broker) ? end : .never }

    /// A learned broker has no timeout here: gossip ends its lease.
    private func includes(_ broker: borrowing Broker) -> Bool {
        !broker.id.isLearned && broker.lastSign + window >= newestSign
    }
}
