import Glibc

/// A thread that runs one closure.
package struct BackgroundThread {
    private final class Work {
        let run: @Sendable () -> Void
        init(_ run: @escaping @Sendable () -> Void) { self.run = run }
    }

    private var thread = pthread_t()

    /// Starts the thread.
    package init(_ body: @escaping @Sendable () -> Void) throws(LoadError) {
        let work = Unmanaged.passRetained(Work(body))
        let status = pthread_create(
            &thread, nil,
            { work in
                if let work { Unmanaged<Work>.fromOpaque(work).takeRetainedValue().run() }
                return nil
            }, work.toOpaque())
        guard status == 0 else {
            work.release()
            throw LoadError(.machine, "start a thread: \(String(cString: strerror(status)))")
        }
    }

    /// Waits until the closure has returned. Call it at most once.
    func join() { pthread_join(thread, nil) }
}
