import HTTPServer
import Testing

@Suite struct QualifiedNameTests {
    private static let podNames = ["p-0.s", "p-0.s.mq", "p-0.s.mq.svc", "p-0.s.mq.svc.cluster.local"]

    @Test(arguments: podNames) func eachNameOfAPodGivesTheOthers(name: String) {
        let domains = ["mq.svc.cluster.local", "svc.cluster.local", "cluster.local"]
        let names = Set(qualifiedNames(of: [name], searchDomains: domains))
        #expect(names.isSuperset(of: Self.podNames))
        #expect(names.subtracting(Self.podNames).allSatisfy { $0.hasSuffix(".cluster.local") })
    }

    @Test func otherNamesAreNotShortened() {
        let names = qualifiedNames(of: ["ns.dev.a.example", "10.0.0.1"], searchDomains: ["a.example"])
        #expect(names == ["ns.dev.a.example", "ns.dev.a.example.a.example"])
    }
}
