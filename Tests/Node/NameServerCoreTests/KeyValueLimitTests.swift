import Basics
import NameServerCore
import Remoting
import Testing

/// Requests to a store that is at its limit, or beyond it.
@Suite struct KeyValueLimitTests {
    private static let keysRefusal = "the limit of 65536 key-values is reached"
    private static let bytesRefusal = "the limit of 8388608 bytes of configuration is reached"

    /// The keys are numbers from 100000 on.
    private func node(keys: Int, value: String = "v", in namespace: String = "n", isCopied: Bool = true) -> CoreNode {
        let values = Dictionary(uniqueKeysWithValues: (0..<keys).map { ("\(100_000 + $0)", value) })
        let node = CoreNode(kv: KVConfigFile(configTable: [namespace: values]))
        if isCopied { node.core.limitKeyValuesAsPeersDo() }
        return node
    }

    /// The remark of a refusal; nil if the request was accepted.
    private func put(_ key: String, _ value: String = "v", in namespace: String = "n", at node: CoreNode) -> String? {
        let answer = node.call(RequestCode.putKVConfig, ["namespace": namespace, "key": key, "value": value])
        return answer.code == 0 ? nil : answer.remark ?? ""
    }

    private func delete(_ key: String, in namespace: String = "n", at node: CoreNode) -> Int32 {
        node.call(RequestCode.deleteKVConfig, ["namespace": namespace, "key": key]).code
    }

    @Test func theLastKeyFitsAndDrainsDoNotTakeItsPlace() {
        let node = node(keys: 65_535)
        #expect(put("broker-a", "1", in: DrainMark.namespace, at: node) == nil)
        #expect([put("last", at: node), put("next", at: node)] == [nil, Self.keysRefusal])
        #expect(delete("100000", at: node) == 0 && put("next", at: node) == nil)
    }

    @Test(arguments: [(65_536, 1), (70_000, 1), (256, 32_761), (300, 32_761)])
    func aFullStoreRefusesOnlyWhatAddsToIt(keys: Int, valueBytes: Int) {
        let value = String(repeating: "v", count: valueBytes)
        let node = node(keys: keys, value: value)
        #expect(node.core.keyValueTable["n"]?.count == keys)
        #expect(put("new", at: node) == (valueBytes == 1 ? Self.keysRefusal : Self.bytesRefusal))
        #expect(put("100000", value + "v", at: node) == (valueBytes == 1 ? nil : Self.bytesRefusal))
        #expect(put("100001", String(repeating: "w", count: valueBytes), at: node) == nil)
        #expect(put("broker-a", "1", in: DrainMark.namespace, at: node) == nil)
        #expect(put("broker-a", "2 force", in: DrainMark.namespace, at: node) == nil)
        #expect(
            [
                delete("broker-a", in: DrainMark.namespace, at: node), delete("never", at: node),
                delete("100002", at: node),
            ] == [
                0, 0, 0,
            ])
        #expect(node.call(RequestCode.putKVConfig, ["namespace": "n", "key": "100003"]).code == 0)
    }

    @Test func aKeyOnItsWayToTheDiskCountsUntilItIsRefused() {
        let node = node(keys: 65_535)
        let request = RemotingCommand(
            request: RequestCode.putKVConfig, fields: ["namespace": "n", "key": "a", "value": "v"])
        guard case .store(let write) = node.handle(request).handled else {
            Issue.record("the last key was refused")
            return
        }
        #expect(put("b", at: node) == Self.keysRefusal)
        var output = ByteWriter()
        node.core.finish(write, refusal: "no", output: &output, directives: &node.directives)
        #expect(put("b", at: node) == nil)
    }

    @Test(arguments: [false, true]) func keysAndTheirNamespacesCountOnlyWhereTheyAreCopied(isCopied: Bool) {
        #expect(put("new", at: node(keys: 65_536, isCopied: isCopied)) == (isCopied ? Self.keysRefusal : nil))
        let long = String(repeating: "n", count: 1_017)
        #expect(put("new", at: node(keys: 8_192, in: long, isCopied: isCopied)) == (isCopied ? Self.bytesRefusal : nil))
    }

    @Test(arguments: [false, true]) func theNamespaceOfDrainsIsNotWithoutALimit(isCopied: Bool) {
        let node = node(keys: 65_536, in: DrainMark.namespace, isCopied: isCopied)
        #expect(put("new", in: DrainMark.namespace, at: node) == Self.keysRefusal)
    }
}
