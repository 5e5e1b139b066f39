import Basics

// Who is silent for everybody. Nodes ask each other about quiet replicas by name; a majority puts them aside, a node that hears
// them brings them back.
//
//   tables ──quiet, late──▶ look ──▶ Quorum.goneAt ──over──▶ ask all peers once more ──▶ put aside
//                                        ▲                           │
//                                        └────────── signs ◀─────────┘
//
// Gossip+Signs has the questions and answers, Gossip+Aside what becomes of it. gossip-proofs.md says why no broker is put aside that a node
// hears which answers.

extension Gossip {
    /// Looks at everybody who is quiet; costs nothing while nobody is.
    mutating func lookForAbsent(_ tables: borrowing some FirstHandTables & ~Copyable, now: Instant) {
        nextAbsenceLook = .distantFuture
        var look = AbsenceLook(quiet: Set(tables.quietReplicas.map(\.number)))
        let quiet = quietHashes(look, now: now)
        if quiet.isEmpty, absences.isEmpty, massSilence == nil { return }
        for hash in Set(absences.keys).subtracting(quiet).sorted() {
            if let suspect = suspect(hash, tables) { noteReturn(of: suspect, tables, now: now) }
            absences[hash] = nil
        }
        for hash in turn(of: quiet.sorted(), now: now, &look) {
            guard let suspect = suspect(hash, tables) else { continue }
            if absences[hash] == nil { absences[hash] = Absence(quietSince: now) }
            judge(suspect, tables, now: now, &look)
        }
        spareMany(tables, &look, now: now)
        for (suspect, reason) in look.condemned { condemn(suspect, reason, tables, now: now) }
        askForSigns(now: now, &look)
        // Not after every frame: who is quiet for half a minute can wait for a twentieth of a period.
        nextAbsenceLook = max(now + settings.period / 20, look.next)
    }

    /// Those to look at now: all, or so many that a turn does not become long, and the others a moment later.
    private mutating func turn(of hashes: [UInt64], now: Instant, _ look: inout AbsenceLook) -> [UInt64] {
        guard hashes.count > GossipLimits.suspects else { return hashes }
        let start = hashes.firstIndex { $0 > lastSuspect } ?? 0
        let turn = Array((hashes[start...] + hashes[..<start]).prefix(GossipLimits.suspects))
        lastSuspect = turn.last ?? 0
        look.wake(at: now)
        return turn
    }

    /// Those silent or late here, those served here only because a peer hears them, and those that were, until somebody does again.
    private func quietHashes(_ look: AbsenceLook, now: Instant) -> Set<UInt64> {
        var hashes: Set<UInt64> = []
        for number in look.quiet.union(late).union(held) {
            if let entry = own[ReplicaToken(number: number)] { hashes.insert(entry.hash) }
        }
        // Of those learned, whose last heartbeat that is known here is older than one interval.
        for (hash, known) in learned where known.usableUntil - now <= known.timeout - settings.heartbeat {
            hashes.insert(hash)
        }
        for (hash, absence) in absences where own.replica(hash: hash) == nil && absence.verdict != nil {
            let isKnown = absence.told.isEmpty || absence.told.values.contains { $0.machine != nil }
            if isKnown { hashes.insert(hash) }
        }
        return hashes
    }

    /// What is known here of a replica; nil when it has gone since.
    func suspect(_ hash: UInt64, _ tables: borrowing some FirstHandTables & ~Copyable) -> Suspect? {
        if let entry = own.replica(hash: hash) {
            guard let hearing = tables.hearing(of: entry.token) else { return nil }
            return Suspect(hash: hash, token: entry.token, hearing: hearing, lateAfter: Self.lateAfter(hearing))
        }
        let timeout = learned[hash]?.timeout ?? settings.expiry
        let usual = Silence.unusual(interval: timeout.wholeNanoseconds / 4, timeout: timeout.wholeNanoseconds)
        return Suspect(hash: hash, token: nil, hearing: nil, lateAfter: .nanoseconds(usual))
    }

    /// Whether a quiet replica is gone, must be asked, or is back.
    private mutating func judge(
        _ suspect: Suspect, _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant,
        _ look: inout AbsenceLook
    ) {
        if absences[suspect.hash]?.verdict != nil {
            noteReturn(of: suspect, tables, now: now)
            return bringBackIfHeard(suspect, tables, now: now)
        }
        for reason in [AsideReason.machineSilent, .processHung] {
            guard let goneAt = Quorum.goneAt(words(of: suspect, reason), of: nodeCount(at: now)) else { continue }
            if goneAt > now {
                look.wake(at: goneAt)
                continue
            }
            if isConfirmed(suspect.hash, now: now) { look.condemned.append((suspect, reason)) }
            return
        }
        if isProcessLate(suspect, now: now, &look) {
            guard isConfirmed(suspect.hash, now: now) else { return }
            if planted(.hungUnasked) { look.condemned.append((suspect, .processHung)) }
            askProcess(suspect, tables, now: now)
        }
        absences[suspect.hash]?.suspectSince = nil
    }

    /// Nobody has heard it for long enough, as far as is known: has everybody who answers said so since that was found? If not, they
    /// are asked at once.
    private mutating func isConfirmed(_ replica: UInt64, now: Instant) -> Bool {
        var since = absences[replica]?.suspectSince ?? now
        // While one answer was waited for, the others have grown old.
        if now - since > settings.period * 3 { since = now }
        absences[replica]?.suspectSince = since
        return peers.indices.allSatisfy {
            !answersSigns($0) || (absences[replica]?.told[$0]?.askedAt ?? .zero) >= since
        }
    }

    /// Whether a process is to be asked for a word: its heartbeat is late for everybody. That is once for each heartbeat that it misses,
    /// and never while its machine is silent: unanswered, the question would keep the kernel from probing it.
    private func isProcessLate(_ suspect: Suspect, now: Instant, _ look: inout AbsenceLook) -> Bool {
        guard let number = suspect.token?.number, late.contains(number), let hearing = suspect.hearing,
            hearing.isConnected, let signs = hearing.signs, signs.askedAt == nil,
            !look.quiet.contains(number), absences[suspect.hash]?.isLateTold == false
        else { return false }
        // Not when too few answer for anything to follow.
        let answering = 1 + peers.indices.count { answersSigns($0) }
        guard answering >= Quorum.size(of: nodeCount(at: now)) else { return false }
        let heardUntil = words(of: suspect, .processHung).map(\.heardUntil).max() ?? .zero
        if heardUntil > now { look.wake(at: heardUntil) }
        return heardUntil <= now
    }

    /// Mode observe leaves the brokers alone, and tells what would be done.
    private mutating func askProcess(
        _ suspect: Suspect, _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) {
        guard let token = suspect.token, !planted(.neverAsked) else { return }
        if settings.mode >= .protect {
            absences[suspect.hash]?.questionedAt = now
            return outbox.append(.ask(token))
        }
        absences[suspect.hash]?.isLateTold = true
        let identity = tables.summary(of: token)?.identity
        log(
            .absent, .info, replica: identity,
            "\(identity?.label ?? "a broker"): no node has had a heartbeat from it for "
                + "\(seconds(since: lastSign(of: suspect, .processHung), now)) s, though its machine answers. Mode protect would "
                + "ask its process, and not send clients to it without an answer")
    }

    // MARK: Who says what

    /// How many nodes there are to decide: those configured, this one included. Where nodes are found by DNS, all that were found or
    /// have come, but for those long gone.
    func nodeCount(at now: Instant) -> Int {
        let memory = settings.expiry * 2
        let known = peers.count { $0.isListed || $0.link != nil || now - $0.downSince <= memory }
        return max(known, contacts.count { !$0.isSelf }) + 1
    }

    /// What this node and its peers say.
    func words(of suspect: Suspect, _ reason: AsideReason) -> [Word] {
        var words: [Word] = []
        if let notice = notice(of: suspect) { words.append(word(of: notice, suspect, reason)) }
        for (peer, told) in absences[suspect.hash]?.told ?? [:] where peers[peer].duplicateUntil == nil {
            words.append(word(of: peer, told, reason))
        }
        // Peers of older versions tell when they last heard a heartbeat, and no more.
        for (peer, known) in evidence.evidence(of: suspect.hash)
        where !peers[peer].tellsSigns && peers[peer].duplicateUntil == nil {
            words.append(Word(heardUntil: known.life.usableUntil(timeout: patience(reason, suspect))))
        }
        return words
    }

    /// What this node says.
    func word(of notice: Notice, _ suspect: Suspect, _ reason: AsideReason) -> Word {
        let patience = patience(reason, suspect)
        return switch reason {
        case .machineSilent:
            Word(heardUntil: notice.machine + patience, silentFrom: notice.silentSince.map { $0 + patience })
        case .processHung:
            Word(
                heardUntil: notice.process + patience,
                silentFrom: notice.unansweredSince.map { $0 + GossipLimits.answerPatience })
        }
    }

    /// What a peer says. What it heard stays heard; for how long it has listened since, it must be there to say.
    func word(of peer: Int, _ told: ToldSigns, _ reason: AsideReason) -> Word {
        var word = reason == .machineSilent ? told.ofMachine : told.ofProcess
        if !answersSigns(peer) { word.silentFrom = nil }
        return word
    }

    /// How long a sign of life counts against the reason.
    func patience(_ reason: AsideReason, _ suspect: Suspect) -> Duration {
        reason == .machineSilent ? settings.machineSilence : suspect.lateAfter
    }
}
