import AccessControl
import Arguments
import LocalSystem
import NodeStartup
import Platform
import Remoting
import RemotingTransport

/// Whether and as whom a command's requests are signed, as RocketMQ's clients do it.
struct SigningOptions: ParsableArguments {
    @Option(
        help: """
            Sign requests as this account; needs --secret-key-file. Default: the environment variable HEARSAY_ACCESS_KEY.
            """)
    var accessKey: String?
    @Option(
        help: """
            File whose first line is the account's secret key. Default: the environment variable HEARSAY_SECRET_KEY_FILE.
            """, completion: .file)
    var secretKeyFile: String?

    /// What signs each request; nil when there is nothing to sign with.
    func signer() throws -> RequestSigner? {
        let key = accessKey ?? environment("HEARSAY_ACCESS_KEY")
        let file = secretKeyFile ?? environment("HEARSAY_SECRET_KEY_FILE")
        guard let key, let file else {
            if key == nil, file == nil { return nil }
            throw failUsage(
                "--access-key and --secret-key-file (HEARSAY_ACCESS_KEY and HEARSAY_SECRET_KEY_FILE) must be "
                    + "used together")
        }
        guard (1...Accounts.Limits.keyBytes).contains(key.utf8.count) else {
            throw failUsage("an access key must have 1 to \(Accounts.Limits.keyBytes) bytes")
        }
        let line: String
        do {
            // As RocketMQ: blanks around a key do not count.
            line = try readFirstLine(file).trimmed
        } catch {
            throw failUsage(error)
        }
        guard !line.isEmpty else { throw failUsage("\(file): the first line is empty; it must contain the secret key") }
        let secretKey = SecretKey(line)
        return { RequestSignature.sign(&$0, accessKey: key, secretKey: secretKey) }
    }
}
