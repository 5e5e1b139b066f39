import Basics
import ClusterView
import Doctor
import Remoting

/// The network and the clock of a `TopicCreation`. Every call blocks until it has its result.
package protocol ClusterAccess: AnyObject {
    /// Finds the NameServers again, because their names may not have resolved before.
    func findNameServers() throws -> [(name: String, address: Address, isHearsay: Bool)]
    /// Asks the NameServers at these positions. A list of results may end with the first request that has no answer.
    func askNameServers(_ requests: [RemotingCommand], at positions: [Int]) throws -> [[CallResult]]
    /// Runs a task until it has called back.
    func dial<Value>(_ task: (Dialer, @escaping (Value) -> Void) -> Void) throws -> Value
    /// The time since the start.
    var elapsed: Duration { get }
    func sleep(_ duration: Duration)
}

struct Master: Hashable {
    var name: String
    var address: Address
}

extension [Master] {
    /// Without duplicates, sorted by name.
    var distinct: [Master] { Set(self).sorted { $0.name < $1.name } }
}

/// How requests are sent to one master.
struct Pace {
    /// Requests that are in flight together.
    let window: Int
    /// Added to the timeout.
    let delay: Duration

    /// For requests that a broker answers from memory.
    static let quick = Pace(window: 32, delay: .zero)
    /// A broker stores a change and registers before it replies. With a hung NameServer that takes 24 s.
    static let slow = Pace(window: 1, delay: .seconds(30))
}

extension ClusterAccess {
    /// Sends each request to its master, to all masters in parallel, and returns the results in the order of the calls.
    ///
    /// A master that does not answer gets no further request. It must have answered a greeting.
    func send(_ calls: [(master: Master, request: RemotingCommand)], _ pace: Pace = .quick) throws -> [CallResult] {
        if calls.isEmpty { return [] }
        let shares = Dictionary(grouping: calls.indices) { calls[$0].master }.values.sorted { $0[0] < $1[0] }
        let results: [[CallResult]] = try dial { dialer, finish in
            var dialer = dialer
            dialer.timeout += pace.delay
            inBatches(
                shares,
                start: { share, done in
                    let (address, requests) = (calls[share[0]].master.address, share.map { calls[$0].request })
                    dialer.ask(address, requests, window: pace.window, done)
                }, then: finish)
        }
        return zip(shares.joined(), results.joined()).sorted { $0.0 < $1.0 }.map(\.1)
    }
}

extension Dialer {
    fileprivate func ask(
        _ address: Address, _ requests: [RemotingCommand], window: Int, _ done: @escaping ([CallResult]) -> Void
    ) {
        var results: [CallResult] = []
        func proceed() {
            if results.count == requests.count { return done(results) }
            ask(address, Array(requests[results.count...].prefix(window))) { answers in
                results += answers
                if let failure = answers.first(where: { $0.code == nil }) {
                    results += repeatElement(failure, count: requests.count - results.count)
                }
                proceed()
            }
        }
        proceed()
    }
}
