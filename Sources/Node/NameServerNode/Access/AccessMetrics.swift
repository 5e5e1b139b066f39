import AccessControl

extension HTTPShell {
    /// What was refused and what was written down.
    func appendAccess(_ text: inout MetricsText) {
        let access = node.access
        text.family(
            "hearsay_refused_requests_total", .counter, "Requests refused with NO_PERMISSION, by class and reason.")
        for requestClass in RequestClass.allCases {
            for reason in AccessRefusal.Reason.allCases {
                text.sample(
                    access.refusals[requestClass]?[reason] ?? 0,
                    ["class": requestClass.rawValue, "reason": reason.rawValue])
            }
        }
        text.family(
            "hearsay_refused_broker", .gauge,
            "1 for a broker of this cluster that an access rule or the TLS mode refuses. The reason is address, cluster or credentials (an account, TLS or a view). At most 10 brokers."
        )
        for refused in node.refusedBrokers.alarms.prefix(Self.namedBrokerLimit) {
            text.sample(1, ["broker": refused.broker, "host": refused.host, "reason": refused.reason])
        }
        text.single("hearsay_accounts", .gauge, access.policy.accounts?.count ?? 0, "Accounts that can sign requests.")
        text.family(
            "hearsay_audit_lines_total", .counter,
            "Audit records, by whether they were written to the audit log or, after a write error, to the node's log.")
        text.sample(access.audit.written, ["result": "written"])
        text.sample(access.audit.diverted, ["result": "diverted"])
    }
}
