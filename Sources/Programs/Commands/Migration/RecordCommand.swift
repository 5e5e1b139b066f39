import Arguments
import Basics
import ClusterView
import EventLoop
import Glibc
import LocalSystem
import Migration
import NodeStartup
import Platform
import RemotingTransport

/// `hearsay record`: a proxy that writes down what brokers and clients say to a NameServer.
struct RecordCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "record", abstract: "Proxy traffic to a NameServer and record it in a file.",
        discussion: """
            Give brokers and clients this address instead of the NameServer's, or in addition to it. All requests \
            are forwarded unchanged. Requests and responses are recorded with their times, for hearsay replay. TLS \
            connections are forwarded but not recorded. Forwarding continues even if recording fails. A client of \
            another host is named in a PROXY header, so a node's access rules must allow both that client and this \
            host. A NameServer that refuses the header, as Apache's before 5.1.4, does not get it.

            The file contains topics, addresses, key-values and NameServer settings, and only its owner can read it. \
            Signatures and security tokens are masked. Recording stops at Ctrl-C, SIGTERM, --limit or a write error. \
            After a crash the file is valid up to its last complete record.

            Exits with 0 on success, 1 if the file could not be written completely, 2 for a usage error or a port in \
            use.

              hearsay record --listen 0.0.0.0:9877 --to 10.0.0.1:9876 --output monday.recording
            """)

    @Option(help: "Listen on this host:port; port 0 picks a free port.") var listen: String
    @Option(help: "The NameServer: host or host:port (default port 9876).") var to: String
    @Option(help: "The file to write; it must not exist.", completion: .file) var output: String
    @Option(help: "Maximum file size in MiB; forwarding continues when it is reached.") var limit = SizeArgument(
        mebibytes: 1_024)
    @Option(help: "Stop after this time.") var duration: TimeArgument?

    func run() throws {
        ProgramOutput.neverWait()
        let listen = try address(listen, "--listen")
        let target = try nameServer(to, "--to")
        guard (1 << 20...1 << 40).contains(limit.bytes) else { throw failUsage("--limit must be 1 to 1048576 MiB") }
        allowOpenFiles(65_536)
        do {
            let loop = try EventLoop()
            let file = try RecordingFile(creating: output)
            let writer = RecordingWriter(platform: loop, file: file, limit: limit.bytes, server: "\(target)")
            let proxy: RecordingProxy
            do {
                proxy = try RecordingProxy(
                    platform: loop, listen: listen, target: target, writer: writer,
                    unfinishedLimit: min(RecordingProxy.unfinishedLimit, MemoryLimit.streamBytes ?? .max))
            } catch {
                // Nobody wants a file without a recording.
                unlink(output)
                throw error
            }
            watch(loop, writer, proxy, target)
            let timer = loop.makeTimer { stop(loop, writer, proxy) }
            if let duration { timer.start(at: loop.now + duration.duration) }
            printLine("recording \(proxy.address) to \(target) into \(output); press Ctrl-C to stop")
            loop.run()
            withExtendedLifetime(timer) {}
            try report(writer, proxy)
        } catch let error as PlatformError {
            throw failUsage(error)
        }
    }

    private func watch(_ loop: EventLoop, _ writer: RecordingWriter, _ proxy: RecordingProxy, _ target: Address) {
        loop.onWarning = { printError("\(utcTimestamp()) warning \($0)") }
        proxy.onReach = { reason in
            let words = reason.map { "cannot be reached: \(RemotingCallError.closed($0))" } ?? "can be reached again"
            printError("\(utcTimestamp()) \(reason == nil ? "info" : "warning") \(target) \(words)")
        }
        writer.onEnd = { state in
            let why: String =
                switch state {
                case .full: "\(output) has reached its limit of \(limit.bytes >> 20) MiB"
                case .failed(let error): "\(error)"
                case .recording, .finished: ""
                }
            printError("\(utcTimestamp()) warning the recording has stopped: \(why); traffic is still forwarded")
        }
        for signal in stopSignals(and: SIGINT, SIGHUP) { loop.onSignal(signal) { stop(loop, writer, proxy) } }
    }

    private func stop(_ loop: EventLoop, _ writer: RecordingWriter, _ proxy: RecordingProxy) {
        if writer.isFinishing { return }
        proxy.close()
        writer.finish("it was stopped") { loop.stop() }
    }

    private func report(_ writer: RecordingWriter, _ proxy: RecordingProxy) throws {
        let counters = proxy.counters
        printLine(
            "\(counters.connections) connections, \(counters.requests) requests, \(counters.answers) answers; "
                + "\(writer.records) records, \(writer.bytes) bytes in \(output)")
        if counters.unreadable > 0 {
            printLine("\(counters.unreadable) connections could not be decoded, and were only forwarded")
        }
        if case .failed = writer.state { throw ExitCode(1) }
    }
}
