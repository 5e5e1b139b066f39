import Glibc

/// The signals at which a program stops in order: SIGTERM, and those of `others` that the process does not ignore.
///
/// A shell starts background programs with SIGINT ignored, and `nohup` with SIGHUP ignored. A handler would undo that.
package func stopSignals(and others: Int32...) -> [Int32] {
    [SIGTERM]
        + others.filter { number in
            var action = sigaction()
            sigaction(number, nil, &action)
            return unsafeBitCast(action.__sigaction_handler, to: Int.self) != unsafeBitCast(SIG_IGN, to: Int.self)
        }
}
