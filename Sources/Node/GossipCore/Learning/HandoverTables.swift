import Basics

/// What a handover shows of a node's tables: all that is served, by hearsay too. Nothing else may look at it (rule R1).
package protocol HandoverTables: ~Copyable {
    /// The first one whose number is at least `number`; nil when there is none.
    func served(from number: UInt64) -> ServedRegistration?
    /// Appends the images of those with these numbers, in this order, as `FirstHandTables.encodeImages` does.
    func encodeServedImages(of numbers: [UInt64], into output: inout ByteWriter)
    /// All key-values: namespace, key, value.
    var keyValueTable: [String: [String: String]] { get }
}

extension HandoverTables where Self: ~Copyable {
    /// None, for tables that do not hand their key-values over.
    package var keyValueTable: [String: [String: String]] { [:] }
}
