import Basics
import ClusterView
import EventLoop
import NodeReport
import Remoting
import RemotingTransport
import TerminalText

/// Finds out whether a NameServer has anything that a replay could change.
struct ReplayTarget {
    let address: Address
    let security: ConnectionSecurity
    let timeout: Duration
    /// The namespaces that the recording changes; nil if it cannot be read in advance. Apache's NameServer cannot list its own.
    let recordedNamespaces: () throws -> Set<String>?

    /// Why nothing may be replayed; nil if the NameServer is empty. Each address of its name is asked.
    func obstacle() throws -> String? {
        let found = BlockingLookup.addresses(of: [address.host], within: max(timeout, BlockingLookup.timeout))
        let hosts = found[address.host] ?? []
        let servers = hosts.count > 1 ? hosts.map { Address(host: $0, port: address.port) } : [address]
        var unreachable: [String] = []
        for server in servers {
            let brokers = try ask(server, RemotingCommand(request: RequestCode.getBrokerClusterInfo))
            if case .failure(.closed) = brokers {
                unreachable.append("\(server) cannot be reached: \(brokers.reason)")
            } else if let finding = try brokerFinding(at: server, brokers) ?? keyValueFinding(at: server) {
                return "\(server) \(finding). A replay changes routes, write permissions and key-values, so nothing "
                    + "was sent. Use an empty NameServer, or add --force"
            }
        }
        return unreachable.count == servers.count ? unreachable.first : nil
    }

    private func brokerFinding(at server: Address, _ listing: CallResult) throws -> String? {
        guard let info = listing.decoded(ClusterInfo.self) else { return unchecked("brokers", listing) }
        if !info.brokerAddrTable.isEmpty { return having("brokers", info.brokerAddrTable.keys) }
        // The list omits a broker that a node has excluded from routes, or that a view does not map.
        let answer = try ask(server, RemotingCommand(request: RequestCode.getNodeStatus))
        if answer.code == ResponseCode.requestCodeNotSupported { return nil }
        guard let status = answer.document(NodeStatus.self) else { return unchecked("brokers", answer) }
        return status.brokers.isEmpty ? nil : having("brokers", status.brokers.map(\.name))
    }

    private func keyValueFinding(at server: Address) throws -> String? {
        let all = try ask(server, RemotingCommand(request: RequestCode.getAllKVConfig))
        if let file = all.body.flatMap({ try? KVConfigFile(decoding: $0) }) {
            let used = file.configTable.filter { !$1.isEmpty }.keys
            return used.isEmpty ? nil : having("key-values", used)
        }
        guard all.code == ResponseCode.requestCodeNotSupported else { return unchecked("key-values", all) }
        guard let namespaces = try recordedNamespaces() else {
            return "cannot list its key-values, and the recording is not a regular file that can be read twice"
        }
        for namespace in namespaces.union(["ORDER_TOPIC_CONFIG"]).sorted() {
            let answer = try ask(
                server, RemotingCommand(request: RequestCode.getKVListByNamespace, fields: ["namespace": namespace]))
            if answer.code == ResponseCode.queryNotFound { continue }
            guard let table = answer.decoded(KVTable.self)?.table else { return unchecked("key-values", answer) }
            if !table.isEmpty { return having("key-values", [namespace]) }
        }
        return nil
    }

    private func having(_ kind: String, _ names: some Sequence<String>) -> String {
        "has \(kind) (\(enumeration(shortened(Set(names).sorted()))))"
    }

    private func unchecked(_ kind: String, _ answer: CallResult) -> String {
        "may be in use: it did not list its \(kind) (\(answer.reason))"
    }

    private func ask(_ server: Address, _ request: RemotingCommand) throws -> CallResult {
        let loop = try EventLoop()
        let client = ClusterClient(
            platform: try security.nameServers(over: loop, hostNames: server == address ? [:] : [server: address.host]),
            nodes: [("\(server)", server)], timeout: timeout, sign: security.sign)
        var result: CallResult?
        client.call(request, at: 0) {
            result = $0
            client.close()
            loop.stop()
        }
        loop.run()
        guard let result else { preconditionFailure("the loop ended before the answer") }
        return result
    }
}
