import Glibc
import TestSupport
import Testing

/// Which releases the upgrade tests run against.
@Suite struct ReleaseTests {
    private let directory = TemporaryDirectory()

    @Test func everyArchiveOfThisArchitectureIsUsed() throws {
        let names = ["hearsay-e762a6d", "hearsay-4d5607c", "hearsay-bench-e762a6d", "hearsay-542e848"]
        for name in names.map({ $0 + Release.archiveSuffix }) + ["hearsay-1234567-riscv64.tar.xz", "notes.txt"] {
            try directory.write("", to: name)
        }
        mkdir(directory.file("older"), 0o755)
        try directory.write("", to: "older/hearsay-17da339" + Release.archiveSuffix)
        let found = Release.find(at: directory.path).map(\.testDescription)
        #expect(found == ["hearsay-4d5607c", "hearsay-542e848", "hearsay-e762a6d", "hearsay-17da339"])
    }

    @Test func theNewestHasTheHighestVersion() throws {
        let releases = try ["0.9.1", "0.10.0", "0.2.0"].map { version in
            try directory.write("#!/bin/sh\necho hearsay \(version)\n", to: version)
            chmod(directory.file(version), 0o755)
            return Release.program(directory.file(version))
        }
        #expect(try Release.newest(of: releases) == releases[1])
    }

    @Test func aProgramIsUsed() { #expect(Release.find(at: "/opt/hearsay") == [.program("/opt/hearsay")]) }

    @Test func thisBuildIsNeverARelease() {
        for path in [nil, "", directory.path, ProductsDirectory.executable("hearsay")] {
            #expect(Release.find(at: path) == [])
        }
    }
}
