import Glibc
import NameServerNode

extension ProcessFigures {
    /// This process now: /proc/self/statm and its CPU clock; zero for what the system does not tell.
    static var current: ProcessFigures {
        var time = timespec()
        clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
        return ProcessFigures(
            residentBytes: residentPages * Int(sysconf(Int32(_SC_PAGESIZE))),
            cpuTime: .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec))
    }

    /// The second number of `statm`.
    private static var residentPages: Int {
        let file = open("/proc/self/statm", O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return 0 }
        defer { close(file) }
        var bytes = [UInt8](repeating: 0, count: 128)
        let count = read(file, &bytes, bytes.count)
        let words = bytes.prefix(max(0, count)).split(separator: UInt8(ascii: " "))
        return words.count > 1 ? Int(String(decoding: words[1], as: UTF8.self)) ?? 0 : 0
    }
}
