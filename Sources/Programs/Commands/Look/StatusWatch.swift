import Basics
import ClusterView
import EventLoop
import Glibc
import Platform

/// `hearsay status --watch`: the same cluster again and again, until a signal ends it.
struct StatusWatch {
    private let loop: EventLoop
    private let poller: ClusterPoller
    private let screen: ClusterScreen

    init(_ cluster: String, _ nodes: [(name: String, address: Address)], _ nameServers: NameServerOptions) throws {
        do {
            loop = try EventLoop()
        } catch {
            throw failUsage(error)
        }
        poller = ClusterPoller(
            platform: try nameServers.tls.platform(over: loop), cluster: cluster, nodes: nodes, interval: .seconds(1),
            tellsFirstSight: false, sign: try nameServers.signing.signer())
        screen = ClusterScreen(isPlain: false, hint: "Ctrl-C quits", firstSummary: loop.now)
    }

    func run() {
        for signal in [SIGINT, SIGTERM, SIGHUP] {
            loop.onSignal(signal) { [poller, screen, loop] in
                poller.stop()
                screen.leave()
                loop.stop()
            }
        }
        poller.onRound = { [poller, screen, loop] in screen.show(poller.model, $0, now: loop.now) }
        screen.enter()
        poller.start()
        loop.run()
    }
}
