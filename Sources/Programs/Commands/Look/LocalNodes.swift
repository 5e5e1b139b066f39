import Basics
import ClusterConfiguration
import Glibc
import LocalSystem
import NodeStartup

/// Finds the nodes that run on this host, through /proc. Only this network namespace is seen.
enum LocalNodes {
    /// Where each of them can be dialled from here.
    static func addresses() -> [Address] {
        let listening = listeningSockets()
        let nodes = numbers(in: "/proc").compactMap { process in serveArguments(of: process).map { (process, $0) } }
        let own = nodes.compactMap { process, _ in
            // A node opens the port of brokers and clients before its others.
            numbers(in: "/proc/\(process)/fd").lazy.compactMap { listening[target(of: "/proc/\(process)/fd/\($0)")] }
                .first?.address
        }
        guard own.isEmpty else { return own }
        // The descriptors of another user cannot be read. So its nodes are at the ports that their arguments or the usual file name.
        let words = nodes.flatMap(\.1).flatMap { $0.split(separator: "=") }.map(String.init)
        let named = Set((words + [usualClusterFile() ?? ""]).flatMap(ports) + [9876])
        let others = listening.values.filter { $0.user != getuid() && named.contains($0.address.port) }
        return Set(others.map(\.address)).sorted { $0.description < $1.description }
    }

    /// The ports that an address, a cluster.yaml or a properties file names.
    private static func ports(in word: String) -> [UInt16] {
        if let address = Address(word) { return [address.port] }
        var status = stat()
        guard stat(word, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return [] }
        if let cluster = try? ClusterConfiguration.loadForAsking(path: word) { return cluster.nodes.map(\.listen.port) }
        return (try? PropertiesFile(named: word))?["listenPort"].flatMap { UInt16($0.value.trimmed) }.map { [$0] } ?? []
    }

    /// The words after `hearsay serve`; nil if the process is not a node. An emulator or a loader puts its own words before them.
    private static func serveArguments(of process: Int) -> ArraySlice<Substring>? {
        let words = text(of: "/proc/\(process)/cmdline").split(separator: "\0")
        let command = words.indices.dropFirst().first { index in
            words[index] == "serve" && words[index - 1].split(separator: "/").last?.hasPrefix("hearsay") == true
        }
        return command.map { words[($0 + 1)...] }
    }

    /// By what a descriptor links to: `socket:[1234]`.
    private static func listeningSockets() -> [String: (address: Address, user: uid_t?)] {
        var sockets: [String: (address: Address, user: uid_t?)] = [:]
        for table in ["/proc/net/tcp", "/proc/net/tcp6"] {
            guard let file = fopen(table, "r") else { continue }
            defer { fclose(file) }
            var line = [CChar](repeating: 0, count: 512)
            while let start = fgets(&line, Int32(line.count), file), start.pointee != 0 {
                let fields = line.withUnsafeBytes { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
                    .split(separator: " ")
                guard fields.count > 9, fields[3] == "0A", let address = address(fields[1]) else { continue }
                sockets["socket:[\(fields[9])]"] = (address, uid_t(fields[7]))
            }
        }
        return sockets
    }

    /// Reads `0100007F:2694`: the address in words of 32 bits as they are in memory, and the port. Every address becomes loopback.
    private static func address(_ field: Substring) -> Address? {
        let parts = field.split(separator: ":")
        guard parts.count == 2, [8, 32].contains(parts[0].count), let port = UInt16(parts[1], radix: 16) else {
            return nil
        }
        let words = stride(from: 0, to: parts[0].count, by: 8).map {
            UInt32(parts[0].dropFirst($0).prefix(8), radix: 16) ?? 0
        }
        if words.allSatisfy({ $0 == 0 }) { return Address(host: "127.0.0.1", port: port) }
        var text = [CChar](repeating: 0, count: 64)
        guard inet_ntop(words.count == 1 ? AF_INET : AF_INET6, words, &text, socklen_t(text.count)) != nil else {
            return nil
        }
        return Address(
            host: text.withUnsafeBytes { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }, port: port)
    }

    /// The entries of a directory that are numbers, ascending.
    private static func numbers(in path: String) -> [Int] {
        guard let directory = opendir(path) else { return [] }
        defer { closedir(directory) }
        var numbers: [Int] = []
        while let entry = readdir(directory) {
            // An entry is only as long as its name, so the name is read in place.
            let name = UnsafeRawPointer(entry) + (MemoryLayout<dirent>.offset(of: \.d_name) ?? 0)
            if let number = Int(String(cString: name.assumingMemoryBound(to: CChar.self))) { numbers.append(number) }
        }
        return numbers.sorted()
    }

    private static func target(of link: String) -> String {
        var text = [CChar](repeating: 0, count: 64)
        let count = max(0, readlink(link, &text, text.count))
        return text.withUnsafeBytes { String(decoding: $0.prefix(count), as: UTF8.self) }
    }

    private static func text(of path: String) -> String {
        String(decoding: (try? readFile(path, limit: 1 << 16)) ?? [], as: UTF8.self)
    }
}
