// Files of the repository that tests read: what is shipped beside the program, and captures that several of them share.

import Foundation

/// The repository whose tests run.
package enum Repository {
    /// Its folder, without a slash at the end.
    package static let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .deletingLastPathComponent().path

    /// Where a file or folder is, by its path from the root.
    package static func path(_ relative: String) -> String { root + "/" + relative }
}
