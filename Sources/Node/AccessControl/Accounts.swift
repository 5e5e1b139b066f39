import Basics
import COpenSSL

/// Somebody who can sign requests.
package struct Account: Hashable, Sendable {
    /// Its name; goes over the network with each request.
    package var accessKey: String
    /// What it signs with; never leaves.
    package var secretKey: SecretKey
    /// What it may send.
    package var classes: RequestClasses
    /// From where, besides the networks of the class. Default: from everywhere.
    package var networks = Networks.everywhere

    /// An account that may be used from everywhere.
    package init(accessKey: String, secretKey: SecretKey, classes: RequestClasses) {
        self.accessKey = accessKey
        self.secretKey = secretKey
        self.classes = classes
    }
}

/// The bytes of a secret; shown by nobody who prints or dumps it.
public struct SecretKey: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    let bytes: [UInt8]

    /// A secret in UTF-8; not empty.
    public init(_ text: String) {
        precondition(!text.isEmpty, "an empty secret")
        bytes = [UInt8](text.utf8)
    }

    /// `(secret)`.
    public var description: String { "(secret)" }
    /// Nothing, also to `dump`.
    public var customMirror: Mirror { Mirror(self, children: []) }
}

/// All accounts of a node, by access key.
package struct Accounts: Hashable, Sendable {
    /// How many there may be, and how long a key.
    package enum Limits {
        /// Every broker and client program of a large company; what a file of 1 MiB holds.
        package static let accounts = 5_000
        /// Bytes of an access key or a secret; those of clouds have 16 to 64.
        package static let keyBytes = 255
    }

    private var byKey: [String: Account] = [:]

    /// None.
    package init() {}

    /// Of equal access keys the last counts.
    package init(_ accounts: some Sequence<Account>) {
        for account in accounts { byKey[account.accessKey] = account }
    }

    /// How many there are.
    package var count: Int { byKey.count }

    /// Whether any account has the class.
    package func has(_ requestClass: RequestClass) -> Bool {
        byKey.values.contains { $0.classes.contains(RequestClasses(requestClass)) }
    }

    /// A text that is equal for equal accounts, whatever their order; nil if OpenSSL cannot compute it.
    ///
    /// It is one value for all accounts together, made with scrypt (RFC 7914). So even without a key, a guess must have every
    /// name and every secret right, and costs 16 MiB and tens of milliseconds.
    ///
    /// - Parameter key: a secret without which no guess can be tested; may be empty.
    package func digest(key: [UInt8]) -> String? {
        var content: [UInt8] = []
        for (name, account) in byKey.sorted(by: { $0.key < $1.key }) {
            let networks = Set(account.networks.blocks.map(\.description)).sorted().joined(separator: " ")
            // No part has a zero byte.
            for part in [name, "\(account.classes.rawValue)", networks] { content += Array(part.utf8) + [0] }
            content += account.secretKey.bytes + [0]
        }
        let (text, salt) = (content.map { CChar(truncatingIfNeeded: $0) }, Array("hearsay accounts".utf8) + key)
        var digest = [UInt8](repeating: 0, count: 8)
        guard EVP_PBE_scrypt(text, text.count, salt, salt.count, 1 << 14, 8, 1, 0, &digest, digest.count) == 1 else {
            ERR_clear_error()
            return nil
        }
        return String(digest.reduce(UInt64(0)) { $0 << 8 | UInt64($1) }, radix: 16)
    }

    /// The account with an access key in UTF-8; nil for what is no key of any.
    func account(_ key: UnsafeRawBufferPointer) -> Account? {
        guard !key.isEmpty, key.count <= Limits.keyBytes else { return nil }
        return byKey[String(decoding: key, as: UTF8.self)]
    }

    /// What an unknown key is checked with, so that the answer takes as long as that to a wrong signature.
    static let decoy = SecretKey("of nobody")
}
