/// What the files call parties and faults: names, which stay when the scenario's lists change.
struct PartyNames {
    private let scenario: Scenario
    private var parties: [String: Party] = [:]
    private var faults: [String: Int] = [:]
    /// The name of each of `Scenario.faults`: its number in the file, and for one that repeats also which time: `2`, `3/1`, `3/2`.
    let faultNames: [String]

    init(_ scenario: Scenario) {
        self.scenario = scenario
        var times: [Int: Int] = [:]
        for fault in scenario.faults { times[fault.number, default: 0] += 1 }
        var seen: [Int: Int] = [:]
        faultNames = scenario.faults.map { fault in
            if times[fault.number] == 1 { return String(fault.number) }
            seen[fault.number, default: 0] += 1
            return "\(fault.number)/\(seen[fault.number]!)"
        }
        for (index, name) in faultNames.enumerated() { faults[name] = index }
        for party in scenario.everybody { parties[scenario.name(of: party)] = party }
    }

    func name(_ party: Party) -> String { scenario.name(of: party) }
    func node(_ index: Int) -> String { scenario.nodes[index].name }
    func broker(_ index: Int) -> String { scenario.replicas[index].name }
    func client(_ index: Int) -> String { scenario.clients[index].name }

    func party(_ name: String) throws(ExperimentError) -> Party {
        guard let party = parties[name] else { throw ExperimentError("unknown name \"\(name)\"") }
        return party
    }

    func node(_ name: String) throws(ExperimentError) -> Int {
        guard case .node(let index) = try party(name) else { throw ExperimentError("\"\(name)\" is not a node") }
        return index
    }

    func broker(_ name: String) throws(ExperimentError) -> Int {
        guard case .broker(let index) = try party(name) else { throw ExperimentError("\"\(name)\" is not a broker") }
        return index
    }

    func client(_ name: String) throws(ExperimentError) -> Int {
        guard case .client(let index) = try party(name) else { throw ExperimentError("\"\(name)\" is not a client") }
        return index
    }

    func fault(_ name: String) throws(ExperimentError) -> Int {
        guard let index = faults[name] else { throw ExperimentError("unknown fault \"\(name)\"") }
        return index
    }
}

extension String {
    /// One of an enumeration's words.
    func word<Choice: RawRepresentable<String>>(_ what: String) throws(ExperimentError) -> Choice {
        guard let choice = Choice(rawValue: self) else { throw ExperimentError("\"\(self)\" is not a valid \(what)") }
        return choice
    }
}

/// A member that this kind of record must have.
func required<Member>(_ member: Member?, _ name: String) throws(ExperimentError) -> Member {
    guard let member else { throw ExperimentError("\"\(name)\" is missing") }
    return member
}

extension Array {
    /// `map` that says what it throws.
    func converted<Other>(_ convert: (Element) throws(ExperimentError) -> Other) throws(ExperimentError) -> [Other] {
        var others: [Other] = []
        others.reserveCapacity(count)
        for element in self { others.append(try convert(element)) }
        return others
    }
}
