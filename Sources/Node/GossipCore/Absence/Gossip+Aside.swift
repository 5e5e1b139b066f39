import Basics

// What becomes of those who are silent for everybody: put aside, spared because they are many, and brought back.

extension Gossip {
    /// Leaves a replica out of answers; in mode observe that is only told.
    mutating func condemn(
        _ suspect: Suspect, _ reason: AsideReason, _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) {
        absences[suspect.hash]?.verdict = (reason, now)
        absences[suspect.hash]?.suspectSince = nil
        let evidence = account(of: suspect, reason, now: now)
        guard let token = suspect.token else {
            // Served by hearsay only; learned again when somebody hears it.
            return unlearn(suspect.hash, cause: evidence)
        }
        guard settings.mode >= .protect || planted(.observePutsAside) else {
            let identity = tables.summary(of: token)?.identity
            return log(
                .absent, .warning, replica: identity,
                "\(identity?.label ?? "a broker"): \(evidence). In mode protect clients would not be sent to it")
        }
        counters.putAside += 1
        removalDelays.record((now - lastSign(of: suspect, reason)).wholeNanoseconds)
        outbox.append(.putAside(token, reason, evidence: evidence))
    }

    /// The tables bring back whom they hear themselves; that is noted here.
    mutating func noteReturn(of suspect: Suspect, _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant) {
        guard let verdict = absences[suspect.hash]?.verdict, let hearing = suspect.hearing, hearing.aside == nil,
            let notice = notice(of: suspect)
        else { return }
        let isHeard =
            switch verdict.reason {
            case .machineSilent: notice.machine > verdict.at
            case .processHung: hearing.lastHeard > verdict.at || hearing.signs.map { $0.askedAt == nil } ?? false
            }
        guard isHeard else { return }
        if verdict.reason == .processHung { absences[suspect.hash]?.questionedAt = now }
        acquit(suspect, tables, "this node hears it", now: now)
    }

    /// Brings a replica back that a peer has heard since.
    mutating func bringBackIfHeard(
        _ suspect: Suspect, _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) {
        guard let absence = absences[suspect.hash], let verdict = absence.verdict, !planted(.asideForEver) else {
            return
        }
        let hearer = absence.told.filter { peer, told in
            let word = verdict.reason == .machineSilent ? told.ofMachine : told.ofProcess
            return word.heardUntil > now && peers[peer].duplicateUntil == nil
        }.keys.min()
        guard let hearer else { return }
        let cause = "\(peers[hearer].name) hears its \(verdict.reason == .machineSilent ? "machine" : "process")"
        if let token = suspect.token, suspect.hearing?.aside != nil {
            outbox.append(.bringBack(token, cause: cause))
        }
        acquit(suspect, tables, cause, now: now)
    }

    private mutating func acquit(
        _ suspect: Suspect, _ tables: borrowing some FirstHandTables & ~Copyable, _ cause: String, now: Instant
    ) {
        guard let verdict = absences[suspect.hash]?.verdict else { return }
        absences[suspect.hash]?.verdict = nil
        absences[suspect.hash]?.suspectSince = nil
        guard let token = suspect.token, let hearing = suspect.hearing else { return }
        guard settings.mode >= .protect else {
            let identity = tables.summary(of: token)?.identity
            return log(.absent, .info, replica: identity, "\(identity?.label ?? "a broker") is back: \(cause)")
        }
        counters.broughtBack += 1
        if hearing.registeredAt <= verdict.at { counters.falseRemovals += 1 }
    }

    // MARK: Many at once

    /// Finds out whether so many fell silent together that the fault is more likely at the nodes. Then all of them keep their own
    /// timeouts, and who was put aside already comes back. It ends with the last of them: heard again, or removed.
    mutating func spareMany(
        _ tables: borrowing some FirstHandTables & ~Copyable, _ look: inout AbsenceLook, now: Instant
    ) {
        guard massSilence != nil || !look.condemned.isEmpty || absences.values.contains(where: { $0.verdict != nil })
        else { return }
        let fallen = fallen(tables, now: now)
        if let spared = massSilence?.replicas, !planted(.sparedForEver) {
            let silent = Set(fallen.map(\.replica))
            // One may have been back, and have died alone, while this node did not look.
            let left = spared.filter { hash, since in
                silent.contains(hash) && suspect(hash, tables).map { lastSign(of: $0, .processHung) <= since } == true
            }
            massSilence?.replicas = left
        }
        if let mass = massSilence, mass.replicas.isEmpty {
            massSilence = nil
            log(
                .massSilence, .info,
                "the brokers that fell silent together are back or removed, after \(seconds(since: mass.since, now)) s")
        }
        guard !planted(.noMassGuard) else { return }
        let many = MassSilence.replicas(
            fallen, of: own.count + learned.count, percent: settings.massShare, within: settings.oneOutage)
        if !many.isEmpty {
            if massSilence == nil { tellOfMany(many.count) }
            massSilence = MassSilence(
                since: massSilence?.since ?? now,
                replicas: (massSilence?.replicas ?? [:]).merging(many.map { ($0, now) }, uniquingKeysWith: min))
        }
        guard let spared = massSilence?.replicas.keys else { return }
        look.condemned.removeAll { spared.contains($0.suspect.hash) }
        for hash in spared.sorted() where absences[hash]?.verdict != nil {
            absences[hash]?.verdict = nil
            guard let suspect = suspect(hash, tables), let token = suspect.token, suspect.hearing?.aside != nil else {
                continue
            }
            counters.broughtBack += 1
            outbox.append(.bringBack(token, cause: "too many brokers fell silent with it to believe it"))
        }
    }

    /// Who is silent now for everybody, and since when.
    private func fallen(
        _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) -> [(since: Instant, replica: UInt64)] {
        absences.keys.compactMap { hash -> (since: Instant, replica: UInt64)? in
            guard let suspect = suspect(hash, tables) else { return nil }
            let machine = lastSign(of: suspect, .machineSilent)
            // Of one that never came here nobody may have told yet.
            if machine == .zero { return nil }
            if now - machine >= GossipLimits.usualSilence { return (machine, hash) }
            let hungAt = Quorum.goneAt(words(of: suspect, .processHung), of: nodeCount(at: now))
            guard let hungAt, hungAt <= now else { return nil }
            return (lastSign(of: suspect, .processHung), hash)
        }
    }

    private mutating func tellOfMany(_ count: Int) {
        log(
            .massSilence, .warning,
            "\(count) of \(own.count + learned.count) brokers fell silent within \(settings.oneOutage.wholeMilliseconds / 1_000) "
                + "s, for every node that answers: they stay in the routes until their own timeouts. Check the network "
                + "between the name servers and the brokers first, then the brokers' machines")
    }

    // MARK: In words

    /// The newest sign of life that this node knows of, its own or a peer's.
    func lastSign(of suspect: Suspect, _ reason: AsideReason) -> Instant {
        let told = absences[suspect.hash]?.told.values.compactMap { reason == .machineSilent ? $0.machine : $0.process }
        let notice = notice(of: suspect)
        let own = reason == .machineSilent ? notice?.machine : notice?.process
        return max(own ?? .zero, told?.max() ?? .zero)
    }

    func seconds(since instant: Instant, _ now: Instant) -> Int64 { (now - instant).wholeMilliseconds / 1_000 }

    /// What speaks against the replica: `its machine has not answered for 34 s: 3 of 3 nodes`.
    func account(of suspect: Suspect, _ reason: AsideReason, now: Instant) -> String {
        let silent = words(of: suspect, reason).count { $0.saysGone(at: now) }
        let span = seconds(since: lastSign(of: suspect, reason), now)
        let what =
            reason == .machineSilent
            ? "its machine has not answered for \(span) s"
            : "its process has said nothing for \(span) s, though its machine answers"
        return "\(what): \(silent) of \(nodeCount(at: now)) nodes"
    }
}
