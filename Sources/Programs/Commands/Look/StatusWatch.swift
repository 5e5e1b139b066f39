import Basics
import ClusterConfiguration
import ClusterView
import EventLoop
import Glibc
import Platform

/// `hearsay status --watch`: the same cluster again and again, until a signal ends it.
struct StatusWatch {
    private let loop: EventLoop
    private let poller: ClusterPoller
    private let screen: ClusterScreen

    init(_ target: ClusterTarget, wantsAllNodes: Bool) throws {
        let run = try SurveyRun(target, timeout: .seconds(1))
        (loop, poller) = (run.loop, ClusterPoller(run.client, cluster: target.file?.name ?? ""))
        screen = ClusterScreen(isPlain: false, hint: "Ctrl-C quits", firstSummary: loop.now)
        poller.onRound = { [poller, screen, loop] in
            var model = poller.model
            model.leaveOut(target.leftOut, wereWanted: wantsAllNodes)
            screen.show(model, $0, now: loop.now)
        }
    }

    func run() {
        for signal in stopSignals(and: SIGINT, SIGHUP) {
            loop.onSignal(signal) { [poller, screen, loop] in
                poller.stop()
                screen.leave()
                loop.stop()
            }
        }
        screen.enter()
        poller.start()
        loop.run()
    }
}
