// What the two cores decide, carried out.
//
//     requests, time ──▶ NameServer ──directives──▶ close · watch · notify · keep · persist · log
//                          ▲    └─────first-hand changes─────▶ Gossip ◀── frames, time
//                          └────hold · release · learn · forget──┘ └──outbox──▶ dial · send · close · log
//
// One loop takes from both until neither has anything left.

import Basics
import NameServerCore
import Platform

extension NameServerNode {
    /// Does what the cores asked for. Answers true when the answer just written must wait for the disk.
    ///
    /// What follows from a directive is done before those that came with it.
    @discardableResult
    func carryOut(for connection: ClientConnection? = nil) -> Bool {
        var (waits, isAnythingDone) = (false, false)
        while true {
            if gossip?.carryOut() == true { isAnythingDone = true }
            while let directive = hot.pointee.directives.popLast() { hot.pointee.due.append(directive) }
            guard let directive = hot.pointee.due.popLast() else { break }
            if carryOut(directive, for: connection) { waits = true }
            isAnythingDone = true
        }
        if isAnythingDone { scheduleRemovals() }
        gossip?.schedule()
        return waits
    }

    private func carryOut(_ directive: Directive, for connection: ClientConnection?) -> Bool {
        switch directive {
        case .close(let id): connections[id]?.abandon()
        case .watch(let id): machines.watch(id)
        case .notify(let addresses, let command):
            onNotice?(addresses, command)
            notifier.notify(addresses, command)
        case .keep(let changes): keyValues?.keep(changes)
        case .persistProperties(let write): return persist(write, for: connection)
        case .firstHand(let change): gossip?.firstHand(change)
        case .learnedDropped(let replica, let drop): gossip?.learnedDropped(replica, drop)
        case .event(let event):
            if event.kind == .propertiesChanged { settingsChanged() }
            log.event(event, now: platform.now)
            history?.add(event)
            http?.happened(event)
        }
        return false
    }

    /// The answer waits for the file. If that takes no change, RocketMQ answers success all the same; here it is refused.
    private func persist(_ write: SettingsWrite, for connection: ClientConnection?) -> Bool {
        let path = options.properties.configStorePath
        guard !path.isEmpty else { return false }
        connection?.beginWaiting()
        platform.files.replace(path, with: write.content, backup: true) { [weak self, weak connection] error in
            if let self, let error {
                log.persistFailed(path: path, error: error)
                var answer = ByteWriter()
                hot.pointee.core.takeBack(
                    write, refusal: "\(error)", output: &answer, directives: &hot.pointee.directives)
                connection?.replaceHeldAnswer(with: answer.bytes)
                carryOut()
            }
            connection?.endWaiting()
        }
        return connection != nil
    }
}
