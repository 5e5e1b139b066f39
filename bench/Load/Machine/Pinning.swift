import CMachine
import Glibc

/// Which cores the server and the load may use.
package struct Pinning: Hashable, Sendable {
    /// The server's.
    package var server: Int
    /// The generator's.
    package var load: Int

    /// Two cores, which may be one and the same.
    package init(server: Int, load: Int) {
        self.server = server
        self.load = load
    }

    /// `0,1`: the server's core and the load's.
    package init?(_ text: String) {
        let cores = text.split(separator: ",").map { Int($0) }
        guard cores.count == 2, let server = cores[0], let load = cores[1], server >= 0, load >= 0 else { return nil }
        self.init(server: server, load: load)
    }

    /// The cores that this program may use, before it has pinned anything.
    static let ownCores = cores(of: 0)

    /// The cores that the main thread of a process may use, as `taskset` or a container's cpuset has limited them.
    static func cores(of process: pid_t) -> Set<Int> {
        Set((0..<sysconf(Int32(_SC_NPROCESSORS_CONF))).filter { machine_may_use(process, Int32($0)) != 0 })
    }

    /// Pins every thread that the process has now; those it starts later inherit it from their parent thread.
    static func pin(process: pid_t, to core: Int) throws(LoadError) {
        guard let folder = opendir("/proc/\(process)/task") else {
            throw LoadError(.machine, "pin process \(process): there is no such process")
        }
        defer { closedir(folder) }
        while let entry = readdir(folder) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            guard let thread = Int32(name) else { continue }
            guard machine_pin(thread, Int32(core)) == 0 else {
                throw LoadError(
                    .machine, "pin thread \(thread) to core \(core): \(String(cString: strerror(errno)))")
            }
        }
    }

    /// Pins the calling thread to the load's core.
    package func pinLoad() throws(LoadError) { try Self.pinThisThread(to: load) }

    static func pinThisThread(to core: Int) throws(LoadError) {
        // It must be read while the thread still has all its cores.
        _ = ownCores
        guard machine_pin(0, Int32(core)) == 0 else {
            throw LoadError(.machine, "pin the load to core \(core): \(String(cString: strerror(errno)))")
        }
    }
}
