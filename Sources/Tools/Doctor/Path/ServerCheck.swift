import ClusterView
import NodeReport
import ProblemCatalogue
import Remoting
import TerminalText

/// Judges one address of the list.
enum ServerCheck {
    private static let wrongPort = "give clients the port of a NameServer, usually 9876"
    static let notReady =
        "wait for it, usually 65 s at most; if it stays so, hearsay status shows why"

    /// - Parameter coversAllGroups: whether no topic was given, so that every broker group matters.
    static func verdict(on server: ServerFacts, in path: PathFacts, coversAllGroups: Bool) -> Verdict {
        guard server.state == .answers, let refused = server.problems?.value?.refusedBrokers else {
            return verdict(onStateOf: server, path, coversAllGroups: coversAllGroups)
        }
        let remark = "\(refused.headline); \(refused.advice)"
        if refused.level == .notice {
            return verdict(onStateOf: server, path, coversAllGroups: coversAllGroups).remarking([remark])
        }
        let hasAllRoutes = server.lookups.keys.allSatisfy { server.routes[$0] != nil || $0 == Examination.defaultTopic }
        return coversAllGroups || !hasAllRoutes
            ? .failed("it answers, but \(refused.headline)", fix: refused.advice)
            : .ok("it answers").remarking([remark])
    }

    private static func verdict(onStateOf server: ServerFacts, _ path: PathFacts, coversAllGroups: Bool) -> Verdict {
        switch server.state {
        case .fails(.grpc):
            .failed(
                "\(PortFailure.grpc.text); it is right for a gRPC client, and for no other",
                fix:
                    "for a gRPC client, keep it, and repeat this command on the proxy's host with the proxy's NameServers. "
                    + "Give other clients the port of a NameServer, usually 9876")
        case .fails(let failure): .failed(failure.text, fix: failure.fix(for: "NameServer") ?? wrongPort)
        case .isBroker: .failed("this is the port of a broker, which has no routes", fix: wrongPort)
        case .denies(let remark):
            .failed(
                "an access rule refuses lookups: \(remark)",
                fix: "allow this host in access.lookup, or give the client valid credentials (--access-key)")
        case .isProxy: .ok("this is a proxy, which serves Java clients, but not those in Go or C++")
        case .answers where server.hasLostAllBrokers:
            .failed(
                "this node has lost all brokers, and refuses lookups so that running clients keep their routes",
                fix: path.diagnosis?.brokenPart(from: "", to: ["\(server.address)"])?.state.isCutOff == true
                    ? Suspect.checkPath(to: "this node") + "; the brokers run, so change no broker's role"
                    : "check that the brokers run. If they do, " + Suspect.checkPath(to: "this node"))
        case .answers:
            (coversAllGroups || server.hasNoBroker ? verdict(onGroupsOf: server, path) : .ok("it answers"))
                .remarking(server.problems?.reason.map { ["it does not report its problems: \($0)"] } ?? [])
        }
    }

    private static func verdict(onGroupsOf server: ServerFacts, _ path: PathFacts) -> Verdict {
        if server.lookups[Examination.defaultTopic]?.isNotReady == true {
            return .failed(
                "it answers, but is not ready" + (server.hasNoBroker ? ", and has no broker" : ""), fix: notReady)
        }
        guard let groups = server.groups else {
            return .notChecked("it answers, but does not list all brokers at this port; name a topic")
        }
        if groups.isEmpty, let lost = server.problems?.value?.lostGroups, !lost.isEmpty {
            let suspect = path.suspect(forMastersOf: lost.map(\.name).sorted(), missingAt: server)
            return .failed("it answers, but has no broker", blaming: suspect)
        }
        if groups.isEmpty {
            return .failed(
                "it answers, but has no broker",
                fix: "start a broker, and check that its namesrvAddr lists this NameServer")
        }
        let masterless = groups.filter { $0.brokerAddrs[0] == nil && !server.hasDrained($0.brokerName) }.map(
            \.brokerName)
        if masterless.isEmpty { return .ok("it answers, and has \(counted(groups.count, "broker group"))") }
        return .failed(
            "it answers, but has no master of \(listed(masterless))",
            blaming: path.suspect(forMastersOf: masterless.sorted(), missingAt: server))
    }
}
