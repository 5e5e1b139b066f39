import Basics
import ClusterView
import Remoting

/// What is lost on the way to a broker and back although small packets pass, as on a path with a wrong MTU.
struct PacketLoss {
    /// Bytes. It takes several full packets at the usual MTU of 1,500.
    private static let size = 4_000

    /// A large request with a small answer, which stands for a send.
    var stopsSends = false
    /// A large request with a large answer, which stands for a consumer's traffic.
    var stopsReading = false

    /// Sends two large forms of request 202 to an address that has answered a greeting. Any answer passes, even a refusal.
    ///
    /// A lost packet blocks its connection, so each request has its own. A small request goes with them, so that a broker that
    /// pauses or stops just then is not taken for a narrow path.
    static func measure(at address: Address, with dialer: Dialer, _ done: @escaping (PacketLoss) -> Void) {
        let small = BrokerSurvey.greeting(nil)
        var padded = small
        padded.body = [UInt8](repeating: 0xFF, count: size)
        // A broker repeats the name of a topic that it does not have.
        let echoed = BrokerSurvey.greeting(String(repeating: "x", count: size))
        let finish: ([Bool]) -> Void = { isLost in
            done(isLost[2] ? PacketLoss() : PacketLoss(stopsSends: isLost[0], stopsReading: isLost[1]))
        }
        gather([padded, echoed, small], finish) { request, done in
            dialer.ask(address, [request]) { done($0[0].code == nil) }
        }
    }
}
