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
        let found = Release.find(at: directory.path).map(\.testDescription)
        #expect(found == ["hearsay-4d5607c", "hearsay-542e848", "hearsay-e762a6d"])
    }

    @Test func aProgramIsUsed() { #expect(Release.find(at: "/opt/hearsay") == [.program("/opt/hearsay")]) }

    @Test func thisBuildIsNeverARelease() {
        for path in [nil, "", directory.path, ProductsDirectory.executable("hearsay")] {
            #expect(Release.find(at: path) == [])
        }
    }
}
