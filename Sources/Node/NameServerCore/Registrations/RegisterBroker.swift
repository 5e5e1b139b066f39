// REGISTER_BROKER (103), protocol.md 2.4 and 2.5.
//
//     CRC ─▶ a repetition of the last one? ─yes─▶ move the time stamp            (Heartbeat.swift)
//                  │ no
//                  ▼
//     is most of the table as it was? ─yes─▶ read the rest                        (TableChange.swift)
//                  │ no                                │
//                  ▼                                   │
//     decode the body, a large one on another thread   │
//                  ▼                                   ▼
//     judge: what do the tables say now; conflict, guard, limits                 (RegistrationVerdict.swift)
//                  ▼
//     apply the difference, that of a large one in steps          (ApplyRegistration.swift, TopicSteps.swift)

import Basics
import Remoting

extension NameServer {
    mutating func registerBroker(
        _ header: borrowing CommandHeader, _ body: UnsafeRawBufferPointer, _ arrival: Arrival,
        _ output: inout ByteWriter, _ directives: inout [Directive]
    ) -> Handled {
        let crc32 = Checksum.crc32(body)
        if let expected = header.int32("bodyCrc32"), expected != 0, expected != Checksum.masked(crc32) {
            fail("crc32 not match", arrival, fields: .empty, &output)
            return .done
        }
        let alike = registry.tables.registeredAlike(header)
        if let live = alike, registry.tables.isUntouched(since: live),
            registry.tables.isRegistered(body, crc32: crc32, by: live)
        {
            registry.registrationRepeated(live, arrival, &directives)
            if !pending.isEmpty || hasStepsLeft { supersede(registry.tables.identity(of: live)) }
            answerRegistration(of: live, arrival, &output)
            return .done
        }
        if let alike, let (difference, change) = difference(body, to: alike, arrival) {
            let request = RegistrationRequest(of: alike, in: registry.tables)
            supersede(request.identity)
            let fingerprint = BodyFingerprint(body, crc32: crc32, unread: difference.unreadDigits)
            _ = register(request, difference, change, fingerprint, arrival, atMost: .max, &output, &directives)
            return .done
        }
        let request: RegistrationRequest
        do throws(MissingField) {
            request = try RegistrationRequest(header)
        } catch {
            fail(error.remark, arrival, &output)
            return .done
        }
        let fingerprint = BodyFingerprint(body, crc32: crc32)
        let weight = Self.weight(of: body)
        if weight > limits.inlineBodyBytes, !hasRoom(for: weight) { return .wait(bytes: weight) }
        supersede(request.identity)
        if weight > limits.inlineBodyBytes {
            return .decode(postpone(request, fingerprint, body, weight, arrival))
        }
        let decoded = PendingRegistration.decode(body, request.layout, receivedAt: arrival.wallTime)
        _ = register(request, decoded, fingerprint, arrival, atMost: .max, &output, &directives)
        return .done
    }

    /// Reads of the body only what the replica has not registered yet. Nil when it takes the long way; a whole body has no `change`.
    private func difference(
        _ body: UnsafeRawBufferPointer, to live: LiveID, _ arrival: Arrival
    ) -> (RegistrationBody, TableChange?)? {
        let (former, group) = (registry.tables.live[live.index].topics, registry.tables.live[live.index].group)
        let runs = former.table.runs
        // A slave's topics are in no table that others could have touched.
        let isPlain =
            !former.haveEntered
            || registry.tables.isUntouched(since: live) && !registry.tables.groups[group.index].hasSetPermissions
                && !properties.deleteTopicWithBrokerRegistration
        // A piece of a table is no difference to the whole.
        guard runs.isKnown, registry.tables.live[live.index].pieces.isEmpty, isPlain, registry.tables.isInPlace(live),
            !isEntering(group),
            former.haveEntered == registry.tables.contributesTopics(live),
            var difference = RegistrationBody.difference(
                body, since: runs, version: registry.tables.live[live.index].layout.version,
                readingAtMost: limits.inlineBodyBytes, receivedAt: arrival.wallTime)
        else { return nil }
        if difference.kept.isEmpty { return Self.weight(of: body) > limits.inlineBodyBytes ? nil : (difference, nil) }
        guard difference.mappingInfos.isEmpty,
            registry.firstHand?.hasImage(of: live, difference, registry.tables) ?? true
        else {
            return nil
        }
        let version = registry.firstHand?.keptVersion(of: live, difference.kept, in: former)
        let change = TableChange(
            difference,
            after: .init(
                group: group, topics: former, image: version == nil ? nil : registry.firstHand?.images[live.index],
                version: version ?? 0),
            isSameVersion: registry.tables.live[live.index].dataVersion == difference.dataVersion, in: registry.tables)
        guard let change else { return nil }
        (difference.topics, difference.kept) = (change.topics, change.kept)
        return (difference, change)
    }

    /// Goes on with a registration that `handle` left as `.decode`, to its end. Writes the answer, unless the request was
    /// oneway.
    ///
    /// The registration counts from when it arrived. If a newer registration or an unregistration of the same replica
    /// was handled meanwhile, or its connection closed, it changes nothing.
    ///
    /// - Parameters:
    ///   - now: when this is called; the silence of the replica is counted from the arrival all the same.
    ///   - wallTime: likewise.
    public mutating func finish(
        _ registration: PendingRegistration, _ decoded: Result<RegistrationBody, RemotingError>, now: Instant,
        wallTime: WallTime, output: inout ByteWriter, directives: inout [Directive]
    ) {
        let isOver = begin(registration, decoded, atMost: .max, output: &output, directives: &directives)
        precondition(isOver, "a registration without bound was not finished")
    }

    /// Begins what `finish` does, with at most `budget` of the topics; `proceed` goes on. Only when no other has steps left.
    ///
    /// - Returns: whether it is over already: answered, unless it was oneway.
    public mutating func begin(
        _ registration: PendingRegistration, _ decoded: Result<RegistrationBody, RemotingError>, atMost budget: Int,
        output: inout ByteWriter, directives: inout [Directive]
    ) -> Bool {
        let start = output.count
        let errors = requestCounters.errors
        let arrival = registration.arrival
        var isOver = true
        if let index = pending.firstIndex(where: { $0.number == registration.ticket.number }) {
            tearUp(index)
            isOver = register(
                registration.request, decoded, registration.fingerprint, arrival, atMost: budget, &output, &directives)
        } else {
            answerRegistration(of: nil, arrival, &output)
        }
        guard isOver else { return false }
        requests.add(RequestCode.registerBroker, hasFailed: requestCounters.errors != errors)
        checkAnswer(from: start, arrival, &output)
        return true
    }

    /// What a body counts for. Topic lists deflate to about a tenth; what is packed more tightly cannot become larger than a
    /// thousand times itself.
    private static func weight(of body: UnsafeRawBufferPointer) -> Int {
        Zlib.isStream(body) ? 16 * body.count : body.count
    }

    /// Whether a registration that counts for so many bytes may be decoded elsewhere; one alone always may.
    public func hasRoom(for bytes: Int) -> Bool { pending.isEmpty || pendingBytes + bytes <= limits.pendingBytes }

    private mutating func postpone(
        _ request: RegistrationRequest, _ fingerprint: BodyFingerprint, _ body: UnsafeRawBufferPointer, _ weight: Int,
        _ arrival: Arrival
    ) -> PendingRegistration {
        lastTicket += 1
        let ticket = PendingRegistration.Ticket(
            number: lastTicket, connection: arrival.connection, cluster: request.cluster, name: request.name,
            address: request.address, weight: weight)
        pending.append(ticket)
        pendingBytes += weight
        var copy = spareBodies.popLast() ?? []
        copy.removeAll(keepingCapacity: true)
        copy.append(contentsOf: body)
        return PendingRegistration(
            ticket: ticket, request: request, fingerprint: fingerprint, arrival: arrival, body: copy)
    }

    /// Takes the memory of a body that was decoded. The system needs a millisecond to clear as much anew, which every request
    /// would wait for.
    public mutating func reuseBody(of registration: PendingRegistration) {
        guard spareBodies.count < Self.spareBodyCount, registration.body.count <= Self.spareBodyBytes else { return }
        spareBodies.append(registration.body)
    }

    /// Two registrations back to back, of more topics than any broker is known to have.
    private static let spareBodyCount = 2
    private static let spareBodyBytes = 4 << 20

    /// Makes registrations of the replica that are still being decoded, or entering the tables, void: something newer is
    /// here.
    mutating func supersede(_ broker: ReplicaIdentity) {
        let (cluster, name, address) = (broker.cluster, broker.name, broker.address)
        tearUpTickets { $0.address == address && $0.name == name && $0.cluster == cluster }
        endSteps { $0.request.address == address && $0.request.name == name && $0.request.cluster == cluster }
    }

    /// What came over the connection and is not done yet becomes void.
    mutating func tearUpTickets(of connection: UInt64) {
        tearUpTickets { $0.connection == connection }
        endSteps { $0.arrival.connection == connection }
    }

    private mutating func tearUpTickets(where isVoid: (PendingRegistration.Ticket) -> Bool) {
        var index = 0
        while index < pending.count {
            if isVoid(pending[index]) { tearUp(index) } else { index += 1 }
        }
    }

    private mutating func tearUp(_ index: Int) {
        pendingBytes -= pending[index].weight
        pending.remove(at: index)
    }

    private mutating func register(
        _ request: RegistrationRequest, _ decoded: Result<RegistrationBody, RemotingError>,
        _ fingerprint: BodyFingerprint, _ arrival: Arrival, atMost budget: Int, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) -> Bool {
        switch decoded {
        case .failure(let error):
            let remark =
                "org.apache.rocketmq.remoting.exception.RemotingCommandException: "
                + "Failed to decode RegisterBrokerBody, \(error)"
            refuse(request, remark, arrival, fields: .absent, &output, &directives)
            return true
        case .success(let body):
            return register(request, body, nil, fingerprint, arrival, atMost: budget, &output, &directives)
        }
    }

    /// Says whether it is over: with a small budget topics may be left, which `proceed` takes.
    private mutating func register(
        _ request: RegistrationRequest, _ body: RegistrationBody, _ change: TableChange?,
        _ fingerprint: BodyFingerprint, _ arrival: Arrival, atMost budget: Int, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) -> Bool {
        registry.counters.decodedBodies += 1
        if change != nil { registry.counters.partlyReadBodies += 1 }
        let names = registry.tables.retainNames(of: request)
        completeSteps(of: request.name, &directives)
        let registration = IncomingRegistration(
            request: request, names: names, fingerprint: fingerprint, arrival: arrival)
        let standing = registration.standing(in: registry.tables)
        switch registration.judge(body, standing, registry.tables, limits, topicsToCome: topicsToCome) {
        case .refused(let remark):
            refuse(request, remark, arrival, fields: .empty, &output, &directives)
        case .outranked(let holder):
            registry.turnDown(registration, standing, holder: holder, &directives)
            answerRegistration(of: nil, arrival, &output)
        case .accepted:
            lastTicket += 1
            var step = registry.start(registration, body, change, standing, number: lastTicket, &directives)
            step.applyTopics(atMost: budget, &registry.tables)
            if step.remaining > 0 {
                guard case .none = steps else { preconditionFailure("two registrations in steps at one time") }
                registry.firstHand?.introduce(&step, &registry.tables, &directives)
                steps = .underWay(step)
                return false
            }
            registry.complete(&step, &directives)
            answerRegistration(of: step.live, arrival, &output)
        }
        registry.tables.release(names)
        return true
    }

    private mutating func refuse(
        _ request: RegistrationRequest, _ remark: String, _ arrival: Arrival, fields: ResponseFields,
        _ output: inout ByteWriter, _ directives: inout [Directive]
    ) {
        registry.events.note(.refused, request.identity, "\(request.label) refused: \(remark)", arrival, &directives)
        fail(remark, arrival, fields: fields, &output)
    }

    /// Answers an accepted registration: a slave learns where its master is (2.5 step 13), every broker the order
    /// configuration.
    func answerRegistration(of live: LiveID?, _ arrival: Arrival, _ output: inout ByteWriter) {
        let mark = output.beginAnswer(arrival, fields: masterFields(for: live))
        if properties.returnOrderTopicConfigToBroker, let body = keyValues.orderTopicBody { body.append(to: &output) }
        ResponseFrame.end(&output, mark)
    }

    private func masterFields(for live: LiveID?) -> ResponseFields {
        guard let live, registry.tables.live[live.index].brokerID != 0, !planted(.masterUntold) else { return .empty }
        let group = registry.tables.live[live.index].group
        guard let slot = registry.tables.groups[group.index].slot(0),
            let master = registry.tables.live(
                cluster: registry.tables.live[live.index].cluster, address: slot.address, group: group)
        else { return .empty }
        let address = registry.tables.live[master.index].addressText
        guard let haAddress = registry.tables.live[master.index].haAddress else { return .one("masterAddr", address) }
        return .two("haServerAddr", haAddress, "masterAddr", address)
    }
}
