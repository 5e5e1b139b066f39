import Basics
import NodeReport
import Remoting

// UPDATE_NAMESRV_CONFIG (318) and GET_NAMESRV_CONFIG (319): protocol.md 2.20, 2.21, 5.4.

/// Settings that a request changed. They are in force, and the answer must wait until they are stored.
package struct SettingsWrite: Sendable {
    /// The whole file.
    package let content: [UInt8]
    let before: NamesrvProperties
    let after: NamesrvProperties
    let arrival: Arrival
}

extension NameServer {
    mutating func updateProperties(
        _ header: borrowing CommandHeader, _ body: UnsafeRawBufferPointer, _ arrival: Arrival,
        _ output: inout ByteWriter, _ directives: inout [Directive]
    ) throws(RequestError) {
        let checked = header.field(ChangeCheck.subjectField)
        let body = checked ?? body
        if body.isEmpty { return output.answer(arrival) }
        let text: PropertiesText
        do throws(RemotingError) {
            text = try PropertiesText(decodingRequest: body)
        } catch {
            throw RequestError("string2Properties error")
        }
        if text.entries.contains(where: { refusedKeys.contains($0.key) }) {
            throw RequestError("Can not update config in black list.", code: ResponseCode.noPermission)
        }
        if let fault = NamesrvProperties.fault(in: text) { throw RequestError("\(fault); nothing changed") }
        let before = properties
        var changed = before
        changed.update(text)
        let changes = properties.changes(to: changed)
        let later = changes.filter { $0.effect == .afterRestart }.map(\.name)
        if properties.configStorePath.isEmpty, let origin = properties.origin, !later.isEmpty {
            let names = later.joined(separator: ", ")
            throw RequestError(
                "\(names) would take effect only after a restart, but this node does not store the change: "
                    + "\(origin.advice(for: later)); nothing changed")
        }
        let remark = remark(on: changes)
        if checked != nil { return output.answer(arrival, remark: remark) }
        if changed != properties {
            registrations.completeSteps(of: nil, &registry, &directives)
            registry.properties = changed
            propertiesChanged()
            let keys = text.entries.map(\.key).joined(separator: ", ")
            let forgets = properties.origin?.file == nil && properties.configStorePath.isEmpty
            let end = forgets ? "they are lost when this node stops" : remark
            registry.events.note(
                .propertiesChanged, nil, .settingsChanged(keys: keys, isTemporary: forgets),
                "settings changed by request: \(keys)\(end.map { "; \($0)" } ?? "")", arrival,
                &directives)
        }
        if !properties.configStorePath.isEmpty {
            directives.append(
                .persistProperties(
                    SettingsWrite(content: properties.encoded(), before: before, after: properties, arrival: arrival)))
        }
        output.answer(arrival, remark: remark)
    }

    /// What whoever changes settings should know besides that they are changed; nil when there is nothing.
    private func remark(on changes: [PropertyChange]) -> String? {
        func names(_ effect: PropertyEffect) -> [String] { changes.filter { $0.effect == effect }.map(\.name) }
        var parts: [String] = []
        let (later, idle) = (names(.afterRestart), names(.none))
        if !later.isEmpty { parts.append("needs a restart: \(later.joined(separator: ", "))") }
        // Without a file, an answer is Apache's, byte for byte.
        if let origin = properties.origin, origin.file != nil {
            let changed = names(.atOnce)
            if properties.configStorePath.isEmpty, !changed.isEmpty {
                parts.append("in effect until this node stops; to keep it, \(origin.advice(for: changed))")
            }
            if !idle.isEmpty { parts.append("no effect on this server: \(idle.joined(separator: ", "))") }
        }
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }

    /// The file did not take a change: what it changed is as before, unless it has been changed again.
    ///
    /// - Parameter output: gets the answer that replaces the one given already.
    package mutating func takeBack(
        _ write: SettingsWrite, refusal: String, output: inout ByteWriter, directives: inout [Directive]
    ) {
        var former = PropertiesText()
        for change in write.before.changes(to: write.after) {
            guard properties.value(of: change.name) == write.after.value(of: change.name) else { continue }
            former[change.name] = write.before.value(of: change.name)
        }
        registrations.completeSteps(of: nil, &registry, &directives)
        registry.properties.update(former)
        propertiesChanged()
        registry.events.note(
            .propertiesChanged, nil, .settingsRolledBack(error: "\(refusal)"),
            "the settings change was rolled back: \(refusal)", write.arrival, &directives)
        fail(RequestError("nothing changed: \(refusal)"), write.arrival, &output)
    }

    /// Takes over settings that the operator changed in a file, as far as they count while the node runs.
    package mutating func change(_ new: NamesrvProperties) {
        registry.properties.takeOver(new)
        propertiesChanged()
    }

    /// Takes over other bounds of topics, of brokers and of lookups; what is held already stays, above them too. The
    /// other bounds stay as they were at the start.
    package mutating func change(_ new: NameServerLimits) {
        registry.limits.topics = new.topics
        registry.limits.brokers = new.brokers
        (registry.limits.clientLookups, callers.limits) = (new.clientLookups, .init(new))
    }

    /// Sets the RocketMQ clusters that may register; nil for all. Brokers of other clusters stay until their timeout.
    package mutating func change(clusters: [String]?) { registry.list(clusters: clusters.map(Set.init)) }

    /// Replaces the views. A `ViewIndex` then refers to the new list.
    package mutating func change(views new: [AddressView]) { responder.change(views: new) }

    mutating func printProperties(_ arrival: Arrival, _ output: inout ByteWriter) {
        let mark = output.beginAnswer(arrival)
        output.append(properties.answer())
        ResponseFrame.end(&output, mark)
    }

    /// Routes look different under other settings, and a repeated registration may have to do something now.
    private mutating func propertiesChanged() {
        responder.forgetRoutes()
        topicScan.judgeAll()
        registry.tables.settingsChanged()
    }
}
