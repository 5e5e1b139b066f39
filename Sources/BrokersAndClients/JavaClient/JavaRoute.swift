import Basics
import Platform
import Remoting
import RouteClient

/// The route of one topic, as RocketMQ's 5.x Java client fetches and keeps it (protocol.md 7.1, 7.2, 7.4).
///
/// A lookup asks one node. If it fails, the client keeps its route, and only the next lookup goes to the next node.
package final class JavaRoute {
    package typealias Answer = Result<TopicRouteData, RouteClientError>

    /// Called with the result of each lookup of the topic, and the node that answered it.
    package var onAnswer: ((Answer, Address?) -> Void)?
    /// The index of the node that the next lookup asks, in place of the client's own choice. That lookup resets it.
    package var nextNode: Int?
    let topic: String
    /// The route last received.
    package private(set) var data: TopicRouteData?
    /// The writable queues of `data`.
    private(set) var queues: [MessageQueue] = []
    /// The client's one table of addresses, by group and id. A group that has left the route stays until `forgetOfflineBrokers`.
    private(set) var addresses: [String: [Int64: String]] = [:]
    /// How often the route has changed.
    private(set) var changes = 0

    /// `mqClientApiTimeout`.
    private static let timeout = Duration.seconds(3)

    private let platform: any Platform
    private let pollInterval: Duration
    private let nodes: [JavaConnection]
    private var current = 0
    private var parsedAddresses: [String: Address] = [:]
    /// Not empty while a lookup is under way.
    private var waiters: [(RouteClientError?) -> Void] = []
    private var nextPoll = Instant.distantFuture
    private lazy var timer = platform.makeTimer { [weak self] in self?.poll() }

    /// - Parameter nameServers: at least one, in the order in which they are tried.
    package init(platform: any Platform, topic: String, nameServers: [Address], pollInterval: Duration) {
        (self.platform, self.topic, self.pollInterval) = (platform, topic, pollInterval)
        nodes = nameServers.map { JavaConnection(platform: platform, address: $0) }
    }

    /// Fetches the route now, and polls from `phase` (0 up to 1) of the poll interval on.
    package func start(phase: Double) {
        nextPoll = platform.now + pollInterval * phase
        timer.start(at: nextPoll)
        fetch { _ in }
    }

    /// Ends the polls and the connections. Nobody is called back any more.
    func close() {
        (onAnswer, waiters) = (nil, [])
        timer.cancel()
        for node in nodes { node.close() }
    }

    /// Looks the topic up, or joins the lookup that is under way. Calls back with the error, if there is one.
    func fetch(completion: @escaping (RouteClientError?) -> Void) {
        waiters.append(completion)
        guard waiters.count == 1 else { return }
        lookUp(topic) { [self] answer, node in
            onAnswer?(answer, node)
            guard data == nil, node != nil, case .failure(let error) = answer else { return adopt(answer) }
            lookUp(BrokerRequests.defaultTopic) { [self] answer, _ in
                adopt(answer.map { QueueDerivation.borrowedRoute(from: $0) }.mapError { _ in error })
            }
        }
    }

    /// A broker's address in a route. Parsing it for every request would take a seventh of a simulation.
    func parsed(_ text: String) -> Address? {
        if let known = parsedAddresses[text] { return known }
        parsedAddresses[text] = Address(text)
        return parsedAddresses[text]
    }

    /// Java does this before each round of heartbeats.
    func forgetOfflineBrokers() {
        addresses = addresses.filter { name, _ in data?.brokerDatas.contains { $0.brokerName == name } == true }
    }

    private func poll() {
        while nextPoll <= platform.now { nextPoll = nextPoll + pollInterval }
        timer.start(at: nextPoll)
        fetch { _ in }
    }

    private func lookUp(_ topic: String, completion: @escaping (Answer, Address?) -> Void) {
        current = nextNode ?? (nodes[current].isOpen ? current : (current + 1) % nodes.count)
        nextNode = nil
        let address = nodes[current].address
        var request = RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
        request.version = RemotingVersion.v5_3_3
        nodes[current].call(request, timeout: Self.timeout) { result in
            switch result {
            case .success(let answer): completion(RouteClient.route(in: answer, from: address, topic: topic), address)
            case .failure(let error): completion(.failure(.noAnswer(error, from: address)), nil)
            }
        }
    }

    private func adopt(_ answer: Answer) {
        var failure: RouteClientError?
        switch answer {
        case .success(let route) where data?.isSameRoute(as: route) != true:
            (data, queues) = (route, QueueDerivation.publishQueues(of: topic, in: route))
            for group in route.brokerDatas { addresses[group.brokerName] = group.brokerAddrs }
            changes += 1
        case .success: break
        case .failure(let error): failure = error
        }
        let waiting = waiters
        waiters = []
        for waiter in waiting { waiter(failure) }
    }
}
