import Basics
import ClusterConfiguration
import Glibc
import LocalSystem
import NameServerCore
import Platform
import Remoting
import TerminalText

// What the lines of a namesrv.properties mean.

extension PropertiesFile {
    /// - Throws: `ConfigurationFailure` alone.
    package init(named path: String) throws {
        do {
            try self.init(reading: path)
        } catch let error as PlatformError {
            throw ConfigurationFailure(error)
        }
    }

    /// Whether a file is meant for `serve -c`, and is no cluster.yaml. Nil if it cannot be read.
    package static func isOne(_ path: String) -> Bool? {
        if path.hasSuffix(".properties") { return true }
        guard let file = try? TextFile(path, limit: 1 << 20) else { return nil }
        if ConfigurationFile.isProperties(file.text.map { Array($0.utf8) } ?? file.bytes) { return true }
        // Java also takes `key: value` and `key value`, and the XML comment of Apache's examples is a list of unknown keys.
        guard !path.hasSuffix(".yaml"), !path.hasSuffix(".yml"),
            let keys = (try? Self(reading: path))?.lines.map(\.key),
            !keys.contains(where: { $0.filter(\.isLetter) == "nodes" || $0.hasPrefix("{") })
        else { return false }
        return keys.isEmpty || keys[0].hasPrefix("<!--")
            || keys.contains {
                NamesrvProperties.hasSetting($0) || TLSProperties.Key(rawValue: $0) != nil
                    || $0.hasPrefix(SettingOverrides.propertyPrefix)
            }
    }

    // MARK: What keeps somebody out

    /// Without these settings more are let in than whoever wrote them wants, so a slip in one of them ends the start.
    ///
    /// - Throws: `ConfigurationFailure`.
    func checkGuards(of properties: NamesrvProperties) throws {
        for key in lines.map(\.key)
        where !NamesrvProperties.hasSetting(key) && !key.hasPrefix(SettingOverrides.propertyPrefix) {
            guard let meant = Self.guarding(key) else { continue }
            throw ConfigurationFailure(
                "\(place(of: key)): '\(printable(key))' is not a known setting; did you mean \(meant)?")
        }
        for name in namesListed(in: properties.configBlackList) where !NamesrvProperties.hasSetting(name) {
            guard let meant = NamesrvProperties.settingNames.first(where: { isSlip(name, of: $0) }) else { continue }
            throw ConfigurationFailure(
                "\(place(of: "configBlackList")): '\(printable(name))' in configBlackList is not a known "
                    + "setting; did you mean \(meant)?"
            )
        }
    }

    /// The setting that a name which is none was probably meant to be, if it keeps somebody out: where the node listens, who may
    /// do what, and what requests may not change.
    private static func guarding(_ key: String) -> String? {
        let word = key.lowercased()
        let rules = Setting.ofNode.map(\.key).filter {
            $0.hasPrefix("access.") || ["gossip.allow", "nodes.bind"].contains($0)
        }
        let rule = rules.first { word.filter(\.isLetter).hasSuffix($0.lowercased().filter(\.isLetter)) }
        if let rule = rule ?? (word.hasPrefix("access.") ? nearestName(to: key, among: rules) ?? key : nil) {
            return SettingOverrides.propertyPrefix + rule
        }
        if word.hasPrefix("bind") || word.hasSuffix("bindaddress") { return "bindAddress" }
        if word.hasPrefix("listen"), !word.hasPrefix("listener"), !word.contains("port") { return "bindAddress" }
        if word.filter(\.isLetter).contains("blacklist") { return "configBlackList" }
        return ["bindAddress", "configBlackList"].first { isSlip(key, of: $0) }
    }

    // MARK: What each line does

    /// What becomes of a line that is neither Hearsay's nor about TLS, unless a stronger source overrides it.
    func status(of line: Line) -> SettingAccount.Status {
        if embedsController, ControllerFile.reads(line.key) {
            return replacement(of: line) ?? .applied
        }
        guard let effect = NamesrvProperties.effect(of: line.key) else {
            return .unknown(hint: Self.hint(for: line.key))
        }
        if let status = replacement(of: line) { return status }
        let (properties, fault) = Self.read(line)
        if let fault, properties == NamesrvProperties() { return .withoutEffect(fault) }
        if properties.enableControllerInNamesrv { return .applied }
        if properties.clusterTest { return .withoutEffect("Hearsay has no cluster test mode") }
        return effect == .none ? .withoutEffect("only Apache's NameServer uses such settings") : .applied
    }

    private var embedsController: Bool {
        self["enableControllerInNamesrv"].map { Self.read($0).properties.enableControllerInNamesrv } ?? false
    }

    /// The defaults with this one line applied, and what is wrong with its value.
    private static func read(_ line: Line) -> (properties: NamesrvProperties, fault: String?) {
        var (alone, properties) = (PropertiesText(), NamesrvProperties())
        alone[line.key] = line.value
        properties.load(alone)
        guard let fault = NamesrvProperties.faults(in: alone).first?.fault else { return (properties, nil) }
        let blank = line.value == line.value.trimmed ? "" : " (it has trailing whitespace)"
        return (
            properties, "\(fault)\(blank); as in RocketMQ, \(line.key)=\(properties.value(of: line.key) ?? "") is used"
        )
    }

    private static func hint(for key: String) -> String? {
        if let own = Setting.ofNode.first(where: { key.hasSuffix($0.key) }) {
            return "did you mean hearsay.\(own.key)?"
        }
        // Some write the program's name in front.
        let name = key.split(separator: ".").last.map { String($0) } ?? key
        let known = NamesrvProperties.settingNames
        let meant = known.first { isSlip(key.filter(\.isLetter), of: $0) } ?? nearestName(to: name, among: known)
        return meant.map { "did you mean \($0)?" }
    }

    /// Applies RocketMQ's keys, and returns warnings about their paths. Other keys stay as Java reads them, for 318 to write back.
    func load(into properties: inout NamesrvProperties) -> [String] {
        var (text, notices) = (text, [String]())
        for key in NamesrvProperties.settingNames { text[key] = self[key]?.value }
        for key in TLSProperties.Key.allCases { text[key.rawValue] = self[key.rawValue]?.javaValue }
        for line in ["kvConfigPath", "configStorePath"].compactMap({ self[$0] }) {
            let written = WrittenPath(line.value.trimmed, oldSpelling: line.javaValue.trimmed)
            text[line.key] = written.path
            if let warning = written.warning { notices.append("\(line.place): \(line.key): \(warning)") }
            if ConfigurationFile.isDoubtful(line.value) {
                notices.append("\(line.place): \(line.key)=\(line.value) is used literally, without expansion")
            }
        }
        properties.load(text)
        return notices
    }

    /// Lines that are applied, but perhaps not as their writer expects.
    var notices: [String] {
        var notices: [String] = []
        if isMarked, let first = lines.first {
            let shown =
                NamesrvProperties.hasSetting(first.key) ? "\(first.key)=\(first.value)" : withoutValue(first.key)
            notices.append(
                "\(first.place): \(shown) is applied, although Apache's NameServer would ignore "
                    + "it because the file begins with a byte order mark; save it as UTF-8 without a BOM")
        }
        var earlier: [String: [Int]] = [:]
        for line in lines where NamesrvProperties.hasSetting(line.key) || TLSProperties.Key(rawValue: line.key) != nil {
            guard replacement(of: line) == nil else {
                earlier[line.key, default: []].append(line.number)
                continue
            }
            if let numbers = earlier[line.key] {
                let others =
                    numbers.count == 1 ? "line \(numbers[0])" : "\(numbers.count) lines from line \(numbers[0]) on"
                notices.append("\(line.place): \(line.key) is also set on \(others); the last value is used")
            }
            if let fault = Self.read(line).fault, status(of: line) == .applied {
                notices.append("\(line.place): \(fault)")
            }
        }
        if embedsController {
            notices.append(
                "\(place(of: "enableControllerInNamesrv")): Hearsay has no embedded controller, so the node only checks "
                    + "that one runs. Run RocketMQ's mqcontroller separately; hearsay check writes a controller.conf for it"
            )
        }
        if !isUnicode,
            let line = lines.first(where: { $0.value.unicodeScalars.contains { (0x80...0xFF).contains($0.value) } })
        {
            notices.append(
                "\(line.place): the file is not UTF-8, so this value is read as ISO 8859-1; save it as UTF-8")
        }
        if let line = self["configBlackList"], let hint = punctuationHint(line.value) {
            notices.append("\(line.place): configBlackList does not protect every key that it lists, because \(hint)")
        }
        return notices
    }

    // MARK: What requests changed

    /// Takes over what 318 stored in another file, so that it outlives the node as with RocketMQ, which has one file for both.
    /// If this one is younger an operator has had the last word; then nothing is taken over, and what differs is told.
    func takeStored(into properties: inout NamesrvProperties, _ account: inout SettingAccount) -> [String] {
        let store = properties.configStorePath
        guard let written = modificationTime(of: store), let edited = modificationTime(of: path),
            !isSameFile(store, path)
        else { return [] }
        let stored: PropertiesFile
        do {
            stored = try PropertiesFile(named: store)
        } catch {
            return ["\(error); settings that were changed by request are not applied"]
        }
        var changed = properties
        changed.update(stored.text)
        let changes = properties.changes(to: changed)
        guard !changes.isEmpty else { return [] }
        let list = changes.map { "\($0.name)=\($0.new)" }.joined(separator: ", ")
        if written < edited {
            return [
                "\(path) is newer than \(store), so these settings that were changed by request are not applied: "
                    + "\(list). Copy those that you want to keep, or delete \(store)"
            ]
        }
        properties = changed
        for line in changes.compactMap({ stored[$0.name] }) {
            account.add(line.key, at: line.place, key: NamesrvSettings.key(of: line.key), stored.status(of: line))
        }
        return ["applied settings that were changed by request, from \(store): \(list)"]
    }
}

/// Nanoseconds since 1970; nil without such a file.
private func modificationTime(of path: String) -> Int? {
    var status = stat()
    return stat(path, &status) == 0 ? status.st_mtim.tv_sec * 1_000_000_000 + status.st_mtim.tv_nsec : nil
}

private func isSameFile(_ one: String, _ other: String) -> Bool {
    var (first, second) = (stat(), stat())
    return stat(one, &first) == 0 && stat(other, &second) == 0
        && (first.st_dev, first.st_ino) == (second.st_dev, second.st_ino)
}
