import Basics
import Platform
import Remoting
import RemotingTransport

/// The client's one NameServer connection: asks the current NameServer, and the next one when it does not answer.
///
/// One that hangs accepts connections and says nothing. After `nameServerPatience` the next is asked as well, and whichever answers
/// first is heard: a send waits for its route, and has few seconds itself.
final class NameServerLink {
    /// Set while all NameServers have failed and the next round is not due.
    private(set) var restsUntil: Instant?
    /// The NameServer in use.
    var current: Address { selector.current }

    private let platform: any Platform
    private let options: RouteClientOptions
    private var selector: NameServerSelector
    private var generator: SeededGenerator
    private var connection: RemotingConnection?
    /// Connections to NameServers that are slow to answer, with the calls that wait there.
    private var passedOver: [RemotingConnection] = []
    /// Who was last slow to answer, and since when it was taken for that.
    private var lastSlow: (address: Address, at: Instant)?
    private var isClosed = false

    init(platform: any Platform, addresses: [Address], options: RouteClientOptions, generator: SeededGenerator) {
        self.platform = platform
        self.options = options
        self.generator = generator
        selector = NameServerSelector(addresses, backoff: options.nameServerBackoff, using: &self.generator)
    }

    typealias Answer = Result<(answer: RemotingCommand, from: Address), RouteClientError>

    /// Asks until a NameServer answers, each at most once. Any response code is an answer.
    func ask(_ command: RemotingCommand, completion: @escaping (Answer) -> Void) {
        ask(Question(command, attempts: selector.addresses.count, completion))
    }

    /// The NameServer that has kept others waiting since then.
    func slowOne(since start: Instant) -> Address {
        if let lastSlow, lastSlow.at >= start { return lastSlow.address }
        return current
    }

    private func ask(_ question: Question) {
        if isClosed { return question.end(.failure(.closed)) }
        let connection = connected()
        let address = connection.address
        question.patience = nil
        question.attemptsLeft -= 1
        question.underWay += 1
        connection.call(question.command, timeout: options.nameServerTimeout) { [self] result in
            question.underWay -= 1
            switch result {
            case .success(let answer):
                // Also one that was passed over: it is slow, not down.
                selector.succeeded()
                restsUntil = nil
                question.end(.success((answer, address)))
                closeIfPassedOver(connection)
            case .failure(let error):
                failed(connection)
                closeIfPassedOver(connection)
                if isClosed { return question.end(.failure(.closed)) }
                if question.attemptsLeft > 0, restsUntil ?? .zero <= platform.now, !question.hasEnded {
                    return ask(question)
                }
                if question.underWay == 0 { question.end(.failure(.noNameServer(error, last: address))) }
            }
        }
        guard question.attemptsLeft > 0, !question.hasEnded else { return }
        question.patience = platform.makeTimer { [weak self, weak question] in
            guard let self, let question else { return }
            passOver(connection)
            ask(question)
        }
        question.patience?.start(at: platform.now + options.nameServerPatience)
    }

    /// Ends the connections; calls under way fail.
    func close() {
        isClosed = true
        let last = passedOver + (connection.map { [$0] } ?? [])
        connection = nil
        passedOver = []
        for connection in last { connection.close() }
    }

    /// Gives up a connection and moves on. Closing it fails its other calls, which find it given up already.
    private func failed(_ connection: RemotingConnection) {
        guard moveOn(from: connection) else { return }
        connection.close()
    }

    /// Moves on, and still hears what the connection's calls come to.
    private func passOver(_ connection: RemotingConnection) {
        lastSlow = (connection.address, platform.now)
        if moveOn(from: connection) { passedOver.append(connection) }
    }

    private func moveOn(from connection: RemotingConnection) -> Bool {
        guard connection === self.connection else { return false }
        self.connection = nil
        if case .rest(let rest) = selector.failed(connection.address, using: &generator) {
            restsUntil = platform.now + rest
        }
        return true
    }

    /// Unless other calls still wait there.
    private func closeIfPassedOver(_ connection: RemotingConnection) {
        guard !connection.hasCalls, let index = passedOver.firstIndex(where: { $0 === connection }) else { return }
        passedOver.remove(at: index)
        connection.close()
    }

    private func connected() -> RemotingConnection {
        if let connection, connection.address == selector.current { return connection }
        var connectionOptions = RemotingConnectionOptions()
        connectionOptions.connectTimeout = options.connectTimeout
        connectionOptions.sign = options.sign
        connectionOptions.closesOnTimeout = false
        let connection = RemotingConnection(
            platform: platform, address: selector.current, options: connectionOptions)
        self.connection = connection
        return connection
    }
}

/// What one or more NameServers are asked; the first answer ends it.
private final class Question {
    let command: RemotingCommand
    var attemptsLeft: Int
    /// Calls without a result.
    var underWay = 0
    /// Runs while the one asked last may answer alone.
    var patience: (any PlatformTimer)?
    var hasEnded: Bool { completion == nil }
    private var completion: ((NameServerLink.Answer) -> Void)?

    init(_ command: RemotingCommand, attempts: Int, _ completion: @escaping (NameServerLink.Answer) -> Void) {
        self.command = command
        attemptsLeft = attempts
        self.completion = completion
    }

    func end(_ answer: NameServerLink.Answer) {
        let completion = completion
        self.completion = nil
        patience = nil
        completion?(answer)
    }
}
