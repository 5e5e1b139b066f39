// The shell around `RegistrationSchedule`: one connection per NameServer, a slave's to its master's tables, one timer, and
// the requests.

import Basics
import Platform
import Remoting
import RemotingTransport

/// Keeps one broker registered with every NameServer, and does on these connections what RocketMQ's brokers do.
///
/// Usable by any broker, not only the stand-in.
package final class RegistrationAgent {
    /// One NameServer's phase changed.
    package struct Change: Hashable, Sendable {
        /// The NameServer.
        package var nameServer: Address
        /// Where the broker stood before.
        package var from: NameServerState.Phase
        /// Where it stands now, with the reason of the last failure.
        package var state: NameServerState
    }

    /// The NameServers, in the order of `states`.
    package let nameServers: [Address]
    /// Called on every change of a NameServer's phase.
    package var onChange: ((Change) -> Void)?
    /// Called when the NameServers name another master, or none any more (slaves only).
    package var onMasterChange: ((Address?) -> Void)?

    private let platform: any Platform
    private let topics: () -> TopicTable
    private var schedule: RegistrationSchedule
    private var requests: RegistrationRequests
    private var random: SeededGenerator
    private var connections: [RemotingConnection] = []
    private var master: RemotingConnection?
    private var onStopped: (() -> Void)?
    private lazy var timer = platform.makeTimer { [weak self] in self?.take(.tick) }

    /// How much longer than the thread waits a registration stays open: a 5.x broker sends its next question over the
    /// connection that it is about to close.
    private static let handover = Duration.milliseconds(5)

    /// Prepares to register `identity`; nothing happens until `start`.
    ///
    /// - Parameters:
    ///   - seed: decides which NameServer is asked for the cluster's brokers.
    ///   - sign: signs each request; nil = they are not signed.
    ///   - topics: the broker's topics at the time of a registration.
    package init(
        platform: any Platform, identity: BrokerIdentity, nameServers: [Address], timings: RegistrationTimings,
        seed: UInt64, sign: RequestSigner? = nil, topics: @escaping () -> TopicTable
    ) {
        self.platform = platform
        self.nameServers = nameServers
        self.topics = topics
        schedule = RegistrationSchedule(
            serverCount: nameServers.count, timings: timings, isSlave: !identity.isMaster)
        requests = RegistrationRequests(identity: identity)
        random = SeededGenerator(seed: seed)
        for (index, address) in nameServers.enumerated() {
            var options = RemotingConnectionOptions()
            options.connectTimeout = timings.questionTimeout
            options.sign = sign
            let connection = RemotingConnection(platform: platform, address: address, options: options)
            connection.onOpen = { [weak self] in self?.take(.connectionOpened(server: index)) }
            // NameServers ask nothing that a broker knows on this connection.
            connection.onRequest = { [release = identity.release, unowned connection] request in
                if let refusal = release.refusal(of: request) { connection.answer(refusal) }
            }
            connection.onClose = { [weak self] reason in
                self?.take(.connectionClosed(server: index, reason: "\(RemotingCallError.closed(reason))"))
            }
            connections.append(connection)
        }
    }

    /// What is known about each NameServer, in the order of `nameServers`.
    package var states: [NameServerState] { schedule.states }

    /// Registers with all NameServers, from now on.
    package func start() { take(.started) }

    /// Topics were created or changed; their table has a new DataVersion already.
    package func topicsChanged(_ names: [String]) { take(.topicsChanged(names)) }

    /// Registers all topics at once under another broker id, over the same connections, as after an election.
    package func changeRole(to brokerID: Int64) {
        var identity = requests.identity
        identity.brokerID = brokerID
        requests = RegistrationRequests(identity: identity)
        topicsChanged(topics().all.map(\.topicName))
    }

    /// Unregisters from all NameServers and then calls back, after `RegistrationTimings.unregisterTimeout` at the latest.
    package func stop(_ completion: @escaping () -> Void) {
        onStopped = completion
        take(.stopRequested)
    }

    private func take(_ event: RegistrationSchedule.Event) {
        var directives: [RegistrationSchedule.Directive] = []
        schedule.handle(event, now: platform.now, random: &random, directives: &directives)
        for directive in directives { perform(directive) }
        timer.start(at: schedule.nextDeadline)
    }

    private func perform(_ directive: RegistrationSchedule.Directive) {
        switch directive {
        case .register(let server, let attempt, let kind):
            let command =
                switch kind {
                case .full: requests.full(topics(), at: platform.wallTime)
                case .incremental(let names): requests.incremental(names, of: topics(), at: platform.wallTime)
                }
            let timeout = schedule.timings.answerTimeout + RegistrationAgent.handover
            connections[server].call(command, timeout: timeout) { [weak self] result in
                self?.take(.answered(server: server, attempt: attempt, RegistrationAgent.outcome(result)))
            }
        case .heartbeat(let server): connections[server].send(requests.heartbeat())
        case .connect(let server): connections[server].connectIfNeeded()
        case .refresh(let server):
            let question = requests.question(RequestCode.getBrokerClusterInfo)
            connections[server].call(question, timeout: schedule.timings.questionTimeout) { [weak self] result in
                self?.take(.refreshed(server: server, RegistrationAgent.failure(result)))
            }
        case .askMaster(let code):
            guard let master else { return take(.masterAnswered) }
            master.call(requests.question(code), timeout: schedule.timings.questionTimeout) { [weak self] _ in
                self?.take(.masterAnswered)
            }
        case .unregister(let server):
            connections[server].call(requests.unregister(), timeout: schedule.timings.unregisterTimeout) {
                [weak self] result in
                let succeeded = (try? result.get())?.code == ResponseCode.success
                self?.take(.unregistered(server: server, succeeded: succeeded))
            }
        case .changed(let server, let from, _):
            onChange?(Change(nameServer: nameServers[server], from: from, state: schedule.states[server]))
        case .masterChanged(let text):
            let address = text.flatMap { Address($0) }
            follow(address)
            onMasterChange?(address)
        case .finished: finish()
        }
    }

    private func follow(_ address: Address?) {
        let old = master
        var options = RemotingConnectionOptions()
        options.connectTimeout = schedule.timings.questionTimeout
        master = address.map { RemotingConnection(platform: platform, address: $0, options: options) }
        // An open question fails, and the thread goes on.
        old?.close()
    }

    private func finish() {
        timer.cancel()
        master?.close()
        for connection in connections { connection.close() }
        let completion = onStopped
        onStopped = nil
        completion?()
    }

    private static func failure(_ result: Result<RemotingCommand, RemotingCallError>) -> RegistrationFailure? {
        guard case .failure(let error) = result else { return nil }
        return .unreachable("\(error)")
    }

    private static func outcome(
        _ result: Result<RemotingCommand, RemotingCallError>
    ) -> Result<RegistrationSchedule.Acceptance, RegistrationFailure> {
        switch result {
        case .failure(let error): .failure(.unreachable("\(error)"))
        case .success(let answer) where answer.code == ResponseCode.success:
            .success(.init(masterAddress: answer["masterAddr"]))
        case .success(let answer): .failure(.refused(code: answer.code, remark: answer.remark ?? ""))
        }
    }
}
