import Basics
import EventLoop
import Glibc
import Platform
import Supervisor

/// Processes of this program side by side, each with one run: a run on real processes wants a process of its own.
package struct SideBySide {
    /// How one ended that did not succeed: its name and its last words.
    package struct Failure: Sendable {
        /// As given.
        package var name: String
        /// What it printed.
        package var text: String
    }

    private let executable: String
    private let directory: String
    private let limit: Int

    /// - Parameters:
    ///   - directory: exists; each writes what it prints to a file there, which goes when it succeeds.
    ///   - limit: how many run at once, at least one.
    package init(executable: String, directory: String, limit: Int) {
        precondition(limit > 0, "nobody would run")
        (self.executable, self.directory, self.limit) = (executable, directory, limit)
    }

    /// Starts one process for each, by name and arguments, and waits for all.
    ///
    /// SIGINT, SIGTERM and SIGHUP end all of them in order, and then this process.
    ///
    /// - Parameter onEnd: called when one has ended, with how many have.
    package func run(
        _ jobs: [(name: String, arguments: [String])], onEnd: (Int, Failure?) -> Void
    ) throws(PlatformError) {
        var signals = sigset_t()
        sigemptyset(&signals)
        for signal in [SIGCHLD] + stopSignals(and: SIGINT, SIGHUP) { sigaddset(&signals, signal) }
        var before = sigset_t()
        pthread_sigmask(SIG_BLOCK, &signals, &before)
        defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
        var waiting = jobs[...]
        var running: [pid_t: String] = [:]
        var (ended, last) = (0, Int32(0))
        while !waiting.isEmpty || !running.isEmpty {
            while running.count < limit, let job = waiting.popFirst() {
                let child = try ChildProcess.start(
                    name: job.name, executable: executable, arguments: job.arguments, output: output(of: job.name))
                running[child.processID] = job.name
            }
            // A child's end may be told to another thread: so not for ever.
            // (Which module its members are visible from depends on the order in which files are compiled.)
            var patience = unsafeBitCast((seconds: 1, nanoseconds: 0), to: timespec.self)
            let signal = sigtimedwait(&signals, nil, &patience)
            if signal > 0, signal != SIGCHLD {
                (waiting, last) = ([], signal)
                for process in running.keys { kill(process, SIGTERM) }
            }
            for (process, name) in running {
                var status: Int32 = 0
                guard waitpid(process, &status, WNOHANG) == process else { continue }
                running[process] = nil
                ended += 1
                onEnd(ended, failure(of: name, status))
            }
        }
        if last != 0 { exit(128 + last) }
    }

    private func output(of name: String) -> String { "\(directory)/\(name).log" }

    private func failure(of name: String, _ status: Int32) -> Failure? {
        let file = output(of: name)
        defer { if status == 0 { unlink(file) } }
        return status == 0 ? nil : Failure(name: name, text: WorkDirectory.text(of: file))
    }
}
