import Foundation
import TestSupport
import Testing

@Suite struct InstallScriptTests {
    /// What `swift --version` prints, the exit status, and the message.
    @Test(arguments: [
        ("Swift version 6.3.1 (swift-6.3.1-RELEASE)", 0, nil),
        ("Swift version 6.2.4 (swift-6.2.4-RELEASE)", 1, "needs Swift 6.3, but"),
        ("Swift version 5.10 (swift-5.10-RELEASE)", 1, "is Swift 5.10"),
        ("Swift version 6.10-dev (LLVM 1, Swift 2)", 0, "not with Swift 6.10"),
        ("python-swiftclient 4.1.0", 1, "names no version"),
    ])
    func theToolchainIsChecked(version: String, status: Int32, message: String?) throws {
        let checkout = try Checkout(["bin/swift": "#!/bin/sh\necho '\(version)'\n"])
        let (ending, text) = try checkout.run("chmod +x bin/swift && PATH=$PWD/bin:$PATH scripts/install")
        #expect(ending == .exit(status))
        #expect(message.map { text.contains($0) } ?? text.isEmpty, "\(text)")
    }
}
