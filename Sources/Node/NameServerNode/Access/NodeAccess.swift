// Who may do what at this node: the policy in force, what it refused, and the log of what was administered.

import AccessControl
import Basics
import Platform
import Remoting

/// The access of one node; answers requests that are refused.
final class NodeAccess {
    /// The rules and the accounts in force.
    private(set) var policy: AccessPolicy
    /// What was refused so far.
    private(set) var refusals: [RequestClass: [AccessRefusal.Reason: Int]] = [:]
    let audit: AuditLog
    /// Called when the nodes' addresses have changed, and when a changed accounts file has taken effect.
    var onHostsChanged: (() -> Void)?, onAccountsChanged: (() -> Void)?

    private let platform: any Platform
    private let log: NodeLog
    private var accounts: AccountsWatch?
    private var isStarted = false

    /// Reads the accounts, if there is a file of them.
    ///
    /// - Throws: when it cannot be read or says something wrong.
    init(
        _ options: AccessOptions, node: String, platform: any Platform, log: NodeLog
    ) throws(PlatformError) {
        self.platform = platform
        self.log = log
        audit = AuditLog(nil, node: node, platform: platform, log: log)
        policy = AccessPolicy()
        use(try prepare(options))
    }

    /// Begins to look for changes of the accounts.
    func start() {
        isStarted = true
        accounts?.start()
    }

    func stop() { accounts?.stop() }

    /// See `AccountsWatch.refusedSince`.
    var accountsRefusedSince: Instant? { accounts?.refusedSince }

    // MARK: Change

    /// What other options come to, with their accounts read.
    struct Prepared {
        fileprivate var policy: AccessPolicy
        fileprivate var accounts: AccountsWatch?
        fileprivate var audit: AuditOptions?
    }

    /// Reads what the options name and changes nothing.
    func prepare(_ options: AccessOptions) throws(PlatformError) -> Prepared {
        let watch = options.accounts.map { AccountsWatch($0, platform: platform, log: log) }
        var new = policy
        (new.rules, new.accounts, new.syntax) = (options.rules, try watch?.load(), options.syntax)
        new.clusterSyntax = options.clusterSyntax
        return Prepared(policy: new, accounts: watch, audit: options.audit)
    }

    /// From now on these count; connections must be told.
    func use(_ prepared: Prepared) {
        accounts?.stop()
        policy = prepared.policy
        accounts = prepared.accounts
        accounts?.onChange = { [weak self] in
            self?.policy.accounts = $0
            self?.onAccountsChanged?()
        }
        if isStarted { accounts?.start() }
        audit.use(prepared.audit)
    }

    /// Sets the addresses that the default rules trust.
    func trust(nodes: [AddressBlock], own: [AddressBlock]) {
        guard nodes != policy.nodeHosts || own != policy.ownAddresses else { return }
        (policy.nodeHosts, policy.ownAddresses) = (nodes, own)
        onHostsChanged?()
    }

    // MARK: Requests

    /// Counts and logs a refusal that is not one of administration.
    ///
    /// - Parameter request: its code, or `HTTP`.
    func note(_ refusal: AccessRefusal, of request: String, from origin: RequestOrigin) {
        count(refusal)
        log.write(
            .warning, "refused-\(refusal.requestClass)-\(refusal.reason.rawValue)",
            "request refused: \(refusal.remark)", ["event": "refused", "address": "\(origin)", "code": request],
            platform.now, about: "\(origin) \(request)")
    }

    private func count(_ refusal: AccessRefusal) {
        refusals[refusal.requestClass, default: [:]][refusal.reason, default: 0] += 1
    }

    /// Judges a request. One that is refused is counted, logged and answered, and the refusal is returned.
    func refusal(
        of header: borrowing CommandHeader, body: UnsafeRawBufferPointer, from origin: RequestOrigin,
        clusters: [String], accessKey: inout String?, output: inout ByteWriter
    ) -> AccessRefusal? {
        switch policy.judge(header, body: body, from: origin, clusters: clusters) {
        case .allowed(let key):
            accessKey = key
            return nil
        case .refused(let refusal):
            if refusal.requestClass == .administer {
                count(refusal)
                if audit.hasRoomForRefusal() {
                    audit.write(AuditRecord(header, body: body, from: origin, refusal: refusal))
                }
            } else {
                note(refusal, of: "\(header.code)", from: origin)
            }
            if !header.isOneway {
                let mark = ResponseFrame.begin(
                    &output, code: ResponseCode.noPermission, opaque: header.opaque, remark: refusal.remark,
                    fields: .absent)
                ResponseFrame.end(&output, mark)
            }
            return refusal
        }
    }
}
