import Basics
import ClusterView
import NodeReport
import Remoting
import TerminalText

/// The steps of a client's path, and what a producer would get. It is a pure function of what `Examination` has found.
package struct DoctorReport: Encodable {
    struct Step: Encodable, Equatable {
        enum Kind: String, Encodable { case list, nameServer, topic, broker }
        enum Outcome: String, Encodable { case ok, failed, notChecked }

        var kind: Kind
        var subject: String
        var result: Outcome
        var text: String
        var fix: String?

        var label: String { "\(kind == .nameServer ? "NameServer" : kind.rawValue) \(subject)" }
    }

    struct Producer: Encodable {
        /// Nil stands for a topic that all brokers have.
        var topic: String?
        var sends: SendForecast
    }

    private(set) var steps: [Step] = []
    private(set) var producers: [Producer] = []
    /// Whether no step has failed.
    package private(set) var isOK = true

    /// - Parameter brokers: by advertised address, for the members of `groups`.
    init(
        _ list: ClientList, topics: [String], servers: [ServerFacts], groups: [BrokerData],
        brokers: [String: BrokerFacts]
    ) {
        let meant =
            list.addresses.isEmpty ? "host1:9876;host2:9876" : list.addresses.map(\.description).joined(separator: ";")
        add(
            .list, "'\(list.text)'", list.faults.isEmpty ? "it is well formed" : list.faults.joined(separator: "; "),
            fix: list.faults.isEmpty ? nil : "write it as \(meant)")
        for server in servers { check(server, listsGroups: topics.isEmpty) }
        for topic in topics { check(topic, at: servers.filter(\.givesRoutes)) }
        let replicas = groups.flatMap { group in
            group.brokerAddrs.map { (name: group.brokerName, id: $0.key, address: $0.value) }
        }
        for (name, id, address) in replicas.sorted(by: <) {
            let subject = "\(name):\(id) at \(address)"
            if steps.last?.subject != subject, let facts = brokers[address] {
                check(broker: subject, Address(address), isMaster: id == 0, facts)
            }
        }
        producers = (topics.isEmpty ? [nil] : topics.map(Optional.some)).map { (topic: String?) in
            let entries = list.forJava.map { address in
                servers.first { $0.address == address }.map { SendForecast(topic, at: $0, brokers: brokers) }
                    ?? .allFail
            }
            return Producer(
                topic: topic, sends: topic.flatMap(Self.fault) == nil ? SendForecast(entries: entries) : .allFail)
        }
    }

    /// Why clients refuse a topic's name; nil if they accept it.
    static func fault(ofName topic: String) -> String? {
        if topic.contains(where: { !$0.isASCII || !($0.isLetter || $0.isNumber || "%|_-".contains($0)) }) {
            return "its name contains illegal characters"
        }
        return (1...127).contains(topic.count) ? nil : "its name has an illegal length"
    }

    /// A step with a fix has failed.
    private mutating func add(
        _ kind: Step.Kind, _ subject: String, _ text: String, fix: String? = nil, isChecked: Bool = true
    ) {
        steps.append(
            Step(
                kind: kind, subject: subject, result: fix != nil ? .failed : isChecked ? .ok : .notChecked, text: text,
                fix: fix))
        if fix != nil { isOK = false }
    }

    // MARK: NameServers

    private static let wrongPort = "give clients the port of a NameServer, usually 9876"
    private static let notReady =
        "wait for it, usually 65 s at most; if it stays so, check that the brokers list it in their namesrvAddr"
    private static let noMaster = "start the master (brokerId=0), and check that its namesrvAddr lists all NameServers"

    private mutating func check(_ server: ServerFacts, listsGroups: Bool) {
        func add(_ text: String, fix: String? = nil, isChecked: Bool = true) {
            self.add(.nameServer, "\(server.address)", text, fix: fix, isChecked: isChecked)
        }
        switch server.state {
        case .fails(let failure): add(failure.text, fix: Self.fix(for: failure, of: "NameServer") ?? Self.wrongPort)
        case .isBroker: add("this is the port of a broker, which has no routes", fix: Self.wrongPort)
        case .denies(let remark):
            add(
                "an access rule refuses lookups: \(remark)",
                fix: "allow this host in access.lookup, or give the client credentials (--access-key)")
        case .isProxy: add("this is a proxy, which serves Java clients, but not those in Go or C++")
        case .answers where !listsGroups: add("it answers")
        case .answers:
            let masterless = (server.groups ?? []).filter { $0.brokerAddrs[0] == nil }.map(\.brokerName).sorted()
            if server.lookups[Examination.defaultTopic]?.isNotReady == true {
                add("it answers, but is not ready", fix: Self.notReady)
            } else if server.groups == nil {
                add("it answers, but does not list all brokers at this port; name a topic", isChecked: false)
            } else if server.groups?.isEmpty == true {
                add(
                    "it answers, but has no broker",
                    fix: "start a broker, and check that its namesrvAddr lists this NameServer")
            } else if !masterless.isEmpty {
                add("it answers, but has no master of \(enumeration(shortened(masterless)))", fix: Self.noMaster)
            } else {
                add("it answers, and has \(counted(server.groups?.count ?? 0, "broker group"))")
            }
        }
    }

    /// Nil if the port belongs to another service.
    private static func fix(for failure: PortFailure, of server: String) -> String? {
        switch failure {
        case .unknownHost: "correct the name, or the DNS of this host"
        case .refused: "check that the \(server) runs and listens at this port"
        case .silent: "check that its host is up, and that firewalls let this host reach the port"
        case .hung:
            "check whether the \(server) is hung or overloaded, and that this is not a broker's replication port (10912)"
        case .closed:
            "check the port; if it is right, turn on TLS in the client (-Dtls.enable=true), and repeat this command with --tls"
        case .tls: "check the port, the TLS mode and the certificates of both sides; the \(server)'s log has the reason"
        case .http, .grpc, .replication, .otherProtocol: nil
        }
    }

    // MARK: Routes

    /// One step for the servers that give the same answer.
    private mutating func check(_ topic: String, at servers: [ServerFacts]) {
        if let fault = Self.fault(ofName: topic) {
            return add(.topic, topic, fault, fix: "use 1 to 127 of the characters a-z, A-Z, 0-9, %, |, - and _")
        }
        guard !servers.isEmpty else { return add(.topic, topic, "no NameServer gives routes", isChecked: false) }
        let isKnown = servers.contains { $0.routes[topic] != nil }
        let answers = servers.map { server in
            (
                server,
                server.routes[topic].map { Self.judge($0, of: topic, server) }
                    ?? Self.judgeMissing(topic, server, isElsewhere: isKnown)
            )
        }
        let sides = ClusterComparison.sides(answers) { $0.1.text }
        for (text, members) in sides {
            let place = sides.count == 1 ? "" : " at \(enumeration(members.map { "\($0.0.address)" }))"
            add(.topic, topic + place, text, fix: members[0].1.fix)
        }
        let routes = ClusterComparison.sides(servers) { server in
            server.routes[topic].map { route in
                Set(route.queueDatas.map { "\($0.brokerName) \($0.readQueueNums) \($0.writeQueueNums) \($0.perm)" })
                    .union(
                        route.brokerDatas.flatMap { group in group.brokerAddrs.map { "\(group.brokerName):\($0) \($1)" }
                        }
                    )
                    .union([route.orderTopicConf ?? ""])
            }
        }
        guard routes.count > 1 else { return }
        add(
            .topic, topic, "its route differs between \(enumeration(routes.map { "\($0.members[0].address)" }))",
            fix:
                "check that all addresses belong to one cluster, and that every broker registers with each; hearsay diff shows the details"
        )
    }

    private static func judge(_ route: TopicRouteData, of topic: String, _ server: ServerFacts) -> (
        text: String, fix: String?
    ) {
        let targets = route.targets(of: topic)
        let wanted = route.queueDatas.filter { $0.perm & PermissionBits.write != 0 }.map(\.brokerName)
        let masterless = Set(wanted + targets).filter { route.master(of: $0) == nil }.sorted()
        let readOnly = Set(route.queueDatas.map(\.brokerName)).subtracting(targets + masterless).sorted()
        var obstacles = server.reasons[topic]?.obstacles ?? []
        if obstacles.isEmpty {
            obstacles = masterless.map { "\($0) has no master" } + readOnly.map { "it is read-only on \($0)" }
        }
        let head = targets.isEmpty ? "it has no writable queue" : "producers send to \(enumeration(shortened(targets)))"
        let text = ([head] + shortened(obstacles)).joined(separator: "; ")
        // Where a slave acts as master, only the node knows that the group is not meant to be read-only.
        if !masterless.isEmpty
            || server.reasons[topic]?.obstacleKinds?.contains(where: { $0.obstacle == .noMaster }) == true
        {
            return (text, noMaster)
        }
        if route.queueDatas.isEmpty {
            return (text + "; the route lists no broker", "give its brokers outer addresses in the view of this port")
        }
        let fix =
            "if it should not be read-only, run hearsay undrain after a drain, hearsay admin perm add after a wipe, or mqadmin updateTopicPerm -p 6"
        return (text, targets.isEmpty ? fix : nil)
    }

    private static func judgeMissing(_ topic: String, _ server: ServerFacts, isElsewhere: Bool) -> (
        text: String, fix: String?
    ) {
        let lookup = server.lookups[topic]
        if lookup?.isNotReady == true { return ("the NameServer is not ready, and refuses the lookup", notReady) }
        guard lookup?.code == ResponseCode.topicNotExist else {
            return ("the lookup fails: \(lookup?.reason ?? "")", "see the NameServer's log")
        }
        var text = "it has no route"
        if var state = server.reasons[topic], [.deleted, .dropped, .brokerLeft].contains(state.state) {
            state.wallMillis = nil
            text += ": \(TopicCause.text(of: state) { _ in "" })"
        }
        if server.mayCreate(topic) != nil { text += "; a send may create it automatically" }
        if isElsewhere {
            return (text, "add this NameServer to the brokers' namesrvAddr, and check the network between them")
        }
        if let state = server.reasons[topic], state.state == .brokerLeft {
            return (text, "start \(state.broker ?? "that broker")")
        }
        let hint = nearestName(to: topic, among: server.topics.sorted()).map { "; did you mean '\($0)'?" } ?? ""
        return (
            text + hint,
            "check its spelling and the client's namespace, and that its broker runs; or create it with mqadmin updateTopic"
        )
    }

    // MARK: Brokers

    private mutating func check(broker subject: String, _ address: Address?, isMaster: Bool, _ facts: BrokerFacts) {
        func add(_ text: String, fix: String? = nil, isChecked: Bool = true) {
            self.add(.broker, subject, text, fix: fix, isChecked: isChecked)
        }
        let advertise =
            "set brokerIP1 in its broker.conf to an address that clients reach, and restart it; or map the address in a view"
        let otherService = "correct brokerIP1 and listenPort in its broker.conf, or its address in the view"
        switch facts {
        case .answers where !isMaster: add("it answers")
        case .answers(nil): add("it answers, but does not report its disk", isChecked: false)
        case .answers(let disk?):
            let text = "it answers, and its disk is \(Int((disk * 100).rounded()))% full"
            if disk > SendForecast.fullDisk {
                return add(text + ", so it refuses sends", fix: "free its disk until less than 85% is in use")
            }
            let isFree = disk <= SendForecast.freedDisk
            add(text + (isFree ? "" : "; if that was above 90%, it may still refuse sends"), isChecked: isFree)
        case .wantsCredentials(let remark):
            add("it answers, but wants credentials (--access-key): \(remark)", isChecked: false)
        case .isProxy: add("a proxy answers; the broker behind it cannot be checked", isChecked: false)
        case .isNameServer: add("this is the port of a NameServer", fix: otherService)
        case .fails(let failure):
            guard let fix = Self.fix(for: failure, of: "broker") else { return add(failure.text, fix: otherService) }
            switch failure {
            case .refused, .silent, .unknownHost:
                add(
                    failure.text + (address.flatMap(Self.reach) ?? ""),
                    fix: "\(fix). If the address is wrong, \(advertise)")
            default: add(failure.text, fix: fix)
            }
        }
    }

    /// A remark on an address that usually works only on the broker's own host.
    private static func reach(of address: Address) -> String? {
        if address.isLoopback { return "; this loopback address works only on the broker's own host" }
        let networks = ["172.16.0.0/12", "10.88.0.0/16", "10.244.0.0/16"].compactMap { AddressBlock($0) }
        return networks.contains { $0.contains(address.host) } ? "; this may be the address of a container" : nil
    }

    // MARK: Text

    package func lines(colour: Bool) -> [String] {
        let palette = Palette(isOn: colour)
        var lines = steps.map { step in
            let (word, colour): (String, Palette.Colour) =
                step.result == .ok
                ? ("ok         ", .green) : step.result == .failed ? ("FAILED     ", .red) : ("not checked", .yellow)
            return "\(palette.paint(word, colour))  \(printable("\(step.label): \(step.text)"))"
        }
        lines.append("")
        lines += producers.map {
            printable("A Java producer of \($0.topic ?? "any topic that is writable on all brokers"): \($0.sends.text)")
        }
        guard let first = steps.first(where: { $0.result == .failed }) else { return lines }
        if producers.allSatisfy({ $0.sends == .allSucceed }) {
            lines.append("Retries may hide the failed step, and other clients may fail.")
        }
        return lines + ["Cause: \(first.label): \(first.text)", "Fix: \(first.fix ?? "")"].map(printable)
    }
}

extension CallResult {
    fileprivate var isNotReady: Bool { code == ResponseCode.systemError && reason.contains("not ready") }
}
