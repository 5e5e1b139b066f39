import Basics
import RemotingTransport
import Simulator
import Testing

@testable import Doctor

@Suite struct TLSGuardTests {
    /// A replication port is silent. The second check shows that only a safe port is remembered.
    @Test(arguments: [(Port.Kind.hung, false), (.nameServer, true), (.enforcedTLS, true)])
    func onlyAPortThatReactsGetsAHandshake(kind: Port.Kind, isAllowed: Bool) throws {
        let (site, port, tlsGuard) = (Site(), Port(kind, routes: [:]), TLSGuard(trusting: []))
        let (address, platform) = (try site.open(port), site.newHost().platform)
        var errors: [RemotingCallError?] = []
        for _ in 1...2 {
            tlsGuard.check(address, on: platform, timeout: .seconds(1)) { errors.append($0) }
            site.world.run(for: .seconds(5))
        }
        #expect(errors == (isAllowed ? [nil, nil] : [.timeout, .timeout]))
        #expect(port.requests.count == (isAllowed ? 1 : 2))
    }
}
