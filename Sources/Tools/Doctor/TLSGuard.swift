import Basics
import ClusterView
import Platform
import Remoting
import RemotingTransport

/// Keeps TLS handshakes away from a broker's replication port, which would take their last bytes for a slave's report.
///
/// Each address first gets a harmless request without TLS. A NameServer answers it or closes the connection, and a replication
/// port stays silent.
package final class TLSGuard {
    private var safe: Set<Address>

    /// - Parameter nodes: the addresses that are known to be those of nodes.
    package init(trusting nodes: [Address]) { safe = Set(nodes) }

    /// Calls back with the error of a port that must get no handshake now, or with nil.
    ///
    /// - Parameter platform: without TLS.
    package func check(
        _ address: Address, on platform: any Platform, timeout: Duration, _ done: @escaping (RemotingCallError?) -> Void
    ) {
        if safe.contains(address) { return done(nil) }
        var request = RemotingCommand(inspectingRouteOf: Examination.defaultTopic).harmlessAtAnyPort
        request.announceTLS()
        FirstContact(request, to: address, on: platform, timeout: timeout) { [self] outcome in
            switch outcome {
            case .failure(.hung), .failure(.replication): return done(.timeout)
            case .failure(.silent): return done(.closed(.connectTimeout))
            // The next dial fails in the same way, with the system's own error.
            case .failure(.refused), .failure(.unknownHost): break
            case .success, .failure: safe.insert(address)
            }
            done(nil)
        }
    }
}

extension RemotingCommand {
    /// Marks a request without TLS that only precedes a handshake. A node that enforces TLS then logs no refusal.
    mutating func announceTLS() { fields?.append(.init(name: "hearsayUsesTLS", value: "true")) }
}
