/// A fault as JSON: its kind and what it is about, `{"kind": "cut", "links": [{"from": "broker-a:0", "to": "ns-2"}]}`.
struct FaultRecord: Codable {
    struct LinkRecord: Codable {
        var from: String
        var to: String
    }

    var kind: String
    var links: [LinkRecord]?
    var parties: [String]?
    var broker: String?
    var namespace: String?
    var key: String?
    var value: String?
    var name: String?
    var group: String?
    var at: [String]?
    var by: Duration?
    var jitter: Duration?
    var perMille: Int?
    var bytesPerSecond: Int?
    var keepsState: Bool?
    var perMillion: Int?
}

extension FaultRecord {
    init(_ fault: Fault, _ names: PartyNames) {
        func links(_ links: [Link]) -> [LinkRecord] {
            links.map { LinkRecord(from: names.name($0.from), to: names.name($0.to)) }
        }
        func parties(_ parties: [Party]) -> [String] { parties.map { names.name($0) } }
        func nodes(_ nodes: [Int]) -> [String] { nodes.map { names.node($0) } }
        func broker(_ broker: Int) -> String { names.broker(broker) }
        switch fault {
        case .cut(let cut): self.init(kind: "cut", links: links(cut))
        case .reject(let rejected): self.init(kind: "reject", links: links(rejected))
        case .delay(let slow, let by, let jitter):
            self.init(kind: "delay", links: links(slow), by: by, jitter: jitter)
        case .loss(let lossy, let perMille): self.init(kind: "loss", links: links(lossy), perMille: perMille)
        case .duplicate(let doubled, let perMille):
            self.init(kind: "duplicate", links: links(doubled), perMille: perMille)
        case .bandwidth(let narrow, let bytes):
            self.init(kind: "bandwidth", links: links(narrow), bytesPerSecond: bytes)
        case .reset(let ended): self.init(kind: "reset", links: links(ended))
        case .halfOpen(let silent): self.init(kind: "halfOpen", links: links(silent))
        case .kill(let killed, let keepsState):
            self.init(kind: "kill", parties: parties(killed), keepsState: keepsState)
        case .stop(let stopped): self.init(kind: "stop", parties: parties(stopped))
        case .powerLoss(let dark): self.init(kind: "powerLoss", parties: parties(dark))
        case .pause(let paused): self.init(kind: "pause", parties: parties(paused))
        case .clockJump(let owners, let by): self.init(kind: "clockJump", parties: parties(owners), by: by)
        case .clockDrift(let owners, let perMillion):
            self.init(kind: "clockDrift", parties: parties(owners), perMillion: perMillion)
        case .move(let moved): self.init(kind: "move", broker: broker(moved))
        case .unregister(let gone, let told):
            self.init(kind: "unregister", broker: broker(gone), at: nodes(told))
        case .strayUnregister(let named, let told):
            self.init(kind: "strayUnregister", broker: broker(named), at: nodes(told))
        case .createTopic(let owner, let name):
            self.init(kind: "createTopic", broker: broker(owner), name: name)
        case .putKeyValue(let namespace, let key, let value, let told):
            self.init(kind: "putKeyValue", namespace: namespace, key: key, value: value, at: nodes(told))
        case .deleteKeyValue(let namespace, let key, let told):
            self.init(kind: "deleteKeyValue", namespace: namespace, key: key, at: nodes(told))
        case .wipeWritePermission(let group, let told):
            self.init(kind: "wipeWritePermission", group: group, at: nodes(told))
        case .diskFull(let full): self.init(kind: "diskFull", at: nodes(full))
        }
    }

    func fault(_ names: PartyNames) throws(ExperimentError) -> Fault {
        func links() throws(ExperimentError) -> [Link] {
            try required(self.links, "links").converted { (link: LinkRecord) throws(ExperimentError) in
                Link(from: try names.party(link.from), to: try names.party(link.to))
            }
        }
        func parties() throws(ExperimentError) -> [Party] {
            try required(self.parties, "parties").converted(names.party)
        }
        func nodes() throws(ExperimentError) -> [Int] { try required(at, "at").converted(names.node) }
        func broker() throws(ExperimentError) -> Int { try names.broker(try required(self.broker, "broker")) }
        switch kind {
        case "cut": return .cut(try links())
        case "reject": return .reject(try links())
        case "delay": return .delay(try links(), by: try required(by, "by"), jitter: try required(jitter, "jitter"))
        case "loss": return .loss(try links(), perMille: try required(perMille, "perMille"))
        case "duplicate": return .duplicate(try links(), perMille: try required(perMille, "perMille"))
        case "bandwidth":
            return .bandwidth(try links(), bytesPerSecond: try required(bytesPerSecond, "bytesPerSecond"))
        case "reset": return .reset(try links())
        case "halfOpen": return .halfOpen(try links())
        case "kill": return .kill(try parties(), keepsState: try required(keepsState, "keepsState"))
        case "stop": return .stop(try parties())
        case "powerLoss": return .powerLoss(try parties())
        case "pause": return .pause(try parties())
        case "clockJump": return .clockJump(try parties(), by: try required(by, "by"))
        case "clockDrift": return .clockDrift(try parties(), perMillion: try required(perMillion, "perMillion"))
        case "move": return .move(broker: try broker())
        case "unregister": return .unregister(broker: try broker(), at: try nodes())
        case "strayUnregister": return .strayUnregister(broker: try broker(), at: try nodes())
        case "createTopic": return .createTopic(broker: try broker(), name: try required(name, "name"))
        case "putKeyValue":
            return .putKeyValue(
                namespace: try required(namespace, "namespace"), key: try required(key, "key"),
                value: try required(value, "value"), at: try nodes())
        case "deleteKeyValue":
            return .deleteKeyValue(
                namespace: try required(namespace, "namespace"), key: try required(key, "key"), at: try nodes())
        case "wipeWritePermission": return .wipeWritePermission(group: try required(group, "group"), at: try nodes())
        case "diskFull": return .diskFull(try nodes())
        default: throw ExperimentError("unknown fault \"\(kind)\"")
        }
    }
}
