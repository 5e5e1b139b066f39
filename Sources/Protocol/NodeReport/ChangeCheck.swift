/// The ext fields with which an administrative request only checks whether it would succeed.
///
/// The check lacks what the request is about: its key, broker name, topic or body. So a node that does not know these fields changes
/// nothing, and still checks the caller's rights.
package enum ChangeCheck {
    /// With this field, the node answers in the same way, but changes nothing.
    package static let field: StaticString = "hearsayChecks"
    /// The key of request 100, or the body of request 318.
    package static let subjectField: StaticString = "hearsaySubject"
    /// The remark with which a node of 0.11.0 answers the check of request 100, if the caller has the right.
    package static let missingKeyRemark = "namespace or key is null"
}
