import Glibc

/// Nanoseconds of `CLOCK_MONOTONIC`: what the generator and its results count in.
@inline(__always)
func monotonicTime() -> Int64 {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
}

/// Nanoseconds of CPU time that the calling thread has used: free of what other programs do meanwhile.
@inline(__always)
func threadTime() -> Int64 {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
}

/// Nanoseconds for which the calling thread was ready to run but had no core; 0 if the kernel does not count them.
func threadWaitTime() -> Int64 {
    let fields = TextFile.read("/proc/thread-self/schedstat", limit: 100).split(separator: " ")
    return fields.count > 1 ? Int64(fields[1]) ?? 0 : 0
}
