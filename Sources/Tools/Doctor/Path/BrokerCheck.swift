import Basics
import ClusterView
import Remoting
import RouteClient
import TerminalText

/// Judges one broker at its advertised address.
struct BrokerCheck {
    let broker: ListedBroker
    let path: PathFacts
    /// The client's topics.
    let topics: [String]
    /// A full disk does not stop consumers.
    let isForReading: Bool

    var step: Step {
        var step = Step(.broker, "\(clipped(broker.name)):\(broker.id) at \(clipped(broker.address))", withNodeProblems)
        step.isSlave = broker.id != 0
        return step
    }

    /// Nodes report the same problems, so the first one with a failure stands for all.
    private var withNodeProblems: Verdict {
        let reports = path.servers.compactMap {
            $0.problems?.value?.verdicts(on: broker, topics: topics, path.diagnosis)
        }.filter {
            !$0.isEmpty
        }
        let problems = reports.first { $0.contains { $0.result == .failed } } ?? reports.first ?? []
        let own = verdict.remarking(problems.map { "a NameServer reports that \($0.text)" })
        // A repair ends with its commands, so it comes last.
        let isRepair = path.lostTopics[broker.name]?.isDisjoint(with: topics) == false
        let fixes = (isRepair ? problems + [own] : [own] + problems).compactMap(\.fix)
        return fixes.isEmpty ? own : .failed(own.text, fix: fixes.joined(separator: "; "))
    }

    private var verdict: Verdict {
        let (own, rivals) = (verdictOnPackets, path.rivals(of: broker))
        if rivals.isEmpty { return own }
        let text = "the same address is advertised by \(listed(rivals))"
        if own.result == .failed { return own.remarking([text]) }
        return .failed(
            text + ", and only one broker can be there",
            fix: "give each broker its own brokerIP1 or listenPort, or its own address in the view")
    }

    private var verdictOnPackets: Verdict {
        let (own, loss) = (verdictOnMessages, path.losses[broker.address] ?? PacketLoss())
        let text =
            "\(loss.stopsSends ? "requests of 4 kB to" : "answers of 4 kB from") it are lost, as with a wrong MTU"
        guard isForReading ? loss.stopsReading : loss.stopsSends, own.result != .failed else {
            return own.remarking(loss.stopsSends || loss.stopsReading ? [text] : [])
        }
        return .failed(
            "small packets pass, but \(text)",
            fix:
                "compare the MTU of both hosts and of any tunnel between them, and let ICMP \"fragmentation needed\" pass"
        )
    }

    private var takesSends: Bool { broker.id == 0 && !isForReading }

    private var isStored: Bool { path.sends[broker] == .stored }

    /// The end of a guess, unless `--send` was given.
    private var check: String { takesSends && !path.isSending ? "; --send checks that" : "" }

    private var verdictOnMessages: Verdict {
        verdictOnLastMessage.remarking(
            path.firstSends[broker].map { ["that was the second message, because \($0)"] } ?? [])
    }

    private var verdictOnLastMessage: Verdict {
        let (own, share) = (verdictOnAnswer, path.disks[broker.address]?.share)
        let disk = share.map { [Self.fill($0)] } ?? []
        switch path.sends[broker] {
        case nil: return own
        case .stored where path.brokers[broker.address] == .fails(.hung):
            return .failed(
                "it stores a message, but does not answer admin requests in time, so its topics are not checked",
                fix: "find the tool that keeps its admin threads busy; orderly consumers need them too")
        case .stored where path.brokers[broker.address] == .isProxy:
            return .ok("a proxy answers, and the master behind it has stored a message")
        case .stored: return own.remarking(["it has stored a message"])
        case .failed(let reason, let fix): return .failed(reason, fix: fix).remarking(disk)
        case .refused(let code, let remark):
            let isFull = code == ResponseCode.serviceNotAvailable && share ?? 0 > FullDisks.freed
            return .failed("it refuses a message with code \(code): \(remark)", fix: isFull ? Self.freeDisk : nil)
                .remarking(disk)
        case .late(let reason): return .failed(reason, fix: own.fix)
        case .unproven(let reason):
            if own.result == .failed { return own.remarking([reason]) }
            return .unanswered("\(own.text); \(reason)")
        }
    }

    private static let freeDisk = "free its disk until at most 85% is in use"

    private static func fill(_ share: Double) -> String { "its disk is \(Int((share * 100).rounded()))% full" }

    private var verdictOnAnswer: Verdict {
        switch path.brokers[broker.address] {
        case nil: .notChecked("it was not asked")
        case .answers(let answers): verdict(on: answers)
        case .denies(.lacks(let right)) where takesSends && !path.isBehindProxy(broker):
            verdictOnDisk.lacking(Denial.lacks(right).text)
        case .denies(let denial) where takesSends && path.fullDisks.contains(broker):
            verdictOnDisk.remarking([denial.text])
        case .denies(.noCredentials) where !check.isEmpty:
            Self.verdict(on: .noCredentials).remarking(["it may refuse clients without an account\(check)"])
        case .denies(let denial): Self.verdict(on: denial)
        case .isProxy: .notChecked("a proxy answers; the broker behind it cannot be checked")
        case .isNameServer: .failed("this is the port of a NameServer", fix: correctAddress)
        case .fails(let failure): verdict(on: failure)
        }
    }

    private var correctAddress: String {
        path.isBehindProxy(broker)
            ? "for a proxy in cluster mode, set remotingAccessAddr to an address at which clients reach the proxy"
            : BrokerAdvice.correctAddress
    }

    private static func verdict(on denial: Denial) -> Verdict {
        switch denial {
        case .lacks: .notChecked("it answers, but \(denial.text)")
        case .noCredentials, .unverified, .other: .unanswered("it answers, but \(denial.text)")
        case .rejected:
            .failed(denial.text, fix: "correct the access key and the secret key, or the account on this broker")
        }
    }

    private func verdict(on answers: BrokerFacts.Answers) -> Verdict {
        if answers.isOther(than: broker.name) {
            return .failed(
                "another broker answers at this address: \(clipped(answers.name ?? ""))", fix: correctAddress)
        }
        // A slave gets a new topic some seconds after its master.
        let missing = answers.missingTopics.intersection(path.used[broker] ?? [])
        if broker.id == 0, !missing.isEmpty {
            let text = "the broker at this address does not have \(listed(missing))"
            // The nodes' report of the copied name has the fix.
            if path.diagnosis?.state(ofMasterOf: broker.name) == .contested { return .failed(text, fix: nil) }
            let repair = path.repair(of: missing, at: [broker.name])
            return .failed(
                text,
                fix: answers.name == broker.name ? repair : "if it is another broker, \(correctAddress). Or, \(repair)")
        }
        let verdict = takesSends ? verdictOnDisk.lacking(answers.denial?.text) : .ok("it answers")
        return verdict.lacking(answers.name == nil ? "its answer does not show which broker it is" : nil)
    }

    private var verdictOnDisk: Verdict {
        let report = path.disks[broker.address] ?? .absent
        let unknown = "it answers, but does not report its disk"
        let seen: Verdict =
            switch report {
            case .used(let share): .ok("it answers, and \(Self.fill(share))")
            case .denied where isStored, .absent where isStored: .ok("it answers")
            case .denied(let denial): .unanswered("\(unknown); \(denial.text)")
            case .unanswered: .unanswered("\(unknown) in time")
            case .absent: .notChecked(unknown)
            }
        let share = report.share ?? 0
        guard path.fullDisks.contains(broker) else {
            let mayBeFull = share > FullDisks.freed && !isStored
            return seen.lacking(mayBeFull ? "if that was above 90%, it may still refuse sends\(check)" : nil)
        }
        if isStored { return .failed(seen.text, fix: "free its disk before the broker's own limit is reached") }
        let effect =
            share > FullDisks.limit
            ? ", so it refuses sends unless its limit is higher"
            : "; the disk was above 90%, and counts as full until the broker reports at most 85%"
        return .failed(seen.text + effect + check, fix: Self.freeDisk)
    }

    private func verdict(on failure: PortFailure) -> Verdict {
        let server = path.isBehindProxy(broker) ? "proxy" : "broker"
        if failure == .grpc, server == "proxy" {
            return .failed(
                "\(failure.text), as in the routes of a broker's own proxy",
                fix: "give remoting clients, and this command, the NameServers instead of that proxy")
        }
        guard let fix = failure.fix(for: server) else { return .failed(failure.text, fix: correctAddress) }
        switch failure {
        case .refused, .silent, .unknownHost:
            let remark = Address(asInJava: broker.address[...]).flatMap { Self.reach(of: $0, server) }
            return .failed(failure.text + (remark ?? ""), fix: "\(fix). If the address is wrong, \(correctAddress)")
        case .hung where !check.isEmpty && server == "broker":
            return .failed("\(failure.text). If only its admin threads are busy, sends still work\(check)", fix: fix)
        default: return .failed(failure.text, fix: fix)
        }
    }

    /// A remark on an address that usually works only on the broker's own host.
    private static func reach(of address: Address, _ server: String) -> String? {
        if address.isLoopback { return "; this loopback address works only on the \(server)'s own host" }
        let networks = ["172.16.0.0/12", "10.88.0.0/16", "10.244.0.0/16"].compactMap { AddressBlock($0) }
        return networks.contains { $0.contains(address.host) } ? "; this may be the address of a container" : nil
    }
}
