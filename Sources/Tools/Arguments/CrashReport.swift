import CCommandLine

/// What a program notes while it runs, for its last lines should it crash.
package enum CrashReport {
    /// From now on the program outlives `kill -3`, and says where it is: as Java does, whose operators ask so for a thread dump. It
    /// gets SIGUSR2 then, to say the rest.
    package static func answerQuit() { state_report_start() }

    /// Where it stands what is handled, as long as the program runs: the request's code, or -1 before that is read, -2 for gossip,
    /// -3 for HTTP, and less for nothing; and the number of its connection, 0 while there is none.
    package static func watch(code: UnsafePointer<Int32>, connection: UnsafePointer<UInt64>) {
        crash_report_request(code, connection)
    }
}
