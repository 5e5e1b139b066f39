import Remoting
import RemotingTransport

/// Why a broker's access control has refused a request (protocol.md, "What each port answers").
package enum Denial: Equatable {
    case noCredentials
    /// It wants credentials, and has got none because its TLS certificate is not verified.
    case unverified
    /// The account is unknown or disabled, or its secret is wrong. The value says which.
    case rejected(String)
    /// The account is valid. The value is the missing right, such as `Get on Topic:Orders`.
    case lacks(String)
    /// A remark that proves nothing about the account.
    case other(String)

    /// Nil if the answer is no refusal.
    ///
    /// - Parameter action: the right that the request needs. Brokers name only the resource.
    package init?(_ answer: RemotingCommand?, action: String = "Get") {
        let remark = answer?.remark ?? ""
        guard answer?.isAccessRefusal == true else { return nil }
        if let mark = remark.firstRange(of: "has no permission to access ")
            ?? remark.firstRange(of: "No default permission for ")
        {
            self = .lacks(clipped("\(action) on \(remark[mark.upperBound...].prefix { !" ,".contains($0) })"))
        } else if remark.contains("No accessKey is configured") || remark.contains("username cannot be null") {
            self = remark.contains(RemotingConnection.unsignedNote) ? .unverified : .noCredentials
        } else if remark.lowercased().contains("check signature failed") {
            self = .rejected("the signature does not match the account's secret")
        } else if remark.contains("No acl config for") || remark.contains("is not found") {
            self = .rejected("the account is unknown")
        } else if remark.contains("is disabled") {
            self = .rejected("the account is disabled")
        } else {
            self = .other(clipped(remark))
        }
    }

    package var text: String {
        switch self {
        case .noCredentials: "it wants credentials (--access-key)"
        case .unverified:
            "it wants credentials, which are not sent because its TLS certificate cannot be verified "
                + "(give its CA with --tls-authority, or add --tls-insecure)"
        case .rejected(let reason): "it rejects the credentials: \(reason)"
        case .lacks(let right): "the account lacks the right \(right)"
        case .other(let remark): "it refuses the request: \(remark)"
        }
    }
}
