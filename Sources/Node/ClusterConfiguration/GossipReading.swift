import Basics
import Glibc

extension GossipConfiguration {
    enum Key: String, SectionKey {
        case mode, portOffset, period, label
        case preSharedKeys, certificate, privateKey, authority, insecure, allow
        case discovery
        case witnesses, closeGrace, unreachableAfter, outageShare, gateUnknownTopics
        static let section = "gossip"
    }

    /// How many there may be.
    private enum Counts {
        /// A rotation needs two; every further one is tried for each connection.
        static let keys = 8
        /// Looked through for each connection.
        static let blocks = 64
    }

    private typealias Reader = MappingReader<Key>

    /// Where keys say who may listen and speak.
    private static let securityKeys: [Key] = [.preSharedKeys, .certificate, .privateKey, .authority]

    /// `files` turns paths of the file into paths to open.
    init(_ reader: MappingReader<Key>, clusterName: String, files: RelativePaths) {
        self.init()
        mode = reader.choice(.mode, default: mode)
        portOffset = reader.integer(.portOffset, in: 1...30_000, default: portOffset)
        period = reader.duration(.period, in: .milliseconds(100) ... .seconds(60), default: period)
        label = reader.name(.label, default: clusterName)
        security = GossipConfiguration.security(reader, files)
        insecure = reader.boolean(.insecure, default: insecure)
        allow = reader.allowedBlocks(.allow, limit: Counts.blocks) ?? []
        // Released example files have `allow: []` for "from everywhere", so only this spelling keeps that meaning.
        allowsNobody = reader.keys.contains(.allow) && reader.node(.allow) == nil
        discovery = reader.optionalAddress(.discovery, dialledBy: "the nodes")?.value
        witnesses = reader.integer(.witnesses, in: 1...16, default: witnesses)
        closeGrace = reader.duration(.closeGrace, in: .zero ... .seconds(30), default: closeGrace)
        if reader.isGiven(.unreachableAfter) {
            unreachableAfter = reader.duration(
                .unreachableAfter, in: .seconds(5) ... .seconds(3_600), default: .seconds(34))
        }
        outageShare = reader.integer(.outageShare, in: 0...100, default: outageShare)
        if reader.node(.gateUnknownTopics) != nil {
            gateUnknownTopics = reader.boolean(.gateUnknownTopics, default: gateUnknownTopics)
            gatesAfterRestart = gateUnknownTopics
        }
        if insecure, let key = GossipConfiguration.securityKeys.first(where: reader.isGiven) {
            reader.report(.insecure, "true selects plaintext, but \(key.rawValue) selects TLS; remove one of them")
        }
    }

    private static func security(_ reader: Reader, _ files: RelativePaths) -> Security {
        var pasted = 0
        let keys = reader.values(.preSharedKeys, limit: Counts.keys) { (text) throws(ValueFault) in
            if text == keyVariable { return text }
            if looksLikeKey(text), access(files.resolved(text), F_OK) != 0 {
                // A thrown fault, or a repeated value, would be reported with the key in it.
                reader.report(.preSharedKeys, "takes the paths of key files; put this key in a file, and name that")
                pasted += 1
                return "key \(pasted)"
            }
            guard Reader.isPath(text) else { throw ValueFault("is not a valid path") }
            reader.remarkIfDoubtful(text, of: .preSharedKeys)
            return files.resolved(text)
        }
        let certificateKeys: [Key] = [.certificate, .privateKey, .authority]
        let paths = certificateKeys.map { reader.optionalPath($0).map(files.resolved) }
        guard let given = certificateKeys.first(where: reader.isGiven) else {
            return keys.isEmpty ? .plaintext : .preSharedKeys(keys)
        }
        if reader.isGiven(.preSharedKeys) {
            reader.report(
                .preSharedKeys,
                "cannot be combined with \(given.rawValue); use either keys, or certificate, privateKey and authority")
        }
        let missing = certificateKeys.filter { !reader.isGiven($0) }.map(\.rawValue)
        if !missing.isEmpty { reader.report(given, "also needs \(missing.joined(separator: " and "))") }
        guard let certificate = paths[0], let privateKey = paths[1], let authority = paths[2] else { return .plaintext }
        return .certificates(Certificates(certificate: certificate, privateKey: privateKey, authority: authority))
    }

    /// What the section alone cannot know. With every mode `off` nothing of it matters, so that this one word always
    /// switches gossip off.
    func check(_ nodes: [NodeConfiguration], _ reader: MappingReader<Key>) {
        let gossiping = nodes.filter { $0.gossipMode != .off }
        guard !gossiping.isEmpty else { return }
        checkPlaintext(gossiping, reader)
        if reader.node(.allow) != nil, allow.isEmpty, gossiping.contains(where: { !$0.gossip.isOnLoopback }) {
            reader.remark(
                .allow, "[] lets every address connect to the gossip port; list the nodes' networks, or remove the key")
        }
        let others = gossiping.count - 1
        if witnesses > max(others, 1), discovery == nil {
            let found =
                switch others {
                case 0: "no other node gossips"
                case 1: "only 1 other node gossips"
                default: "only \(others) other nodes gossip"
                }
            reader.report(.witnesses, "is \(witnesses), but \(found)")
        }
    }

    private func checkPlaintext(_ gossiping: [NodeConfiguration], _ reader: Reader) {
        guard !insecure, !GossipConfiguration.securityKeys.contains(where: reader.isGiven) else { return }
        let exposed: String
        if let node = gossiping.first(where: { !$0.gossip.isOnLoopback }) {
            exposed = "node '\(node.name)' gossips at \(node.gossip)"
        } else if let discovery, !discovery.isOnLoopback {
            exposed = "gossip.discovery finds peers at \(discovery)"
        } else {
            return
        }
        reader.report(
            .preSharedKeys,
            "is required because \(exposed), which is not on loopback: name a file that is the same on every "
                + "node (openssl rand -hex 32 > gossip.key; also as HEARSAY_GOSSIP_KEY_FILE), or set certificate, "
                + "privateKey and authority. With insecure: true no key is needed, but anyone on the network can read "
                + "and forge gossip")
    }
}

extension Address {
    /// Whether what is sent here stays on this machine. Only digits and `localhost` count: another name may point away.
    fileprivate var isOnLoopback: Bool {
        host == "localhost" || AddressBlock.loopback.contains { $0.contains(host) }
    }
}
