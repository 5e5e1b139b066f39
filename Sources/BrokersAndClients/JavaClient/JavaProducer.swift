import Basics
import Platform
import Remoting
import RouteClient

/// Synchronous sends of RocketMQ's 5.x Java producer with its default settings (protocol.md 7.5, 7.6).
///
/// An attempt may use all that is left of the 3 s. So when a broker is silent, the send that starts an attempt to connect fails.
/// Sends that join that attempt later still have time when it ends, and succeed at another broker.
///
/// Java keeps the position of the round robin for each thread. The application is modelled as a cached thread pool: a send takes
/// the thread that became idle last, or a new one.
package final class JavaProducer {
    package typealias Completion = (Result<Delivery, SendFailure>) -> Void

    /// One thread of the application.
    private struct Sender {
        var selector: BrokerSelector
        /// `JavaRoute.changes` when the selector was made. With each new route it starts at a random queue.
        var routeChanges: Int
    }

    private struct Send {
        let message: OutgoingMessage
        /// With a key, the send has one attempt, at the queue that the key selects.
        let key: Int?
        /// Retries choose among the queues that the send began with.
        let queues: [MessageQueue]
        var sender: Sender
        var attempts: SendAttempts
        let completion: Completion
    }

    private let platform: any Platform
    private let route: JavaRoute
    /// Nil without `sendLatencyFaultEnable`.
    private var faults: FaultTable?
    private var random: SeededGenerator
    private var keys: MessageKeys
    private var idleSenders: [Sender] = []
    private var brokers: [JavaConnection] = []
    private var isClosed = false

    package init(platform: any Platform, route: JavaRoute, avoidsFaults: Bool, seed: UInt64) {
        (self.platform, self.route) = (platform, route)
        faults = avoidsFaults ? FaultTable() : nil
        random = SeededGenerator(seed: seed)
        keys = MessageKeys(using: &random)
    }

    /// Closes all connections and the route. Sends that are under way do not call back.
    package func close() {
        isClosed = true
        route.close()
        for broker in brokers { broker.close() }
    }

    /// A keyed producer goes through so many keys in turn.
    package static let keyCount = 100

    package static func key(of message: Int) -> Int { message % keyCount }

    /// Looks the route up first only if it has no writable queue.
    package func send(_ message: OutgoingMessage, key: Int? = nil, completion: @escaping Completion) {
        var policy = SendPolicy()
        policy.attemptTimeout = policy.timeout
        let attempts = SendAttempts(policy: policy, startedAt: platform.now)
        var message = message
        message.properties[MessageProperties.Name.uniqueKey] = keys.next()
        let begin = { [self, message] (error: RouteClientError?) in
            let send = Send(
                message: message, key: key, queues: route.queues, sender: takeSender(), attempts: attempts,
                completion: completion
            )
            attempt(send, after: error ?? .noQueue(topic: message.topic))
        }
        if route.queues.isEmpty { route.fetch(completion: begin) } else { begin(nil) }
    }

    private func takeSender() -> Sender {
        if let sender = idleSenders.popLast(), sender.routeChanges == route.changes { return sender }
        return Sender(selector: BrokerSelector(using: &random), routeChanges: route.changes)
    }

    /// - Parameter error: why the send fails if no queue, attempt or time is left.
    private func attempt(_ send: Send, after error: RouteClientError) {
        var send = send
        let began = platform.now
        if faults != nil, send.attempts.count > 0 { send.sender.selector = BrokerSelector(using: &random) }
        // Java chooses the queue before it looks at the time, so a send that has timed out still advances the round robin.
        var queue = send.sender.selector.next(
            of: send.queues, avoiding: send.attempts.lastBroker, faults: faults, now: began)
        if let key = send.key {
            queue = queue == nil || send.attempts.count > 0 ? nil : send.queues[key % send.queues.count]
        }
        guard let queue, let timeout = send.attempts.begin(on: queue.brokerName, now: began) else {
            return end(send, .failure(error))
        }
        let group = queue.brokerName
        guard let broker = connection(toMasterOf: group) else { return attempt(send, after: .noBroker(name: group)) }
        let request = BrokerRequests.send(
            send.message, to: queue, producerGroup: "java-producer", properties: send.message.properties.text,
            wallTime: platform.wallTime)
        broker.call(request, timeout: timeout) { [weak self, send, address = broker.address] answer in
            guard let self, !isClosed else { return }
            let now = platform.now
            switch answer {
            case .success(let response) where SendStatus(rawValue: response.code) != nil:
                faults?.record(.answered(after: now - began), of: group, now: now)
                end(send, .success((queue, address)))
            case .success(let response):
                faults?.record(.refused, of: group, now: now)
                let error = BrokerRequests.error(response, address)
                guard SendPolicy.retriedCodes.contains(response.code) else { return end(send, .failure(error)) }
                attempt(send, after: error)
            case .failure(let error):
                faults?.record(.networkError, of: group, now: now)
                attempt(send, after: .noAnswer(error, from: address))
            }
        }
    }

    private func end(_ send: Send, _ result: Result<(queue: MessageQueue, address: Address), RouteClientError>) {
        idleSenders.append(send.sender)
        let attempts = send.attempts.count
        let delivery = result.map { Delivery(queue: $0.queue, address: $0.address, attempts: attempts) }
        send.completion(delivery.mapError { SendFailure(reason: $0, attempts: attempts) })
    }

    private func connection(toMasterOf group: String) -> JavaConnection? {
        guard let master = route.addresses[group]?[0], let address = route.parsed(master) else { return nil }
        if let known = brokers.first(where: { $0.address == address }) { return known }
        brokers.append(JavaConnection(platform: platform, address: address))
        return brokers.last
    }
}
