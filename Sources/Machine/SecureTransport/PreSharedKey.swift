import Basics
import COpenSSL

/// A secret that the nodes of a cluster share. Whoever has it is a node: it proves membership, not which node.
public struct PreSharedKey: Sendable {
    /// Fewer bytes could be guessed from what goes over the wire.
    public static let minimumBytes = 16
    /// More bytes add nothing.
    public static let maximumBytes = 1024

    /// Names the key on the wire and in logs, in 16 hexadecimal digits; derived from it, and of no use to find it.
    public let id: String
    let material: [UInt8]

    /// A key of 16 to 1,024 bytes.
    public init(material: [UInt8]) throws(SecureTransportError) {
        guard material.count >= PreSharedKey.minimumBytes, material.count <= PreSharedKey.maximumBytes else {
            throw SecureTransportError(
                subject: "pre-shared key",
                reason: "it has \(material.count) bytes; \(PreSharedKey.minimumBytes) to "
                    + "\(PreSharedKey.maximumBytes) are allowed")
        }
        self.material = material
        id = hexadecimal(derive(8, from: material, use: "key id"))
    }

    /// Reads one line of 32 to 2,048 hexadecimal digits, an even number; white space around it is ignored.
    public init(file: CredentialFile) throws(SecureTransportError) {
        func refuse(_ reason: String) -> SecureTransportError {
            SecureTransportError(
                subject: file.name,
                reason: "\(reason); expected one line of at least \(2 * PreSharedKey.minimumBytes) hexadecimal digits, "
                    + "as `openssl rand -hex 32` prints")
        }
        let isBlank = { (byte: UInt8) in byte == 0x20 || (0x09...0x0D).contains(byte) }
        let head = file.bytes.drop(while: isBlank)
        let line = head.prefix(head.count - head.reversed().prefix(while: isBlank).count)
        if line.isEmpty { throw refuse("the file is empty") }
        if line.contains(0x0A) { throw refuse("there is more than one line") }
        guard line.allSatisfy({ OPENSSL_hexchar2int($0) >= 0 }) else {
            throw refuse("there are characters other than hexadecimal digits")
        }
        guard let material = bytes(ofHexadecimal: String(decoding: line, as: UTF8.self)) else {
            throw refuse("the number of digits is odd (\(line.count))")
        }
        guard material.count >= PreSharedKey.minimumBytes, material.count <= PreSharedKey.maximumBytes else {
            throw refuse("there are \(line.count) digits")
        }
        try self.init(material: material)
    }

    /// What TLS is given: 32 bytes.
    var secret: [UInt8] { derive(32, from: material, use: "tls psk") }

    /// The gossip layer's hash key under this key; see the free function.
    public func deriveHashKey(label: String) -> [UInt8] { SecureTransport.deriveHashKey(from: material, label: label) }
}

extension PreSharedKey: Hashable, CustomStringConvertible, CustomReflectable {
    /// Never shows the key.
    public var description: String { "key \(id)" }
    /// Never shows the key, not even to `dump`.
    public var customMirror: Mirror { Mirror(self, children: ["id": id]) }
}

/// The keys of one node. To change the key without a gap: add the new one as a secondary everywhere, make it the primary
/// everywhere, and then remove the old one.
public struct Keyring: Sendable, Hashable {
    /// A rotation needs two; every further one is tried for each connection.
    private static let keyLimit = 8

    /// Shown when this node dials.
    public var primary: PreSharedKey
    /// Accepted, besides the primary, from those who dial this node.
    public var secondaries: [PreSharedKey]

    /// A primary and any number of secondaries.
    public init(primary: PreSharedKey, secondaries: [PreSharedKey] = []) {
        self.primary = primary
        self.secondaries = secondaries
    }

    /// The primary, then the secondaries.
    public var all: [PreSharedKey] { [primary] + secondaries }

    /// The keys of some files, one on each line that is not blank, the primary first.
    public init(files: [CredentialFile]) throws(SecureTransportError) {
        var keys: [PreSharedKey] = []
        for file in files {
            let lines = file.bytes.split { $0 == 0x0A || $0 == 0x0D }.filter {
                $0.contains { $0 > 0x20 }
            }
            let parts = lines.enumerated().map { CredentialFile(name: "\(file.name), key \($0 + 1)", bytes: Array($1)) }
            for part in lines.count > 1 ? parts : [file] { keys.append(try PreSharedKey(file: part)) }
        }
        guard keys.count <= Self.keyLimit else {
            throw SecureTransportError(
                subject: "preSharedKeys", reason: "there are \(keys.count) keys; at most \(Self.keyLimit) are allowed")
        }
        guard let primary = keys.first else {
            throw SecureTransportError(subject: "preSharedKeys", reason: "at least one file is needed")
        }
        self.init(primary: primary, secondaries: [PreSharedKey](keys.dropFirst()))
    }
}

func hexadecimal(_ bytes: [UInt8]) -> String {
    var digits = [CChar](repeating: 0, count: 2 * bytes.count + 1)
    OPENSSL_buf2hexstr_ex(&digits, digits.count, nil, bytes, bytes.count, 0)
    return String(decoding: digits.dropLast().map(UInt8.init), as: UTF8.self).lowercased()
}

/// Nil unless the text consists of pairs of hexadecimal digits.
func bytes(ofHexadecimal digits: String) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: digits.utf8.count / 2)
    defer { ERR_clear_error() }
    return OPENSSL_hexstr2buf_ex(&bytes, bytes.count, nil, digits, 0) == 1 ? bytes : nil
}
