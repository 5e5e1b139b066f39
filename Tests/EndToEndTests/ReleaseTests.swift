import TestSupport
import Testing

/// Which releases the upgrade tests run against.
@Suite struct ReleaseTests {
    private let directory = TemporaryDirectory()

    @Test(arguments: [nil, ""]) func everyArchiveOfThisArchitectureIsUsed(given: String?) throws {
        let names = ["hearsay-e762a6d", "hearsay-4d5607c", "hearsay-bench-e762a6d", "hearsay-542e848"]
        for name in names.map({ $0 + Release.archiveSuffix }) + ["hearsay-1234567-riscv64.tar.xz", "notes.txt"] {
            try directory.write("", to: name)
        }
        let found = Release.find(given: given, in: directory.path).map(\.testDescription)
        #expect(found == ["hearsay-4d5607c", "hearsay-542e848", "hearsay-e762a6d"])
    }

    @Test func aGivenProgramReplacesTheArchives() throws {
        try directory.write("", to: "hearsay-e762a6d" + Release.archiveSuffix)
        #expect(Release.find(given: "/opt/hearsay", in: directory.path) == [.program("/opt/hearsay")])
    }

    @Test func thisBuildIsNeverARelease() {
        #expect(Release.find(given: nil, in: directory.path) == [])
        #expect(Release.find(given: nil, in: directory.file("missing")) == [])
        #expect(Release.find(given: ProductsDirectory.executable("hearsay"), in: directory.path) == [])
    }
}
