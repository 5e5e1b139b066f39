import Basics

/// Follows each master's proof of its table (`TableProof`), and marks the group's other topics as dropped (StaleQueues.swift).
struct TableProofs {
    /// Whether a proof has an effect, as it has in modes protect and replicate.
    let isEnabled: Bool
    /// The usual time between two registrations. A proof takes half of it.
    var period = Duration.seconds(30)
    /// The open connections that have been a `RivalConnection`.
    private var rivalConnections: Set<UInt64> = []

    init(isEnabled: Bool) { self.isEnabled = isEnabled }

    /// Call it after each accepted registration, unless it repeats one whose proof `isSettled`.
    ///
    /// - Parameter continues: it names all topics of the last table and of the registrations since.
    @inline(never)
    func advance(_ live: LiveID, continues: Bool, now: Instant, _ tables: inout RouteTables) {
        if !tables.live[live].rivals.isEmpty {
            tables.setRivals(tables.live[live].rivals.filter { isInUse($0, beside: live, now: now, tables) }, of: live)
        }
        // A repeated piece is recognised without being recorded, so the record does not show which one came last.
        guard tables.live[live].applied.pieces.isEmpty else { return tables.setProof(.none, of: live) }
        let (start, hasRivals) = (tables.live[live].proof.start, !tables.live[live].rivals.isEmpty)
        guard isEnabled, tables.live[live].registered.brokerID == 0, tables.live[live].topics.mayHaveNamedAll
        else { return tables.setProof(hasRivals ? .none : .settled(since: start), of: live) }
        let since = continues ? start ?? now : now
        guard now - since >= period / 2, !hasRivals else { return tables.setProof(.running(since: since), of: live) }
        tables.setProof(.settled(since: since), of: live)
        let (group, table) = (tables.live[live].key.group, tables.live[live].topics.lastNamed)
        guard tables.groups[group].topicCount > table.count + tables.groups[group].sum.dropped else { return }
        for topic in tables.topics(of: group, outside: table).sorted() { tables.markDropped(topic, in: group) }
    }

    /// Call it before a registration is recorded. If another connection has had the master's place, that becomes a rival.
    ///
    /// - Parameter holder: the entry that had the broker id until now.
    mutating func placeTaken(
        by live: LiveID, from holder: LiveID?, _ new: IncomingRegistration, _ tables: inout RouteTables
    ) {
        guard new.request.brokerID == 0, let holder, tables.live[holder].connections.current != new.arrival.connection
        else { return }
        let rival = RivalConnection(
            entry: holder, connection: tables.live[holder].connections.current,
            registeredAt: tables.live[holder].times.registeredAt)
        add(rival, to: live, &tables)
    }

    /// A registration was overtaken or outranked. If it has claimed a master's place, its connection becomes a rival.
    mutating func ignored(_ new: IncomingRegistration, _ tables: inout RouteTables) {
        guard new.request.brokerID == 0, tables.groups.exists(new.names.group),
            let master = tables.master(of: new.names.group)
        else { return }
        add(
            RivalConnection(entry: nil, connection: new.arrival.connection, registeredAt: new.arrival.now), to: master,
            &tables)
    }

    mutating func connectionClosed(_ connection: UInt64) { rivalConnections.remove(connection) }

    private mutating func add(_ rival: RivalConnection, to live: LiveID, _ tables: inout RouteTables) {
        guard isEnabled, rival.connection != 0 else { return }
        rivalConnections.insert(rival.connection)
        let others = tables.live[live].rivals.filter { $0.connection != rival.connection }.suffix(Self.rivalLimit - 1)
        tables.setRivals(others + [rival], of: live)
        tables.setProof(tables.live[live].proof.start.map(TableProof.running) ?? .none, of: live)
    }

    /// How many rivals of one master are kept, the latest ones. A single one voids the proof.
    private static let rivalLimit = 8

    /// Whether the connection is open, still claims id 0, and may register again. A broker's period is at most twice the usual one.
    /// Without that limit, the half-open connection of a host that has crashed would delay the proof until it times out.
    private func isInUse(
        _ rival: RivalConnection, beside live: LiveID, now: Instant, _ tables: borrowing RouteTables
    ) -> Bool {
        rivalConnections.contains(rival.connection) && rival.connection != tables.live[live].connections.current
            && now - rival.registeredAt < period * 13 / 6
            && rival.entry.map { tables.live[$0].registered.brokerID == 0 } != false
    }

    /// The broker has sent a registration that was not applied, so its next one begins a new proof.
    static func interrupt(of replica: ReplicaIdentity, _ tables: inout RouteTables) {
        if let live = tables.live(of: replica) { tables.setProof(.none, of: live) }
    }

    /// The same for a request whose sender is known only by its connection.
    static func interrupt(on connection: UInt64, _ tables: inout RouteTables) {
        for live in tables.live.entries(on: connection) { tables.setProof(.none, of: live) }
    }
}
