import Basics
import ClusterConfiguration
import EventLoop
import Glibc
import LocalSystem
import NameServerCore
import NameServerNode
import Platform

/// Finds what `serve` would refuse of one node without starting it, so that the node may be running meanwhile, and whoever asks
/// need not be its user.
package struct NodeCheck {
    /// What keeps the node from starting; one line each.
    package private(set) var faults: [String] = []
    /// What may, or what could not be looked at.
    package private(set) var remarks: [String] = []

    /// A file that a configuration names, and under which key.
    struct NamedFile: Hashable {
        var key: String
        var path: String
        /// How such a file is made, for who has none.
        var making = ""
    }

    /// - Parameters:
    ///   - file: what messages call the configuration.
    ///   - make: reads those files; called when all of them can be read.
    init(_ file: String, files: [NamedFile], folder: String?, ports: [Address], make: () throws -> NodeOptions) {
        var isReadable = true
        for named in files {
            let place = "\(file): \(named.key): \(named.path)"
            guard access(named.path, R_OK) != 0 else { continue }
            let error = errno
            isReadable = false
            if error == EACCES {
                remarks.append(
                    "\(place) cannot be read by this user, so it was not checked; the node's user must be able to read it"
                )
            } else {
                faults.append("\(place): \(ownWords(for: error))\(named.making)")
            }
        }
        if isReadable { prepare(file, make) }
        if let folder, let fault = Self.folderFault(folder) { remarks.append("\(file): \(fault)") }
        remarks += ports.compactMap(Self.portFault).map { "\(file): \($0)" }
    }

    /// All that a node does before it listens, without writing to its data directory.
    private mutating func prepare(_ file: String, _ make: () throws -> NodeOptions) {
        do {
            try make().judgeFiles(on: try EventLoop())
        } catch let error as PlatformError where error.name == "EACCES" {
            remarks.append("\(file): \(error); the node's user must be able to read it")
        } catch {
            faults.append("\(file): \(error)")
        }
    }

    /// Why this user could not write there; nil when he could.
    private static func folderFault(_ folder: String) -> String? {
        var status = stat()
        if stat(folder, &status) == 0, status.st_mode & S_IFMT != S_IFDIR {
            return "the data directory \(folder) is a file, so key-values cannot be stored"
        }
        var present = folder
        while access(present, F_OK) != 0, errno == ENOENT, let slash = present.lastIndex(of: "/") {
            present = slash == present.startIndex ? "/" : String(present[..<slash])
        }
        if access(present, F_OK) != 0, errno == ENOENT { present = "." }
        if access(present, W_OK) == 0 { return nil }
        return "the data directory \(folder) cannot be written by this user; the node's user needs write access"
    }

    // MARK: This machine

    /// Whether a node that listens there is one of this machine, as far as that can be told without asking anybody.
    package static func isHere(_ address: Address) -> Bool {
        if address.isLoopback || address.isEveryAddress { return true }
        if address.isNumeric { return tryBinding(Address(host: address.host, port: 0)) != EADDRNOTAVAIL }
        return address.hostWithoutFinalDot.lowercased() == ownHostName()
    }

    private static func portFault(_ address: Address) -> String? {
        switch tryBinding(address) {
        case EADDRINUSE: "\(address) is in use; this is expected if the node is already running"
        case EADDRNOTAVAIL: "\(address) is not an address of this host; start the node with --bind"
        case EACCES: "\(address): this user may not listen on a port below 1024"
        default: nil
        }
    }

    /// 0, or why nobody could listen there now; names are not looked up.
    private static func tryBinding(_ address: Address) -> Int32 {
        var hints = addrinfo()
        hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV | AI_PASSIVE
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var found: UnsafeMutablePointer<addrinfo>?
        let host = address.host == "localhost" ? "127.0.0.1" : address.host
        guard getaddrinfo(host, "\(address.port)", &hints, &found) == 0, let found else { return 0 }
        defer { freeaddrinfo(found) }
        let descriptor = socket(found.pointee.ai_family, found.pointee.ai_socktype | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return 0 }
        defer { close(descriptor) }
        var yes: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<Int32>.size))
        return bind(descriptor, found.pointee.ai_addr, found.pointee.ai_addrlen) == 0 ? 0 : errno
    }
}

private func ownWords(for error: Int32) -> String {
    error == ENOENT ? "there is no such file" : String(cString: strerror(error))
}

extension NodeCheck {
    /// A node with a cluster.yaml, with RocketMQ's own file or with none.
    package init(_ source: NodeSource) {
        let node = source.settings.node
        let gossips = node.gossipMode != .off
        let bind = node.bind ?? source.rocketMQ?.options.listen.host
        let own = [source.rocketMQ?.options.listen ?? node.listen] + (gossips ? [node.gossip] : [])
        var addressNotice: String?
        self.init(
            source.file ?? "settings",
            files: Self.files(of: source.settings.cluster, gossips: gossips) + Self.files(of: source.rocketMQ),
            folder: source.values.first { $0.key == "nodes.dataDirectory" && !$0.value.isEmpty }?.value,
            ports: own.map { Address(host: bind ?? $0.host, port: $0.port) } + (node.http.map { [$0] } ?? [])
        ) {
            let configuration = try ServeConfiguration(source, NodeFlags(software: "", commit: nil))
            addressNotice = configuration.addressNotice
            return configuration.options
        }
        if let notice = LateName(of: source)?.notice { remarks.append(notice) }
        if let addressNotice, Self.isHere(own[0]) { remarks.append(addressNotice) }
    }

    private static func files(of cluster: ClusterConfiguration, gossips: Bool) -> [NamedFile] {
        var files: [NamedFile] = []
        func add(_ key: String, _ path: String?) { if let path { files.append(NamedFile(key: key, path: path)) } }
        switch cluster.gossip.security {
        case .preSharedKeys(let paths) where gossips:
            files += paths.filter { $0 != GossipConfiguration.keyVariable }.map {
                NamedFile(
                    key: "gossip.preSharedKeys", path: $0,
                    making: "; create it with openssl rand -hex 32 >\($0) and copy it to every node")
            }
        case .certificates(let paths) where gossips:
            add("gossip.certificate", paths.certificate)
            add("gossip.privateKey", paths.privateKey)
            add("gossip.authority", paths.authority)
        default: break
        }
        if cluster.tls.mode != .disabled {
            add("tls.certificate", cluster.tls.files?.certificate)
            add("tls.privateKey", cluster.tls.files?.privateKey)
            add("tls.authority", cluster.tls.authority)
        }
        add("tls.passwordFile", cluster.tls.files?.passwordFile)
        add("access.accountsFile", cluster.access.accountsFile)
        return files
    }

    private static func files(of settings: NamesrvSettings?) -> [NamedFile] {
        let tls = settings?.options.tls
        let files: [(key: TLSProperties.Key, path: String?)] = [
            (.certificate, tls?.files?.certificate), (.privateKey, tls?.files?.privateKey),
            (.authority, tls?.authority),
        ]
        return files.filter { settings?.tls[$0.key] != nil }.compactMap { key, path in
            path.map { NamedFile(key: key.rawValue, path: $0) }
        }
    }
}
