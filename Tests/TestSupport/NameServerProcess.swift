// One `hearsay serve` on a free port of loopback.

/// A NameServer node under test; dies with its last reference (its connections hold one).
package final class NameServerProcess: Sendable {
    /// The process, for signals, logs and its directory.
    package let process: NodeProcess
    /// The port it serves.
    package let port: UInt16

    /// Starts a node and waits until it serves.
    ///
    /// - Parameters:
    ///   - properties: RocketMQ properties (protocol.md 5.1, 5.2). With any, the node gets a `-c` file that also says
    ///     where to listen and where the KV file is; with none it runs on its defaults.
    ///   - directory: that of an earlier life, to start the same node again.
    /// - Throws: `TestSupportError` when the node does not come up.
    package convenience init(
        _ properties: KeyValuePairs<String, String> = [:], directory: TemporaryDirectory = TemporaryDirectory()
    ) throws {
        var arguments = ["serve", "--listen", "127.0.0.1:0"]
        if !properties.isEmpty {
            var lines = "listenPort=0\nbindAddress=127.0.0.1\nkvConfigPath=\(directory.file("kvConfig.json"))\n"
            for (key, value) in properties { lines += "\(key)=\(value)\n" }
            arguments = ["serve", "-c", try directory.write(lines, to: "node.properties")]
        }
        try self.init(arguments: arguments, directory: directory)
    }

    /// Starts the only node of a cluster.yaml that has these further sections.
    package convenience init(sections: String) throws {
        let directory = TemporaryDirectory()
        let file = try directory.write("nodes: [{name: a, listen: '127.0.0.1:1'}]\n" + sections, to: "cluster.yaml")
        try self.init(
            arguments: ["serve", "--config", file, "--node", "a", "--listen", "127.0.0.1:0"], directory: directory)
    }

    private init(arguments: [String], directory: TemporaryDirectory) throws {
        process = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: arguments, directory: directory)
        let greeting = "The Name Server boot success. serializeType=JSON, address 127.0.0.1:"
        port = try process.line { line in
            line.hasPrefix(greeting) ? UInt16(line.dropFirst(greeting.count)) : nil
        }
    }

    /// The node's home, working directory and place of its files.
    package var directory: TemporaryDirectory { process.directory }

    /// Opens a connection that keeps the node alive.
    package func connect() throws -> RawConnection {
        let connection = try RawConnection(port: port)
        connection.keepAlive = self
        return connection
    }
}
