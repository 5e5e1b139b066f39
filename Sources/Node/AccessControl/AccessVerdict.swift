/// Whether a request is served.
package enum AccessVerdict: Hashable, Sendable {
    /// Yes; the account that signed it, when that was looked at and true.
    case allowed(accessKey: String?)
    /// No.
    case refused(AccessRefusal)
}

/// Why a request is not served.
package struct AccessRefusal: Hashable, Sendable {
    /// One word for the reason.
    package enum Reason: String, CaseIterable, Hashable, Sendable {
        /// From a network that the class is not open to.
        case network
        /// It needs an account and has no access key.
        case unsigned
        /// The access key is nobody's, or the signature is not of its secret; which of the two is not told.
        case signature
        /// The account has not got the class.
        case account
        /// The account may not be used from there.
        case accountNetwork = "account-network"
        /// From a broker of a RocketMQ cluster that may not register.
        case cluster
    }

    /// What was asked for.
    package var requestClass: RequestClass
    /// The reason.
    package var reason: Reason
    /// The account that signed, where the signature was right.
    package var accessKey: String?
    /// The same for whoever asked: what is allowed, and which key of cluster.yaml says so.
    package var remark: String
}
